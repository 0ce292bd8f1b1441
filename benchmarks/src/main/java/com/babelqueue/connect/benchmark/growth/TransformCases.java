package com.babelqueue.connect.benchmark.growth;

import static com.babelqueue.connect.benchmark.growth.Growth.Need.CONSTANT;
import static com.babelqueue.connect.benchmark.growth.Growth.Need.LINEAR;
import static com.babelqueue.connect.benchmark.growth.Inputs.envelope;
import static com.babelqueue.connect.benchmark.growth.Inputs.event;
import static com.babelqueue.connect.benchmark.growth.Inputs.eventTypes;
import static com.babelqueue.connect.benchmark.growth.Inputs.members;
import static com.babelqueue.connect.benchmark.growth.Inputs.name;
import static com.babelqueue.connect.benchmark.growth.Inputs.properties;
import static com.babelqueue.connect.benchmark.growth.Inputs.repeat;

import com.babelqueue.connect.benchmark.growth.Growth.Need;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/** Lists what can grow for each transform and predicate. One thread. */
final class TransformCases {
  private static final int MEMBERS = 50;
  private static final int HEADERS = 30;
  private static final int CHOICES = 10;

  private static final String DRAFT_7 = "ValidatePayload keywords=draft-07";
  private static final String FULL = "ParseJson schema.types=full";

  /**
   * One job at one size.
   *
   * @param setting one more, as {@code key=value}; empty for none
   * @param schema empty for none
   */
  record Input(String setting, String schema, String body, int headers) {}

  /**
   * One row.
   *
   * @param subject the class's simple name, and then settings as {@code key=value}
   */
  record Case(String subject, String dimension, Need need, int usual, IntFunction<Input> input) {}

  private final List<Case> cases = new ArrayList<>();

  private TransformCases() {}

  static List<Case> all() {
    TransformCases all = new TransformCases();
    all.ofEnvelopes();
    all.ofPlainBodies();
    all.ofSettings();
    all.ofParsing();
    all.ofValidation();
    return all.cases;
  }

  private void ofEnvelopes() {
    for (String subject :
        List.of(
            "AnnotateDeadLetter",
            "ExtractPayload",
            "ExtractPayload format=map",
            "IsAcceptable",
            "IsDeadLettered",
            "MeshEvent mode=from-babelqueue node=n",
            "NormalizeEnvelope compact=true",
            "ProjectHeaders",
            "ReconcileAttempts rule=sqs count.header=deliveries write=both",
            "RouteByUrn routes=*=orders",
            "SchemaVersionGate",
            "UrnMatches urns=urn:*",
            "ValidateEnvelope schema=producer")) {
      add(subject, "members", LINEAR, MEMBERS, n -> body(envelope(members(n))));
      add(subject, "headers", LINEAR, HEADERS, n -> new Input("", "", envelope(members(1)), n));
    }
  }

  private void ofPlainBodies() {
    for (String subject :
        List.of(
            "ContentMatches content=${body.id} values=a",
            "MeshEvent mode=to-babelqueue",
            "ParseJson",
            "ToStruct fields=body:string=body",
            "WrapPayload urn=urn:a")) {
      add(subject, "members", LINEAR, MEMBERS, n -> body(members(n)));
      add(subject, "headers", LINEAR, HEADERS, n -> new Input("", "", members(1), n));
    }
  }

  private void ofSettings() {
    String small = envelope(members(1));
    add(
        "RouteByUrn",
        "routes",
        CONSTANT,
        CHOICES,
        n -> new Input("routes=" + repeat(n, "urn:@:*=@") + ",*=orders", "", small, 0));
    add(
        "RouteByUrn routes=*=${urn.name}",
        "allowed topics",
        CONSTANT,
        CHOICES,
        n -> new Input("topics.allowed=" + repeat(n, "@") + ",created", "", small, 0));
    add(
        "UrnMatches",
        "URNs",
        CONSTANT,
        CHOICES,
        n -> new Input("urns=" + repeat(n, "urn:@"), "", small, 0));
    add(
        "UrnMatches",
        "patterns",
        LINEAR,
        CHOICES,
        n -> new Input("urns=" + repeat(n, "urn:@:*"), "", small, 0));
    add(
        "ContentMatches content=${body.job}",
        "values",
        CONSTANT,
        CHOICES,
        n -> new Input("values=" + repeat(n, "@"), "", small, 0));
    add(
        "ToStruct",
        "fields and headers",
        LINEAR,
        CHOICES,
        n -> new Input("fields=body:string=body," + repeat(n, "@:string=header.@"), "", small, n));
  }

