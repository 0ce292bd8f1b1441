package com.babelqueue.connect.contract;

import static com.babelqueue.connect.harness.RecordText.text;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.harness.PluginJar;
import com.babelqueue.connect.harness.TopicReader;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * From Kafka through a broker and back to Kafka, with the sink's and the source's plugin jars in
 * one worker: nothing that the contract promises to carry is different afterwards. A broker's
 * module subclasses it and names its {@link com.babelqueue.connect.harness.TestBroker}.
 *
 * <p>The records are made up anew for every seed; {@code -Dbabelqueue.roundtrip.seed} repeats a
 * run, whose seed is printed.
 */
@SystemTest
public abstract class RoundTripContract extends SinkTest {
  /** System property with the seed to use; without it the clock gives one. */
  public static final String SEED_PROPERTY = "babelqueue.roundtrip.seed";

  private static final int RECORDS = 400;
  private static final String OUT = "roundtrip-out";
  private static final String QUEUE = "roundtrip";
  private static final String BACK = "roundtrip-back";

  private LeastRightsRun rights;

  /**
   * The value of the source's {@code kafka.key} that brings a record's key back; {@code none} where
   * the broker has no key, and records come back without one.
   */
  protected String keyPolicy() {
    return "none";
  }

  /** More settings of both ends, after which the same has to come back. */
  protected void prepare(Map<String, String> sink, Map<String, String> source) throws Exception {}

  /** Settings of a source with which the broker soon redelivers what a lost connection held. */
  protected Map<String, String> shortLocks() {
    return Map.of();
  }

  @Override
  final Stage startStage() {
    return Stage.startWithoutCrashes(
        PluginJar.underTest(), PluginJar.of("source-connectors/" + broker().name()));
  }

  @BeforeAll
  final void createQueue() throws Exception {
    rights = new LeastRightsRun(this);
  }

  @Test
  void theListedRightsAreEnough() throws Exception {
    rights.theListedRightsAreEnough();
  }

  @Test
  void aSourceNamesTheUserWhoLacksARight() throws Exception {
    rights.aSourceNamesTheUserWhoLacksARight();
  }

  @Test
  void aSinkNamesTheUserWhoLacksARight() throws Exception {
    rights.aSinkNamesTheUserWhoLacksARight();
  }

  @Test
  void secretsRotateWithoutARestart() throws Exception {
    new SecretRotation(this).run(shortLocks());
  }

  @Test
  void anOrdinaryMessageComesOutAsItWentIn() throws Exception {
    new OrdinaryRoundTrip(stage(), broker()).fromQueueToQueue();
  }

  @Test
  void anOrdinaryMessageOfAnotherBrokerLosesNothing() throws Exception {
    new OrdinaryRoundTrip(stage(), broker()).fromAnyBrokerAndBack();
  }

  @Test
  void theDeadLetterOfAnOrdinaryMessageKeepsItsProperties() throws Exception {
    new OrdinaryRoundTrip(stage(), broker()).intoDeadLetters();
  }

  @Test
  void aTwoWayBridgeHasNoEcho() throws Exception {
    new OrdinaryRoundTrip(stage(), broker()).inBothDirections();
  }

  @Test
  void oddMessagesPassAsOrdinaryOnes() throws Exception {
    new OrdinaryRoundTrip(stage(), broker()).withOddMessages();
  }

  @Test
  void whatGoesOutComesBack() throws Exception {
    long now = System.currentTimeMillis();
    long seed = Long.getLong(SEED_PROPERTY, now);
    System.out.println("[roundtrip] -D" + SEED_PROPERTY + "=" + seed);
    List<GeneratedRecord> records = new RecordGenerator(seed, now).records(RECORDS);
    broker().createQueue(QUEUE);
    stage().createTopic(OUT);
    stage().createTopic(BACK);
    Map<String, String> source = sourceSettings();
    Map<String, String> sink =
        Stage.envelopeSinkSettings(OUT, IN_FLIGHT, sink(QUEUE, broker().address()));
    prepare(sink, source);
    stage().rest().put(BACK, source);
    stage().rest().put(OUT, sink);

    stage().feed(records.stream().map(record -> record.to(OUT)).toList());

    try (TopicReader reader = stage().kafka().reader(BACK)) {
      List<ConsumerRecord<byte[], byte[]>> back = reader.read(RECORDS, Stage.LIMIT);
      assertThat(stage().rest().status(OUT).failure()).as("failure of the sink").isEmpty();
      assertThat(stage().rest().status(BACK).failure()).as("failure of the source").isEmpty();
      assertThat(stage().kafka().topics()).doesNotContain(OUT + ".dlq", BACK + ".dlq");
      assertThat(back).as("records that came back").hasSize(RECORDS);
      compare(records, back);
    }
    stage().rest().delete(OUT);
    stage().rest().delete(BACK);
  }

  private Map<String, String> sourceSettings() {
    Map<String, String> settings =
        Stage.envelopeSettings(broker().source(QUEUE, broker().address()));
    settings.put("kafka.topic", BACK);
    settings.put("kafka.key", keyPolicy());
    return settings;
  }

  private void compare(List<GeneratedRecord> records, List<ConsumerRecord<byte[], byte[]>> back) {
    boolean carriesKeys = !keyPolicy().equals("none");
    Map<String, ConsumerRecord<byte[], byte[]>> byId = new HashMap<>();
    for (ConsumerRecord<byte[], byte[]> record : back) {
      assertThat(byId.put(headers(record).get("bq-message-id"), record)).as("once").isNull();
    }
    for (GeneratedRecord sent : records) {
      ConsumerRecord<byte[], byte[]> record = byId.get(sent.id());
      assertThat(record).as("the record of message " + sent.id()).isNotNull();
      assertThat(text(record.value())).as("body").isEqualTo(sent.body());
      assertThat(text(record.key())).as("key").isEqualTo(carriesKeys ? sent.key() : null);
      assertThat(headers(record)).as("headers").isEqualTo(sent.expectedHeaders());
      assertThat(record.timestamp()).as("timestamp").isEqualTo(sent.createdAt());
    }
    if (keepsOrder()) {
      assertThat(back)
          .as("order")
          .extracting(record -> headers(record).get("bq-message-id"))
          .isEqualTo(records.stream().map(GeneratedRecord::id).toList());
    }
  }

  /** By name; a name that comes twice fails. */
  private static Map<String, String> headers(ConsumerRecord<byte[], byte[]> record) {
    Map<String, String> headers = new TreeMap<>();
    for (Header header : record.headers()) {
      assertThat(headers.put(header.key(), text(header.value())))
          .as("header " + header.key() + " comes once")
          .isNull();
    }
    return headers;
  }
}
