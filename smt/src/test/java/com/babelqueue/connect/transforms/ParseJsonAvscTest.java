package com.babelqueue.connect.transforms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.envelope.HeaderText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericRecordBuilder;
import org.apache.avro.io.DecoderFactory;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** ParseJson with an Avro schema whose one field is f. In a type, long/x has the logical type x. */
class ParseJsonAvscTest {
  private static RegisteredSchema field(String type, String... settings) {
    String json =
        type.replaceAll("(\\w+)/([\\w-]+)", "{'type':'$1','logicalType':'$2'}")
            .replace("MONEY", "{'type':'bytes','logicalType':'decimal','precision':4,'scale':2}")
            .replace("ENUM", "{'type':'enum','name':'E','symbols':['A','B'],'default':'A'}")
            .replace("FIXED", "{'type':'fixed','name':'F','size':2}")
            .replace("CARD", record("Card", "{'name':'pan','type':['null','int'],'default':null}"))
            .replace("BANK", record("Bank", "{'name':'iban','type':'string','default':'-'}"));
    return new RegisteredSchema(
        record("x.R", "{'name':'f','type':" + json + "}").replace('\'', '"'), settings);
  }

  private static String record(String name, String fields) {
    return "{'type':'record','name':'" + name + "','fields':[" + fields + "]}";
  }

  private static String body(String value) {
    return "{\"f\":" + value.replace('\'', '"') + "}";
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'int'                   | 1e3                 | fail  | 1000
          'float'                 | 0.10000000149011612 | fail  | 0.1
          'float'                 | 16777217            | round | 16777216
          ['int','long']          | 2147483648          | fail  | {'long':2147483648}
          ['float','int']         | 46230370            | fail  | {'int':46230370}
          ['float','int']         | 46230368            | fail  | {'float':46230368}
          ['double','long']       | 1234567890123456800 | fail  | {'long':1234567890123456800}
          ['float','double']      | 0.123456789012      | round | {'double':0.123456789012}
          ['int','float']         | 0.123456789012      | round | {'float':0.12345679}
          [ENUM,'string']         | 'B'                 | fail  | {'x.E':'B'}
          [ENUM,'string']         | 'C'                 | fail  | {'string':'C'}
          [CARD,BANK]             | {'iban':'x','y':1}  | fail  | {'x.Bank':{'iban':'x'}}
          [CARD,BANK]             | {'pan':1}           | fail  | {'x.Card':{'pan':{'int':1}}}
          MONEY                   | '0.65'              | fail  | 'A'
          MONEY                   | 0.651               | round | 'A'
          string/unknown          | 'a'                 | fail  | 'a'
          long/timestamp-micros   | '1970-01-01T01:00:00.0000019+01:00' | round | 1
          ['int','null'],'default':7           | null    | fail | null
          [CARD,{'type':'map','values':'int'}] | {'a':1} | fail | {'map':{'a':1}}
          """)
  void givesWhatAvroReadsFromItsOwnJson(String type, String value, String inexact, String avroJson)
      throws IOException {
    RegisteredSchema topic = field(type, "inexact.numbers=" + inexact);
    Schema schema = topic.schema();

    assertThat(topic.consume(body(value)))
        .isEqualTo(
            new GenericDatumReader<>(schema)
                .read(null, DecoderFactory.get().jsonDecoder(schema, body(avroJson))));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'float'                        | 3.14159265358979
          'bytes'                        | 'ÿa'
          FIXED                          | 'ÿa'
          MONEY                          | 'ÿa'
          ENUM                           | 'B'
          BANK                           | {}
          int/date                       | -3
          long/timestamp-millis          | 5
          ['null','int']                 | null
          ['string','null']              | 'new'
          [MONEY,'string']               | 'a'
          [BANK,CARD]                    | {'iban':'x'}
          {'type':'array','items':MONEY} | ['a']
          {'type':'map','values':FIXED}  | {'k':'ab'}
          """)
  void anAbsentMemberGetsAvrosDefault(String type, String fallback) throws IOException {
    RegisteredSchema topic = field(type + ",'default':" + fallback);

    assertThat(topic.consume("{}"))
        .isEqualTo(topic.writeAndRead(new GenericRecordBuilder(topic.schema()).build()));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'int'                       | 2147483648                  | must be an integer of 32 bits
          'int'                       | 1.5                         | must be an integer of 32 bits
          'int','default':1           | null                        | must not be null
          'long'                      | 9223372036854775808         | must be an integer of 64 bits
          'float'                     | 16777217                    | has more digits than a float
          'float'                     | 1e-60                       | has more digits than a float
          'float'                     | 1e39                        | is too large for a float
          'double'                    | 9007199254740993            | has more digits than a double
          'string'                    | '\\ud83d'                   | has half a surrogate pair
          'bytes'                     | 'canary!'                   | must be Base64
          FIXED                       | 'AQ=='                      | must be the Base64 text of 2 bytes
          ENUM                        | 'canary'                    | must be a symbol
          MONEY                       | 100                         | has more than 2 digits before
          MONEY                       | 1e999999999                 | has more than 2 digits before
          MONEY                       | 1.001                       | has more than 2 decimal places
          string/uuid                 | 'canary'                    | must be a UUID
          int/date                    | '2026-02-30'                | must be a date
          int/time-millis             | 86400000                    | must be a time of day
          long/timestamp-millis       | '2026-01-31T08:00:00.0001Z' | has a time precision that is finer than
          long/timestamp-millis       | '2026-01-31T08:00:00'       | must be a date-time with an
          long/local-timestamp-millis | '2026-01-31T08:00:00Z'      | must be a date-time without
          long/timestamp-nanos        | '2300-01-01T00:00:00Z'      | is outside the range
          ['int','string']            | {'text':'canary'}           | must be an integer of 32 bits or text
          [CARD,BANK]                 | {}                          | matches both x.Card and x.Bank
          [CARD,BANK]                 | {'pan':'canary','iban':1}   | matches no branch
          [CARD,BANK]                 | {'pan':'canary'}            | matches no branch
          """)
  void routesABodyThatDoesNotFit(String type, String value, String fault) {
    SourceRecord refused = field(type, "behavior=route").parse(body(value));

    assertThat(refused.topic()).isEqualTo("orders.dlq");
    assertThat(refused.value()).isEqualTo(body(value));
    assertThat(detail(refused)).contains("/f " + fault).doesNotContain("canary");
  }

  private static String detail(SourceRecord refused) {
    return HeaderText.of(HeaderText.last(refused.headers(), "bq-error-detail"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          ['null','R']                 | makes x.R recursive
          'null'                       | can only be null
          ['null']                     | can only be null
          []                           | no valid type
          {'type':'array'}             | no valid type
          'y.Address'                  | unknown type y.Address
          ['int',int/date]             | repeated type
          ['int',['long']]             | nested union
          [ENUM,ENUM]                  | defines x.E again
          bytes/decimal                | needs a precision
          {'type':'bytes','logicalType':'decimal','precision':4,'scale':'2.0'} | needs a precision
          bytes/big-decimal            | is a big-decimal
          'int','default':null         | has a default that
          ENUM,'default':'C'           | has a default that
          'int'},{'name':'f'           | occurs twice
          'int'},{'name':'f-1'         | invalid name
          {'type':'enum','name':'E'}   | without symbols
          {'type':'record','name':'S'} | no list of fields
          {'type':'fixed','name':'F'}  | without a valid size
          {'type':'fixed','name':'F','size':12,'logicalType':'duration'}             | is a duration
          {'type':'fixed','name':'F','size':1,'logicalType':'decimal','precision':3} | with an invalid size
          """)
  void refusesASchemaWithTheNameOfItsField(String type, String fault) {
    assertThatThrownBy(() -> field(type))
        .isInstanceOf(ConfigException.class)
        .hasMessageContainingAll("/f", fault);
  }

