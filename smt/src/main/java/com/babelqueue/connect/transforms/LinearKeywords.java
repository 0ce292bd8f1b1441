package com.babelqueue.connect.transforms;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaContext;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.dialect.Dialect;
import com.networknt.schema.dialect.Dialects;
import com.networknt.schema.keyword.EnumValidator;
import com.networknt.schema.keyword.Keyword;
import com.networknt.schema.keyword.KeywordValidator;
import com.networknt.schema.keyword.RefValidator;
import com.networknt.schema.keyword.UniqueItemsValidator;
import com.networknt.schema.path.NodePath;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the keywords whose cost in networknt's library grows much faster than the value. Their
 * verdicts are the library's. They must run in a {@link BoundedValidation}. Stateless.
 */
final class LinearKeywords {
  static final Dialect DRAFT_7 =
      Dialect.builder(Dialects.getDraft7())
          .keyword(new Replacement("$ref", CachedRef::new))
          .keyword(new Replacement("uniqueItems", SortedUniqueItems::new))
          .keyword(new Replacement("enum", ShallowEnum::new))
          .build();

  private LinearKeywords() {}

  /**
   * An item of an array. A hash set orders items whose hashes collide, since they are comparable.
   */
  private record Item(JsonNode json, ValidationBudget budget) implements Comparable<Item> {
    @Override
    public int compareTo(Item other) {
      budget.read(1);
      return JsonOrder.BY_TYPE_AND_VALUE.compare(json, other.json);
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Item item && compareTo(item) == 0;
    }

    /** Reads one level only, so that a deep value is not hashed again at each level. */
    @Override
    public int hashCode() {
      int hash = shallowHash(json);
      for (JsonNode part : json) {
        hash += shallowHash(part);
      }
      return hash;
    }

    private static int shallowHash(JsonNode value) {
      return value.isContainerNode() ? value.size() : value.hashCode();
    }
  }

  private interface Factory {
    KeywordValidator create(SchemaLocation at, JsonNode json, Schema parent, SchemaContext context);
  }

  private record Replacement(String name, Factory factory) implements Keyword {
    @Override
    public String getValue() {
      return name;
    }

    @Override
    public KeywordValidator newValidator(
        SchemaLocation at, JsonNode json, Schema parent, SchemaContext context) {
      return factory.create(at, json, parent, context);
    }
  }

  /**
   * A {@code $ref} that validates each value once. Only references let several paths through a
   * schema reach the same subschema, so this ends exponential growth for every keyword that
   * branches, such as {@code oneOf}, {@code allOf}, {@code if} and {@code dependencies}.
   */
  private static final class CachedRef extends RefValidator {
    /** The steps at the start of a validation that use no cache, which small values do not need. */
    private static final int UNCACHED_STEPS = 1_000;

    /** The steps from which a verdict is worth its memory. */
    private static final int MIN_CACHED_STEPS = 16;

    CachedRef(SchemaLocation at, JsonNode json, Schema parent, SchemaContext context) {
      super(at, json, parent, context);
    }

    @Override
    public void validate(ExecutionContext context, JsonNode value, JsonNode root, NodePath at) {
      BoundedValidation validation = (BoundedValidation) context;
      Schema target = getSchemaRef().getSchema();
      long start = validation.budget().steps();
      if (target == null || start < UNCACHED_STEPS) {
        super.validate(context, value, root, at);
        return;
      }
      if (!context.getErrors().isEmpty()) {
        // The enclosing alternative has failed already.
        return;
      }
      Boolean valid = validation.verdict(target, value);
      // The error that ends the validation must name its cause, which the cache does not keep.
      if (valid == null || (!valid && context.isFailFast())) {
        target.validate(context, value, root, at);
        if (validation.budget().steps() - start >= MIN_CACHED_STEPS) {
          validation.cache(target, value, context.getErrors().isEmpty());
        }
      } else if (!valid) {
        context.addError(
            error().instanceLocation(at).evaluationPath(context.getEvaluationPath()).build());
      }
    }
  }

  /** A {@code uniqueItems} that sorts, since the hashes of JSON values collide easily. */
  private static final class SortedUniqueItems extends UniqueItemsValidator {
    SortedUniqueItems(SchemaLocation at, JsonNode json, Schema parent, SchemaContext context) {
      super(at, json, parent, context);
    }

    @Override
    public void validate(ExecutionContext context, JsonNode value, JsonNode root, NodePath at) {
      if (!schemaNode.booleanValue() || value.size() < 2) {
        return;
      }
      ValidationBudget budget = ((BoundedValidation) context).budget();
      Set<Item> seen = new HashSet<>();
      for (JsonNode item : value) {
        if (!seen.add(new Item(item, budget))) {
          context.addError(
              error().instanceLocation(at).evaluationPath(context.getEvaluationPath()).build());
          return;
        }
      }
    }
  }

  /**
   * An {@code enum} that refuses an array or object at once if no choice has its shape. The library
   * would copy and hash the whole value, at every level of a recursive schema.
   */
  private static final class ShallowEnum extends EnumValidator {
    private static final Comparator<JsonNode> ANY_SCALAR =
        Comparator.comparing(JsonNode::isContainerNode);

    private final List<JsonNode> containers;

    ShallowEnum(SchemaLocation at, JsonNode json, Schema parent, SchemaContext context) {
      super(at, json, parent, context);
      containers = json.valueStream().filter(JsonNode::isContainerNode).toList();
    }

    @Override
    public void validate(ExecutionContext context, JsonNode value, JsonNode root, NodePath at) {
      boolean possible =
          !value.isContainerNode()
              || containers.stream().anyMatch(choice -> choice.equals(ANY_SCALAR, value));
      super.validate(context, possible ? value : MissingNode.getInstance(), root, at);
    }
  }
}
