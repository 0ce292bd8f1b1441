package com.babelqueue.connect.contract;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.config.EnumSetting;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * Holds a broker's row in {@code BrokerFacts} against its connector. It uses reflection, since the
 * tests of the module with that table need this one.
 */
final class BrokerRow {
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
    String stream = field("streamKey");
    String subscription = field("subscriptionKey");
    for (String key : List.of(stream, subscription, field("readsGroupsKey"))) {
      assertThat(key.isEmpty() || definition.names().contains(key)).as(key).isTrue();
    }
    String streamValue = field("requiredStreamValue");
    if (!streamValue.isEmpty()) {
      definition.configKeys().get(stream).validator.ensureValid(stream, streamValue);
    }
    String defaultSubscription = field("defaultSubscription");
    if (!defaultSubscription.isEmpty()) {
      assertThat(definition.defaultValues()).containsEntry(subscription, defaultSubscription);
    }
  }

  private String field(String name) throws ReflectiveOperationException {
    Field field = row.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return (String) field.get(row);
  }

  private void verifySink(Map<String, String> example) throws ReflectiveOperationException {
    assertThat(call(configure(example), "destinationSetting"))
        .isEqualTo(call(row, "destinationKey"));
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
    for (String entry : field("fields").split("\\s", -1)) {
      String[] parts = entry.split("=", -1);
      listed.add(parts[0]);
      if (parts.length > 1 && !parts[1].startsWith("rabbitmq.property.")) {
        assertThat(definition.names()).contains(parts[1]);
      }
    }
    listed.remove("");
    assertThat(listed).containsExactlyInAnyOrderElementsOf(settable);
  }

  private Object configure(Map<String, String> settings) {
    return call(ReflectionSupport.newInstance(connector), "configure", settings);
  }

  private Object view(Map<String, String> settings) throws ReflectiveOperationException {
    return connector
        .getClassLoader()
        .loadClass("com.babelqueue.connect.broker.rules.ConnectorSettings")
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
