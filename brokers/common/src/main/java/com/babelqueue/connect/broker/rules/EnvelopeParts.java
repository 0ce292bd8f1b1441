package com.babelqueue.connect.broker.rules;

import com.babelqueue.connect.broker.rules.TransformChain.Step;
import com.babelqueue.connect.config.AsciiText;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds the members and headers of an envelope in the settings of a chain. Immutable. */
final class EnvelopeParts {
  private static final Pattern NAMING_KEY =
      Pattern.compile(
          "fields?|field\\..*|(in|ex)clude|(white|black)list|renames|spec|name|content");
  private static final Pattern IN_SCHEMA = Pattern.compile("\"(data|meta|job|trace_id)\"");
  private static final int MAX_SCHEMA_BYTES = 4 * 1024 * 1024;

  private final Pattern inSetting;

  EnvelopeParts(TransformChain chain) {
    // Flatten gives the members names such as data_card, which a later mask would miss elsewhere.
    String flattened =
        chain.steps().stream()
            .filter(step -> step.name().contains("Flatten"))
            .map(step -> "|(data|meta)" + Pattern.quote(step.get("delimiter", ".")))
            .collect(Collectors.joining());
    inSetting =
        Pattern.compile(
            "(?<![\\w-])((data|meta|job|trace_id)(?![\\w-])|bq-(?!error)" + flattened + ")");
  }

  /** Whether a setting or the schema of this transform or predicate names such a part. */
  boolean areNamedBy(Step step) {
    return step.settings().withPrefix(step.prefix()).entrySet().stream()
            .filter(setting -> NAMING_KEY.matcher(setting.getKey()).matches())
            .anyMatch(setting -> inSetting.matcher(setting.getValue()).find())
        || IN_SCHEMA.matcher(step.get("schema.json", "") + schemaFile(step)).find();
  }

  /** Returns an empty text for a file that cannot be read, which the transform reports itself. */
  private static String schemaFile(Step step) {
    File file = new File(step.get("schema.file", ""));
    if (!file.isFile()) {
      return "";
    }
    try (InputStream schema = new FileInputStream(file)) {
      return AsciiText.of(schema.readNBytes(MAX_SCHEMA_BYTES));
    } catch (IOException e) {
      return "";
    }
  }
}
