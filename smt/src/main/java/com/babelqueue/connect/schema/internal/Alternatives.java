package com.babelqueue.connect.schema.internal;

import com.networknt.schema.Error;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaContext;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.keyword.BaseKeywordValidator;
import com.networknt.schema.keyword.KeywordType;
import com.networknt.schema.path.NodePath;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * A {@code oneOf} or {@code anyOf} that tries only the alternatives which its {@link Discriminator}
 * leaves. Its verdict and first error are those of networknt's library. Not thread-safe.
 */
final class Alternatives extends BaseKeywordValidator {
  /** How many character reads take about as long as the lookup of a member. */
  private static final int READS_PER_LOOKUP = 3;

  private final boolean exclusive;
  private final List<Schema> schemas = new ArrayList<>();

  /** Built on first use, since references cannot be resolved while the schema is compiled. */
  private @Nullable Discriminator discriminator;

  Alternatives(
      KeywordType keyword, SchemaLocation at, JsonNode json, Schema parent, SchemaContext context) {
    super(keyword, json, at, parent, context);
    exclusive = keyword == KeywordType.ONE_OF;
    for (int i = 0; i < json.size(); i++) {
      schemas.add(context.newSchema(at.append(i), json.get(i), parent));
    }
  }

  @Override
  public void preloadSchema() {
    preloadSchemas(schemas);
  }

  @Override
  public void validate(ExecutionContext context, JsonNode value, JsonNode root, NodePath at) {
    List<Error> outer = context.getErrors();
    if (!outer.isEmpty()) {
      // The enclosing alternative has failed already.
      return;
    }
    if (discriminator == null) {
      discriminator = new Discriminator(schemas.stream().map(Discriminator::keywords).toList());
    }
    BitSet candidates = discriminator.candidates(value);
    boolean failFast = context.isFailFast();
    List<Error> errors = new ArrayList<>(1);
    context.setErrors(errors);
    context.setFailFast(false);
    Error first = null;
    int matches = 0;
    int enough = exclusive ? 2 : 1;
    for (int i = 0; i >= 0 && matches < enough; i = candidates.nextSetBit(i + 1)) {
      // The first alternative is always tried, since its error is that of a failed anyOf.
      if (i > 0 && discriminator.lacksMember(i, value)) {
        ((BoundedValidation) context).budget().read(READS_PER_LOOKUP);
        continue;
      }
      errors.clear();
      context.evaluationPathAddLast(i);
      schemas.get(i).validate(context, value, root, at);
      context.evaluationPathRemoveLast();
      if (errors.isEmpty()) {
        matches++;
      } else if (i == 0 && !exclusive) {
        first = errors.get(0);
      }
    }
    context.setFailFast(failFast);
    context.setErrors(outer);
    if (matches != 1) {
      outer.add(
          first != null
              ? first
              : error().instanceLocation(at).evaluationPath(context.getEvaluationPath()).build());
    }
  }
}
