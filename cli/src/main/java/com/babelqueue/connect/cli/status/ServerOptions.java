package com.babelqueue.connect.cli.status;

import com.babelqueue.connect.cli.console.CommonOptions;
import com.babelqueue.connect.cli.console.Context;
import com.babelqueue.connect.cli.kafka.KafkaOptions;
import com.babelqueue.connect.cli.worker.Worker;
import com.babelqueue.connect.cli.worker.WorkerOptions;
import java.time.Duration;
import picocli.CommandLine.Mixin;

/** The options of a command that asks both a worker and its Kafka. */
public final class ServerOptions {
  @Mixin WorkerOptions worker = new WorkerOptions();
  @Mixin KafkaOptions kafka = new KafkaOptions();
  @Mixin CommonOptions common = new CommonOptions();

  public boolean json() {
    return common.json();
  }

  /**
   * Makes sure that the worker is there.
   *
   * @param reuse how long the result of a validation stands
   */
  public Inspection open(Context context, Duration reuse) throws InterruptedException {
    Worker client = worker.client(context, common.timeout());
    String cluster = client.greet();
    // The Kafka on this machine is a fair guess only for the worker on this machine.
    boolean asksKafka = kafka.isGiven(context) || worker.isDefault(context);
    return new Inspection(
        context,
        client,
        cluster,
        asksKafka ? kafka.open(context, common.timeout()) : null,
        common.timeout(),
        reuse);
  }
}
