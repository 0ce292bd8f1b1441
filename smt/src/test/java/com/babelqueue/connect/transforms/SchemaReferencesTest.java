package com.babelqueue.connect.transforms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.connect.data.Struct;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each schema has the property a with a reference. It is in the file Order.json. */
class SchemaReferencesTest {
  @TempDir private Path directory;

  private AvroTrip load(String reference, String rest, String types) throws IOException {
    String schema =
        ("{'properties':{'a':{'$ref':'" + reference + "'},'b':{'anyOf':[INT,TEXT]}}," + rest + "}")
            .replace("INT", "{'type':'integer'}")
            .replace("TEXT", "{'type':'string'}");
    return new AvroTrip(directory, schema.replace('\'', '"'), "schema.types", types);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          `#/definitions/Page%3COrder%3E` | 'definitions':{'Page<Order>':INT}
          `#/definitions/Page<Order>`     | 'definitions':{'Page<Order>':INT}
          `#/properties/b/anyOf/0`        | 'title':'Order'
          `#/%24defs/a~1b~01+%C3%BC`      | '$defs':{'a/b~1+ü':INT}
          `#/$defs/100%`                  | '$defs':{'100%':INT}
          `#/$defs/a%20b`                 | '$defs':{'a%20b':INT}
          `#count`                        | '$defs':{'n':{'$anchor':'count','type':'integer'}}
          `#count`                        | 'definitions':{'n':{'$id':'#count','type':'integer'}}
          Order.json#/$defs/n             | '$defs':{'n':INT}
          urn:x:order#/$defs/n            | '$id':'urn:x:order','$defs':{'n':INT}
          file:///s/n.json                | '$id':'file:///s/o.json','$defs':{'n':{'$id':'file:///s/n.json','type':'integer'}}
          ../c/n.json                     | '$id':'https://x.example/s/o','$defs':{'n':{'$id':'https://x.example/c/n.json#','type':'integer'}}
          my n.json                       | '$id':'https://x.example','$defs':{'n':{'$id':'/my%20n.json','type':'integer'}}
          n.json                          | '$schema':'http://json-schema.org/draft-04/schema#','definitions':{'n':{'id':'n.json','type':'integer'}}
          n.json                          | 'examples':[{'$id':'n.json'}],'$defs':{'default':{'$id':'n.json','type':'integer'}}
          c/m.json                        | '$id':'o$x','$defs':{'m':{'$id':'c/m.json','allOf':[{'$ref':'c/n.json'}]},'n':{'$id':'c/n.json','type':'integer'}}
          c/m.json                        | '$defs':{'m':{'$id':'c/m.json','allOf':[{'$ref':'n.json'}]},'t':{'$id':'n.json','type':'string'},'n':{'$id':'c/n.json','type':'integer'}}
          c.json#/$defs/m                 | '$defs':{'n':TEXT,'c':{'$id':'c.json','$defs':{'m':{'$ref':'#/$defs/n'},'n':INT}}}
          c.json#/$defs/m                 | '$defs':{'c':{'$id':'c.json','type':'integer','$defs':{'m':{'$ref':'#'}}}}
          `#/$defs/c`                     | '$defs':{'n':INT,'c':{'$id':'c.json','$ref':'#/$defs/n'}}
          """)
  void bothTypesFindTheInteger(String reference, String rest) throws IOException {
    for (String types : List.of("basic", "full")) {
      Struct value = (Struct) load(reference, rest, types).parse("{\"a\":7}").value();

      assertThat(value.get("a")).as(types).isEqualTo(7L);
    }
  }

  @ParameterizedTest
  @CsvSource({"#", "o.json", "https://x.example/o.json#"})
  void aRecursiveReferenceStaysJsonTextUnderAnyName(String reference) throws IOException {
    for (String types : List.of("basic", "full")) {
      AvroTrip trip = load(reference, "'$id':'https://x.example/o.json'", types);

      assertThat(((Struct) trip.parse("{\"a\":{\"c\":1}}").value()).get("a"))
          .isEqualTo("{\"c\":1}");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "other.json#/$defs/n, is in another file",
    "https://x.example/n, jsonschema bundle",
    "c.json#/$defs/n, correct the $ref",
    "'#/$defs/m', correct the $ref",
    "'#/%', correct the $ref",
    "'#n', correct the $ref"
  })
  void onlyAReferenceToAnotherFileIsToldToBundle(String reference, String fault) {
    for (String types : List.of("basic", "full")) {
      assertThatThrownBy(() -> load(reference, "'$defs':{'n':INT,'c':{'$id':'c.json'}}", types))
          .isInstanceOf(ConfigException.class)
          .hasMessageContainingAll(reference, fault);
    }
  }
}
