package com.babelqueue.connect.transforms;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The subject of a mesh event: {@code mesh.mod.<module>.event.<key>} (MESH-1 to MESH-3). Immutable.
 *
 * @param module one token, without a dot
 * @param key one token or more, joined with dots
 */
record MeshSubject(String module, String key) {
  private static final String START = "mesh.mod.";
  private static final String EVENT = ".event.";
  private static final String URN = "urn:babel:";

  /**
   * Matches one token of a subject. Only topic name characters are allowed, since a subject must be
   * a valid topic name (K-MESH-1).
   */
  private static final Pattern TOKEN = Pattern.compile("[A-Za-z0-9_-]+");

  private static final int MAX_TOPIC_LENGTH = 249;

  /** Validates a module and a key, and returns their subject. */
  static MeshSubject of(@Nullable String module, @Nullable String key) throws MeshViolation {
    if (module == null || !TOKEN.matcher(module).matches()) {
      throw new MeshViolation("has an invalid mesh module name; use only letters, digits, _ and -");
    }
    if (key == null || !isDotted(key)) {
      throw new MeshViolation(
          "has an invalid mesh event key; use dot-separated words of letters, digits, _ and -");
    }
    MeshSubject subject = new MeshSubject(module, key);
    if (subject.text().length() > MAX_TOPIC_LENGTH) {
      throw new MeshViolation("has a subject of more than " + MAX_TOPIC_LENGTH + " characters");
    }
    return subject;
  }

  /**
   * Parses a subject. Tokens are identified by position, so a module or key token may itself be
   * {@code event}.
   */
  static MeshSubject parse(@Nullable String text) throws MeshViolation {
    if (text != null && text.startsWith(START)) {
      int end = text.indexOf('.', START.length());
      if (end > 0 && text.startsWith(EVENT, end)) {
        return of(text.substring(START.length(), end), text.substring(end + EVENT.length()));
      }
    }
    throw new MeshViolation("has a subject that is not mesh.mod.<module>.event.<key>");
  }

  /** The subject of an envelope's URN, {@code urn:babel:<module>:<key>} (K-MESH-4). */
  static MeshSubject ofUrn(@Nullable String urn) throws MeshViolation {
    int end = urn != null && urn.startsWith(URN) ? urn.indexOf(':', URN.length()) : -1;
    if (urn == null || end < 0) {
      throw new MeshViolation("has a URN that is not urn:babel:<module>:<key>");
    }
    return of(urn.substring(URN.length(), end), urn.substring(end + 1));
  }

  private static boolean isDotted(String key) {
    for (String token : key.split("\\.", -1)) {
      if (!TOKEN.matcher(token).matches()) {
        return false;
      }
    }
    return true;
  }

  String text() {
    return START + module + EVENT + key;
  }

  /** Returns the URN of the envelope that carries the event. */
  String urn() {
    return URN + module + ':' + key;
  }
}
