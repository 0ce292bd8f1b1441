package com.babelqueue.connect.broker.rules;

import com.babelqueue.connect.broker.rules.TransformChain.Step;
import com.babelqueue.connect.transforms.ParsedSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Refuses a MaskField or ReplaceField that would miss a member of ParseJson's result. Both see only
 * top-level fields, and ignore a name that they do not find. Stateless.
 */
final class MaskRules {
  private MaskRules() {}

  static List<Finding> of(ConnectorSettings settings) {
    List<Finding> found = new ArrayList<>();
    Step parser = null;
    for (Step step : settings.transforms().steps()) {
      if (parser != null) {
        for (String key : step.maskKeys()) {
          found.addAll(of(parser, step, step.prefix() + key));
        }
      }
      if (step.name().equals("ParseJson")) {
        parser = step;
      } else if (!keepsNames(step)) {
        parser = null;
      }
    }
    return found;
  }

  private static boolean keepsNames(Step step) {
    return (step.has(Trait.KEEPS_VALUE) && !step.isForeign())
        || (step.masks() && !step.has("renames"));
  }

  private static List<Finding> of(Step parser, Step mask, String setting) {
    Optional<ParsedSchema> schema = parser.parsedSchema();
    if (mask.settings().isUnknown(setting) || (parser.hasSchema() && schema.isEmpty())) {
      return List.of();
    }
    List<String> listed = mask.settings().list(setting);
    List<Finding> found = new ArrayList<>();
    for (String name : listed) {
      String misses = "%s would miss the member %s".formatted(mask.name(), name);
      Optional<String> field = schema.flatMap(parsed -> parsed.fieldOf(name));
      if (field.isEmpty()) {
        parentsOf(name, schema)
            .filter(parent -> !listed.contains(parent))
            .findFirst()
            .ifPresent(parent ->
                found.add(
                    Finding.refusal(
                        setting,
                        misses + " in " + parent + ", since it sees only top-level fields",
                        remedyForNested(name, parent, schema.isPresent()))));
      } else if (!listed.contains(field.get())) {
        found.add(
            Finding.refusal(
                setting,
                misses + ", which ParseJson renames to " + field.get(),
                "Write " + field.get() + " in " + setting));
      }
    }
    return found;
  }

  /** Without a schema, a name with a dot may also be that of a top-level member. */
  private static String remedyForNested(String name, String parent, boolean certain) {
    String nested =
        "Remove "
            + parent
            + " as a whole with ReplaceField$Value. Or, if the member is in no array or map, add Flatten$Value after ParseJson, and write the member's whole path with dots";
    return certain
        ? nested
        : nested
            + ". If %1$s is a top-level member's own name, confirm that with a ReplaceField$Value with renames=%1$s:%1$s directly after ParseJson"
                .formatted(name);
  }

  /** Returns the top-level fields that contain the member with this name or path. */
  private static Stream<String> parentsOf(String name, Optional<ParsedSchema> schema) {
    String[] path = name.replaceFirst("^(\\$\\.|/)", "").split("[./\\[]", 2);
    if (schema.isEmpty()) {
      return name.indexOf('.') > 0 ? Stream.of(path[0]) : Stream.empty();
    }
    return Stream.concat(
        schema.get().fieldOf(path[0]).stream(), schema.get().fieldsContaining(name).stream());
  }
}
