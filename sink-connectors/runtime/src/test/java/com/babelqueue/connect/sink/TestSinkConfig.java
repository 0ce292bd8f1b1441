package com.babelqueue.connect.sink;

import com.babelqueue.connect.broker.message.NativeFields;
import com.babelqueue.connect.config.NameTemplate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Type;

/** The common settings, plus the two keys a broker has to add. */
final class TestSinkConfig extends SinkConfig {
  static final String DESTINATION = "scripted.queue";

  static final String ALLOWED = DESTINATION + ".allowed";

  static final String ROUTE = "scripted.route";

  static final ConfigDef DEFINITION =
      defineCommon(
          new ConfigDef()
              .define(
                  DESTINATION,
                  Type.STRING,
                  "${topic}",
                  new NameTemplate.Validator(VARIABLES),
                  Importance.HIGH,
                  "Queue.")
              .define(
                  ROUTE,
                  Type.STRING,
                  "",
                  new NameTemplate.Validator(VARIABLES),
                  Importance.LOW,
                  "Routing key.")
              .define(ALLOWED, Type.LIST, List.of(), Importance.HIGH, "Allowed names.")
              .define("scripted.address", Type.STRING, "here", Importance.HIGH, "Address."));

  TestSinkConfig(Map<String, String> props) {
    super(DEFINITION, props);
  }

  /** Settings with pairs of key and value over the defaults; a refusal fails the task at once. */
  static Map<String, String> settings(String... pairs) {
    Map<String, String> props = new HashMap<>();
    props.put("name", "bridge");
    props.put("fatal.after.ms", "0");
    for (String converted : List.of("key", "value", "header")) {
      props.put(converted + ".converter", "org.apache.kafka.connect.converters.ByteArrayConverter");
    }
    for (int i = 0; i < pairs.length; i += 2) {
      props.put(pairs[i], pairs[i + 1]);
    }
    return props;
  }

  /** Returns the pairs behind the format under which any body but an envelope is poison. */
  static String[] envelopesOnly(String... pairs) {
    return Stream.concat(Stream.of("message.format", "babelqueue"), Stream.of(pairs))
        .toArray(String[]::new);
  }

  @Override
  public NameTemplate destination() {
    return NameTemplate.parse(DESTINATION, getString(DESTINATION), VARIABLES);
  }

  @Override
  public NameTemplate route() {
    String route = getString(ROUTE);
    return route.isEmpty() ? null : NameTemplate.parse(ROUTE, route, VARIABLES);
  }

  @Override
  public NativeFields nativeFields() {
    return NativeFields.builder().build();
  }

  @Override
  protected List<String> reservedNames() {
    return List.of("reserved*");
  }

  @Override
  public String destinationSetting() {
    return DESTINATION;
  }
}
