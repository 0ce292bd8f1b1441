package com.babelqueue.connect.transforms;

/**
 * Signals a record that is not a mesh event, or cannot be converted to the other format. The
 * message follows the words "The record at … ", and never quotes the record's content.
 */
final class MeshViolation extends Exception {
  private static final long serialVersionUID = 1L;

  MeshViolation(String message) {
    super(message);
  }

  static MeshViolation unpairedSurrogate() {
    return new MeshViolation(
        "has a string with an unpaired surrogate, which is not valid Unicode; make the producer cut text only between characters");
  }
}
