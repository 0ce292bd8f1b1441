package com.babelqueue.connect.envelope;

/**
 * The type of a JSON value. Numbers are classified by their lexeme, since only an integer token
 * counts as an integer (NUM-1).
 */
enum JsonType {
  OBJECT,
  ARRAY,
  STRING,
  /** A number without fraction and exponent. */
  INTEGER,
  /** A number with a fraction or an exponent. */
  DECIMAL,
  TRUE,
  FALSE,
  NULL;

  boolean isNumber() {
    return this == INTEGER || this == DECIMAL;
  }
}
