package com.babelqueue.connect.cli.migration;

import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Converts Confluent Cloud's managed connectors, delegating shared settings to {@link Confluent}.
 */
final class ConfluentCloud implements Vendor {
  static final String GROUP_PREFIX = "connect-lcc-";

  private static final String NO_EFFECT =
      """
      kafka.(auth.mode|api.key|api.secret|service.account.id|endpoint|region|dedicated|user.id)
      cloud.(environment|provider) sr.service.account.id datapreview.schemas.enable
      auto.restart.on.user.error connector.egress.whitelist max.poll.(interval.ms|records)
      """;

  private static final Map<String, String> FORMATS =
      Map.of(
          "json", Converter.JSON_CLASS,
          "avro", "io.confluent.connect.avro.AvroConverter",
          "json_sr", "io.confluent.connect.json.JsonSchemaConverter",
          "protobuf", "io.confluent.connect.protobuf.ProtobufConverter");

  @Override
  public String classes() {
    return "SqsSource|RabbitMQSource|RabbitMQSink|AzureServiceBusSource";
  }

  @Override
  public void convert(Conversion conversion) {
    OldSettings old = conversion.old;
    old.ignore(NO_EFFECT);
    old.ignoreIf("schema.context.name", "default");
    old.ignoreIf("authentication.method", "Access Keys|SAS Key");
    old.ignoreIf("csfle.enabled", "false");
    old.ignoreIf("secret.manager.enabled", "false");
    conversion.ours.replaceAll((key, value) ->
        key.endsWith(".subject.name.strategy") && value.matches("\\w+")
            ? "io.confluent.kafka.serializers.subject." + value
            : value);
    if (conversion.broker() == Conversion.Broker.RABBITMQ) {
      old.ignoreIf(conversion.source ? "output.data.format" : "input.data.format", "BYTES");
      conversion.ours.putIfAbsent(Converter.VALUE, Converter.BYTES_CLASS);
      if (conversion.source) {
        conversion.ours.putIfAbsent(Converter.KEY, Converter.TEXT_CLASS);
      }
    } else {
      format(conversion);
    }
    if (!conversion.source) {
      conversion.note(
          "Confluent Cloud's own dead-letter topic is no longer written; see docs/dead-letters.md.");
    }
    if (conversion.get(Converter.KEY).isEmpty()
        && (conversion.source
            || conversion.flag("rabbitmq.forward.kafka.key", false)
            || !conversion.transforms.firstOnKey().isEmpty())) {
      conversion.ask(
          "The file does not say how the topic's keys are written. Look at a key, and add --set key.converter=CLASS; for text such as Struct{...} the class is "
              + Converter.TEXT_CLASS);
      // A temporary value, so that no later step asks for the worker's converter.
      conversion.set(Converter.KEY, Converter.TEXT_CLASS);
    }
    new Confluent().convert(conversion);
  }

  @Override
  public boolean isManaged() {
    return true;
  }

  /**
   * Asks the user for the managed sink's consumer group, so that the new sink resumes at its
   * offsets.
   */
  static void askForGroup(Conversion conversion) {
    conversion.askFor(
        Migration.GROUP,
        GROUP_PREFIX + "ID",
        "A managed sink has its offsets in a consumer group that is named after its id; in another group every record would be sent again.");
  }

  private static void format(Conversion conversion) {
    String format = conversion.choice("output.data.format", "json", "avro", "json_sr", "protobuf");
    conversion.ours.putIfAbsent(Converter.VALUE, Objects.requireNonNull(FORMATS.get(format)));
    for (String option :
        List.of("schemas.enable", "replace.null.with.default", "ignore.default.for.nullables")) {
      conversion.copy(option, Converter.VALUE + "." + option);
    }
    if (format.equals("json")) {
      conversion.ours.putIfAbsent(Converter.VALUE + ".schemas.enable", "false");
    } else if (conversion.get(Converter.VALUE).startsWith("io.confluent.")) {
      conversion.askFor(
          Converter.VALUE + ".schema.registry.url",
          "URL",
          "output.data.format needs Confluent's converter on the worker, and the schema registry.");
    }
  }
}
