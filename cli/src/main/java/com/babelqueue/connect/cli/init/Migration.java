package com.babelqueue.connect.cli.init;

import com.babelqueue.connect.broker.validation.ForeignSettings;
import com.babelqueue.connect.cli.console.CommandFailure;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Another project's connector as one of ours. Its notes name settings, never their values. */
final class Migration {
  private static final Pattern CONNECTS_OWN =
      Pattern.compile(
          "tasks\\.max.*|topics(\\.regex)?|kafka\\.topic|(key|value|header)\\.converter(\\..+)?|(transforms|predicates)(\\..+)?"
              + "|(errors|topic\\.creation|(producer|consumer|admin)\\.override)\\..+|config\\.action\\.reload|offsets\\.storage\\.topic");
  private static final String BYTES = "org.apache.kafka.connect.converters.ByteArrayConverter";
  private static final String TEXT = "org.apache.kafka.connect.storage.StringConverter";
  private static final String VALUE = "value.converter";
  private static final Pattern ENTITY_PATH = Pattern.compile("(?i);\\s*EntityPath=([^;]+)");
  private static final String AZURE = "azure.servicebus.";

  final ForeignConnector product;
  final boolean source;
  final List<String> notes = new ArrayList<>();

  private final Map<String, String> theirs = new LinkedHashMap<>();
  private final Map<String, String> ours = new LinkedHashMap<>();

  Migration(Map<String, String> settings) {
    theirs.putAll(settings);
    theirs
        .entrySet()
        .removeIf(one -> one.getValue().isBlank() && !CONNECTS_OWN.matcher(one.getKey()).matches());
    String type = required("connector.class").strip();
    product = ForeignConnector.of(type);
    source = type.endsWith("SourceConnector");
  }

  /** The settings for this class of ours. Called once. */
  Map<String, String> to(String connectorClass) {
    ours.put("connector.class", connectorClass);
    ours.put("message.format", "raw");
    theirs.forEach(this::carry);
    switch (product.broker) {
      case rabbitmq -> rabbitMq();
      case servicebus -> serviceBus();
      default -> sqs();
    }
    if (source) {
      sourceRecords();
    } else {
      keepJson();
      ours.putIfAbsent("consumer.override.isolation.level", "read_committed");
      notes.add("Record headers are sent with the message; headers.exclude=* sends none.");
    }
    for (String converter : List.of("key.converter", VALUE, "header.converter")) {
      // Kafka's transforms add headers as text.
      assume(
          converter,
          converter.startsWith("header") && ours.containsKey("transforms") ? TEXT : BYTES);
    }
    return ours;
  }

  private void carry(String key, String value) {
    if (CONNECTS_OWN.matcher(key).matches()) {
      ours.put(source && key.equals("topics") ? "kafka.topic" : key, value);
    } else if (!key.matches("name|connector\\.class")) {
      ForeignSettings.ours(key, source)
          .ifPresentOrElse(
              name -> ours.put(name, value), () -> notes.add("Not carried over: " + key));
    }
  }

  private void sqs() {
    required(product == ForeignConnector.NORDSTROM_SQS ? "sqs.queue.url" : "sqs.url");
    if (source) {
      ours.put("sqs.unwrap.sns", "false");
      ours.computeIfPresent("kafka.key", (key, attribute) -> "header:" + attribute);
    }
  }

  private void rabbitMq() {
    ours.put(
        "rabbitmq.addresses",
        theirs.getOrDefault("rabbitmq.host", "localhost")
            + ":"
            + theirs.getOrDefault("rabbitmq.port", "5672"));
    ours.computeIfPresent(
        "rabbitmq.ssl.enabled",
        (key, value) -> Boolean.toString(!value.matches("(?i)false|plaintext")));
    ours.computeIfPresent(
        "message.persistent",
        (key, value) -> Boolean.toString(!value.equalsIgnoreCase("transient")));
    if (source) {
      required("rabbitmq.queue");
      ours.computeIfPresent(
          "kafka.topic",
          (key, topic) ->
              topic
                  .replaceAll(
                      "\\$\\{envelope\\W+exchange[\"'\\]]*}", "\\${header.rabbitmq.exchange}")
                  .replaceAll(
                      "\\$\\{envelope\\W+routingKey[\"'\\]]*}",
                      "\\${header.rabbitmq.routing.key}"));
      allowChosenTopics();
    } else if (ours.containsKey("rabbitmq.exchange")) {
      notes.add("A message without a bound queue is retried; rabbitmq.unroutable=drop lets it go.");
    } else {
      ours.remove("rabbitmq.routing.key");
      ours.put("rabbitmq.queue", required("rabbitmq.routing.key"));
    }
  }

  private void allowChosenTopics() {
    String topic = ours.getOrDefault("kafka.topic", "");
    if (topic.contains("${header.")) {
      ours.put("kafka.topic.allowed", topic.replaceAll("\\$\\{header[^}]*}", "*"));
      notes.add(
          "Messages choose their topic. Narrow kafka.topic.allowed to those that you expect, and set kafka.bootstrap.servers, or one missing topic stalls all messages.");
    }
  }

