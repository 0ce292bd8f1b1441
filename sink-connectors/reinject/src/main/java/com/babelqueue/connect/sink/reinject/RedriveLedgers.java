package com.babelqueue.connect.sink.reinject;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.kafka.GroupMembers;
import com.babelqueue.connect.broker.kafka.KafkaAdmin;
import com.babelqueue.connect.broker.kafka.KafkaSettings;
import com.babelqueue.connect.broker.kafka.RecordWriter;
import com.babelqueue.connect.broker.kafka.TopicFacts;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.sink.reinject.redrive.Ledger;
import com.babelqueue.connect.sink.reinject.redrive.TopicLedger;
import com.babelqueue.connect.sink.reinject.redrive.TopicRange;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Reads the progress of earlier redrives: each dead-letter topic's {@link Ledger}, which is loaded
 * once, and the connector's checkpoints. Owned by the task thread.
 */
final class RedriveLedgers implements RedriveEngine.Lookups, AutoCloseable {
  private static final EscapingLogger LOG = EscapingLogger.of(RedriveLedgers.class);

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final ReinjectConfig config;
  private final String clientId;
  private final RecordWriter writer;
  private final Clock clock;

  /**
   * The dead-letter topics, kept across rebalances so that the redrive's end offsets do not move.
   */
  private final Map<String, Topic> topics = new HashMap<>();

  private final List<TopicLedger> opened = new ArrayList<>();

  /** The admin client, or null until it is needed. */
  private @Nullable KafkaAdmin kafka;

  /** The connector's offsets, or null if they were not read since the last assignment. */
  private @Nullable Map<TopicPartition, OffsetAndMetadata> committed;

  /** Whether Kafka has denied access to the connector's offsets. */
  private boolean offsetsDenied;

  /**
   * A dead-letter topic's offset range and ledger, from when the task was first assigned one of its
   * partitions.
   */
  private record Topic(TopicRange range, Ledger ledger) {}

  /**
   * The state from which a partition's redrive starts.
   *
   * @param newer how many offsets lie beyond the redrive's end
   */
  record Start(Ledger ledger, RedriveCheckpoint checkpoint, long newer) {}

  RedriveLedgers(ReinjectConfig config, String clientId, RecordWriter writer, Clock clock) {
    this.config = config;
    this.clientId = clientId;
    this.writer = writer;
    this.clock = clock;
  }

  @Override
  public Start of(TopicPartition at) throws BrokerException, InterruptedException {
    if (kafka == null) {
      kafka = KafkaAdmin.open(config.kafka(), clientId + "-ledger", TIMEOUT);
    }
    return start(kafka, at);
  }

  @Override
  public void forgetCheckpoints() {
    committed = null;
  }

  /** Returns the topics that a group currently reads. Call {@link #of} first. */
  Set<String> topicsOf(String group) throws BrokerException, InterruptedException {
    return GroupMembers.topicsOf(Objects.requireNonNull(kafka), group);
  }

  /** Returns the groups in which a connector currently runs. Call {@link #of} first. */
  Set<String> groupsOf(String connector) throws BrokerException, InterruptedException {
    return GroupMembers.groupsOf(Objects.requireNonNull(kafka), connector);
  }

  /** Looks up a target topic. Call {@link #of} first. */
  TopicFacts factsOf(String topic) throws BrokerException, InterruptedException {
    return Objects.requireNonNull(kafka).facts(topic);
  }

  private Start start(KafkaAdmin reader, TopicPartition at)
      throws BrokerException, InterruptedException {
    Topic topic = topic(reader, at.topic());

    Map<Integer, RedriveCheckpoint> stored = checkpoints(reader, at.topic());
    int partitions =
        stored.values().stream()
            .mapToInt(RedriveCheckpoint::partitions)
            .min()
            .orElse(topic.range().ends().size());
    long latest = topic.range().end(at.partition());
    long end = at.partition() < partitions ? latest : 0;
    long redriven = 0;
    RedriveCheckpoint last = stored.get(at.partition());
    if (last != null) {
      end = Math.min(end, last.end());
      redriven = last.redriven();
    }
    return new Start(
        topic.ledger(),
        new RedriveCheckpoint(config.digests().own(), partitions, end, redriven),
        latest - end);
  }

