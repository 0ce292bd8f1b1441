package com.babelqueue.connect.schema;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.schema.internal.SchemaPatterns;
import com.babelqueue.connect.schema.internal.ValidationBudget;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.JsonNodeType;
import tools.jackson.databind.node.StringNode;

/** How the work of a validation grows with the message, counted in steps and calls. */
class DraftSevenGrowthTest {
  private static final String TREE = "{'properties':{'a':{'$ref':'#'},'n':{'type':'integer'}}}";

  private final AtomicInteger calls = new AtomicInteger();

  @ParameterizedTest
  @ValueSource(strings = {"oneOf", "anyOf"})
  void recursiveAlternativesTakeLinearSteps(String keyword) throws IOException {
    String kind =
        "{'type':'object','required':['op'],"
            + "'properties':{'args':{'items':{'$ref':'#'}},'op':{'const':'k%d'}}}";
    DraftSevenSchema schema = schema("{'" + keyword + "':" + list(6, kind::formatted) + "}");
    IntFunction<String> valid = depth -> nested("{'op':'k5','args':[", "{'op':'k5'}", "]}", depth);

    assertLinear(schema, valid);
    assertThat(violation(schema, valid.apply(100).replace("'k5'}", "'k6'}"))).isNotNull();
    assertThat(schema.steps()).isLessThan(30_000);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'allOf':[T,T]}",
        "{'if':T,'then':T,'else':false}",
        "{'allOf':[T],'not':{'not':T}}",
        "{'allOf':[T],'dependencies':{'a':T}}",
        "{'allOf':[T],'patternProperties':{'^a':{'$ref':'#'},'a$':{'$ref':'#'}}}",
        "{'allOf':[T,{'additionalProperties':{'$ref':'#'}}]}"
      })
  void everyKeywordThatBranchesTakesLinearSteps(String text) throws IOException {
    DraftSevenSchema schema = schema(text.replace("T", TREE));

    assertLinear(schema, depth -> nested("{'a':", "{'n':1}", "}", depth));
    assertThat(violation(schema, nested("{'a':", "{'n':'x'}", "}", 60))).isNotNull();
    assertThat(schema.steps()).isLessThan(30_000);
  }

  @Test
  void itemsBesideContainsTakeLinearSteps() throws IOException {
    assertLinear(
        schema("{'items':{'$ref':'#'},'contains':{'$ref':'#'}}"),
        depth -> nested("[", "1", "]", depth));
  }

  @Test
  void referencesThatDoubleWithoutRecursionTakeFewSteps() throws IOException {
    String definitions =
        IntStream.range(0, 60)
            .mapToObj(i -> "'d%d':{'allOf':[R,R]},".formatted(i).replace("R", reference(i + 1)))
            .collect(joining("", "{", "'d60':{'type':'object'}}"));
    DraftSevenSchema schema =
        schema("{'allOf':[" + reference(0) + "],'definitions':" + definitions + "}");

    assertThat(violation(schema, "{}")).isNull();
    assertThat(schema.steps()).isLessThan(5_000);
  }

  @Test
  void refusesAMessagePastTheBudgetAndPassesTheNext() throws IOException {
    DraftSevenSchema schema =
        schema("{'items':{'allOf':" + list(1_000, i -> "{'type':'integer'}") + "}}");

    assertThat(violation(schema, list(30_000, i -> "1")))
        .asString()
        .startsWith("validation takes more than 12000000 steps; ");
    assertThat(violation(schema, list(1_000, i -> "1"))).isNull();
  }

  @Test
  void manyShortDecimalsPassManyConditions() throws IOException {
    String conditions = list(20, i -> "{'if':{'const':" + i + ".25},'then':{'minimum':0}}");

    assertThat(
            violation(schema("{'items':{'allOf':" + conditions + "}}"), list(60_000, i -> "1.5")))
        .isNull();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLongOrderPassesManyRulesForEachLine(boolean referenced) throws IOException {
    IntFunction<String> rule =
        i ->
            ("{'if':{'properties':{'country':{'const':'c%d'},'kind':{'const':'k%d'}},"
                    + "'required':['country','kind']},'then':{'properties':{'tax':{'minimum':%d}}}}")
                .formatted(i / 16, i % 16, i);
    String definitions =
        IntStream.range(0, 256)
            .mapToObj(i -> "'d" + i + "':" + rule.apply(i))
            .collect(joining(","));
    DraftSevenSchema schema =
        schema(
            "{'items':{'allOf':%s},'definitions':{%s}}"
                .formatted(
                    list(256, referenced ? DraftSevenGrowthTest::reference : rule), definitions));
    String line = "{'country':'c%d','kind':'k%d','tax':%d}";
    String order = list(5_000, i -> line.formatted(i % 256 / 16, i % 16, i % 256));

    assertThat(violation(schema, order)).isNull();
    assertThat(schema.steps()).isLessThan(2_000_000);
    assertThat(violation(schema, order.replace("'tax':200", "'tax':199")))
        .asString()
        .startsWith("minimum at /items/allOf/200/");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'if':{'const':1},'else':false}",
        "{'if':{'const':1},'then':true,'maximum':1}",
        "{'const':1}",
        "{'if':{'enum':[1,2.0]},'then':false}"
      })
  void skipsNoPartOfAllOfThatCanFail(String part) throws IOException {
    String rules = "{'if':{'const':3},'then':false},{'if':{'const':4},'then':false}";

    assertThat(violation(schema("{'allOf':[" + rules + "," + part + "]}"), "2")).isNotNull();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'pattern':'a++'}",
        "{'patternProperties':{'a++':{}}}",
        "{'propertyNames':{'pattern':'a++'}}",
        "{'additionalProperties':{'not':{'pattern':'a++'}}}",
        "{'allOf':[{'if':{},'then':{'items':{'pattern':'a++'}}}]}",
        "{'items':{'$ref':'#/definitions/a'},'definitions':{'a':{'pattern':'a++'}}}"
      })
  void refusesJavaSyntaxBeforeTheFirstMessage(String text) {
    assertThatThrownBy(() -> schema(text)).hasMessageContaining("the pattern a++ has a +");
  }

  @Test
  void aLongListOfTitledCodesPasses() throws IOException {
    String codes = list(249, i -> "{'const':'c" + i + "','title':'Country " + i + "'}");

    assertThat(violation(schema("{'items':{'oneOf':" + codes + "}}"), list(7_500, i -> "'c7'")))
        .isNull();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '`',
      value = {
        "{'const':'c#','title':'Code #'}; 'c7'; 'x'",
        "{'enum':[#,'c#']}; 7.0; -1",
        "{'properties':{'v':{'const':1},'type':{'const':'c#'}}}; {'v':1,'type':'c7'}; {'type':'x'}",
        "{'$ref':'#/definitions/d#'}; {'type':'c7'}; {'type':'c7','id':1}"
      })
  void alternativesWithAConstantAreNotTriedOneByOne(
      String alternative, String valid, String invalid) throws IOException {
    String event =
        "'d%d':{'allOf':[{'properties':{'id':{'type':'string'}}},{'properties':{'type':{'const':'c%<d'}}}]}";
    String definitions = IntStream.range(0, 500).mapToObj(event::formatted).collect(joining(","));
    String alternatives = list(500, i -> alternative.replaceAll("#(?!/)", Integer.toString(i)));
    for (String keyword : List.of("oneOf", "anyOf")) {
      DraftSevenSchema schema =
          schema("{'%s':%s,'definitions':{%s}}".formatted(keyword, alternatives, definitions));

      assertThat(violation(schema, valid.replace("7", "499"))).isNull();
      assertThat(schema.steps()).isLessThan(50);
      assertThat(violation(schema, invalid)).isNotNull();
      assertThat(schema.steps()).isLessThan(50);
    }
  }

  @Test
  void alternativesThatLackARequiredMemberCostLessThanAStep() throws IOException {
    DraftSevenSchema schema =
        schema("{'oneOf':" + list(500, "{'required':['id','k%d']}"::formatted) + "}");

    assertThat(violation(schema, "{'id':1,'k7':1}")).isNull();
    assertThat(schema.steps()).isLessThan(250);
    assertThat(violation(schema, "{'id':1,'k7':1,'k8':1}")).hasToString("oneOf at the root");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '`',
      value = {
        "[{'const':'a'},{'const':'b'},{'type':'string'}]; 'b'; false",
        "[{'const':'a'},{'const':'b'},{'type':'string'}]; 'c'; true",
        "[{'const':'a'},{'const':'b'},{'enum':['b','c']}]; 'b'; false",
        "[false,{'const':1},{'const':2.5}]; 2.50; true",
        "[false,{'properties':{'t':{'const':1}}},{'properties':{'t':{'const':2}}}]; {}; false",
        "[false,{'properties':{'t':{'const':1}}},{'properties':{'t':{'const':2}},'type':'object'}]; 5; true",
        "[false,{'required':['a']}]; 5; true",
        "[false,{'$ref':'#/oneOf/2','const':1},{'const':2}]; 2; false"
      })
  void skipsNoAlternativeThatMatches(String alternatives, String value, boolean valid)
      throws IOException {
    assertThat(violation(schema("{'oneOf':" + alternatives + "}"), value) == null).isEqualTo(valid);
  }

  @Test
  void theBudgetIsFixedUpToAMebibyteAndThenGrowsInProportion() {
    ValidationBudget budget = new ValidationBudget();
    budget.reset(1 << 20);
    assertThatThrownBy(() -> budget.read(Integer.MAX_VALUE)).hasMessageContaining(" 12000000 ");
    budget.reset(3 << 20);
    assertThatThrownBy(() -> budget.read(Integer.MAX_VALUE)).hasMessageContaining(" 36000000 ");
  }

  @Test
  void countsTheWorkInsideAKeyword() throws IOException {
    String members =
        IntStream.range(0, 1_000).mapToObj("'m%d':{}"::formatted).collect(joining(",", "{", "}"));
    Map<String, String> values =
        Map.of(
            "{'properties':" + members + "}",
            "{}",
            "{'additionalProperties':{}}",
            members,
            "{'uniqueItems':true}",
            list(1_000, Integer::toString),
            "{'minLength':1}",
            "'" + "a".repeat(100_000) + "'",
            "{'minimum':0.5}",
            "7".repeat(900));

    for (Map.Entry<String, String> value : values.entrySet()) {
      DraftSevenSchema schema = schema(value.getKey());
      assertThat(violation(schema, value.getValue())).isNull();
      assertThat(schema.steps()).as(value.getKey()).isGreaterThan(100);
    }
  }

  @Test
  void aMegabyteOfLongNumbersPassesItsBounds() throws IOException {
    DraftSevenSchema schema =
        schema("{'items':{'minimum':0.5,'exclusiveMinimum':0,'not':{'const':1}}}");

    assertThat(violation(schema, list(1_000, i -> "7".repeat(999)))).isNull();
  }

  @Test
  void uniqueItemsThatDifferOnlyInNestedMembersTakeLinearSteps() throws IOException {
    DraftSevenSchema schema = schema("{'uniqueItems':true}");

    assertThat(
            violation(
                schema, list(10_000, i -> "{'at':{'x':%d,'y':%d}}".formatted(i / 100, i % 100))))
        .isNull();
    assertThat(schema.steps()).isBetween(10_000L, 150_000L);
  }

  @Test
  void aSearchThatBeginsWithARepetitionIsNotQuadratic() throws IOException {
    assertThat(violation(schema("{'pattern':'a+x|b$'}"), "'" + "a".repeat(1_040_000) + "b'"))
        .isNull();
  }

  @Test
  void patternsShareTheBudgetOfTheMessage() throws IOException {
    DraftSevenSchema schema =
        schema("{'items':{'allOf':" + list(30, i -> "{'not':{'pattern':'(a).*b\\\\1'}}") + "}}");

    assertThat(violation(schema, list(50, i -> "'" + "a".repeat(700) + "'")))
        .asString()
        .startsWith("validation takes more than ");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "^(.|\\\\n)*$; a\\n; z; \\rz",
        "^\\\\d+(,\\\\d+)*$; 12,3; 4; ,",
        "^(?:(?:\\\\d+|\\\\d+\\\\.\\\\d+),)*$; 1.5,; 2,; 2",
        "^(?=.*z)(?!b)(\\\\w|-)+(?<!-)$; a-; z; z-",
        "^(\\\\w+\\\\s?)*$; 'ab '; c; !",
        "(?i)^(A|B)*C; ab; c; d",
        "^(a+)+$|b$; aa; b; c",
        "\\\\d+x; 11; -1x; -"
      })
  void longTextIsMatchedInLinearSteps(String pattern, String unit, String goodEnd, String badEnd)
      throws IOException {
    DraftSevenSchema schema = schema("{'pattern':'" + pattern + "'}");

    for (int count : new int[] {1_000, 10_000}) {
      String text = unit.repeat(count);
      assertThat(violation(schema, "'" + text + goodEnd + "'")).isNull();
      assertThat(schema.steps()).isLessThan(20L * text.length());
      assertThat(violation(schema, "'" + text + badEnd + "'")).hasToString("pattern at the root");
    }
  }

  @Test
  void uniqueItemsWithCollidingHashesTakeFewComparisons() throws IOException {
    ArrayNode items = JsonNodeFactory.instance.arrayNode();
    for (int i = 1_024; i < 2_048; i++) {
      items.add(counting(Integer.toBinaryString(i).replace("0", "Aa").replace("1", "BB")));
    }
    DraftSevenSchema schema = schema("{'uniqueItems':true}");

    assertThat(schema.firstViolation(items, 0)).isNull();
    assertThat(calls).hasValueLessThan(100 * items.size());
    assertThat(schema.firstViolation(items.add(items.get(7).asString()), 0))
        .hasToString("uniqueItems at the root");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '`',
      value = {
        "[{'a':1,'b':2},{'b':1,'a':2},{'a':1,'c':2},{'b':2,'a':1}]; false",
        "[{'a':1,'b':2},{'b':1,'a':2},{'a':1,'c':2},{'a':1}]; true",
        "[1,'1',true,'true',null,'null',[1],[[1]],{}]; true",
        "{'a':1,'b':1}; true",
        "[1.5,2,1.50]; false"
      })
  void uniqueItemsComparesWholeValues(String items, boolean unique) throws IOException {
    assertThat(violation(schema("{'uniqueItems':true}"), items) == null).isEqualTo(unique);
  }

  @ParameterizedTest
  @ValueSource(strings = {"'uniqueItems':true", "'not':{'enum':['x',[['x'],1]]}"})
  void aDeepValueIsNotReadAgainAtEachLevel(String keyword) throws IOException {
    JsonNode value = counting("leaf");
    for (int level = 0; level < 100; level++) {
      value = JsonNodeFactory.instance.arrayNode().add(value).add("other");
    }

    assertThat(schema("{'items':{'$ref':'#'}," + keyword + "}").firstViolation(value, 0)).isNull();
    assertThat(calls).hasValueLessThan(10);
  }

  @Test
  void aLongEnumOfTheContractTakesFewComparisons() throws IOException {
    PayloadSchema schema =
        new PayloadSchema(json("{'enum':" + list(1_000, "'v%d'"::formatted) + "}"));
    JsonNode value =
        new StringNode("v999") {
          @Override
          public JsonNodeType getNodeType() {
            calls.incrementAndGet();
            return super.getNodeType();
          }
        };

    assertThat(schema.firstViolation(value)).isNull();
    assertThat(calls).hasValueBetween(1, 100);
  }

  /** Returns a text that counts how often it is hashed or compared. */
  private JsonNode counting(String text) {
    return new StringNode(text) {
      @Override
      public String asString(String fallback) {
        calls.incrementAndGet();
        return super.asString();
      }

      @Override
      public boolean equals(Object other) {
        calls.incrementAndGet();
        return super.equals(other);
      }

      @Override
      public int hashCode() {
        calls.incrementAndGet();
        return super.hashCode();
      }
    };
  }

  private static void assertLinear(DraftSevenSchema schema, IntFunction<String> valueOfDepth)
      throws IOException {
    assertThat(violation(schema, valueOfDepth.apply(12))).isNull();
    long shallow = schema.steps();
    assertThat(violation(schema, valueOfDepth.apply(120))).isNull();
    assertThat(schema.steps()).isBetween(120L, 12 * shallow);
  }

  private static String reference(int definition) {
    return "{'$ref':'#/definitions/d" + definition + "'}";
  }

  private static String nested(String open, String core, String close, int depth) {
    return open.repeat(depth) + core + close.repeat(depth);
  }

  private static String list(int size, IntFunction<String> item) {
    return IntStream.range(0, size).mapToObj(item).collect(joining(",", "[", "]"));
  }

  private static SchemaViolation violation(DraftSevenSchema schema, String value)
      throws IOException {
    return schema.firstViolation(json(value), value.length());
  }

  private static DraftSevenSchema schema(String text) throws IOException {
    return DraftSevenSchema.ofPayload(json(text), new SchemaPatterns());
  }

  private static JsonNode json(String text) throws IOException {
    return JsonTree.read(text.replace('\'', '"').getBytes(UTF_8));
  }
}
