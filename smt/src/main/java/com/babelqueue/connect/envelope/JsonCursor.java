package com.babelqueue.connect.envelope;

import java.util.HexFormat;

/**
 * A position in the bytes of a JSON text, with methods to skip white space, strings, numbers and
 * literals. Not thread-safe.
 */
class JsonCursor {
  final byte[] json;

  /** Offset of the next byte to read. */
  int at;

  /** Whether the last string skipped has an escape sequence. */
  boolean escaped;

  JsonCursor(byte[] json) {
    this.json = json;
  }

  final void skipString() throws BrokenJson {
    escaped = false;
    int i = at + 1;
    while (true) {
      i = JsonText.endOfPlain(json, i);
      if (i == json.length) {
        throw malformed();
      }
      if (json[i] == '"') {
        at = i + 1;
        return;
      }
      if (json[i] != '\\') {
        throw malformed();
      }
      escaped = true;
      i = afterEscape(i + 1);
    }
  }

  private int afterEscape(int i) throws BrokenJson {
    if (i == json.length) {
      throw malformed();
    }
    switch (json[i]) {
      case '"', '\\', '/', 'b', 'f', 'n', 'r', 't' -> {
        return i + 1;
      }
      case 'u' -> {
        if (i + 4 >= json.length) {
          throw malformed();
        }
        for (int digit = i + 1; digit <= i + 4; digit++) {
          if (!HexFormat.isHexDigit(json[digit])) {
            throw malformed();
          }
        }
        return i + 5;
      }
      default -> throw malformed();
    }
  }

  final JsonType skipLiteral(String word, JsonType meaning) throws BrokenJson {
    int length = word.length();
    if (at + length > json.length) {
      throw malformed();
    }
    for (int i = 1; i < length; i++) {
      if (json[at + i] != word.charAt(i)) {
        throw malformed();
      }
    }
    at += length;
    return meaning;
  }

  final JsonType skipNumber() throws BrokenJson {
    if (json[at] == '-') {
      at++;
    }
    if (at < json.length && json[at] == '0') {
      at++;
    } else {
      skipDigits();
    }
    JsonType number = JsonType.INTEGER;
    if (at < json.length && json[at] == '.') {
      at++;
      skipDigits();
      number = JsonType.DECIMAL;
    }
    if (at < json.length && (json[at] == 'e' || json[at] == 'E')) {
      at++;
      if (at < json.length && (json[at] == '+' || json[at] == '-')) {
        at++;
      }
      skipDigits();
      number = JsonType.DECIMAL;
    }
    return number;
  }

  private void skipDigits() throws BrokenJson {
    int start = at;
    while (at < json.length && json[at] >= '0' && json[at] <= '9') {
      at++;
    }
    if (at == start) {
      throw malformed();
    }
  }

  /** Skips white space, and returns the next byte without consuming it. */
  final byte nextByte() throws BrokenJson {
    if (at < json.length && json[at] > ' ') {
      return json[at];
    }
    skipSpace();
    if (at == json.length) {
      throw malformed();
    }
    return json[at];
  }

  final void skipSpace() {
    while (at < json.length
        && (json[at] == ' ' || json[at] == '\n' || json[at] == '\r' || json[at] == '\t')) {
      at++;
    }
  }

  static BrokenJson malformed() {
    return new BrokenJson(Refusal.MALFORMED_JSON);
  }
}