  /** Returns the checkpoints of the redrive with these settings, by partition. */
  private Map<Integer, RedriveCheckpoint> checkpoints(KafkaAdmin reader, String topic)
      throws BrokerException, InterruptedException {
    Map<Integer, RedriveCheckpoint> stored = new HashMap<>();
    String group = config.consumerGroup();
    Set<String> continued = config.digests().continued();
    try {
      if (committed == null) {
        committed = reader.committed(group);
      }
      committed.forEach((at, offset) -> {
        if (at.topic().equals(topic)) {
          RedriveCheckpoint.in(offset.metadata())
              .filter(found -> continued.contains(found.selection()))
              .ifPresent(found -> stored.put(at.partition(), found));
        }
      });
    } catch (BrokerException e) {
      if (!TopicLedger.isForbidden(e)) {
        throw e;
      }
      if (!offsetsDenied) {
        LOG.warn(
            "Kafka denies access to group {}, which stores where the redrive ends, so each restart of this task also redrives all newer dead letters. Grant Describe on that group to the user of {}*",
            group,
            KafkaSettings.CLIENT_PREFIX);
      }
      offsetsDenied = true;
      committed = Map.of();
    }
    return stored;
  }

  private Topic topic(KafkaAdmin reader, String name) throws BrokerException, InterruptedException {
    Topic topic = topics.get(name);
    if (topic == null) {
      TopicRange range =
          TopicRange.of(reader, name)
              .orElseThrow(() -> BrokerException.outage("Kafka has no topic " + name, null));
      topic = new Topic(range, ledger(reader, range));
      topics.put(name, topic);
      if (config.selection().dryRun() && topics.size() == 1) {
        ReinjectRules.ofOtherReaders(reader, config)
            .forEach(warning -> LOG.warn("{}", warning.line()));
      }
    }
    return topic;
  }

  private Ledger ledger(KafkaAdmin reader, TopicRange range)
      throws BrokerException, InterruptedException {
    boolean writes = !config.selection().dryRun();
    TopicLedger ledger = null;
    try {
      ledger = TopicLedger.read(reader, writer, range, clock);
      if (writes) {
        ledger.prepare();
      }
      takeOver(ledger, writes);
      opened.add(ledger);
      return ledger;
    } catch (BrokerException e) {
      if (ledger != null) {
        ledger.close();
      }
      if (!TopicLedger.isForbidden(e)) {
        throw e;
      }
      // Continue without a ledger: existing ACLs may not cover the ledger topic.
      LOG.warn(
          "Kafka denies access to topic {}, which tracks redriven dead letters. Unless "
              + "this is a dry run, the redrive therefore copies skipped dead letters to the end "
              + "of {}, and another redrive returns the same dead letters again. Grant Create, "
              + "Read and"
              + " Write on the denied topic to the user of {}*, and check that no topic policy forbids that topic",
          TopicLedger.topicOf(range.topic()),
          range.topic(),
          KafkaSettings.CLIENT_PREFIX);
      return Ledger.NONE;
    }
  }

  /**
   * Imports into the ledger what this connector redrove without a ledger, if ACLs permit. The
   * import serves other redrives; this connector resumes at its committed offsets anyway.
   */
  private void takeOver(TopicLedger ledger, boolean store)
      throws BrokerException, InterruptedException {
    try {
      ledger.takeOver(config.consumerGroup(), store);
    } catch (BrokerException e) {
      if (!TopicLedger.isForbidden(e)) {
        throw e;
      }
      LOG.debug(
          "The offsets of group {} were not imported into the redrive ledger, since Kafka denied access",
          config.consumerGroup(),
          e);
    }
  }

  @Override
  public void close() {
    forgetCheckpoints();
    opened.forEach(TopicLedger::close);
    if (kafka != null) {
      kafka.close();
    }
  }
}
