package com.babelqueue.connect.contract;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;

/** One of the two sinks that read a topic of a {@link Deployment}, each into its own queue. */
final class DeployedSink extends DeployedConnector {

  /** Marks the records that the routed sink filters. */
  private static final String ORDINARY = "ordinary";

  private final String topic;
  private final Ledger queue;
  private final Ledger deadLetters;

  /** The sink that this one feeds along with itself; null if this is that one. */
  private final DeployedSink routed;

  private long fed;

  /** One takes envelopes only, through transforms; the other takes everything as it is. */
  static List<DeployedSink> pair(Deployment deployment, QueueKind kind) throws Exception {
    DeployedSink routed = new DeployedSink(deployment, kind, null);
    return List.of(new DeployedSink(deployment, kind, routed), routed);
  }

  private DeployedSink(Deployment deployment, QueueKind kind, DeployedSink routed)
      throws Exception {
    super(deployment, kind, routed == null ? "routed-sink" : "sink");
    this.routed = routed;
    queue = new Ledger(kind.create(name), routed == null);
    queues.add(queue.name);
    ledgers.add(queue);
    deadLetters = topic(name + ".dlq", true);
    if (routed == null) {
      topic = UNROUTED + name;
      deployment.stage.createTopic(topic);
      route("HasHeaderKey", "name", ORDINARY);
    } else {
      topic = routed.topic;
      settings.put("message.format", "raw");
    }
    settings.put("max.in.flight.bytes", "1048576");
    settings.putAll(SinkTest.deadLetterSettings(name));
    if (deployment.exactlyOnce) {
      // With Kafka's address, which these need, a sink writes its dead letters itself.
      settings.put("dead.letter.topic", deadLetters.name);
      settings.putAll(
          SinkOnceContract.onceSettings(kind.sinkGuarantee.orElseThrow(), deployment.stage));
    }
  }

  @Override
  Map<String, String> ownSettings() {
    String destination = routed == null ? "${topic}" + kind.suffix : queue.name;
    Map<String, String> own =
        Stage.envelopeSinkSettings(
            topic, IN_FLIGHT, kind.sink.orElseThrow().apply(destination, link.address()));
    // The last release, with which a run may begin, refuses the value "envelopes".
    own.replace("redis.frame.enabled", Boolean.toString(routed == null));
    return own;
  }

  @Override
  void feed(Load load) throws Exception {
    if (routed == null) {
      return;
    }
    List<ProducerRecord<byte[], byte[]>> records = new ArrayList<>();
    // Few enough that each kind of message is in flight when a fault strikes.
    int ordinary = load.envelopesOnly() ? 0 : load.messages() / 5;
    for (boolean withIds : List.of(false, kind.keepsRepeatedIds())) {
      for (String body : kind.sendable(traffic.mixed(ordinary))) {
        Map<String, String> headers =
            withIds
                ? Map.of(ORDINARY, "1", "mq_id", "key-" + body.replaceAll("\\D", ""))
                : Map.of(ORDINARY, "1");
        records.add(Stage.record(topic, null, body, headers));
      }
    }
    records.addAll(records(load.malformed(numbers), routed.deadLetters));
    records.addAll(records(load.envelopes(numbers), routed.queue));
    records.addAll(records(load.largeEnvelopes(numbers), routed.queue));
    records.addAll(records(load.envelopes(numbers), routed.queue));
    queue.expect(records.stream().map(record -> new String(record.value(), UTF_8)).toList());
    fed += records.size();
    routed.fed = fed;
    deployment.stage.feed(records);
  }

  private List<ProducerRecord<byte[], byte[]>> records(List<String> bodies, Ledger ofRouted) {
    ofRouted.expect(bodies);
    return bodies.stream().map(body -> Stage.record(topic, null, body, Map.of())).toList();
  }

  @Override
  void hold() {
    link.stall();
  }

  @Override
  boolean holdsMessages() {
    return link.holdsBytesBack();
  }

  @Override
  void release() {
    link.unstall();
  }

  /** Whether its queue has messages that the test has not taken. */
  boolean hasSent() throws Exception {
    return kind.broker.unsettled(queue.name) > 0;
  }

  @Override
  void collect(boolean everywhere) throws Exception {
    super.collect(everywhere);
    if (hasSent()) {
      // Not every broker counts right after a restart.
      int count = Math.max(1, (int) kind.broker.ready(queue.name));
      kind.broker
          .takeAlone(queue.name, count, Duration.ofMillis(500))
          .forEach(message -> queue.add(message.text(), false));
    }
  }

  @Override
  boolean hasSettled() throws Exception {
    return deployment.stage.committed(name, topic) == fed && !hasSent();
  }

  /** Without its worker or Kafka a sink cannot commit what the broker has confirmed (SINK-5). */
  @Override
  long mayRepeat(Fault fault) {
    long each =
        switch (fault) {
          case BACKLOG, PAUSE, QUEUE_LOST -> 0;
          case KILL,
              FAILOVER,
              FREEZE,
              FREEZE_AND_CUT,
              KAFKA_RESTART,
              CHAOS,
              CRASH_THEN_KILL,
              CRASH_AND_KILL ->
              count(Ledger::expected);
          default -> IN_FLIGHT;
        };
    return deployment.interruptions * each;
  }

  @Override
  void check(Ledger ledger, Fault fault) {
    ledger.check(ledger == queue && kind.sinkKeepsOrder, ledger == queue && deployment.exactlyOnce);
  }

  @Override
  void check(Fault fault) {
    if (fault.crashesBroker()) {
      // The broker forgets acknowledgements of the test's own consumer too.
      queue.forgetRepeatsOfEarlierFaults();
    }
    super.check(fault);
  }
}
