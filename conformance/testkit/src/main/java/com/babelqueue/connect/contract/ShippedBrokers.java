package com.babelqueue.connect.contract;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Lists this project's brokers, so that a test of all of them includes a new one. */
public final class ShippedBrokers {
  private ShippedBrokers() {}

  /** Returns the brokers' names as their folders spell them, sorted. */
  public static List<String> names() {
    try (Stream<Path> entries =
        Files.list(Path.of(System.getProperty("babelqueue.root"), "brokers"))) {
      return entries
          .filter(Files::isDirectory)
          .map(folder -> folder.getFileName().toString())
          .filter(name -> !name.equals("common"))
          .sorted()
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
