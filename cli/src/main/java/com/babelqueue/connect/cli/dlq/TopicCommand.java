package com.babelqueue.connect.cli.dlq;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.cli.console.CommandFailure;
import com.babelqueue.connect.cli.console.CommonOptions;
import com.babelqueue.connect.cli.console.Context;
import com.babelqueue.connect.cli.console.Terminal;
import com.babelqueue.connect.cli.kafka.KafkaOptions;
import com.babelqueue.connect.cli.kafka.KafkaSession;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The base of commands on one topic: opens Kafka and explains its failures. */
abstract class TopicCommand implements Callable<Integer> {
  final Context context;
  final Terminal terminal;

  @Spec CommandSpec spec = CommandSpec.create();

  @Parameters(index = "0", paramLabel = "TOPIC", description = "The topic to read.")
  String topic = "";

  @Mixin KafkaOptions kafkaOptions = new KafkaOptions();
  @Mixin CommonOptions common = new CommonOptions();

  TopicCommand(Context context) {
    this.context = context;
    this.terminal = context.terminal();
  }

  @Override
  public final Integer call() throws InterruptedException {
    try (KafkaSession kafka = kafkaOptions.open(context, common.timeout())) {
      try {
        return run(kafka);
      } catch (BrokerException e) {
        throw new CommandFailure(kafka.explain(e), e);
      }
    }
  }

  /**
   * Runs the command and returns the exit code. Kafka has not been contacted yet, so usage errors
   * come first.
   */
  abstract int run(KafkaSession kafka) throws BrokerException, InterruptedException;

  ParameterException usage(String message) {
    return new ParameterException(spec.commandLine(), message);
  }
}
