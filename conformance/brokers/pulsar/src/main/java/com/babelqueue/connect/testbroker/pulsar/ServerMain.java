package com.babelqueue.connect.testbroker.pulsar;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;

/**
 * Runs another main class until standard input ends, so that no server of a {@link PulsarCluster}
 * outlives a test JVM that is killed.
 */
final class ServerMain {
  private ServerMain() {}

  /** Takes the name of the class, and then its arguments. */
  public static void main(String[] args) throws Exception {
    Thread watch = new Thread(ServerMain::haltWithInput);
    watch.setDaemon(true);
    watch.start();
    Class.forName(args[0])
        .getMethod("main", String[].class)
        .invoke(null, (Object) Arrays.copyOfRange(args, 1, args.length));
  }

  private static void haltWithInput() {
    try {
      System.in.transferTo(OutputStream.nullOutputStream());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      Runtime.getRuntime().halt(0);
    }
  }
}
