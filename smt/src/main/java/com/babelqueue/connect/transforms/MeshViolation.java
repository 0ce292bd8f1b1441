package com.babelqueue.connect.transforms;

/**
 * Signals a record that is not a mesh event, or cannot be converted to the other format. The
 * message omits its subject, "The record at … " and never quotes its content.
 */
final class MeshViolation extends Exception {
  private static final long serialVersionUID = 1L;

  MeshViolation(String message) {
    super(message);
  }
}
