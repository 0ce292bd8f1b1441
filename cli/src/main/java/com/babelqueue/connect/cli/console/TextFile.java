package com.babelqueue.connect.cli.console;

import com.babelqueue.connect.config.AsciiText;
import com.babelqueue.connect.config.UnicodeText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.io.SequenceInputStream;
import java.io.StringWriter;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.PropertyResourceBundle;
import java.util.ResourceBundle;
import java.util.TreeMap;
import org.yaml.snakeyaml.reader.UnicodeReader;

/** A small text file, which the library for its format decodes. Immutable. */
public final class TextFile {
  private static final int MAX_BYTES = 4 * 1024 * 1024;

  private final Path file;
  private final byte[] bytes;

  public TextFile(Path file, byte[] bytes) {
    this.file = file;
    this.bytes = bytes.clone();
  }

  public static TextFile read(Path file) {
    byte[] bytes;
    try (InputStream in = Files.newInputStream(file)) {
      bytes = in.readNBytes(MAX_BYTES + 1);
    } catch (IOException e) {
      // Windows reports a directory as "access denied".
      String cause = Files.isDirectory(file) ? "is a directory" : why(e);
      throw new CommandFailure("Cannot read " + file + ": " + cause + ".", e);
    }
    if (bytes.length > MAX_BYTES) {
      throw new CommandFailure(file + " is larger than 4 MiB, so it is not a configuration file.");
    }
    return new TextFile(file, bytes);
  }

  public Path file() {
    return file;
  }

  public InputStream open() {
    return new ByteArrayInputStream(bytes);
  }

  /** Returns enough of the text to recognize its format, whatever its encoding. */
  public String outline() {
    return AsciiText.of(bytes);
  }

  /** Whether curl and a standalone worker can read the file: plain UTF-8 or ISO 8859-1. */
  @SuppressWarnings("ReferenceEquality")
  public boolean portable() {
    return UnicodeText.toUtf8(bytes) == bytes;
  }

  /** Returns the text of a YAML file, which is UTF-8 or UTF-16. */
  public String text() {
    StringWriter text = new StringWriter();
    try (Reader reader = new UnicodeReader(open())) {
      reader.transferTo(text);
    } catch (IOException e) {
      throw new CommandFailure(file + " is not valid UTF-8. Save it as UTF-8.", e);
    }
    return text.toString();
  }

  /** Parses a {@code .properties} file in UTF-8, UTF-16 or ISO 8859-1. */
  public Map<String, String> properties() {
    // PropertyResourceBundle takes a final letter in ISO 8859-1 for truncated UTF-8.
    InputStream lines =
        new SequenceInputStream(
            new ByteArrayInputStream(UnicodeText.toUtf8(bytes)),
            new ByteArrayInputStream(new byte[] {'\n'}));
    try {
      ResourceBundle bundle = new PropertyResourceBundle(lines);
      Map<String, String> settings = new TreeMap<>();
      bundle.keySet().forEach(key -> settings.put(key, bundle.getString(key)));
      // The remaining lines of a private key would be printed as unknown settings.
      if (settings.containsKey("-----BEGIN")
          || settings.containsKey("-----END")
          || settings.values().stream()
              .anyMatch(value -> value.strip().matches("\\W?-----BEGIN [A-Z ]+-----"))) {
        throw new CommandFailure(
            file + " has PEM text of several lines. In a .properties file write it on one line.");
      }
      return settings;
    } catch (IOException | IllegalArgumentException e) {
      throw malformedEscape(e);
    }
  }

  /** Returns the keys of the {@link #properties} that have another value in ISO 8859-1. */
  public List<String> ambiguousProperties() {
    Properties latin = new Properties();
    try {
      latin.load(open());
    } catch (IOException | IllegalArgumentException e) {
      throw malformedEscape(e);
    }
    return properties().entrySet().stream()
        .filter(own -> !latin.getOrDefault(own.getKey(), own.getValue()).equals(own.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }

  private CommandFailure malformedEscape(Exception cause) {
    return new CommandFailure(
        file + " has a malformed \\u escape. In a .properties file write each backslash twice.",
        cause);
  }

  /** Describes an I/O failure without the file's name. */
  public static String why(IOException e) {
    if (e instanceof NoSuchFileException) {
      return "no such file or directory";
    }
    return e instanceof AccessDeniedException
        ? "permission denied"
        : String.valueOf(e.getMessage()).replaceFirst(".*: ", "").toLowerCase(Locale.ROOT);
  }
}
