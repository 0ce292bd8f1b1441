package com.babelqueue.connect.broker.validation;

import com.babelqueue.connect.broker.model.dialect.Dialects;
import com.babelqueue.connect.broker.model.dialect.ForeignName;
import java.util.List;
import java.util.Optional;

/**
 * Maps the settings of other projects' connectors to ours, for validation's hints, {@code init
 * --from} and docs/migration.md. Stateless.
 */
public final class ForeignSettings {

  public static final List<ForeignName> NAMES =
      Dialects.ALL.stream().flatMap(broker -> broker.foreignNames().stream()).toList();

  private ForeignSettings() {}

  /** Returns our key for another project's key. */
  public static Optional<String> ours(String theirs, boolean source) {
    return NAMES.stream()
        .filter(name -> name.theirs().equals(theirs))
        .map(name -> source ? name.ofSource() : name.ofSink())
        .filter(name -> !name.equals(ForeignName.NONE))
        .findFirst();
  }
}
