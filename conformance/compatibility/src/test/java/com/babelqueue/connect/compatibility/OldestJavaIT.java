package com.babelqueue.connect.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.harness.PluginJar;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The tests are built for Java 25, but Java 17 must load each class that ships. */
class OldestJavaIT {
  static Stream<Path> shippedJars() throws IOException {
    return Stream.concat(
        ReleasedNamesIT.plugins().map(PluginJar::of),
        Stream.of(Jars.ROOT.resolve("cli/target/babelqueue-connect.jar")));
  }

  @ParameterizedTest
  @MethodSource("shippedJars")
  void noClassOfOursOrOfALibraryNeedsANewerJava(Path jar) throws IOException {
    assertThat(Jars.classes(jar, OldestJavaIT::isVisibleToJava17))
        .isNotEmpty()
        .filteredOn(type -> type.majorVersion() > ClassFile.JAVA_17_VERSION)
        .map(type -> type.thisClass().asInternalName())
        .as("classes in %s that Java 17 cannot load", jar.getFileName())
        .isEmpty();
  }

  private static boolean isVisibleToJava17(String entry) {
    return !entry.startsWith("META-INF/versions/")
        || Integer.parseInt(entry.split("/", 4)[2]) <= 17;
  }
}
