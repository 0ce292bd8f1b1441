package com.babelqueue.connect.broker.validation;

import com.babelqueue.connect.broker.definition.ConfigErrors;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Keys;
import java.util.Map;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.connect.transforms.Transformation;

/**
 * Validates this project's transforms by configuring them. Connect checks their keys only one by
 * one, so an invalid combination would otherwise fail the task at its start. Stateless.
 */
final class TransformRules {

  private static final String OUR_PACKAGE = "com.babelqueue.connect.transforms.";

  private TransformRules() {}

  static void check(ConnectorSettings connector, ConfigErrors problems) {
    for (String alias : connector.list(Keys.TRANSFORMS)) {
      String prefix = Keys.TRANSFORMS + "." + alias + ".";
      String type = connector.text(prefix + "type");
      // Connect also accepts a plugin's simple name.
      if (type.startsWith(OUR_PACKAGE) || (!type.isEmpty() && type.indexOf('.') < 0)) {
        check(
            OUR_PACKAGE + type.substring(type.lastIndexOf('.') + 1),
            prefix,
            connector.withPrefix(prefix),
            problems);
      }
    }
  }

  private static void check(
      String type, String prefix, Map<String, String> settings, ConfigErrors problems) {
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
      // This is not one of our transforms, so Connect validates it.
    }
  }
}
