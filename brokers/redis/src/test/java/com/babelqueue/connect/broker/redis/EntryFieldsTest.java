package com.babelqueue.connect.broker.redis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.message.NativeHeader;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Records of stream entries that a transform has changed on their way. */
class EntryFieldsTest {

  private static List<String> fields(String body, NativeHeader... headers) {
    return StreamEntry.fieldsOfAny("body", body.getBytes(UTF_8), List.of(headers)).stream()
        .map(part -> new String(part, UTF_8))
        .toList();
  }

  @Test
  void addedMembersAndHeadersBecomeFields() {
    assertThat(
            fields(
                "{\"a\":\"b\",\"n\":1.50}",
                new NativeHeader(EntryFields.HEADER, "fields"),
                new NativeHeader("tenant", "7")))
        .containsExactly("a", "b", "n", "1.50", "tenant", "7");
  }

  @Test
  void noHeaderHidesAFieldOrPassesForTheBody() {
    assertThat(
            fields(
                "{\"a\":\"member\"}",
                new NativeHeader(EntryFields.HEADER, "fields"),
                new NativeHeader("a", "header"),
                new NativeHeader("body", "mine")))
        .containsExactly("a", "member", "mq_header_a", "header", "mq_header_body", "mine");
  }

  @Test
  void repeatedHeadersKeepTheirName() {
    assertThat(
            fields(
                "{\"a\":\"member\"}",
                new NativeHeader(EntryFields.HEADER, "fields"),
                new NativeHeader("hop", "1"),
                new NativeHeader("hop", "2"),
                new NativeHeader("mq_header_a", "3")))
        .containsExactly("a", "member", "hop", "1", "hop", "2", "mq_header_a", "3");
  }

  @Test
  void aHeaderNamedLikeTheBodyIsStoredUnderAnotherNameAndComesBack() {
    List<NativeHeader> headers =
        List.of(
            new NativeHeader("data", "1"),
            new NativeHeader("mq_header_data", "2"),
            new NativeHeader("mq_header_metadata", "3"));

    List<byte[]> fields = StreamEntry.fields("data", "text".getBytes(UTF_8), headers);

    assertThat(fields)
        .map(part -> new String(part, UTF_8))
        .containsExactly(
            "data",
            "text",
            "mq_header_data",
            "1",
            "mq_header_mq_header_data",
            "2",
            "mq_header_metadata",
            "3");
    assertThat(new StreamEntry("1-1", fields).headers("data")).isEqualTo(headers);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          fields        | {}
          fields        | {"a":{"b":1}}
          fields        | {"a":null}
          fields        | {"a":"\\ud800"}
          fields        | {"a":"b"
          fields        | {"a":"b"} 1
          fields        | ["a","b"]
          fields        | ''
          base64-fields | {"a!":"b"}
          other         | {"a":"b"}
          """)
  void anyOtherBodyStaysWhole(String layout, String body) {
    assertThat(fields(body, new NativeHeader(EntryFields.HEADER, layout)))
        .containsExactly("body", body, EntryFields.HEADER, layout);
  }
}
