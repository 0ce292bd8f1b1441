package com.babelqueue.connect.cli.offline;

import com.babelqueue.connect.broker.rules.ConnectorSettings;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.rules.Keys;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Configurable;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.transforms.Transformation;
import org.apache.kafka.connect.transforms.predicates.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A connector's real transforms and predicates, made and applied as Connect does. For one thread.
 */
public final class TransformSteps {
  private final PluginPath plugins;
  private final ConnectorSettings settings;
  private final @Nullable ClassLoader preferred;
  private final List<Step> steps = new ArrayList<>();
  private final List<Finding> problems = new ArrayList<>();

  private record Step(
      String alias,
      Transformation<?> transform,
      @Nullable Predicate<?> predicate,
      boolean negate) {}

  /**
   * @param preferred the connector's own plugin
   */
  TransformSteps(PluginPath plugins, ConnectorSettings settings, @Nullable ClassLoader preferred) {
    this.plugins = plugins;
    this.settings = settings;
    this.preferred = preferred;
    Map<String, @Nullable Predicate<?>> predicates = new HashMap<>();
    for (String alias : settings.list("predicates")) {
      predicates.put(alias, make("predicates." + alias + ".", Predicate.class));
    }
    for (String alias : settings.list(Keys.TRANSFORMS)) {
      String prefix = Keys.TRANSFORMS + "." + alias + ".";
      String predicate = settings.text(prefix + "predicate");
      unlistedPredicate(settings, alias).ifPresent(problems::add);
      Transformation<?> transform = make(prefix, Transformation.class);
      if (transform != null) {
        steps.add(
            new Step(
                alias,
                transform,
                predicates.get(predicate),
                settings.is(prefix + "negate", "true")));
      }
    }
  }

  /** A worker accepts a transform whose predicate is not listed, and then cannot start its task. */
  public static Optional<Finding> unlistedPredicate(ConnectorSettings settings, String transform) {
    String key = Keys.TRANSFORMS + "." + transform + ".predicate";
    String predicate = settings.text(key);
    return predicate.isEmpty()
            || settings.list("predicates").contains(predicate)
            || settings.isUnknown(key)
            || settings.isUnknown("predicates")
        ? Optional.empty()
        : Optional.of(
            Finding.problem(key, predicate + " is not listed in predicates", "Add it there."));
  }

  /** Null if that fails, which is then one of the {@link #problems}. */
  private <T extends Configurable> @Nullable T make(String prefix, Class<T> kind) {
    String key = prefix + "type";
    Optional<Class<?>> type =
        plugins.find(settings.text(key), settings.text(prefix + "plugin.version"), preferred, kind);
    if (type.isEmpty()) {
      problems.add(
          settings.has(key)
              ? Finding.problem(
                  key, "No plugin has the class " + settings.text(key), plugins.remedy())
              : Finding.problem(key, "The class is not named", "Add this setting."));
      return null;
    }
    Map<String, String> own = settings.withPrefix(prefix);
    own.keySet().removeAll(Set.of("predicate", "negate"));
    try {
      return PluginPath.call(
          type.get(),
          () -> {
            T made = kind.cast(type.get().getConstructor().newInstance());
            made.configure(own);
            return made;
          });
    } catch (RuntimeException e) {
      problems.add(Finding.problem(key, String.valueOf(e.getMessage()), ""));
      return null;
    }
  }

  /** Why steps could not be made. Unless this is empty, the chain is incomplete. */
  public List<Finding> problems() {
    return problems;
  }

  /** Returns the record that leaves the last transform. */
  @SuppressWarnings("unchecked") // Connect's own chain relies on erasure too.
  public <R extends ConnectRecord<R>> R apply(R first) throws RecordStopped {
    R record = first;
    for (Step step : steps) {
      R given = record;
      Predicate<R> predicate = (Predicate<R>) step.predicate();
      try {
        if (predicate == null || step.negate() != predicate.test(given)) {
          Transformation<R> transform = (Transformation<R>) step.transform();
          record =
              PluginPath.call(
                      transform.getClass(), () -> Optional.ofNullable(transform.apply(given)))
                  .orElse(null);
        }
      } catch (RuntimeException e) {
        throw new RecordStopped("transform", step.alias(), e);
      }
      if (record == null) {
        throw new RecordStopped("transform", step.alias(), null);
      }
    }
    return record;
  }
}
