package com.babelqueue.connect.transforms;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A path that is written as in the body finds the field that ParseJson renamed. */
class RenamedFieldsTest {
  private static final String SCHEMA =
      """
      {'properties':{'detail-type':{'type':'string'},'größe':{'type':'string'},'no-value':{'type':'string'},
        'a.b':{'type':'string'},'a':{'properties':{'b':{'type':'string'}}},'any-json':{},
        'line-items':{'type':'array','items':{'properties':{'2nd':{'type':'string'}}}}}}\
      """;
  private static final String BODY =
      """
      {'detail-type':'paid','größe':'L','a.b':'dotted','a':{'b':'nested'},
       'any-json':{'x-y':'inner','u_v':'other'},'line-items':[{'2nd':'item'}]}\
      """;

  private static SourceRecord parse(String schema, String body, String... settings) {
    return new RegisteredSchema(schema.replace('\'', '"'), settings).parse(body.replace('\'', '"'));
  }

  private static boolean keepOnlyDrops(SourceRecord record, String path, String value) {
    try (ContentMatches<SourceRecord> unwanted = new ContentMatches<>()) {
      unwanted.configure(
          Map.of("content", "${body." + path + "}", "values", value, "invert", true));
      return unwanted.test(record);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "detail-type, paid",
    "$.detail-type, paid",
    "detail_type, paid",
    "größe, L",
    "a.b, nested",
    "`a.b`, dotted",
    "any-json.x-y, inner",
    "line-items[0].2nd, item",
    "line_items.0.2nd, item",
    "any-json.u-v,",
    "no-value,",
    "no-member,"
  })
  void filtersAndTransformsFindTheField(String path, String value) {
    for (String types : new String[] {"schema.types=basic", "schema.types=full"}) {
      SourceRecord record = parse(SCHEMA, BODY, types);

      assertThat(keepOnlyDrops(record, path, value == null ? "*" : value)).isEqualTo(value == null);
      assertThat(RecordView.text(new RecordView(record).value(path))).isEqualTo(value);
    }
  }

  @Test
  void aFieldThatIsKnownToHoldAnotherMemberIsNotFound() {
    SourceRecord record = parse(SCHEMA, BODY, "schema.types=full");

    assertThat(keepOnlyDrops(record, "detail+type", "paid")).isTrue();
    assertThat(new RecordView(record).value("detail+type")).isNull();
  }

  @Test
  void aFilterFindsTheFieldOfAnAvroUnionsRecord() {
    String avro =
        """
        {'type':'record','name':'R','fields':[{'name':'the_event','type':['string',
          {'type':'record','name':'E','fields':[{'name':'detail_type','type':'string'}]}]}]}\
        """;

    SourceRecord record = parse(avro, "{'the-event':{'detail-type':'paid'}}");

    assertThat(keepOnlyDrops(record, "the-event.detail-type", "paid")).isFalse();
  }
}
