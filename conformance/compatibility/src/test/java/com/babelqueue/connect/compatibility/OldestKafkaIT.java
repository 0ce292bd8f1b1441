package com.babelqueue.connect.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.harness.PluginJar;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import javassist.ClassPool;
import javassist.CtClass;
import javassist.CtMember;
import javassist.CtMethod;
import javassist.LoaderClassPath;
import javassist.NotFoundException;
import javassist.bytecode.ConstPool;
import org.junit.jupiter.api.Test;

/**
 * The plugins are compiled against the newest Kafka and have to link on the oldest supported
 * worker: each class, method and field of Kafka that they use or override exists there too.
 */
class OldestKafkaIT {

  private static final String KAFKA = "org.apache.kafka.";
  private static final Path OLDEST = Jars.MODULE.resolve("target/oldest-kafka");

  /** A member as a class file refers to it; the owner may have inherited it. */
  private record Reference(String owner, String name, String descriptor) {

    Optional<CtMember> resolve(ClassPool pool) {
      try {
        CtClass type = pool.get(owner);
        if (name.equals("<init>")) {
          return Optional.of(type.getConstructor(descriptor));
        }
        return Optional.of(
            descriptor.startsWith("(")
                ? type.getMethod(name, descriptor)
                : type.getField(name, descriptor));
      } catch (NotFoundException e) {
        return Optional.empty();
      }
    }
  }

  @Test
  void onlyGuardedCodeUsesWhatTheOldestKafkaLacks() throws Exception {
    ClassPool oldest = new ClassPool(false);
    oldest.appendClassPath(OLDEST.resolve("connect-api.jar").toString());
    oldest.appendClassPath(OLDEST.resolve("kafka-clients.jar").toString());
    ClassPool newest = new ClassPool(true);
    Set<String> shipped = new TreeSet<>();
    for (Path jar : ReleasedNamesIT.plugins().map(PluginJar::of).toList()) {
      oldest.appendClassPath(jar.toString());
      newest.appendClassPath(jar.toString());
      shipped.addAll(ourClasses(jar));
    }
    oldest.appendClassPath(new LoaderClassPath(ClassLoader.getPlatformClassLoader()));

    List<String> tooNew = new ArrayList<>();
    for (String name : shipped) {
      missing(newest.get(name), oldest).forEach(what -> tooNew.add(name + " uses " + what));
    }

    // WorkerMetrics and ConsumerGroups catch the LinkageError of older workers.
    assertThat(tooNew)
        .as("the guarded use, which shows that this test finds one")
        .anyMatch(use -> use.endsWith("SourceTaskContext.pluginMetrics"))
        .filteredOn(use ->
            !use.matches(".*\\.(WorkerMetrics(\\$Registration)?|ConsumerGroups\\$Listing) uses .*"))
        .as("unguarded uses of what is newer than kafka.oldest.version")
        .isEmpty();
  }

  private static List<String> ourClasses(Path jar) throws IOException {
    try (JarFile file = new JarFile(jar.toFile())) {
      return file.stream()
          .map(JarEntry::getName)
          .filter(entry -> entry.startsWith("com/babelqueue/") && entry.endsWith(".class"))
          .map(entry -> entry.replaceFirst("\\.class$", "").replace('/', '.'))
          .toList();
    }
  }

  private static Stream<String> missing(CtClass type, ClassPool oldest) {
    Stream<String> classes =
        type.getRefClasses().stream()
            .filter(name -> name.startsWith(KAFKA) && oldest.find(name) == null);
    Stream<String> members =
        Stream.concat(used(type).stream(), uncalled(type, oldest).stream())
            .filter(reference -> isKafkas(reference, type.getClassPool()))
            .filter(reference -> reference.resolve(oldest).isEmpty())
            .map(reference -> reference.owner() + "." + reference.name());
    return Stream.concat(classes, members);
  }

  private static boolean isKafkas(Reference reference, ClassPool pool) {
    return reference
        .resolve(pool)
        .filter(member -> member.getDeclaringClass().getName().startsWith(KAFKA))
        .isPresent();
  }

  private static List<Reference> used(CtClass type) {
    ConstPool pool = type.getClassFile2().getConstPool();
    List<Reference> used = new ArrayList<>();
    for (int i = 1; i < pool.getSize(); i++) {
      int tag = pool.getTag(i);
      if (tag == ConstPool.CONST_Fieldref
          || tag == ConstPool.CONST_Methodref
          || tag == ConstPool.CONST_InterfaceMethodref) {
        int member = pool.getMemberNameAndType(i);
        used.add(
            new Reference(
                pool.getClassInfo(pool.getMemberClass(i)),
                pool.getUtf8Info(pool.getNameAndTypeName(member)),
                pool.getUtf8Info(pool.getNameAndTypeDescriptor(member))));
      }
    }
    return used;
  }

  /**
   * What the methods would override that override nothing on the oldest worker, which never calls
   * them.
   */
  private static List<Reference> uncalled(CtClass type, ClassPool oldest) {
    List<String> parents = new ArrayList<>(List.of(type.getClassFile2().getInterfaces()));
    parents.add(type.getClassFile2().getSuperclass());
    List<Reference> uncalled = new ArrayList<>();
    for (CtMethod method : type.getDeclaredMethods()) {
      List<Reference> inParents =
          parents.stream()
              .map(parent -> new Reference(parent, method.getName(), method.getSignature()))
              .toList();
      if (inParents.stream().allMatch(reference -> reference.resolve(oldest).isEmpty())) {
        uncalled.addAll(inParents);
      }
    }
    return uncalled;
  }
}
