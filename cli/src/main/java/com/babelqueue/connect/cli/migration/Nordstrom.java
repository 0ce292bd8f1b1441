package com.babelqueue.connect.cli.migration;

import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.config.WildcardPattern;
import java.util.List;

/** Converts Nordstrom's SQS source and sink, based on their source code. */
final class Nordstrom implements Vendor {
  @Override
  public String classes() {
    return "com\\.nordstrom\\.kafka\\.connect\\.sqs\\.Sqs(Source|Sink)Connector";
  }

  @Override
  public void convert(Conversion conversion) {
    OldSettings old = conversion.old;
    SqsConversion.queue(conversion, conversion.queue("sqs.queue.url"));
    SqsConversion.access(
        conversion, "com\\.nordstrom\\..*\\.AWS(AssumeRole|User)CredentialsProvider");
    old.ignore("sqs.max.messages sqs.wait.time.seconds");
    boolean attributes = conversion.flag("sqs.message.attributes.enabled", false);
    List<String> names = OldSettings.split(old.take("sqs.message.attributes.include.list"));
    String keyAttribute = old.take("sqs.message.attributes.partition.key");
    // To SQS, "All" and ".*" mean every attribute.
    boolean all =
        names.isEmpty() || (conversion.source && (names.contains("All") || names.contains(".*")));
    conversion.set("headers.exclude", attributes ? "mq_*" : "*");
    if (attributes) {
      conversion.set("headers.include", all ? "" : String.join(",", names));
      conversion.note(
          "Numeric and binary attributes are copied too; the old connector left them out. To choose the attributes, add --set headers.include=NAMES");
    }
    if (conversion.source) {
      boolean received =
          attributes
              && (all
                  || names.stream()
                      .anyMatch(name -> new WildcardPattern(name).matches(keyAttribute)));
      source(conversion, received ? keyAttribute : "");
    } else {
      sink(conversion);
    }
  }

  private static void source(Conversion conversion, String keyAttribute) {
    conversion.set("kafka.topic", conversion.topic("topics"));
    conversion.shareQueues();
    if (!keyAttribute.isEmpty()) {
      conversion.set(Keys.KEY_FALLBACK, SqsConversion.MESSAGE_ID);
      conversion.note(
          "The attribute "
              + keyAttribute
              + " is the key whatever its type; the old connector took only a String.");
    }
    SourceRecords.keep(
        conversion,
        Shape.plain(keyAttribute.isEmpty() ? SqsConversion.MESSAGE_ID : "header:" + keyAttribute),
        Shape.TEXT);
  }

  private static void sink(Conversion conversion) {
    conversion.set("skip.empty.values", "true");
    if (SqsConversion.isFifo(conversion, "${key}")) {
      conversion.set("sqs.message.group.id", SinkRecords.keyAsText(conversion));
      // For a record without a key, the topic name is the message group.
      conversion.set("message.group", "${topic}");
      conversion.note(
          "Deduplication ids have another form, so SQS does not recognize a record that both connectors send.");
    }
    if (Converter.ofValue(conversion) == Converter.BYTES) {
      conversion.note(
          "The body is the record's value, where the old connector sent only a Java object address such as [B@1b6d3586.");
    }
    conversion.note(
        "The old connector skipped each record that it could not send. Now such a record is retried, or handled according to errors.tolerance.");
    SinkRecords.keepText(conversion);
  }
}
