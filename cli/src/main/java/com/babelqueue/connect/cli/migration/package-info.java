/**
 * Converts another project's connector for {@code init --from}. Start with {@link
 * com.babelqueue.connect.cli.migration.Migration}.
 *
 * <p>Each {@code Vendor} takes its known settings from {@code OldSettings}; any leftover setting
 * stops the conversion. The vendor describes its records as a {@code Shape}, for which {@code
 * SourceRecords} finds the settings and transforms. To add a vendor, write one class and list it in
 * {@code Migration}.
 */
@NullMarked
package com.babelqueue.connect.cli.migration;

import org.jspecify.annotations.NullMarked;
