package com.babelqueue.connect.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.compatibility.ClassPath.Reference;
import com.babelqueue.connect.harness.PluginJar;
import java.io.IOException;
import java.lang.classfile.ClassModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.constantpool.Utf8Entry;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;

/**
 * The plugins are compiled against the newest Kafka and have to link on the oldest supported
 * worker: each class, method and field of Kafka that they use or override exists there too.
 */
class OldestKafkaIT {

  private static final String KAFKA = "org/apache/kafka/";
  private static final Pattern KAFKA_CLASS = Pattern.compile(KAFKA + "[\\w/$]+");
  private static final Path OLDEST = Jars.MODULE.resolve("target/oldest-kafka");

  @Test
  void onlyGuardedCodeUsesWhatTheOldestKafkaLacks() throws IOException {
    List<Path> plugins = ReleasedNamesIT.plugins().map(PluginJar::of).toList();
    List<Path> onOldest = new ArrayList<>(plugins);
    onOldest.addFirst(OLDEST.resolve("connect-api.jar"));
    onOldest.addFirst(OLDEST.resolve("kafka-clients.jar"));

    Set<String> tooNew = new TreeSet<>();
    try (ClassPath oldest = new ClassPath(onOldest, ClassLoader.getPlatformClassLoader());
        ClassPath newest = new ClassPath(plugins, getClass().getClassLoader())) {
      for (Path jar : plugins) {
        for (ClassModel type : Jars.classes(jar, Jars::isOurs)) {
          String name = type.thisClass().asInternalName();
          missing(type, oldest, newest).forEach(what -> tooNew.add(name + " uses " + what));
        }
      }
    }

    // WorkerMetrics and ConsumerGroups catch the LinkageError of older workers.
    assertThat(tooNew)
        .as("the guarded uses, which show that this test finds classes and members")
        .anyMatch(use -> use.endsWith("/PluginMetrics"))
        .anyMatch(use -> use.endsWith("SourceTaskContext.pluginMetrics"))
        .filteredOn(use ->
            !use.matches(".*/(WorkerMetrics(\\$Registration)?|ConsumerGroups\\$Listing) uses .*"))
        .as("unguarded uses of what is newer than kafka.oldest.version")
        .isEmpty();
  }

  private static Stream<String> missing(ClassModel type, ClassPath oldest, ClassPath newest) {
    Stream<String> classes = kafkaClassesOf(type).filter(name -> oldest.find(name).isEmpty());
    Stream<String> members =
        Stream.concat(used(type), uncalled(type, oldest).stream())
            .filter(member -> newest.declarer(member).orElse("").startsWith(KAFKA))
            .filter(member -> oldest.declarer(member).isEmpty())
            .map(member -> member.owner() + "." + member.name());
    return Stream.concat(classes, members);
  }

  /** The classes of Kafka that a class file names, also within descriptors. */
  static Stream<String> kafkaClassesOf(ClassModel type) {
    return entries(type, Utf8Entry.class)
        .flatMap(text -> KAFKA_CLASS.matcher(text).results().map(MatchResult::group));
  }

  private static Stream<Reference> used(ClassModel type) {
    return entries(type, MemberRefEntry.class)
        .map(member ->
            new Reference(
                member.owner().asInternalName(),
                member.name().stringValue(),
                member.type().stringValue()));
  }

  private static <T extends PoolEntry> Stream<T> entries(ClassModel type, Class<T> kind) {
    return StreamSupport.stream(type.constantPool().spliterator(), false)
        .filter(kind::isInstance)
        .map(kind::cast);
  }

  /**
   * What the methods would override that override nothing on the oldest worker, which never calls
   * them.
   */
  private static List<Reference> uncalled(ClassModel type, ClassPath oldest) {
    List<Reference> uncalled = new ArrayList<>();
    for (MethodModel method : type.methods()) {
      String name = method.methodName().stringValue();
      String descriptor = method.methodType().stringValue();
      List<Reference> inParents =
          ClassPath.parents(type).stream()
              .map(parent -> new Reference(parent, name, descriptor))
              .toList();
      if (!name.startsWith("<")
          && inParents.stream().allMatch(member -> oldest.declarer(member).isEmpty())) {
        uncalled.addAll(inParents);
      }
    }
    return uncalled;
  }
}
