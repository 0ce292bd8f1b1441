package com.babelqueue.connect.cli.console;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.babelqueue.connect.config.TextEncoding;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;

/**
 * A small text file, decoded from the encoding in which it was saved.
 *
 * @param portable false if the file has a byte order mark or a wide encoding such as UTF-16
 */
public record TextFile(Path file, String text, boolean portable) {
  private static final int MAX_BYTES = 4 * 1024 * 1024;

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
    try {
      return new TextFile(file, TextEncoding.decode(bytes), TextEncoding.explain(bytes).isEmpty());
    } catch (IllegalArgumentException e) {
      String latin = new String(bytes, ISO_8859_1);
      // Only .properties files may be in ISO 8859-1.
      if (latin.matches("(?s)\\s*[{\\[].*") || file.toString().matches(".*\\.(json|ya?ml)")) {
        throw new CommandFailure(file + " " + e.getMessage() + ".", e);
      }
      return new TextFile(file, latin, true);
    }
  }

  /** Parses the text as a {@code .properties} file. */
  public Map<String, String> properties() {
    Properties properties = new Properties();
    try {
      properties.load(new StringReader(text));
    } catch (IOException | IllegalArgumentException e) {
      throw new CommandFailure(
          file + " has a malformed \\u escape. In a .properties file write each backslash twice.",
          e);
    }
    Map<String, String> settings = new TreeMap<>();
    properties.stringPropertyNames().forEach(key -> settings.put(key, properties.getProperty(key)));
    return settings;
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
