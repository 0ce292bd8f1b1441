package com.babelqueue.connect.broker.rules;

import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Trait;
import com.babelqueue.connect.broker.model.TransformChain.Step;
import com.babelqueue.connect.transforms.ParsedSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Refuses a MaskField or ReplaceField that would miss a member of ParseJson's result. Both see only
 * top-level fields, and ignore a name that they do not find. Stateless.
 */
final class MaskRules {
  /** The keys that list the fields to keep. A name that misses there leaks nothing. */
  private static final Set<String> INCLUDES = Set.of("include", "whitelist");

  private MaskRules() {}

  static List<Finding> of(ConnectorSettings settings) {
    List<Step> steps = settings.transforms().steps();
    List<Finding> found = new ArrayList<>();
    for (int i = 0; i < steps.size(); i++) {
      Step parser = steps.get(i);
      if (!parser.name().equals("ParseJson")) {
        continue;
      }
      List<Step> masks = masksAfter(parser, steps.subList(i + 1, steps.size()));
      for (Step mask : masks) {
        mask.maskKeys().stream()
            .filter(key -> !INCLUDES.contains(key))
            .forEach(key -> found.addAll(of(parser, mask, mask.prefix() + key, masks)));
      }
    }
    return found.stream().distinct().toList();
  }

  /** Returns the masks that get the parser's fields under their first names. */
  private static List<Step> masksAfter(Step parser, List<Step> later) {
    List<Step> masks = new ArrayList<>();
    for (Step step : later) {
      if (step.masks() && !haveOtherPredicates(parser, step)) {
        masks.add(step);
      }
      if (step.name().equals("ParseJson") ? !step.has("predicate") : !keepsNames(step)) {
        break;
      }
    }
    return masks;
  }

  private static boolean haveOtherPredicates(Step one, Step other) {
    return one.has("predicate")
        && other.has("predicate")
        && !(one.get("predicate", "").equals(other.get("predicate", ""))
            && one.is("negate", "false", other.get("negate", "false")));
  }

  private static boolean keepsNames(Step step) {
    return (step.has(Trait.KEEPS_VALUE) && !step.isForeign())
        || (step.masks() && !step.has("renames"));
  }

  private static List<Finding> of(Step parser, Step mask, String setting, List<Step> masks) {
    Optional<ParsedSchema> schema = parser.parsedSchema();
    if (mask.settings().isUnknown(setting) || (parser.hasSchema() && schema.isEmpty())) {
      return List.of();
    }
    List<Finding> found = new ArrayList<>();
    for (String name : mask.settings().list(setting)) {
      String misses = "%s would miss the member %s".formatted(mask.name(), name);
      Optional<String> field = schema.flatMap(parsed -> parsed.fieldOf(name));
      if (field.isPresent() && isReadable(field.get(), masks)) {
        found.add(
            Finding.refusal(
                setting,
                misses + ", which ParseJson renames to " + field.get(),
                "Write " + field.get() + " in " + setting));
      }
      // If a top-level field has the name too, the user may mean only that one.
      (field.isPresent() ? schema.get().fieldsContaining(name).stream() : parentsOf(name, schema))
          .filter(parent -> isReadable(parent, masks))
          .findFirst()
          .map(parent ->
              Finding.refusal(
                  setting,
                  misses + " in " + parent + ", since it sees only top-level fields",
                  remedyForNested(name, parent, schema.isPresent())))
          .ifPresent(nested -> found.add(nested.warningIf(field.isPresent())));
    }
    return found;
  }

  /** Whether a top-level field is known to pass all the masks. */
  private static boolean isReadable(String field, List<Step> masks) {
    for (Step mask : masks) {
      for (String key : mask.maskKeys()) {
        String setting = mask.prefix() + key;
        if (mask.settings().isUnknown(setting)
            || mask.settings().list(setting).contains(field) != INCLUDES.contains(key)) {
          return false;
        }
      }
    }
    return true;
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
