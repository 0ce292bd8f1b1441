package com.babelqueue.connect.schema.internal;

import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaContext;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.keyword.BaseKeywordValidator;
import com.networknt.schema.keyword.KeywordType;
import com.networknt.schema.keyword.KeywordValidator;
import com.networknt.schema.keyword.RefValidator;
import com.networknt.schema.path.NodePath;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * An {@code allOf} that skips the {@code if}/{@code then} rules whose conditions its {@link
 * Discriminator} rules out. Its verdict and first error are those of networknt's library. Not
 * thread-safe.
 */
final class AllOf extends BaseKeywordValidator {
  /** The keywords of a part that every value passes if it fails the {@code if}. */
  private static final Set<String> RULE = Set.of("if", "then", "title", "description", "$comment");

  private final List<Schema> parts = new ArrayList<>();

  /** Built on first use, since references cannot be resolved while the schema is compiled. */
  private @Nullable Discriminator discriminator;

  AllOf(SchemaLocation at, JsonNode json, Schema parent, SchemaContext context) {
    super(KeywordType.ALL_OF, json, at, parent, context);
    for (int i = 0; i < json.size(); i++) {
      parts.add(context.newSchema(at.append(i), json.get(i), parent));
    }
  }

  List<Schema> parts() {
    return parts;
  }

  @Override
  public void preloadSchema() {
    preloadSchemas(parts);
  }

  @Override
  public void validate(ExecutionContext context, JsonNode value, JsonNode root, NodePath at) {
    if (discriminator == null) {
      discriminator = new Discriminator(parts.stream().map(AllOf::condition).toList());
    }
    BitSet candidates = discriminator.candidates(value);
    for (int i = candidates.nextSetBit(0); i >= 0; i = candidates.nextSetBit(i + 1)) {
      context.evaluationPathAddLast(i);
      try {
        parts.get(i).validate(context, value, root, at);
      } finally {
        context.evaluationPathRemoveLast();
      }
    }
  }

  /** Returns the keywords of a rule's {@code if}, or none if the part is not just a rule. */
  private static List<KeywordValidator> condition(Schema part) {
    List<KeywordValidator> keywords = part.getValidators();
    Schema rule =
        keywords.size() == 1 && keywords.get(0) instanceof RefValidator reference
            ? reference.getSchemaRef().getSchema()
            : part;
    if (rule == null) {
      return List.of();
    }
    JsonNode json = rule.getSchemaNode();
    if (!json.has("if") || !RULE.containsAll(json.propertyNames())) {
      return List.of();
    }
    SchemaLocation at = rule.getSchemaLocation().append("if");
    return Discriminator.keywords(rule.getSchemaContext().newSchema(at, json.get("if"), rule));
  }
}
