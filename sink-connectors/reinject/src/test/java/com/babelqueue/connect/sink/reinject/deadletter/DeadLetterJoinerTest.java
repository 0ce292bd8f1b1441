package com.babelqueue.connect.sink.reinject.deadletter;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.kafka.CarriedRecord;
import com.babelqueue.connect.envelope.DeadLetterHeaders;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Dead letters in each format that a release has written, and in none. */
class DeadLetterJoinerTest {
  private static final String ENVELOPE =
      "{\"job\":\"u\",\"trace_id\":\"t\",\"data\":{},\"meta\":{\"schema_version\":1}";

  private final List<StoredDeadLetter> letters = new ArrayList<>();
  private final DeadLetterJoiner joiner =
      new DeadLetterJoiner(new TopicPartition("orders.dlq", 0), 40, letters::add);
  private long offset;

  @Test
  void oneFailureLooksTheSameInAllThreeFormats() {
    add(
        "raw",
        "bq-error-reason=too_large",
        "bq-error-detail=9 (of 8) bytes",
        "bq-error-origin=kafka:orders");
    add(
        "raw",
        "__connect.errors.topic=orders",
        "__connect.errors.stage=TASK_PUT",
        "__connect.errors.exception.class.name=org.apache.kafka.connect.errors.DataException",
        "__connect.errors.exception.message=The record at topic orders, partition 0, offset 1"
            + " cannot be sent: too_large (9 (of 8) bytes)");
    add(
        ENVELOPE
            + ",\"dead_letter\":{\"reason\":\"poison\",\"error\":\"too_large (9 (of 8) bytes)\","
            + "\"exception\":null,\"lang\":\"java\"}}",
        "bq-original-topic=orders");

    assertThat(letters)
        .extracting(StoredDeadLetter::diagnosis)
        .hasSize(3)
        .containsOnly(new Diagnosis("too_large", "poison", "9 (of 8) bytes", "kafka:orders", ""));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"raw":"not json",BLOCK} | not json
          {"raw":"",BLOCK} | ''
          {"raw":"/2E=","raw_encoding":"base64",BLOCK} | ÿa
          { "job": 5, "n": 1e400 ,BLOCK} | { "job": 5, "n": 1e400 }
          {BLOCK,"raw":1} | {"raw":1}
          {BLOCK} | {}
          """)
  void anSdksPoisonRecordHoldsTheBodyThatItReceived(String form, String body) {
    String stored = form.replace("BLOCK", "\"dead_letter\":{\"reason\":\"poison\"}");
    add(stored);
    add(stored, "bq-error-reason=missing_urn");

    assertThat(letters)
        .extracting(letter -> new String(letter.content().value(), StandardCharsets.ISO_8859_1))
        .containsExactly(body, stored);
    assertThat(letters.getFirst().stored().value()).asString(UTF_8).isEqualTo(stored);
    assertThat(letters.getFirst().diagnosis().reason()).isEqualTo("poison");
  }

  @Test
  void whatOthersWroteKeepsItsOwnReason() {
    add(ENVELOPE + ",\"dead_letter\":{\"reason\":\"failed\",\"error\":\"timeout (5 s)\"}}");
    add("raw", "bq-error-reason=older", "__connect.errors.stage=VALUE_CONVERTER");
    add("raw");

    assertThat(letters)
        .extracting(letter -> letter.diagnosis().reason())
        .containsExactly("failed", "poison", "unknown");
  }

  @Test
  void joinsPartsThatAreInterleavedRepeatedOrBegunAgain() {
    part("a", "lost", "1/3");
    part("a", "A", "1/3");
    part("b", "x", "1/2");
    part("a", "B", "2/3");
    part("a", "B", "2/3");
    part("b", "y", "2/2");
    part("a", "C", "3/3");

    assertThat(letters).extracting(DeadLetterJoinerTest::body).containsExactly(null, "xy", "ABC");
    assertThat(letters.get(2).offsets()).containsExactly(1L, 3L, 4L, 6L);
    assertThat(letters.get(2).content().key()).as("the source made it up").isNull();
  }

  @Test
  void restoresHeadersThatCameBeforeTheBody() {
    String packed = "[[\"h\",\"v\"],[\"n\",7],[\"odd\"]]";
    String length = "bq-error-header-bytes=" + packed.length();
    add(packed.substring(0, 9), length, "bq-error-part=1/2");
    add(packed.substring(9) + "body", length, "bq-error-part=2/2");

    assertThat(body(letters.getFirst())).isEqualTo("body");
    assertThat(letters.getFirst().messageHeaders())
        .extracting(header -> header.key() + "=" + new String(header.value(), UTF_8))
        .containsExactly("h=v", "n=7");
  }

  @Test
  void decodesWhatStringConverterCouldNotWrite() {
    add("Ym9keQ==", "bq-error-encoding=base64");
    add("Ym9", "bq-error-encoding=base64", "bq-error-part=1/2");
    add("keQ==", "bq-error-encoding=base64", "bq-error-part=2/2");
    add("not Base64", "bq-error-encoding=base64");

    assertThat(letters)
        .extracting(DeadLetterJoinerTest::body)
        .containsExactly("body", "body", null);
  }

  @Test
  void aPointerToAMessageInAStreamIsNoEmptyMessage() {
    add("", "bq-error-reason=record_too_large", "bq-error-detail=Left at offset 7. Its body ...");
    add("", "bq-error-reason=malformed_json");

    assertThat(letters)
        .extracting(StoredDeadLetter::state)
        .containsExactly(StoredDeadLetter.State.INCOMPLETE, StoredDeadLetter.State.WHOLE);
  }

  @Test
  void neverGivesOutAPieceAsTheWhole() {
    part("gap", "A", "1/3");
    part("gap", "C", "3/3");
    part("no start", "B", "2/2");
    part("no end", "A", "1/999999999");
    for (String malformed : List.of("0/2", "3/2", "1/0", "x", "", "1/99999999999")) {
      part(malformed, "A", malformed);
    }
    for (String length : List.of("-1", "9", "x", "1")) {
      add("{", "bq-error-header-bytes=" + length, "bq-error-part=1/1");
    }
    joiner.finish();

    assertThat(letters)
        .hasSize(13)
        .allMatch(letter -> letter.state() == StoredDeadLetter.State.INCOMPLETE)
        .allMatch(letter -> letter.content().value() == null);
  }

  @Test
  void keepsNoMoreThanItsLimitAndPrefersTheNewest() {
    part("large", "x".repeat(30), "1/2");
    part("large", "x".repeat(30), "2/2");
    part("abandoned", "x".repeat(30), "1/2");
    part("next", "x".repeat(15), "1/2");
    part("next", "x".repeat(15), "2/2");

    assertThat(letters)
        .extracting(StoredDeadLetter::state)
        .containsExactly(StoredDeadLetter.State.NOT_LOADED, StoredDeadLetter.State.WHOLE);
    assertThat(letters.getFirst().bytes()).isEqualTo(60);
    assertThat(joiner.firstOpenOffset()).isEqualTo(2);
  }

  /** Avro behind a header and behind an id, Protobuf, JSON with and without a schema. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "\u0012123456789",
        "\0\0\0\0\7\u0012123456789",
        "\0\0\0\0\7\0\n\t123456789",
        "{\"schema\":{\"type\":\"bytes\",\"optional\":false},\"payload\":\"MTIzNDU2Nzg5\"}",
        "\"MTIzNDU2Nzg5\"",
        "\"123456789\""
      })
  void findsTheBodyInWhatAnyConverterWrote(String value) {
    add(value, "bq-error-reason=r", "bq-error-origin=sqs:q", "bq-error-body=9:e3069283");
    add(value, "bq-error-reason=r", "bq-error-origin=sqs:q", "bq-error-body=9:00000000");
    add(value, "bq-error-reason=r", "bq-error-origin=sqs:q");
    add(value, "bq-error-body=9:e3069283", "bq-error-reason=r", "bq-error-origin=kafka:q");

    assertThat(letters)
        .extracting(DeadLetterJoinerTest::body)
        .containsExactly("123456789", null, value, value);
    assertThat(letters.get(1).state()).isEqualTo(StoredDeadLetter.State.INCOMPLETE);
  }

  @Test
  void findsTheBodyInWhatEarlierReleasesRouted() {
    String reason = "bq-error-reason=malformed_json";
    add("{\"schema\":{\"type\":\"bytes\",\"optional\":false},\"payload\":\"anVuaw==\"}", reason);
    add("\"anVuaw==\"", reason);
    add("\bjunk", reason, "apicurio.value.globalId=7", "apicurio.value.encoding=BINARY");
    add("\0\0\0\0\7\bjunk", reason);
    assertThat(letters)
        .hasSize(4)
        .allMatch(letter -> body(letter).equals("junk") && letter.converted() != null)
        .allMatch(letter -> letter.messageHeaders().isEmpty());

    letters.clear();
    add("\"anVuaw==\"", "bq-error-reason=not_an_object");
    add("\bjunk", "apicurio.value.globalId=7", reason);
    assertThat(letters)
        .extracting(DeadLetterJoinerTest::body)
        .containsExactly("\"anVuaw==\"", "\bjunk");
  }

  @Test
  void joinsPartsWhoseValuesAndHeadersJsonConverterWrote() {
    for (String part : List.of("1", "2")) {
      byte[] bytes = part.getBytes(UTF_8);
      add(
          '"' + Base64.getEncoder().encodeToString(bytes) + '"',
          "bq-error-reason=\"record_too_large\"",
          "bq-error-origin={\"schema\":{\"type\":\"string\"},\"payload\":\"sqs:q\"}",
          "bq-error-part=\"" + part + "/2\"",
          "bq-error-body=\"" + DeadLetterHeaders.describe(bytes, 0, 1) + '"');
    }

    assertThat(letters).extracting(DeadLetterJoinerTest::body).containsExactly("12");
    assertThat(letters.getFirst().diagnosis().origin()).isEqualTo("sqs:q");
    assertThat(letters.getFirst().converted()).isNotNull();
  }

  @ParameterizedTest
  @CsvSource({"own, own", "id-7/1,", "\"id-7/1\","})
  void joinsPartsWithKeysOfTheirOwnAndForgetsAGeneratedKey(String first, String kept) {
    addKeyed(first, "a", "bq-error-id=id-7", "bq-error-part=1/2");
    addKeyed("id-7/2", "b", "bq-error-id=id-7", "bq-error-part=2/2");
    addKeyed(first, "whole", "bq-error-id=id-7");

    assertThat(letters).extracting(DeadLetterJoinerTest::body).containsExactly("ab", "whole");
    assertThat(letters)
        .allSatisfy(letter ->
            assertThat(letter.stored().key())
                .isEqualTo(kept == null ? null : kept.getBytes(UTF_8)));
  }

  private void part(String id, String body, String part) {
    add(body, "bq-error-message-id=" + id, "bq-error-part=" + part);
  }

  private void add(String body, String... headers) {
    addKeyed("delivery-1", body, headers);
  }

  private void addKeyed(String key, String body, String... headers) {
    List<Header> parsed =
        Stream.of(headers)
            .map(header -> header.split("=", 2))
            .map(pair -> CarriedRecord.header(pair[0], pair[1].getBytes(UTF_8)))
            .toList();
    joiner.add(offset++, 1L, CarriedRecord.of(key.getBytes(UTF_8), body.getBytes(UTF_8), parsed));
  }

  private static String body(StoredDeadLetter letter) {
    byte[] value = letter.content().value();
    return value == null ? null : new String(value, UTF_8);
  }
}
