package com.babelqueue.connect.cli.init;

import com.babelqueue.connect.cli.console.Context;
import com.babelqueue.connect.config.NameList;
import com.babelqueue.connect.config.TopicTemplate;
import java.io.IOException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * The command {@code init}: generates a connector file from a bundled example, or converts a
 * third-party connector's file.
 */
@Command(
    name = "init",
    description = "Write the complete configuration of a source or a sink.",
    footer = {
      "",
      "Examples:",
      "  babelqueue-connect init source sqs --queue orders --region us-east-1",
      "  babelqueue-connect init source rabbitmq --bootstrap-server kafka:9092",
      "  babelqueue-connect init sink rabbitmq --topic orders --queue shipping",
      "  babelqueue-connect init source pulsar --queue jobs --format strimzi",
      "  babelqueue-connect init --from old.json --worker-config worker.properties",
      "  babelqueue-connect init --from old.json --name try --queue try --topic try"
    })
public final class InitCommand implements Callable<Integer> {
  private final Context context;

  @Mixin InitOptions options = new InitOptions();

  public InitCommand(Context context) {
    this.context = context;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    int words = options.spec.commandLine().getParseResult().matchedPositionals().size();
    if (options.from != null) {
      if (words > 0 || options.exactlyOnce || options.address != null || options.region != null) {
        throw options.usage("With --from, change settings by --queue, --topic and --set only");
      }
      requireSingleNames(options.queue, options.topic);
      return new ConvertedConnector(context, options).write(options.from);
    }
    if (!options.accepted.isEmpty()) {
      throw options.usage("--accept needs --from");
    }
    if (words < 2) {
      throw options.usage("Missing required parameters: 'source|sink' and 'BROKER', or --from");
    }
    return new NewConnector(context, options).write();
  }

  private void requireSingleNames(@Nullable String queue, @Nullable String topic) {
    if ((queue != null
            && (queue.isBlank() || queue.contains("*") || NameList.split(queue).size() > 1))
        || (topic != null && !TopicTemplate.isLegal(topic))) {
      throw options.usage(
          "With --from, --queue and --topic take one name each; for lists, wildcards and templates use --set");
    }
  }
}
