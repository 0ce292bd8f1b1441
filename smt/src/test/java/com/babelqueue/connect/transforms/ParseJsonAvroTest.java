package com.babelqueue.connect.transforms;

import static org.apache.avro.SchemaCompatibility.checkReaderWriterCompatibility;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.envelope.PayloadText;
import com.babelqueue.connect.logging.LoggedText;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericRecord;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code schema.types=full}, judged by Avro. In the tables, ' stands for ". */
class ParseJsonAvroTest {

  @TempDir private Path directory;

  private static String json(String text) {
    return text.replace('\'', '"');
  }

  private static String body(String value) {
    return json(value.equals("-") ? "{}" : "{'a':" + value + "}");
  }

  private AvroTrip member(String schema, String... settings) throws IOException {
    return new AvroTrip(directory, json("{'properties':{'a':" + schema + "}}"), settings);
  }

  @Test
  void anAvroClientReadsTheTypesThatPeopleWouldWrite() throws IOException {
    AvroTrip trip =
        new AvroTrip(
            directory,
            json(
                """
                {'required':['total','rate','at','day','tags','ref','status'],'properties':{
                  'total':{'type':'number','multipleOf':0.01},
                  'rate':{'type':'number','format':'decimal'},
                  'at':{'type':'string','format':'date-time'},
                  'day':{'type':'string','format':'date'},
                  'tags':{'type':'object','additionalProperties':{'type':'integer'}},
                  'ref':{'type':['string','integer']},
                  'status':{'type':'string','default':'new'},
                  'größe':{'type':'integer'},'名前':{'type':'string'},'住所':{'type':'string'}}}\
                """));
    String body =
        json(
            """
            {'total':19.90,'rate':1234567890.123456789,'at':'2026-01-31T08:00:00.123Z',\
            'day':'2026-01-31','tags':{'x':1},'ref':'A1','status':'paid','größe':4,'名前':'n'}\
            """);

    assertThat(LoggedText.of(() -> trip.parse(body)))
        .contains("/größe=grosse", "/名前=u540du524d", "field.names=keep");
    assertThat(LoggedText.of(() -> trip.parse(body))).isEmpty();
    Schema schema = trip.schema(body);
    GenericRecord read = trip.read(body, schema);

    assertThat(schema.getField("total").schema().getLogicalType())
        .isEqualTo(LogicalTypes.decimal(38, 2));
    assertThat(new BigDecimal(new BigInteger(((ByteBuffer) read.get("rate")).array()), 9))
        .isEqualTo("1234567890.123456789");
    assertThat(schema.getField("at").schema().getLogicalType())
        .isEqualTo(LogicalTypes.timestampMillis());
    assertThat(read.get("at")).isEqualTo(1769846400123L);
    assertThat(schema.getField("day").schema().getLogicalType()).isEqualTo(LogicalTypes.date());
    assertThat(read.get("day")).isEqualTo(20484);
    assertThat(schema.getField("tags").schema())
        .hasToString(json("{'type':'map','values':'long'}"));
    assertThat(schema.getField("ref").schema()).hasToString(json("['string','long']"));
    assertThat(read.get("ref")).hasToString("A1");
    assertThat(schema.getField("status").defaultVal()).isEqualTo("new");
    assertThat(trip.json(body)).isEqualTo(body);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'type':['string','integer']} | '7' | '7'
          {'type':['string','integer']} | 7 | 7
          {'type':['number','integer']} | 9007199254740993 | 9007199254740993
          {'type':'integer'} | 1e3 | 1000
          {'type':'integer'} | 1.0 | 1
          {'type':'integer'} | - | -
          {'type':'integer'} | null | -
          {'type':['integer','null']} | - | null
          {'type':'integer','format':'decimal'} | 18446744073709551615 | 18446744073709551615
          {'type':'number'} | 0.10000000000000001 | 0.1
          {'type':'number','multipleOf':0.01} | 19.989999999999998 | 19.99
          {'type':'number','multipleOf':0.01} | 1.5E+1 | 15.00
          {'type':'number','multipleOf':0.01} | 0e-999999999 | 0.00
          {'type':'string','format':'decimal','multipleOf':0.01} | '19.9' | '19.90'
          {'type':'string','format':'date-time'} | '2026-01-31 09:00:00.120000+0100' | '2026-01-31T08:00:00.120Z'
          {'type':'string','format':'date-time'} | '0001-01-01T00:00:00Z' | '0001-01-01T00:00:00Z'
          {'type':'string','format':'date'} | '0001-01-01' | '0001-01-01'
          {'type':['string','integer'],'format':'date-time'} | '2026-01-31T09:00:00+01:00' | '2026-01-31T09:00:00+01:00'
          {'type':'string','default':'new'} | - | 'new'
          {'type':['string','null'],'default':'new'} | - | 'new'
          {'type':['string','null'],'default':'new'} | null | null
          {'properties':{'b':{'type':'integer','default':1}},'default':{}} | - | {'b':1}
          {'enum':[1,'one',null]} | 1 | 1
          {'type':'integer','x-gdpr-sensitive':true} | 'c2VjcmV0' | 'c2VjcmV0'
          {'type':'object'} | { 'b' : [1.50] } | {'b':[1.50]}
          {} | 'A1' | 'A1'
          {} | 'x\\ud83d' | 'x\\ud83d'
          {'type':'string'} | '\\ud83d\\ude00' | '😀'
          {'items':{'type':'number'}} | [0.1,40.001] | [0.1,40.001]
          {'$ref':'#'} | {'a':{}} | {'a':{}}
          {'properties':{'b':{'type':'string'},'c':{'$ref':'#/properties/a/properties/b','nullable':true}}} | {'c':null} | {'c':null}
          {'allOf':[{'properties':{'b':{'title':'B'}}},{'properties':{'b':{'type':'integer'}}}]} | {'b':1.0} | {'b':1}
          {'properties':{'b':{'type':'string'}},'additionalProperties':{'type':'integer'}} | {'b':'x','c':1} | {'b':'x','c':1}
          {'oneOf':[{'properties':{'iban':{'type':'string'}}},{'properties':{'card':{'type':'integer','default':0}}}]} | {'iban':'x'} | {'iban':'x'}
          {'properties':{'b-c':{'type':'integer'}}} | {'b-c':1,'b_c':2} | {'b-c':1}
          """)
  void aValueComesBack(String schema, String sent, String received) throws IOException {
    assertThat(member(schema).json(body(sent))).isEqualTo(body(received));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'type':'number'} | 1234567890.123456789 | round | 1.2345678901234567E9
          {'type':'number'} | 1e400 | text | 1e400
          {'type':'integer'} | 18446744073709551615 | text | 18446744073709551615
          {'type':'number','multipleOf':0.01} | 0.30000000000000004 | round | 0.30
          {'type':'number','multipleOf':0.01} | 1e-999999999 | round | 0.00
          {'type':'string','format':'date-time'} | '2026-01-31T08:00:00.123999Z' | round | '2026-01-31T08:00:00.123Z'
          """)
  void aRefusalNamesTheMemberAndASettingThatAcceptsIt(
      String schema, String sent, String remedy, String received) throws IOException {
    AvroTrip strict = member(schema);

    assertThatThrownBy(() -> strict.parse(body(sent)))
        .isInstanceOf(DataException.class)
        .hasMessageContainingAll("/a ", "inexact.numbers=" + remedy)
        .hasMessageNotContaining(sent.replace("'", ""));
    assertThat(member(schema, "inexact.numbers", remedy).json(body(sent)))
        .isEqualTo(body(received));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'type':'string','default':'new'} | null | /a must not be null
          {'type':'string'} | 'canary\\ud83d' | /a has half a surrogate pair
          {'type':['string','integer']} | '\\ude00\\ud83d' | /a has half a surrogate pair
          {'additionalProperties':{'type':'integer'}} | {'canary\\ude00':1} | /a/* has half a surrogate pair
          {'properties':{'b':{}},'additionalProperties':{'type':'integer'}} | {'\\ud83dx':1} | /a/* has half a surrogate pair
          {'type':['string','integer']} | true | /a must be text or an integer
          {'type':'number','multipleOf':0.01} | 1e999999999 | /a has more than the 38 digits
          {'type':'string','format':'decimal'} | 'canary' | /a must be a decimal
          {'type':'string','format':'date-time'} | '2026-01-31T08:00:00' | /a must be a date-time with an offset
          {'type':'string','format':'date'} | '2026-02-30' | /a must be a date
          {'additionalProperties':{'type':'integer'}} | {'canary':'x'} | /a/* must be an integer
          {'required':['b-c'],'properties':{'b-c':{'type':'integer'}}} | {} | /a/b-c is required
          """)
  void aValueOfAnotherTypeIsRefused(String schema, String sent, String fault) throws IOException {
    AvroTrip trip = member(schema);

    assertThatThrownBy(() -> trip.parse(body(sent)))
        .hasMessageContaining(fault)
        .hasMessageNotContaining("canary");
  }

  /** JsonConverter keeps it as an escape, so the released types go on taking it. */
  @Test
  void halfASurrogatePairPassesBasicTypesAndIsWrittenAsAnEscape() throws IOException {
    String body = body("'\\ude00😀\\ud83d'");

    Object struct = member("{'type':'string'}", "schema.types", "basic").parse(body).value();

    assertThat(PayloadText.of(struct)).isEqualTo(body);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'type':'integer'%s} | 'x' | 1
          {'type':['boolean','null']%s} | 'false' | true
          {'type':'string','format':'date'%s} | '' | '2026-01-31'
          {'type':'array','items':{'type':'string'}%s} | [1] | []
          {'properties':{'b':{'type':'string'}},'required':['b']%s} | {} | {'b':'x'}
          {'oneOf':[{'properties':{'k':{'const':'p'},'n':{'type':'integer'%s}}},{'properties':{'k':{'const':'q'}}}]} | 'x' | {'k':'p'}
          """)
  void aDefaultThatDoesNotFitItsTypeIsIgnored(String schema, String fallback, String value)
      throws IOException {
    SourceRecord without = member(schema.formatted("")).parse(body(value));

    SourceRecord with = member(schema.formatted(",'default':" + fallback)).parse(body(value));

    assertThat(with.valueSchema()).isEqualTo(without.valueSchema());
    assertThat(with.value()).isEqualTo(without.value());
  }

  @Test
  void anUnusableSchemaIsRefusedWithTheCause() {
    String either = "{'anyOf':[{'title':'x'},{'title':'y'}]}";
    assertThatThrownBy(() -> member("{'allOf':[" + (either + ",").repeat(40) + either + "]}"))
        .hasMessageContaining("too many");
  }

  @Test
  void theRootMayBeOneOfSeveralObjects() throws IOException {
    AvroTrip trip =
        new AvroTrip(
            directory,
            json(
                """
                {'oneOf':[{'required':['kind','id'],'properties':{'kind':{'const':'paid'},'id':{'type':'integer'}}},
                  {'required':['kind','why'],'properties':{'kind':{'const':'lost'},'why':{'type':'string'}}}]}\
                """));

    for (String body : new String[] {"{'kind':'paid','id':7}", "{'kind':'lost','why':'x'}"}) {
      assertThat(trip.json(json(body))).isEqualTo(json(body));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'pet-kind':'cat'} | {'pet-kind':'cat','legs':4,'lives':9}
          {'legs':3,'lives':0,'pet-kind':'cat'} | {'pet-kind':'cat','legs':3,'lives':0}
          {'pet-kind':'hen'} | {'pet-kind':'hen','legs':2,'ring':'none'}
          {'pet-kind':'owl','ring':null} | {'pet-kind':'owl','legs':2,'ring':null}
          {'pet-kind':'eel'} | {'pet-kind':'eel','ring':null}
          """)
  void anAlternativeGetsItsOwnDefaultsAndNoMembersOfTheOthers(String sent, String received)
      throws IOException {
    AvroTrip trip =
        member(
            """
            {'oneOf':[
              {'properties':{'pet-kind':{'const':'cat'},'legs':{'type':'integer','default':4},
                'lives':{'type':'integer','default':9}}},
              {'properties':{'pet-kind':{'enum':['hen','owl']},'legs':{'type':'integer','default':2},
                'ring':{'anyOf':[{'type':'string'},{'type':'null'}],'default':'none'}}}]}\
            """);

    assertThat(trip.json(body(sent))).isEqualTo(body(received));
  }

  /** Each row is an object's keywords before and after a step, and a value for both. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'properties':{'b':S} | 'properties':{'c':R,'b':S} | {'b':'x'}
          'properties':{'b':S,'c':R} | 'properties':{'b':S} | {'c':{}}
          'properties':{'b':S} | 'required':['c'],'properties':{'b':S,'c':{'type':'integer','default':10}} | {}
          'properties':{'b':S} | 'required':['c'],'properties':{'b':S,'c':{'type':'number','multipleOf':0.01,'default':9.99}} | {}
          'properties':{'b':S} | 'required':['c'],'properties':{'b':S,'c':{'items':R,'default':[]}} | {}
          'properties':{'b':S} | 'required':['c'],'properties':{'b':S,'c':{'allOf':[R],'default':{}}} | {}
          'properties':{'b':S} | 'required':['c'],'properties':{'b':S,'c':{'type':['string','integer'],'default':1}} | {}
          'properties':{'b':S} | 'properties':{'b':{'type':'string','default':'x'}} | {}
          'required':['b'],'properties':{'b':R} | 'properties':{'b':R} | {'b':{}}
          'required':['b'],'properties':{'b':S} | 'required':['b'],'properties':{'b':{'type':['string','null']}} | {'b':'x'}
          'properties':{'b':{'type':'integer'}} | 'properties':{'b':{'type':'number'}} | {'b':1}
          'properties':{'b':S} | 'properties':{'b':{'type':['integer','string']}} | {'b':'x'}
          'properties':{'b':{'enum':['x']}} | 'properties':{'b':{'enum':['x','y',1]}} | {'b':'x'}
          'properties':{'b':R} | 'properties':{'b':{'oneOf':[{'items':R},R,S]}} | {'b':{}}
          'properties':{'b':R} | 'properties':{'b':{'oneOf':[{'required':['c'],'properties':{'c':S}},R]}} | {'b':{}}
          'properties':{'bC':R} | 'properties':{'b':{'properties':{'c':R}},'bC':R} | {'bC':{}}
          'properties':{'b':R} | 'properties':{'b':{'$ref':'#/properties/a/$defs/r'}},'$defs':{'r':R} | {'b':{}}
          'properties':{'b':S} | 'properties':{'b':S},'additionalProperties':S | {}
          """)
  void theUsualStepsAreBackwardCompatible(String before, String after, String value)
      throws IOException {
    AvroTrip old = member(spelledOut(before));
    Schema writer = old.schema("{}");
    Schema reader = member(spelledOut(after)).schema("{}");

    assertThat(checkReaderWriterCompatibility(reader, writer).getResult().getIncompatibilities())
        .isEmpty();
    // The checker overlooks a changed namespace, which a reader of a union does not.
    assertThat(old.read(body(value), reader).get("a")).isInstanceOf(GenericRecord.class);
  }

  private static String spelledOut(String keywords) {
    return "{"
        + keywords.replace("R", "{'properties':{'z':S}}").replace("S", "{'type':'string'}")
        + "}";
  }
}
