package com.babelqueue.connect.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.envelope.DeadLetter;
import com.babelqueue.connect.envelope.EnvelopeScanner;
import com.babelqueue.connect.envelope.PoisonRecord;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicContainer;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Every case of every suite, put to the envelope package and the transforms themselves. */
class UnitConformanceTest {

  private static final EnvelopeScanner SCANNER =
      new EnvelopeScanner().lenient().refusingUnpairedSurrogates();

  private static final String SINK = "the broker's sink module covers it";
  private static final String RETRIES = "the sinks' runtime covers it";
  private static final String GATE = "the sources' runtime covers it";
  private static final String IDEMPOTENCY = "the module that remembers covers it";

  /** Blocks without a runner in this module, and what covers them. */
  static final Map<String, String> COVERED_ELSEWHERE =
      Map.ofEntries(
          Map.entry("sqs.attribute_projection", SINK),
          Map.entry("asb.property_projection", SINK),
          Map.entry("pulsar.property_projection", SINK),
          Map.entry("artemis.property_projection", SINK),
          Map.entry("rabbitmq.property_projection", SINK),
          Map.entry("redis.payload_identity", SINK),
          Map.entry("delay", SINK),
          Map.entry("redis_delay", SINK),
          Map.entry("redis_layout", SINK),
          Map.entry("backoff.retry_republish", RETRIES),
          Map.entry("backoff.retry_attempt_tier", RETRIES),
          Map.entry("backoff.topic_names", RETRIES),
          Map.entry("version_gate_sqs", GATE),
          Map.entry("version_gate_asb", GATE),
          Map.entry("version_gate_pulsar", GATE),
          Map.entry("version_gate_artemis", GATE),
          Map.entry("idempotency.dedup_key", IDEMPOTENCY),
          Map.entry("idempotency.sequences", IDEMPOTENCY));

  @TempDir static Path directory;

  @TestFactory
  Stream<DynamicContainer> suites() {
    SuiteTests tests = new SuiteTests(runners(), COVERED_ELSEWHERE);
    return SuiteDirectories.load().stream().map(tests::of);
  }

  private static Map<String, BlockRunner> runners() {
    Map<String, BlockRunner> runners = new HashMap<>();
    runners.put("cases", EnvelopeBlocks::accept);
    runners.put("roundtrip", EnvelopeBlocks::roundTrip);
    runners.put("data_shape", EnvelopeBlocks::shapeOfData);
    runners.put("forbidden_keys", EnvelopeBlocks::forbid);
    runners.put("payload_schema", PayloadSchemaBlocks.judge(directory));
    runners.put("payload_schema_unicode", PayloadSchemaBlocks.judge(directory));
    runners.put("payload_schema_keywords", PayloadSchemaBlocks.judgeAndWarn(directory));
    runners.put("trim", IdentityBlocks::trim);
    runners.put("job_type", IdentityBlocks::decode);
    runners.put("extension_write", EnvelopeBlocks::extend);
    runners.put("encode_reject", EnvelopeBlocks::refuseToWrite);
    runners.putAll(PoisonBlocks.runners(UnitConformanceTest::deadLetterOf, false));
    // This block is about the dead letter's format, so it also has bodies that are acceptable.
    runners.put(
        "poison_dlq",
        PoisonBlocks.runners(body -> Optional.of(letterOf(body)), false).get("poison_dlq"));
    runners.put("mesh", MeshBlock::event);
    runners.put("kafka.property_projection", KafkaProjectionBlock::project);
    runners.putAll(AttemptsBlocks.runners());
    for (String broker : new String[] {"kafka", "sqs", "asb", "pulsar", "artemis"}) {
      runners.put(broker + ".schema_version_gate", GateBlocks::gate);
    }
    return runners;
  }

  private static Optional<byte[]> deadLetterOf(byte[] body) {
    byte[] letter = letterOf(body);
    return SCANNER.scan(body).isAcceptable() ? Optional.empty() : Optional.of(letter);
  }

  private static byte[] letterOf(byte[] body) {
    PoisonRecord letter =
        PoisonRecord.of(body, new DeadLetter(DeadLetter.Reason.POISON, null, null, 1, "orders", 0));
    assertThat(PoisonRecord.original(SCANNER.scan(letter.value()), letter.encoding()))
        .isEqualTo(body);
    return letter.value();
  }
}
