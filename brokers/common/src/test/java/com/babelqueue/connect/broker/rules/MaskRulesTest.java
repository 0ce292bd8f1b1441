package com.babelqueue.connect.broker.rules;

import static com.babelqueue.connect.broker.rules.Chains.refusals;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.babelqueue.connect.broker.model.ConnectorSettings;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MaskRulesTest {
  private static final String SOURCE = "SqsSource message.format=raw poison.policy=reject";

  private static Map<String, String> connector(String connector, String chain) {
    String parse = "ParseJson unknown.members=drop schema.json=";
    return Chains.connector(
        connector
            + " > "
            + chain
                .replace(
                    "@order",
                    parse
                        + "{'properties':{'id':{},'tax-id':{},'größe':{},'a.b':{},"
                        + "'customer':{'properties':{'id':{},'card-no':{}}},"
                        + "'lines':{'type':'array','items':{'properties':{'pin':{}}}}}}")
                .replace(
                    "@avro",
                    parse
                        + "{'type':'record','name':'O','fields':[{'name':'tax','type':'string','aliases':['vat']}]}")
                .replace(
                    "@open",
                    parse + "{'properties':{'id':{}},'additionalProperties':{'type':'string'}}"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          @order > MaskField$Value fields=id,tax-id | tax-id, which ParseJson renames to tax_id
          @order > MaskField$Value fields=größe | renames to gr__e
          @order schema.types=full > MaskField$Value fields=größe | renames to grosse
          @order > MaskField$Value fields=a.b | renames to a_b
          @avro > MaskField$Value fields=vat | renames to tax
          @order > MaskField$Value fields=customer.card-no | in customer
          @order > MaskField$Value fields=$.customer.card_no | in customer
          @order > MaskField$Value fields=card-no | in customer
          @order schema.types=full > MaskField$Value fields=card_no | in customer
          @order > MaskField$Value fields=pin | in lines
          @order > MaskField$Value fields=lines[0].pin | in lines
          @open schema.types=full > MaskField$Value fields=card | in additional_properties
          ParseJson > MaskField$Value fields=customer.card | in customer
          @order > ReplaceField$Value exclude=tax-id | renames to tax_id
          @order predicate=a > ParseJson predicate=b > MaskField$Value fields=tax-id | renames to tax_id
          @order predicate=a > MaskField$Value fields=tax-id predicate=a | renames to tax_id
          @order > ReplaceField$Value include=lines > MaskField$Value fields=pin | in lines
          @order > RegexRouter > MaskField$Value fields=id > MaskField$Value fields=tax-id | renames to tax_id
          """)
  void refusesAMaskThatWouldMissItsMemberButLetsItStart(String chain, String cause) {
    for (String connector : new String[] {SOURCE, "SqsSink"}) {
      Map<String, String> settings = connector(connector, chain);

      assertThat(refusals(settings))
          .singleElement()
          .extracting(Finding::cause)
          .asString()
          .contains(cause);
      assertThatCode(() -> DemandRules.enforce(settings)).doesNotThrowAnyException();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "@order > MaskField$Value fields=id,tax_id",
        "ParseJson predicate=a > @order predicate=b > MaskField$Value fields=pin predicate=a",
        "@order predicate=a > MaskField$Value fields=pin predicate=a negate=true",
        "ParseJson > ReplaceField$Value include=@timestamp,log.level",
        "@order > ReplaceField$Value include=id,pin,tax-id",
        "@order > ReplaceField$Value exclude=lines > MaskField$Value fields=pin",
        "@order > ReplaceField$Value include=id > MaskField$Value fields=pin",
        "@order > MaskField$Value fields=pin > ReplaceField$Value exclude=lines",
        "@order > MaskField$Value fields=tax-id,tax_id",
        "@order > MaskField$Value fields=password,not-in-the-schema",
        "@order > ReplaceField$Value exclude=customer,customer.card-no",
        "@order field.names=keep > MaskField$Value fields=tax-id,a.b",
        "@order > Flatten$Value > MaskField$Value fields=customer.card_no",
        "@order > ReplaceField$Value renames=tax_id:tax-id > MaskField$Value fields=tax-id",
        "@order > org.example.Reshape$Key > MaskField$Value fields=tax-id",
        "@order > MaskField$Key fields=tax-id",
        "ParseJson > MaskField$Value fields=${file:/etc/a.properties:fields}",
        "ParseJson > MaskField$Value fields=tax-id",
        "ParseJson > ReplaceField$Value renames=a.b:a.b > MaskField$Value fields=a.b",
        "ParseJson unknown.members=drop schema.file=/only/on/the/worker.json > MaskField$Value fields=a.b"
      })
  void acceptsAMaskThatMayFindItsMember(String chain) {
    assertThat(refusals(connector(SOURCE, chain))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"@order, true", "@open schema.types=full, false"})
  void warnsOfANestedMemberWithTheNameOfAMaskedField(String parser, boolean warns) {
    Map<String, String> settings = connector(SOURCE, parser + " > MaskField$Value fields=id");

    assertThat(MaskRules.of(new ConnectorSettings(settings)))
        .hasSize(warns ? 1 : 0)
        .allMatch(finding -> !finding.isProblem() && finding.cause().contains("id in customer"));
  }

  @Test
  void saysHowToConfirmATopLevelNameWithADot() {
    assertThat(refusals(connector(SOURCE, "ParseJson > MaskField$Value fields=log.level")))
        .singleElement()
        .extracting(Finding::remedy)
        .asString()
        .contains("renames=log.level:log.level");
  }

  @Test
  void warnsInAnotherProjectsConnector() {
    Map<String, String> sink =
        connector("org.example.TableSinkConnector", "@order > MaskField$Value fields=tax-id");

    assertThat(ConverterRules.ofForeign(new ConnectorSettings(sink)))
        .map(finding -> finding.severity() + " " + finding.setting())
        .containsExactly("WARNING transforms.t2.fields");
  }
}
