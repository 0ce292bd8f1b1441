package com.babelqueue.connect.transforms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.io.DecoderFactory;
import org.apache.kafka.connect.errors.DataException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * How members find the fields and union branches of an Avro schema. In a type, {@code A(b c=d)} is
 * the record x.A with the text fields b and c, whose default is "-". The field c has the alias d.
 */
class ParseJsonAvscNamesTest {

  private static RegisteredSchema field(String type, String... settings) {
    String json =
        type.replaceAll("(?<=[( ])(\\w+)(?:=([^ )]+))?", "{'name':'$1','aliases':['$2'],TEXT}")
            .replace("} {", "},{")
            .replace("['']", "[]")
            .replace("=", "','")
            .replace("TEXT", "'type':'string','default':'-'")
            .replaceAll(
                "(\\w+)\\((.*?)\\)",
                "{'type':'record','name':'$1','aliases':['Old$1'],'fields':[$2]}")
            .replaceAll("map<(.*)>", "{'type':'map','values':$1}")
            .replaceAll("array<(.*)>", "{'type':'array','items':$1}");
    return new RegisteredSchema(
        ("{'type':'record','name':'x.R','fields':[{'name':'f','type':" + json + "}]}")
            .replace('\'', '"'),
        settings);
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
          A(detail_type)            | {'detail-type':'v'}          | {'detail_type':'v'}
          A(_2nd _type)             | {'2nd':'v','@type':'w'}      | {'_2nd':'v','_type':'w'}
          A(grosse)                 | {'größe':'v'}                | {'grosse':'v'}
          A(kind=detail-type)       | {'detail-type':'v'}          | {'kind':'v'}
          A(kind=detail_type)       | {'detail-type':'v'}          | {'kind':'v'}
          A(a=b=c)                  | {'c':'v','other':1}          | {'a':'v'}
          array<A(a_b)>             | [{'a-b':'v'},{}]             | [{'a_b':'v'},{'a_b':'-'}]
          map<A(a=b)>               | {'k-1':{'b':'v'}}            | {'k-1':{'a':'v'}}
          A(a_b=c)                  | {'a_b':'v','a-b':1,'c':2}    | {'a_b':'v'}
          A(a_b=c)                  | {'a-b':1,'c':2,'a_b':'v'}    | {'a_b':'v'}
          A(a_b=c)                  | {'a-b':1,'c':'v','a.b':2}    | {'a_b':'v'}
          A(a_b)                    | {'a-b':'v','a.b':'v'}        | {'a_b':'v'}
          A(a_b)                    | {'a-b':'w','a-b':'v'}        | {'a_b':'v'}
          A(a=b b)                  | {'b':'v'}                    | {'a':'-','b':'v'}
          A(a_b c=a-b)              | {'a-b':'v'}                  | {'a_b':'-','c':'v'}
          A(a=c b=c)                | {'c':'v'}                    | {'a':'v','b':'-'}
          [A(a),B(b_c)]             | {'b-c':'v'}                  | {'x.B':{'b_c':'v'}}
          [A(a),B(b=c)]             | {'c':'v','other':1}          | {'x.B':{'b':'v'}}
          [A(a=b),B(b)]             | {'b':'v'}                    | {'x.B':{'b':'v'}}
          [A(a=b c),B(b)]           | {'b':'v','c':'w'}            | {'x.A':{'a':'v','c':'w'}}
          [A(a_b),map<'string'>]    | {'a-b':'v'}                  | {'map':{'a-b':'v'}}
          ['null',A(a)]             | {'other':1}                  | {'x.A':{'a':'-'}}
          ['null',A(a)]             | {'A':'text'}                 | {'x.A':{'a':'-'}}
          ['null',A(a)]             | {'A':{},'a':'v'}             | {'x.A':{'a':'v'}}
          A(a)                      | {'A':{'a':'v'}}              | {'a':'-'}
          ['string',A(string)]      | {'string':'v'}               | {'x.A':{'string':'v'}}
          ['string',map<'string'>]  | {'string':'v'}               | {'map':{'string':'v'}}
          ['null',map<A(a)>]        | {'map':{'a':'v'}}            | {'map':{'map':{'a':'v'}}}
          """)
  void aMemberFindsItsField(String type, String value, String avroJson) throws IOException {
    RegisteredSchema topic = field(type);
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
          ['null',Address(city)]   | {'Address':{'city':'canary'}}   | /f is wrapped
          ['null',Address(city)]   | {'x.Address':{'city':'canary'}} | /f is wrapped
          ['null',Address(city)]   | {'OldAddress':{}}               | /f is wrapped
          [A(a)]                   | {'x.A':{'a':'canary'}}          | /f is wrapped
          [A(a),B(b)]              | {'x.B':{'b':'canary'}}          | /f is wrapped
          ['string',A(a)]          | {'string':'canary'}             | /f is wrapped
          ['null','string']        | {'string':'canary'}             | /f is wrapped
          [A(a),array<'int'>]      | {'array':[1]}                   | /f is wrapped
          ['null',map<A(a)>]       | {'map':{'canary':{'a':'v'}}}    | /f is wrapped
          [B(b),map<A(a)>]         | {'x.B':{'b':'canary'}}          | /f is wrapped
          array<['null',A(a)]>     | [null,{'A':{'a':'canary'}}]     | /f/1 is wrapped
          map<['null',A(a)]>       | {'canary':{'A':{'a':'v'}}}      | /f/* is wrapped
          [A(a),B(b)]              | {'canary':1}                    | /f has no member that matches
          [A(a),{'type':'record','name':'B','fields':[{'name':'b','type':'int'}]}] | {'canary':1} | /f has no member
          [A(a_b),B(c)]            | {'a-b':'canary','c':'v'}        | /f matches no branch
          [A(a_b),B(c=a-b)]        | {'a-b':'canary'}                | /f matches both
          A(a_b)                   | {'a-b':'canary','a.b':'v'}      | /f/a_b is given by several
          A(a=b=c)                 | {'b':'canary','c':'v'}          | /f/a is given by several
          A(a_b)                   | {'a-b':['canary']}              | /f/a_b must be text
          """)
  void refusesWhatWouldLoseAValueOrChangeItsKind(String type, String value, String fault) {
    RegisteredSchema topic = field(type);

    assertThatThrownBy(() -> topic.parse(body(value)))
        .isInstanceOf(DataException.class)
        .hasMessageContaining(fault)
        .hasMessageNotContaining("canary");
  }

