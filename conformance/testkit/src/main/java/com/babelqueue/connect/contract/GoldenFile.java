package com.babelqueue.connect.contract;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Optional;
import java.util.TreeSet;

/**
 * What a release stored in Kafka or on a broker, as lines of {@code name: value} in {@code
 * conformance/compatibility/golden}. {@code -Dbabelqueue.golden.add=true} appends the entries of a
 * new format, and new words to an entry of words. Nothing else changes an entry, since users still
 * have what it stands for.
 */
public final class GoldenFile {
  private static final String ADD = "babelqueue.golden.add";
  private static final String SEPARATOR = ": ";

  private final Path file;

  private GoldenFile(Path file) {
    this.file = file;
  }

  /** The file of a format, named without its ending. */
  public static GoldenFile of(String format) {
    return new GoldenFile(
        Path.of(
            System.getProperty("babelqueue.root"),
            "conformance/compatibility/golden",
            format + ".txt"));
  }

  /** What the release wrote, for today's code to read. */
  public String get(String name) {
    return find(name)
        .orElseThrow(
            () -> new AssertionError(file + " has no entry '" + name + "'; -D" + ADD + " adds it"));
  }

  /** Asserts that today's code writes what the release wrote. */
  public void assertUnchanged(String name, Object written) {
    String text = String.valueOf(written);
    addIfAsked(name, text);
    assertThat(text)
        .as("'%s' of %s; a stored format changes only with a version and a migration", name, file)
        .isEqualTo(get(name));
  }

  /** Asserts that today's code has each word that the release had. It may have more. */
  public void assertStillHas(String name, Collection<String> words) {
    String today = String.join(" ", new TreeSet<>(words));
    addIfAsked(name, today);
    assertThat(words).as("'%s' of %s", name, file).contains(get(name).split(" ", -1));
    if (Boolean.getBoolean(ADD)) {
      try {
        String entry = name + SEPARATOR;
        Files.writeString(
            file, Files.readString(file).replace(entry + get(name) + "\n", entry + today + "\n"));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private void addIfAsked(String name, String text) {
    assertThat(text).as("an entry is one line").doesNotContain("\n");
    if (Boolean.getBoolean(ADD) && find(name).isEmpty()) {
      try {
        Files.writeString(file, name + SEPARATOR + text + "\n", CREATE, APPEND);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private Optional<String> find(String name) {
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    try {
      return Files.readAllLines(file).stream()
          .filter(line -> line.startsWith(name + SEPARATOR))
          .map(line -> line.substring(name.length() + SEPARATOR.length()))
          .findFirst();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
