package com.babelqueue.connect.compatibility;

import java.io.IOException;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.constantpool.StringEntry;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.connect.connector.Connector;
import org.apache.kafka.connect.sink.SinkConnector;
import org.apache.kafka.connect.source.SourceConnector;
import org.apache.kafka.connect.transforms.Transformation;
import org.apache.kafka.connect.transforms.predicates.Predicate;

/** The names by which users' configurations, consumers and dashboards refer to a plugin jar. */
final class PluginNames {
  /** What the compiler puts into a concatenation's constant in place of a variable. */
  private static final char VARIABLE = '\u0001';

  private final SortedSet<String> declared = new TreeSet<>();
  private final Set<String> constants = new HashSet<>();

  private PluginNames() {}

  /** Loads the jar as a worker does: on its own, with nothing but Kafka and SLF4J beside it. */
  static PluginNames of(Path jar) throws IOException, ReflectiveOperationException {
    PluginNames names = new PluginNames();
    names.declared.add(
        "jar " + jar.getFileName().toString().replaceFirst("-\\d.*-plugin", "-<version>-plugin"));
    try (URLClassLoader loader =
        new URLClassLoader(new URL[] {jar.toUri().toURL()}, new WorkerClasses())) {
      names.addPlugins(loader);
      for (ClassModel type : Jars.classes(jar, Jars::isOurs)) {
        names.addClass(type, loader);
      }
    }
    return names;
  }

  /** Plugin classes, their settings and JMX attributes, each as a line of a snapshot. */
  SortedSet<String> declared() {
    return declared;
  }

  /**
   * Whether a line of a snapshot still holds. Headers, reason codes and JMX names are declared
   * nowhere, so they are looked for among the string constants of the jar's own classes.
   */
  boolean has(String line) {
    String[] kindAndName = line.split(" ", 2);
    String name = kindAndName[1];
    int dot = name.indexOf('.') + 1;
    return switch (kindAndName[0]) {
      case "jmx-name", "jmx-type" -> constants.contains(name);
      case "reason" ->
          constants.contains(name) || constants.contains(name.toUpperCase(Locale.ROOT));
      case "header" ->
          constants.contains(name)
              || (constants.contains(name.substring(0, dot) + "*")
                  && constants.contains(name.substring(dot)));
      default -> declared.contains(line);
    };
  }

  private void addPlugins(ClassLoader loader) {
    for (Class<? extends Connector> kind : List.of(SourceConnector.class, SinkConnector.class)) {
      for (Connector connector : ServiceLoader.load(kind, loader)) {
        addPlugin("connector", connector, connector.config());
        declared.add("task " + connector.taskClass().getName());
      }
    }
    for (Transformation<?> transform : ServiceLoader.load(Transformation.class, loader)) {
      addPlugin("transform", transform, transform.config());
    }
    for (Predicate<?> predicate : ServiceLoader.load(Predicate.class, loader)) {
      addPlugin("predicate", predicate, predicate.config());
    }
  }

  private void addPlugin(String kind, Object plugin, ConfigDef settings) {
    declared.add(kind + " " + plugin.getClass().getName());
    for (ConfigDef.ConfigKey key : settings.configKeys().values()) {
      String setting = plugin.getClass().getSimpleName() + " " + key.name;
      declared.add("setting " + setting + " " + key.type + " " + defaultOf(key));
      if (key.validator instanceof ConfigDef.Recommender choices) {
        for (Object value : choices.validValues(key.name, Map.of())) {
          declared.add("value " + setting + " " + value);
        }
      }
    }
  }

  private static String defaultOf(ConfigDef.ConfigKey key) {
    if (!key.hasDefault()) {
      return "required";
    }
    Object value = key.defaultValue instanceof Password secret ? secret.value() : key.defaultValue;
    return value instanceof String ? "\"" + value + "\"" : String.valueOf(value);
  }

  private void addClass(ClassModel type, ClassLoader loader) throws ClassNotFoundException {
    for (PoolEntry entry : type.constantPool()) {
      if (entry instanceof StringEntry text) {
        constants.add(text.stringValue().replace(VARIABLE, '*'));
      }
    }
    String name = type.thisClass().asInternalName().replace('/', '.');
    if (name.endsWith("MXBean")) {
      Class<?> bean = loader.loadClass(name);
      for (Method getter : bean.getMethods()) {
        declared.add(
            String.join(
                " ",
                "jmx-attribute",
                bean.getSimpleName(),
                getter.getName().replaceFirst("^(get|is)", ""),
                getter.getGenericReturnType().getTypeName()));
      }
    }
  }

  /** Hides the rest of the test's class path, which has brokers' clients on it. */
  static final class WorkerClasses extends ClassLoader {
    WorkerClasses() {
      super(getPlatformClassLoader());
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
      if (name.startsWith("org.apache.kafka.") || name.startsWith("org.slf4j.")) {
        return WorkerClasses.class.getClassLoader().loadClass(name);
      }
      throw new ClassNotFoundException(name);
    }
  }
}
