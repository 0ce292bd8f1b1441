package com.babelqueue.connect.sink;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.config.NameTemplate;
import com.babelqueue.connect.harness.LogCapture;
import com.babelqueue.connect.sink.mapping.MessageMapper;
import com.babelqueue.connect.sink.mapping.MessageMappingResult;
import java.util.List;
import org.apache.kafka.connect.sink.SinkRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MissingGroupsTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ${key.id}          | {"schema":{},"payload":{"id":"s3cret"}} | {} | set key.converter=org.apache.kafka.connect.json.JsonConverter
          ${body.id}         | 7 | {"schema":{},"payload":{"id":"s3cret"}}  | set value.converter=org.apache.kafka.connect.json.JsonConverter
          ${body.$.id}       | 7 | {"schema":{},"payload":{"id":"s3cret"}}  | set value.converter=org.apache.kafka.connect.json.JsonConverter
          ${body.after.id}   | 7 | {"before":{"id":"s3cret"},"after":null}  | such as ${key.id}
          ${topic}.${key.id} | s3cret | {} | no value for ${key.id}
          ${key}             | ''     | {} | every record has such a key
          ${body.id}         | 7 | s3cret  | every value has this field
          ${header.tenant}   | 7 | {}      | Check the variable's name
          """)
  void warnsOnceForEachSettingAndStillSends(
      String template, String key, String value, String remedy) {
    assertThat(warnings(template, key, value, null))
        .allSatisfy(line -> assertThat(line).contains(remedy).doesNotContain("s3cret"))
        .satisfiesExactlyInAnyOrder(
            line -> assertThat(line).contains("message.group "),
            line -> assertThat(line).contains("message.partition.key "),
            line -> assertThat(line).contains("scripted.session "));
  }

  @Test
  void aTemplateWithAValueCausesNoWarning() {
    assertThat(warnings("${key.id}", "{\"id\":7}", "{}", "7")).isEmpty();
  }

  @Test
  void aPathMayHaveBracketsAndBeginWithADollarSign() {
    String template = "${key.$.ids[1]}-${body[0].id}";

    assertThat(warnings(template, "{\"ids\":[6,7]}", "[{\"id\":8}]", "7-8")).isEmpty();
  }

  private static List<String> warnings(String template, String key, String value, String group) {
    MessageMapper mapper =
        new MessageMapper(
            new TestSinkConfig(
                TestSinkConfig.settings(
                    "message.format",
                    "raw",
                    "message.group",
                    template,
                    "message.partition.key",
                    template,
                    "message.type",
                    template)),
            new SinkMetrics(() -> 0));
    NameTemplate session = NameTemplate.parse("scripted.session", template, SinkConfig.VARIABLES);
    try (LogCapture log = LogCapture.of("is not applied")) {
      for (int offset = 0; offset < 3; offset++) {
        SinkRecord record = Records.keyed(Records.ORDERS_0, offset, key.getBytes(UTF_8), value);
        OutboundMessage message =
            ((MessageMappingResult.Message) mapper.map(record, RecordOrigin.of(record))).message();
        assertThat(message.renderGroup(session)).isEqualTo(group);
        assertThat(message.body()).asString(UTF_8).isEqualTo(value);
      }
      return log.lines();
    }
  }
}