  @Test
  void refusesOtherRootsAndNumbersAsText() {
    assertThatThrownBy(() -> new RegisteredSchema("{\"type\":\"enum\"}"))
        .hasMessageContaining("not a record");
    assertThatThrownBy(() -> new RegisteredSchema("[{\"name\":\"A\"}]"))
        .hasMessageContaining("needs one record");
    assertThatThrownBy(() -> field("'int'", "inexact.numbers=text"))
        .hasMessageContaining("use fail or round");
  }

  @Test
  void aFileNamedAvscMayHoldAJsonSchemaButNoAvroArray(@TempDir Path directory) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("a.avsc"), "{\"properties\":{\"f\":{\"type\":\"integer\"}}}");
    Map<String, String> settings = Map.of("schema.file", file.toString());
    try (ParseJson<SourceRecord> parse = new ParseJson<>()) {
      parse.configure(settings);
      assertThat(parse.apply(new SourceRecord(null, null, "orders", null, body("1"))).value())
          .hasToString("Struct{f=1}");

      Files.writeString(file, "{\"type\":\"array\",\"items\":\"int\"}");
      assertThatThrownBy(() -> parse.configure(settings)).hasMessageContaining("not a record");
    }
  }

  @Test
  void limitsTheSizeAndNestingOfASchema() {
    String doubling = record("T0", "");
    for (int i = 1; i < 40; i++) {
      doubling =
          record(
              "T" + i,
              "{'name':'a','type':" + doubling + "},{'name':'b','type':'T" + (i - 1) + "'}");
    }
    String huge = doubling;

    assertThatThrownBy(() -> field(huge))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("more than 100000 fields");
    assertThatThrownBy(() -> field(lists(512)))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("nested too deeply");
  }

  @Test
  void aDefaultMayBeAsDeepAsItsType() {
    String deep = "[".repeat(511) + "]".repeat(511);

    assertThat(field(lists(511) + ",'default':" + deep).parse("{}").topic()).isEqualTo("orders");
  }

  private static String lists(int levels) {
    return "{'type':'array','items':".repeat(levels) + "'int'" + "}".repeat(levels);
  }

  @Test
  void limitsTheNestingAndAbsentFieldsOfABody() {
    RegisteredSchema deep = field(lists(511), "behavior=route");
    RegisteredSchema sparse =
        field(
            "{'type':'array','items':[CARD,{'type':'map','values':'int'}]}",
            "behavior=route",
            "max.absent.fields=2");

    assertThat(deep.parse(body("[".repeat(511) + "]".repeat(511))).topic()).isEqualTo("orders");
    assertThat(detail(deep.parse(body("[".repeat(512) + "]".repeat(512)))))
        .contains("nested deeper");
    assertThat(sparse.parse(body("[{'a':1},{},{}]")).topic()).isEqualTo("orders");
    assertThat(detail(sparse.parse(body("[{},{},{}]")))).contains("max.absent.fields=2");
  }
}
