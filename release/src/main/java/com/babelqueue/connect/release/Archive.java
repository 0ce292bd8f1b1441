package com.babelqueue.connect.release;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** Writes zip files that are the same, byte for byte, each time. Stateless. */
final class Archive {
  private Archive() {}

  /**
   * Writes one.
   *
   * @param time what each entry gets as its own
   * @param entries contents by path, in the order in which they are written
   */
  static void write(Path file, Instant time, Map<String, byte[]> entries) throws IOException {
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file))) {

      for (Map.Entry<String, byte[]> content : entries.entrySet()) {
        // Jars are compressed already.
        zip.setLevel(
            content.getKey().endsWith(".jar") ? Deflater.NO_COMPRESSION : Deflater.BEST_SPEED);
        ZipEntry entry = new ZipEntry(content.getKey());
        // Without a zone, or the bytes would depend on that of the machine.
        entry.setTimeLocal(LocalDateTime.ofInstant(time, ZoneOffset.UTC));
        zip.putNextEntry(entry);
        zip.write(content.getValue());
        zip.closeEntry();
      }
    }
  }
}