  private void ofParsing() {
    add(
        "ExtractPayload format=struct",
        "properties",
        LINEAR,
        MEMBERS,
        n -> typed(properties(n), envelope(members(n))));
    for (String subject : List.of("ParseJson", FULL)) {
      add(subject, "properties", LINEAR, MEMBERS, n -> typed(properties(n), members(n)));
      add(
          subject,
          "renamed properties",
          LINEAR,
          MEMBERS,
          n ->
              typed(
                  "{'properties':{" + repeat(n, "'a-@':{'type':'string'}") + "}}",
                  "{" + repeat(n, "'a-@':'text'") + "}"));
      add(
          subject,
          "unknown members",
          LINEAR,
          MEMBERS,
          n -> typed("{'properties':{'id':{'type':'string'}}}", members(n)));
      add(
          subject,
          "items",
          LINEAR,
          MEMBERS,
          n -> typed(listOf(properties(3)), "{'list':[" + repeat(n, members(3)) + "]}"));
    }
    // A Struct has a field for the members of every type.
    add(FULL, "alternatives", LINEAR, CHOICES, n -> typed(eventTypes(n), event(n)));
    String avro = "{'type':'record','name':'Order','fields':[%s]}";
    add(
        "ParseJson",
        "Avro fields",
        LINEAR,
        MEMBERS,
        n -> typed(avro.formatted(repeat(n, "{'name':'@','type':'string'}")), members(n)));
    String symbols = "{'name':'code','type':{'type':'enum','name':'Code','symbols':[%s]}}";
    add(
        "ParseJson",
        "Avro symbols",
        CONSTANT,
        CHOICES,
        n ->
            typed(
                avro.formatted(symbols.formatted(repeat(n, "'@'"))),
                "{'code':'" + name(n - 1) + "'}"));
  }

  private void ofValidation() {
    for (String subject : List.of("ValidatePayload", DRAFT_7)) {
      add(subject, "properties", LINEAR, MEMBERS, n -> typed(properties(n), envelope(members(n))));
      add(
          subject,
          "enum values",
          CONSTANT,
          CHOICES,
          n -> list(listOf("{'enum':[" + repeat(n, "'@'") + "]}"), "'" + name(n - 1) + "'"));
    }
    add(DRAFT_7, "alternatives", CONSTANT, CHOICES, n -> list(listOf(eventTypes(n)), event(n)));
    add(
        DRAFT_7,
        "titled codes",
        CONSTANT,
        CHOICES,
        n ->
            list(
                listOf("{'oneOf':[" + repeat(n, "{'const':'@','title':'@'}") + "]}"),
                "'" + name(n - 1) + "'"));
    add(
        DRAFT_7,
        "unique items",
        LINEAR,
        MEMBERS,
        n -> list("{'properties':{'list':{'uniqueItems':true}}}", repeat(n, "{'of':{'id':'@'}}")));
    add(
        DRAFT_7,
        "words for a pattern",
        LINEAR,
        1_000,
        n -> list(listOf("{'pattern':'^(.|\\\\n)*$'}"), "'" + repeat(n, "word") + "'"));
    String node = "{'properties':{'list':{'items':{'$ref':'#'}},'op':{'pattern':'^@$'}}}";
    add(
        DRAFT_7,
        "levels",
        LINEAR,
        1,
        n ->
            typed(
                "{'oneOf':[" + repeat(6, node) + "]}",
                envelope(
                    "{'op':'@','list':[".replace("@", name(5)).repeat(2 * n)
                        + "]}".repeat(2 * n))));
  }

  private static String listOf(String item) {
    return "{'type':'object','properties':{'list':{'type':'array','items':" + item + "}}}";
  }

  private static Input list(String schema, String items) {
    return typed(schema, envelope("{'list':[" + items + "]}"));
  }

  private static Input body(String body) {
    return typed("", body);
  }

  private static Input typed(String schema, String body) {
    return new Input("", schema, body, 0);
  }

  private void add(
      String subject, String dimension, Need need, int usual, IntFunction<Input> input) {
    cases.add(new Case(subject, dimension, need, usual, input));
  }
}
