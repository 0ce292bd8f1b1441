package com.babelqueue.connect.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.SocketException;
import java.util.Map;
import org.junit.jupiter.api.Test;

class EnvironmentFaultTest {
  @Test
  void aFailureOfTheMachineNamesItsRootCauseAndNotTheBroker() {
    Map.of(
            new UnsatisfiedLinkError("libzstd.so: failed to map segment\nmore"),
            "libzstd.so: failed to map segment); set -Djava.io.tmpdir",
            new ExceptionInInitializerError("Cannot unpack libzstd: Read-only file system"),
            "Read-only file system); set -Djava.io.tmpdir",
            new ExceptionInInitializerError(new IllegalStateException("no provider")),
            "IllegalStateException: no provider",
            new NoClassDefFoundError("sun/misc/Unsafe"),
            "sun/misc/Unsafe",
            new OutOfMemoryError("unable to create native thread: possibly out of memory"),
            "cannot start a thread",
            new OutOfMemoryError("Metaspace"),
            "-XX:MaxMetaspaceSize",
            new SocketException("Too many open files"),
            "ulimit -n")
        .forEach((root, named) ->
            assertThat(messageOf(root)).contains(named).doesNotContain("broker", "canary"));
  }

  @Test
  void otherFailuresKeepTheirMessage() {
    assertThat(messageOf(new SocketException("Connection reset"))).isEqualTo("the broker is down");
    assertThat(messageOf(new OutOfMemoryError("Java heap space"))).isEqualTo("the broker is down");
  }

  private static String messageOf(Throwable root) {
    return BrokerException.outage("the broker is down", new IllegalStateException("canary", root))
        .getMessage();
  }
}
