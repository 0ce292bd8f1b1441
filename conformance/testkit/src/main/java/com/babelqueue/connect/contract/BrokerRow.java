package com.babelqueue.connect.contract;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.config.EnumSetting;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * Holds a broker's row in {@code BrokerFacts} against its connector. It uses reflection, since the
 * tests of the module with that table need this one.
 */
final class BrokerRow {
  private static final Set<String> SINK_FACTS = Set.of("EXCHANGE_KEY", "ROUTING_KEY", "FRAME_KEY");

  private final Class<?> connector;
  private final ConfigDef definition;
  private final Object row;

  BrokerRow(Class<?> connector, ConfigDef definition) throws ReflectiveOperationException {
    this.connector = connector;
    this.definition = definition;
    this.row = call(view(Map.of("connector.class", connector.getName())), "broker");
  }

  /** Passes for a third party's broker, which has no row. */
  void verify(String direction) throws IOException, ReflectiveOperationException {
    if (call(row, "isListed").equals(false)) {
      assertThat(connector.getName())
          .as("a connector without a row")
          .doesNotStartWith("com.babelqueue.");
      return;
    }
    Map<String, String> example =
        ConnectorExample.read(call(row, "prefix") + "-" + direction + ".json").settings();
    example.computeIfPresent("rabbitmq.uri", (key, placeholder) -> "amqp://localhost");
    example.computeIfPresent(
        "servicebus.connection.string",
        (key, placeholder) ->
            "Endpoint=sb://localhost/;SharedAccessKeyName=any;SharedAccessKey=any");
    for (Object key : (List<?>) call(row, "addressKeys")) {
      assertThat(definition.names()).contains(key.toString());
    }
    if (direction.equals("source")) {
      verifySource(example);
    } else {
      verifySink(example);
    }
  }

  private void verifySource(Map<String, String> example) throws ReflectiveOperationException {
    assertThat(call(configure(example), "queuesSetting")).isEqualTo(call(row, "queuesKey"));
    Map<String, String> facts = facts();
    facts.forEach((fact, key) -> {
      if (fact.endsWith("_KEY") && !SINK_FACTS.contains(fact)) {
        assertThat(definition.names()).as(fact).contains(key);
      }
    });
    if (facts.containsKey("STREAM_VALUE")) {
      String stream = facts.get("STREAM_KEY");
      definition.configKeys().get(stream).validator.ensureValid(stream, facts.get("STREAM_VALUE"));
    }
    if (facts.containsKey("DEFAULT_SUBSCRIPTION")) {
      example.remove(facts.get("SUBSCRIPTION_KEY"));
      assertThat(call(configure(example), "subscriptionName"))
          .isEqualTo(facts.get("DEFAULT_SUBSCRIPTION"));
    }
  }

  private Map<String, String> facts() {
    Map<String, String> facts = new HashMap<>();
    ((Map<?, ?>) call(row, "facts"))
        .forEach((fact, text) -> facts.put(fact.toString(), text.toString()));
    return facts;
  }

  private void verifySink(Map<String, String> example) throws ReflectiveOperationException {
    assertThat(call(configure(example), "destinationSetting"))
        .isEqualTo(call(row, "destinationKey"));
    Map<String, String> keys = facts();
    keys.keySet().retainAll(SINK_FACTS);
    assertThat(definition.names()).containsAll(keys.values());
    String group = call(row, "groupKey").toString();
    assertThat(group.isEmpty() || definition.names().contains(group)).as(group).isTrue();
    verifyFields(call(configure(example), "nativeFields"));
    Enum<?> strongest =
        (Enum<?>) call(ReflectionSupport.newInstance(connector), "strongestDelivery");
    for (Object delivery : strongest.getDeclaringClass().getEnumConstants()) {
      String guarantee = EnumSetting.text((Enum<?>) delivery);
      example.put("delivery.guarantee", guarantee);
      assertThat(call(row, "skipsByOffset", view(example)))
          .as(guarantee)
          .isEqualTo(call(configure(example), "deduplicatesByOffset"));
      if (delivery.equals(strongest)) {
        return;
      }
    }
  }

  private void verifyFields(Object declared) throws ReflectiveOperationException {
    Field field = declared.getClass().getDeclaredField("fields");
    field.setAccessible(true);
    List<Object> settable = new ArrayList<>();
    for (Object property : ((Map<?, ?>) field.get(declared)).keySet()) {
      settable.add(call(property, "key"));
    }
    settable.remove("body.types");
    // Pulsar's field only tells whether there is a body, which no setting changes.
    settable.removeIf(key -> key.equals("body.kind") && row.toString().equals("pulsar"));
    List<Object> listed = new ArrayList<>();
    ((Set<?>) call(row, "fields")).forEach(property -> listed.add(call(property, "key")));
    ((Map<?, ?>) call(row, "fieldKeys"))
        .forEach((property, key) -> {
          listed.add(call(property, "key"));
          if (!key.toString().startsWith("rabbitmq.property.")) {
            assertThat(definition.names()).contains(key.toString());
          }
        });
    assertThat(listed).containsExactlyInAnyOrderElementsOf(settable);
  }

  private Object configure(Map<String, String> settings) {
    return call(ReflectionSupport.newInstance(connector), "configure", settings);
  }

  private Object view(Map<String, String> settings) throws ReflectiveOperationException {
    return connector
        .getClassLoader()
        .loadClass("com.babelqueue.connect.broker.model.ConnectorSettings")
        .getConstructor(Map.class)
        .newInstance(settings);
  }

  private static Object call(Object target, String method, Object... arguments) {
    Class<?>[] types =
        Stream.of(arguments)
            .map(one -> one instanceof Map ? Map.class : one.getClass())
            .toArray(Class<?>[]::new);
    return ReflectionSupport.invokeMethod(
        ReflectionSupport.findMethod(target.getClass(), method, types).orElseThrow(),
        target,
        arguments);
  }
}