  @Test
  void aMemberIsUnknownOnlyIfItLosesItsField() throws IOException {
    RegisteredSchema topic = field("A(a_b)", "unknown.members=fail");

    assertThat(topic.consume(body("{'a-b':'v'}")).get("f")).hasToString("{\"a_b\": \"v\"}");
    assertThatThrownBy(() -> topic.parse(body("{'a-b':'v','a_b':'w'}")))
        .hasMessageContaining("several members");
  }

  @Test
  void aDefaultIsReadByFieldNamesAloneAsInAvro() throws IOException {
    assertThat(field("[A(a=b),'null'],'default':{'b':'v'}").consume("{}").get("f"))
        .hasToString("{\"a\": \"-\"}");
  }

  /** A converter that registers or looks up the derived schema would otherwise get a new one. */
  @Test
  void aliasesAreNoPartOfTheRecordsSchema() throws IOException {
    assertThat(field("A(a=b)").parse(body("{}")).valueSchema())
        .isEqualTo(field("A(a)").parse(body("{}")).valueSchema());
    assertThat(field("A(a=b)").consume(body("{'b':'v'}"), field("A(a)").schema()).get("f"))
        .hasToString("{\"a\": \"v\"}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"basic", "full"})
  void theSchemaThatASourceRegisteredReadsTheSameBodies(String types, @TempDir Path directory)
      throws IOException {
    String body = "{\"id\":\"1\",\"detail-type\":\"Order Placed\",\"größe\":{\"2nd\":7}}";
    AvroTrip source =
        new AvroTrip(
            directory,
            """
            {"properties":{"id":{"type":"string"},"detail-type":{"type":"string"},
             "größe":{"properties":{"2nd":{"type":"integer"}}}}}\
            """,
            "schema.types",
            types);
    Schema registered = source.schema(body);

    assertThat(new RegisteredSchema(registered.toString()).consume(body).toString())
        .isEqualTo(source.read(body, registered).toString())
        .contains("\"detail_type\": \"Order Placed\"", "{\"_2nd\": 7}");
  }
}
