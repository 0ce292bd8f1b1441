package com.babelqueue.connect.cli.offline;

import java.net.URL;
import java.net.URLClassLoader;
import java.util.List;

/**
 * The class loader of one plugin. As in a worker, Kafka and SLF4J are shared, and other classes are
 * loaded child-first. This project's classes never come from the command line's jar, which may be
 * of another release.
 */
final class PluginLoader extends URLClassLoader {
  static final ClassLoader COMMAND_LINE = PluginLoader.class.getClassLoader();

  PluginLoader(List<URL> jars) {
    super(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    if (name.startsWith("com.babelqueue.")) {
      return super.loadClass(name, resolve);
    }
    boolean shared = name.startsWith("org.apache.kafka.") || name.startsWith("org.slf4j.");
    try {
      return shared ? COMMAND_LINE.loadClass(name) : super.loadClass(name, resolve);
    } catch (ClassNotFoundException e) {
      return shared ? super.loadClass(name, resolve) : COMMAND_LINE.loadClass(name);
    }
  }
}
