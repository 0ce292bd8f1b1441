package com.babelqueue.connect.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.harness.PluginJar;
import java.io.IOException;
import java.lang.classfile.ClassModel;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.annotation.InterfaceAudience;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Kafka renames its internal classes without notice, so no plugin may link against one. Kafka's own
 * annotation says which classes are public.
 */
class PublicKafkaIT {
  @ParameterizedTest
  @MethodSource("com.babelqueue.connect.compatibility.ReleasedNamesIT#plugins")
  void linksOnlyAgainstPublicClasses(String module) throws IOException {
    Set<String> linked = new TreeSet<>();
    for (ClassModel type : Jars.classes(PluginJar.of(module), Jars::isOurs)) {
      OldestKafkaIT.kafkaClassesOf(type)
          .map(name -> name.replace('/', '.').replaceFirst("\\$.*", ""))
          .forEach(linked::add);
    }

    assertThat(linked)
        .contains("org.apache.kafka.common.config.ConfigDef")
        .filteredOn(name -> !isPublic(name))
        .as("internal classes of Kafka; reach them by reflection, as TaskConsumer does")
        .isEmpty();
  }

  private static boolean isPublic(String name) {
    try {
      Class<?> type = Class.forName(name, false, PublicKafkaIT.class.getClassLoader());
      // Older workers need two classes of the admin API that are deprecated, and so not annotated.
      return type.isAnnotationPresent(InterfaceAudience.Public.class)
          || (type.isAnnotationPresent(Deprecated.class)
              && type.getPackageName().equals("org.apache.kafka.clients.admin"));
    } catch (ClassNotFoundException e) {
      return false;
    }
  }
}