  private void serviceBus() {
    String given = theirs.get(AZURE + "connection.string");
    ours.put("servicebus.connection.string", given == null ? connectionString() : given);
    Matcher entity = ENTITY_PATH.matcher(given == null ? "" : given);
    if (entity.find()) {
      theirs.putIfAbsent(AZURE + "entity.name", entity.group(1));
    }
    String subscription = theirs.get(AZURE + "subscription");
    ours.put(
        "servicebus.queues",
        required(AZURE + "entity.name")
            + (subscription == null ? "" : "/subscriptions/" + subscription));
  }

  private String connectionString() {
    String namespace = required(AZURE + "namespace");
    return "Endpoint=sb://%s/;SharedAccessKeyName=%s;SharedAccessKey=%s"
        .formatted(
            namespace.matches("[^$]*\\.servicebus\\..*")
                ? namespace
                : namespace + ".servicebus.windows.net",
            required(AZURE + "sas.keyname"),
            required(AZURE + "sas.key"));
  }

  private void sourceRecords() {
    keyTransforms();
    ours.putIfAbsent("kafka.key", "id");
    ours.put("headers.metadata", "true");
    notes.add(product.difference + " Properties are also in mq_ headers.");
    boolean plain = ours.getOrDefault(VALUE, "").matches(".*(String|ByteArray)Converter");
    boolean changesValues = ours.values().stream().anyMatch(value -> value.endsWith("$Value"));
    if (!product.fields.isEmpty() && (!plain || changesValues)) {
      ours.merge("transforms", "formerRecord", (others, first) -> first + "," + others);
      ours.put("transforms.formerRecord.type", "com.babelqueue.connect.transforms.ToStruct");
      ours.put("transforms.formerRecord.fields", product.fields);
      assume(VALUE, "org.apache.kafka.connect.json.JsonConverter");
      notes.add(
          "All fields but the body are optional. With a schema registry, give transforms.formerRecord.schema.name the subject's record name.");
    } else if (!changesValues) {
      notes.add("The value is the bare body.");
      if (!plain && ours.keySet().removeIf(key -> key.startsWith(VALUE))) {
        ours.put(VALUE, BYTES);
        notes.add(
            "Not carried over: value.converter, which would wrap the body in its own format.");
      }
    }
  }

  /** Replaces by kafka.key a transform that only picks the key out of their record. */
  private void keyTransforms() {
    List<String> kept = new ArrayList<>();
    for (String entry : ours.getOrDefault("transforms", "").split(",", -1)) {
      String prefix = "transforms." + entry.strip() + ".";
      String key =
          ours.containsKey(prefix + "predicate")
                  || kept.stream()
                      .anyMatch(
                          alias ->
                              theirs
                                  .getOrDefault("transforms." + alias + ".type", "")
                                  .endsWith("Key"))
              ? ""
              : keyOf(prefix);
      if (!key.isEmpty()) {
        ours.keySet().removeIf(name -> name.startsWith(prefix));
        ours.put("kafka.key", key);
        notes.add("kafka.key takes the place of " + prefix + "type.");
      } else if (!entry.isBlank()) {
        kept.add(entry.strip());
      }
    }
    ours.computeIfPresent(
        "transforms", (key, all) -> kept.isEmpty() ? null : String.join(",", kept));
  }

  private String keyOf(String prefix) {
    String type = theirs.getOrDefault(prefix + "type", "");
    if (type.endsWith(".rabbitmq.ExtractHeader$Key")) {
      return "header:" + required(prefix + "header.name");
    }
    return type.endsWith(".ExtractField$Key")
            && "messageId".equalsIgnoreCase(theirs.get(prefix + "field"))
        ? "id"
        : "";
  }

  /** JsonConverter would wrap integers beyond 64 bits and round long decimals. */
  private void keepJson() {
    if (ours.getOrDefault(VALUE, "").endsWith(".JsonConverter")
        && "false".equalsIgnoreCase(ours.get(VALUE + ".schemas.enable"))
        && !ours.containsKey("transforms")) {
      ours.keySet().removeIf(key -> key.startsWith(VALUE));
      ours.put(VALUE, BYTES);
      notes.add("value.converter is now ByteArrayConverter, which sends the JSON unchanged.");
    }
  }

  private void assume(String converter, String type) {
    if (ours.putIfAbsent(converter, type) == null) {
      notes.add(
          "%s came from the worker, and is now %s. To keep the worker's, name it with --set."
              .formatted(converter, type.replaceFirst(".*\\.", "")));
    }
  }

  private String required(String key) {
    String value = theirs.get(key);
    if (value == null) {
      throw new CommandFailure("The file has no " + key + ". Add it, and convert it again.");
    }
    return value;
  }
}
