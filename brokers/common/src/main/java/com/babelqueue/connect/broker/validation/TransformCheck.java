package com.babelqueue.connect.broker.validation;

import com.babelqueue.connect.broker.ConfigErrors;
import com.babelqueue.connect.broker.rules.TransformChain;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.connect.transforms.Transformation;

/**
 * Configures this project's transforms of a connector's chain during validation. Connect checks
 * their keys one by one; what needs several of them would fail the task when it starts. Stateless.
 */
final class TransformCheck {
  private static final String CHAIN = "transforms";
  private static final String OURS = "com.babelqueue.connect.transforms.";

  private TransformCheck() {}

  static void check(Map<String, String> props, ConfigErrors problems) {
    new TransformChain(props).checkFilters(problems::add);
    for (String entry : props.getOrDefault(CHAIN, "").split(",", -1)) {
      String prefix = CHAIN + "." + entry.strip() + ".";
      String type = props.getOrDefault(prefix + "type", "").strip();
      // Connect takes a plugin's simple name, too.
      if (type.startsWith(OURS) || (!type.isEmpty() && type.indexOf('.') < 0)) {
        check(OURS + type.substring(type.lastIndexOf('.') + 1), prefix, props, problems);
      }
    }
  }

  private static void check(
      String type, String prefix, Map<String, String> props, ConfigErrors problems) {
    Map<String, String> settings = new HashMap<>();
    props.forEach(
        (key, value) -> {
          if (key.startsWith(prefix)) {
            settings.put(key.substring(prefix.length()), value);
          }
        });
    try (Transformation<?> transform =
        Class.forName(type)
            .asSubclass(Transformation.class)
            .getDeclaredConstructor()
            .newInstance()) {
      transform.configure(settings);
      IntendedValues.check(
          transform.config(), settings, (key, message) -> problems.add(prefix + key, message));
    } catch (ConfigException e) {
      problems.add(prefix + "type", String.valueOf(e.getMessage()));
    } catch (ReflectiveOperationException | ClassCastException e) {
      // No transform of ours; Connect says what it thinks of it.
    }
  }
}
