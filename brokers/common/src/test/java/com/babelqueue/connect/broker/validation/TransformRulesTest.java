package com.babelqueue.connect.broker.validation;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.definition.ConfigErrors;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.rules.SettingRules;
import com.babelqueue.connect.transforms.ContentMatches;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigValue;
import org.apache.kafka.connect.sink.SinkRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a transform of ours would only say when its task starts is said during validation. */
class TransformRulesTest {
  @ParameterizedTest
  @ValueSource(strings = {"RouteByUrn", "com.babelqueue.connect.transforms.RouteByUrn"})
  void aFaultOfSeveralKeysIsFound(String type) {
    Map<String, String> route = new HashMap<>(Map.of("routes", "*=${urn.name}"));

    assertThat(blamed(type, route)).containsExactly("transforms.x.type");
    route.put("topics.allowed", "orders.*");
    assertThat(blamed(type, route)).isEmpty();
  }

  @Test
  void whatIsNoTransformOfOursIsLeftToConnect() {
    for (String type :
        List.of(
            "", "RegexRouter", "org.example.Own", "com.babelqueue.connect.transforms.UrnMatches")) {
      assertThat(blamed(type, Map.of())).as(type).isEmpty();
    }
  }

  @Test
  void refusesAFilterThatWouldDropEveryDeadLetter() {
    Map<String, String> negated = Map.of("predicate", "content", "negate", "true");

    assertThat(blamed("Filter", negated)).containsExactly("transforms.x.negate");
    assertThat(blamed("RegexRouter", negated)).isEmpty();
    assertThat(blamed("Filter", Map.of("predicate", "content"))).isEmpty();
    assertThat(blamed("Filter", Map.of("predicate", "other", "negate", "true"))).isEmpty();
  }

  @Test
  void refusesAFilterOnTheKeyOnlyWhereNoRecordCanHaveOne() {
    assertThat(blamedForKeyFilter("transforms", "f")).containsExactly("kafka.key");
    assertThat(blamedForKeyFilter("transforms", "f,key")).containsExactly("kafka.key");
    assertThat(blamedForKeyFilter("transforms", "key,f")).isEmpty();
    assertThat(blamedForKeyFilter("kafka.key", "id")).isEmpty();
    assertThat(blamedForKeyFilter("connector.class", "RabbitMqSinkConnector")).isEmpty();
    assertThat(blamedForKeyFilter("predicates.p.content", "${body.key}")).isEmpty();
  }

  private static List<String> blamedForKeyFilter(String setting, String value) {
    Map<String, String> props = new HashMap<>();
    props.put("connector.class", "RabbitMqSourceConnector");
    props.put("transforms", "f");
    props.put("transforms.key.type", "ValueToKey");
    props.put("transforms.f.type", "Filter");
    props.put("transforms.f.predicate", "p");
    props.put("predicates.p.type", "ContentMatches");
    props.put("predicates.p.content", "${key}");
    props.put("predicates.p.invert", "true");
    props.put("predicates.p.missing", "no-match");
    props.put(setting, value);
    return blamed(new ConnectorSettings(props));
  }

  /** The predicate has its own list of them, since its module cannot see this one. */
  @Test
  void contentMatchesAcceptsAndReadsEveryProperty() {
    for (MessageProperty property : MessageProperty.ALL) {
      SinkRecord record = new SinkRecord("orders", 0, null, null, null, "body", 0);
      record.headers().addString(property.header(), "a");
      try (ContentMatches<SinkRecord> predicate = new ContentMatches<>()) {
        predicate.configure(Map.of("content", "${property." + property.key() + "}", "values", "a"));
        assertThat(predicate.test(record)).as(property.key()).isTrue();
      }
    }
  }

  private static List<String> blamed(ConnectorSettings settings) {
    Config found = new Config(new ArrayList<>());
    Finding.refuse(SettingRules.of(settings, false), new ConfigErrors(found));
    TransformRules.check(settings, new ConfigErrors(found));
    return found.configValues().stream().map(ConfigValue::name).toList();
  }

  private static List<String> blamed(String type, Map<String, String> settings) {
    Map<String, String> props = new HashMap<>(Map.of("transforms", " x , y"));
    props.put("predicates.content.type", ContentMatches.class.getName());
    props.put("message.format", "auto");
    props.put("poison.policy", "dead-letter-topic");
    props.put("transforms.x.type", type);
    settings.forEach((key, value) -> props.put("transforms.x." + key, value));
    return blamed(new ConnectorSettings(props));
  }
}
