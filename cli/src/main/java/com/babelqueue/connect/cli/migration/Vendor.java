package com.babelqueue.connect.cli.migration;

/** Converts one project's connectors. Stateless. */
interface Vendor {
  /** A regular expression for this vendor's values of {@code connector.class}. */
  String classes();

  /** Takes the old settings that this vendor knows, and describes the old records. */
  void convert(Conversion conversion);

  /**
   * Whether the vendor's connectors run in its managed service, so that no worker's defaults apply.
   */
  default boolean isManaged() {
    return false;
  }
}
