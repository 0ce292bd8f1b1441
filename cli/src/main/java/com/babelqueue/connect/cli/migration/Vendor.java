package com.babelqueue.connect.cli.migration;

/** Converts one third party's connectors. Stateless. */
interface Vendor {
  /** A regular expression for this vendor's values of {@code connector.class}. */
  String classes();

  /**
   * Translates the old settings that this vendor knows, and keeps the old record format or reports
   * the difference.
   */
  void convert(Conversion conversion);

  /**
   * Whether the vendor's connectors run in its managed service, so that no worker's defaults apply.
   */
  default boolean isManaged() {
    return false;
  }
}
