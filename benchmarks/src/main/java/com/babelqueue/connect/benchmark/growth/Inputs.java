package com.babelqueue.connect.benchmark.growth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.connect.sink.SinkRecord;

/** Generates records and schemas of any size. JSON is written with single quotes. Stateless. */
public final class Inputs {
  static final String URN = "urn:babel:orders:created";

  private Inputs() {}

  /** Returns a name of random letters, which is the same for the same number. */
  public static String name(int number) {
    return "n" + Long.toString(new SplittableRandom(number).nextLong(1L << 32), 36) + number;
  }

  /** Joins so many parts with commas. */
  public static String join(int count, IntFunction<String> part) {
    return IntStream.range(0, count).mapToObj(part).collect(joining(","));
  }

  /** Joins copies of a template, each with another name in place of {@code @}. */
  static String repeat(int count, String template) {
    return join(count, i -> template.replace("@", name(i)));
  }

  static String json(String singleQuoted) {
    return singleQuoted.replace('\'', '"');
  }

  /** Returns an object of so many members. */
  static String members(int count) {
    return "{" + repeat(count, "'@':'text'") + "}";
  }

  /** Returns the schema of {@link #members}, all of which are required. */
  static String properties(int count) {
    return "{'type':'object','additionalProperties':false,'required':[%s],'properties':{%s}}"
        .formatted(repeat(count, "'@'"), repeat(count, "'@':{'type':'string'}"));
  }

  /** Returns a schema of so many event types, each with a member of its own. */
  static String eventTypes(int count) {
    String type =
        "{'type':'object','required':['type'],'properties':{'type':{'const':'@'},'@':{'type':'string'}}}";
    return "{'oneOf':[" + repeat(count, type) + "]}";
  }

  /** Returns an event of the last of the {@link #eventTypes}. */
  static String event(int types) {
    return "{'type':'@','@':'text'}".replace("@", name(types - 1));
  }

  static String envelope(String data) {
    return "{'job':'%s','trace_id':'7b3f9c2e-1a4d-4e8b-9f6a-2c5d8e7f0a1b','data':%s,"
            .formatted(URN, data)
        + "'meta':{'id':'f1e2d3c4-b5a6-4789-90ab-cdef01234567','queue':'orders','lang':'php',"
        + "'schema_version':1,'created_at':1717430400000},'attempts':0}";
  }

  /** Returns a record with the headers that give every transform something to do. */
  static SinkRecord record(String body, int moreHeaders) {
    SinkRecord record =
        new SinkRecord(
            "mesh.mod.orders.event.created", 0, null, null, null, json(body).getBytes(UTF_8), 1);
    for (int i = 0; i < moreHeaders; i++) {
      String prefix = i % 3 == 0 ? "bq-" : i % 3 == 1 ? "__connect.errors." : "";
      record.headers().addString(prefix + name(i), "text");
    }
    Map.of(
            "bq-schema-version", "1",
            "deliveries", "3",
            "__connect.errors.topic", "orders",
            "__connect.errors.stage", "TASK_PUT",
            "x-event-id", "0123456789abcdef0123456789abcdef",
            "x-source", "orders",
            "x-node", "node-1",
            "x-time", "2024-06-03T16:00:00Z",
            "content-type", "application/json")
        .forEach(record.headers()::addString);
    return record;
  }
}
