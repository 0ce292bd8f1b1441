package com.babelqueue.connect.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.harness.PluginJar;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;

/**
 * What a plugin jar must and must not hold, since it is dropped alone into a worker's plugin path.
 * Stateless.
 */
public final class PluginJarContents {
  private static final String TRANSFORMS = "org.apache.kafka.connect.transforms.Transformation";
  private static final String PROJECT_HEADERS = "com.babelqueue.connect.transforms.ProjectHeaders";

  private PluginJarContents() {}

  /**
   * Checks the jar of the module under test: it brings its client, the transforms, its connector
   * and the store of {@code idempotency.store=redis} as services and its bill of materials, and
   * nothing of the worker, of the tests or of the other direction.
   *
   * @param megabytes what it must stay below, so that a library more is noticed
   * @param connector the only connector in it, by class name
   * @param needed other entries that it cannot do without, such as classes of the client that are
   *     found by name
   */
  public static void check(int megabytes, String connector, String... needed) throws IOException {
    assertThat(Files.size(PluginJar.underTest())).isLessThan(megabytes * 1024L * 1024);
    boolean isSink = connector.contains(".sink.");
    try (JarFile jar = new JarFile(PluginJar.underTest().toFile())) {
      List<String> entries = jar.stream().map(JarEntry::getName).toList();

      assertThat(entries)
          .contains(entry(connector), entry(PROJECT_HEADERS))
          .contains(needed)
          .anyMatch(name -> name.matches("META-INF/sbom/.+\\.cdx\\.json"))
          .doesNotHaveDuplicates()
          .noneMatch(name -> name.startsWith("org/slf4j/"))
          .noneMatch(name -> name.startsWith("org/apache/kafka/"))
          // These would mix with the Netty and AWS SDK of a config provider in the same folder.
          .noneMatch(name -> name.matches("io/netty/.+\\.class|META-INF/native/libnetty.+"))
          .noneMatch(name -> name.matches("software/amazon/awssdk/(?!babelqueue/).+\\.class"))
          .noneMatch(
              name -> name.startsWith("com/babelqueue/connect/" + (isSink ? "source" : "sink")))
          .noneMatch(name -> name.matches(".+/(activemq|emulator|pulsar/broker)/.*"))
          .noneMatch(name -> name.endsWith(".jar"));
      assertThat(providers(jar, service(isSink))).containsExactly(connector);
      if (!connector.contains(".reinject.")) {
        assertThat(providers(jar, "com.babelqueue.connect.broker.idempotency.SharedStores"))
            .containsExactly("com.babelqueue.connect.broker.redis.RedisStores");
      }
      assertThat(providers(jar, TRANSFORMS)).contains(PROJECT_HEADERS);
    }
  }

  private static String service(boolean isSink) {
    return isSink
        ? "org.apache.kafka.connect.sink.SinkConnector"
        : "org.apache.kafka.connect.source.SourceConnector";
  }

  private static String entry(String className) {
    return className.replace('.', '/') + ".class";
  }

  private static List<String> providers(JarFile jar, String service) throws IOException {
    JarEntry file = jar.getJarEntry("META-INF/services/" + service);
    assertThat(file).as("the service file of " + service).isNotNull();
    try (InputStream in = jar.getInputStream(file)) {
      return new String(in.readAllBytes(), UTF_8).lines().toList();
    }
  }
}
