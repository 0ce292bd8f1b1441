package com.babelqueue.connect.contract;

import com.babelqueue.connect.harness.Administrator;
import com.babelqueue.connect.harness.ConnectorOffset;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.ProducerGate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Further exactly-once sources for {@link Fault#KILL}. Each dies holding a new message that equals
 * one in Kafka, which the next task must not take for a redelivery. One test thread.
 */
final class AmbiguousRepeats {
  private final Deployment deployment;
  private final List<DeployedSource> sources = new ArrayList<>();
  private boolean prepared;

  AmbiguousRepeats(Deployment deployment) {
    this.deployment = deployment;
  }

  /** Returns when each source holds its repeat. Only the first kill has them. */
  void prepare() throws Exception {
    if (!deployment.exactlyOnce || prepared) {
      return;
    }
    prepared = true;
    List<Administrator.Step> repeats = new ArrayList<>();
    String large = "a".repeat(2_000);
    for (QueueKind kind : deployment.sources.stream().map(one -> one.kind).distinct().toList()) {
      repeats.add(sentAgainOnPurpose(kind));
      if (!kind.numbered) {
        repeats.add(sameBodyWithOtherHeaders(kind));
      }
      if (!kind.keepsMessages) {
        firstRepeatOfABacklog(kind, "few-bytes", 1, List.of(large, large, "b"), 1_024);
        firstRepeatOfABacklog(
            kind,
            "many-queues",
            kind.numbered ? 2 : 12,
            List.of("a", "b", "a", "b", "c"),
            1_000_000);
      }
    }
    sources.forEach(DeployedSource::put);
    Deployment.each(repeats, Administrator.Step::run);
    deployment.await("a repeat is held up", sources, DeployedSource::holdsMessages);
  }

  private DeployedSource source(QueueKind kind, String role) {
    DeployedSource source = new DeployedSource(deployment, kind, role);

    source.settings.putAll(ProducerGate.settings(source.gate));
    sources.add(source);
    return source;
  }

  /** Sends the first message, and returns what sends the second. */
  private Administrator.Step sentAgainOnPurpose(QueueKind kind) throws Exception {
    DeployedSource source = source(kind, "again");
    // A transform that fails on a record without a time, as an empty one would be.
    source.settings.put("transforms", "route");
    source.settings.put(
        "transforms.route.type", "org.apache.kafka.connect.transforms.TimestampRouter");
    source.settings.put("transforms.route.topic.format", "${topic}");
    source.settings.put("kafka.timestamp", "auto");
    Ledger queue = source.queue("0", true);
    source.send(queue, List.of(Envelopes.of(0)));
    return () -> {
      holdOnceStored(source, false);
      source.send(queue, List.of(Envelopes.of(0)));
    };
  }

  /** With Connect's default boundary the offset goes on naming the first, which is settled. */
  private Administrator.Step sameBodyWithOtherHeaders(QueueKind kind) throws Exception {
    DeployedSource source = source(kind, "ping");
    source.settings.put("transaction.boundary", "poll");
    source.settings.put("poison.policy", "forward");
    Ledger queue = source.queue("0", true);
    ping(kind, queue, "first");
    return () -> {
      holdOnceStored(source, true);
      ping(kind, queue, "second");
    };
  }

  private static void ping(QueueKind kind, Ledger queue, String sender) throws Exception {
    String body = "{\"ping\":1}";
    queue.expect(List.of(body));
    kind.broker.send(queue.name, NativeMessage.of(body, Map.of("sender", sender)));
  }

  private void holdOnceStored(DeployedSource source, boolean mayNameContent) throws Exception {
    deployment.settle(List.of(source));
    deployment.await(
        "its offset is stored",
        List.of(source),
        one -> {
          List<ConnectorOffset> offsets = deployment.workers.rest().offsets(one.name);
          return !offsets.isEmpty()
              && (mayNameContent
                  || offsets.stream()
                      .noneMatch(stored ->
                          String.valueOf(stored.offset().get("messages")).startsWith("~")));
        });
    source.hold();
  }

  /** The task cannot see it coming: it has few bytes in flight, or a small prefetch per queue. */
  private void firstRepeatOfABacklog(
      QueueKind kind, String role, int queues, List<String> bodies, int bytes) throws Exception {
    DeployedSource source = source(kind, role);
    source.settings.putAll(ProducerGate.settingsForRepeats(source.gate));
    source.settings.put("message.format", "raw");
    source.settings.put("max.in.flight.messages", "1000");
    source.settings.put("max.in.flight.bytes", Integer.toString(bytes));
    for (int i = 0; i < queues; i++) {
      source.sendOrdinary(source.queue(Integer.toString(i), false), bodies, false);
    }
    source.hold();
  }

  /** Checks the sources that were prepared, and deletes them. */
  void check() throws Exception {
    try {
      deployment.settle(sources);
      sources.forEach(source -> source.check(Fault.KILL));
    } finally {
      sources.forEach(source -> deployment.workers.rest().delete(source.name));
      sources.forEach(DeployedSource::close);
      sources.clear();
    }
  }
}
