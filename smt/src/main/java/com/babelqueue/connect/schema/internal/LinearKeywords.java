package com.babelqueue.connect.schema.internal;

import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaContext;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.dialect.Dialect;
import com.networknt.schema.dialect.Dialects;
import com.networknt.schema.keyword.EnumValidator;
import com.networknt.schema.keyword.Keyword;
import com.networknt.schema.keyword.KeywordType;
import com.networknt.schema.keyword.KeywordValidator;
import com.networknt.schema.keyword.RefValidator;
import com.networknt.schema.keyword.UniqueItemsValidator;
import com.networknt.schema.path.NodePath;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/**
 * Replaces the keywords whose cost in networknt's library grows much faster than the value. Their
 * verdicts are the library's, unless their class says otherwise. They must run in a {@link
 * BoundedValidation}. Stateless.
 */
public final class LinearKeywords {
  public static final Dialect DRAFT_7 = draftSeven();

  private LinearKeywords() {}

  private static Dialect draftSeven() {
    Map<String, Factory> factories = new HashMap<>();
    factories.put("$ref", CachedRef::new);
    factories.put("uniqueItems", HashedUniqueItems::new);
    factories.put("allOf", AllOf::new);
    factories.put("enum", ShallowEnum::new);
    for (KeywordType keyword : List.of(KeywordType.ONE_OF, KeywordType.ANY_OF)) {
      factories.put(
          keyword.getValue(),
          (at, json, parent, context) -> new Alternatives(keyword, at, json, parent, context));
    }
    ComparingKeyword.VALID_ORDERS.forEach((keyword, valid) ->
        factories.put(
            keyword.getValue(),
            (at, json, parent, context) ->
                new ComparingKeyword(keyword, valid, at, json, parent, context)));
    WeightedKeyword.WEIGHTS.forEach((name, weight) -> {
      Factory plain = factories.getOrDefault(name, KeywordType.fromValue(name)::newValidator);
      factories.put(
          name,
          (at, json, parent, context) ->
              new WeightedKeyword(plain.create(at, json, parent, context), json.size(), weight));
    });
    Dialect.Builder dialect = Dialect.builder(Dialects.getDraft7());
    factories.forEach((name, factory) -> dialect.keyword(new Replacement(name, factory)));
    return dialect.build();
  }

  /**
   * An item of an array. A hash set orders items whose hashes collide, since they are comparable.
   */
  private record Item(JsonNode json, ValidationBudget budget) implements Comparable<Item> {
    /** How many character reads take about as long as hashing or comparing one value. */
    private static final int READS_PER_VALUE = 25;

    /** The levels that are hashed, so that a deep value is not read again at each level. */
    private static final int HASHED_LEVELS = 3;

    @Override
    public int compareTo(Item other) {
      budget.read(READS_PER_VALUE * (1L + json.size()));
      return JsonOrder.BY_TYPE_AND_VALUE.compare(json, other.json);
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Item item && compareTo(item) == 0;
    }

    @Override
    public int hashCode() {
      return hash(json, HASHED_LEVELS);
    }

    private int hash(JsonNode value, int levels) {
      budget.read(READS_PER_VALUE);
      if (!value.isContainer()) {
        return value.hashCode();
      }
      int hash = value.size();
      if (levels > 0 && value.isArray()) {
        for (JsonNode item : value) {
          hash = 1_000_003 * hash + hash(item, levels - 1);
        }
      } else if (levels > 0) {
        for (Map.Entry<String, JsonNode> member : value.properties()) {
          int name = 1_000_003 * member.getKey().hashCode();
          hash += (name * name | 1) * (name + hash(member.getValue(), levels - 1));
        }
      }
      return hash;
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

  /** A {@code uniqueItems} with its own hashes, since those of JSON values collide easily. */
  private static final class HashedUniqueItems extends UniqueItemsValidator {
    /** How many character reads take about as long as storing an item in a large set. */
    private static final int READS_PER_ITEM = 30;

    HashedUniqueItems(SchemaLocation at, JsonNode json, Schema parent, SchemaContext context) {
      super(at, json, parent, context);
    }

    @Override
    public void validate(ExecutionContext context, JsonNode value, JsonNode root, NodePath at) {
      if (!schemaNode.booleanValue(false) || !value.isArray() || value.size() < 2) {
        return;
      }
      ValidationBudget budget = ((BoundedValidation) context).budget();
      Set<Item> seen = new HashSet<>();
      for (JsonNode item : value) {
        budget.read(READS_PER_ITEM);
        if (!seen.add(new Item(item, budget))) {
          context.addError(
              error().instanceLocation(at).evaluationPath(context.getEvaluationPath()).build());
          return;
        }
      }
    }
  }

  /**
   * An {@code enum} that gives the library only its scalar choices. The library would copy and hash
   * a whole array or object at every level of a recursive schema, and fails on a deep choice.
   */
  private static final class ShallowEnum extends EnumValidator {
    private final JsonNode choices;
    private final Set<JsonNode> containers = new TreeSet<>(JsonOrder.BY_VALUE);

    ShallowEnum(SchemaLocation at, JsonNode json, Schema parent, SchemaContext context) {
      super(
          at,
          JsonNodeFactory.instance.arrayNode().addAll(items(json, JsonNode::isValueNode)),
          parent,
          context);
      choices = json;
      containers.addAll(items(json, JsonNode::isContainer));
    }

    private static List<JsonNode> items(JsonNode json, Predicate<JsonNode> kind) {
      return json.isArray() ? json.valueStream().filter(kind).toList() : List.of();
    }

    /** Returns all choices, which the {@link Discriminator} reads. */
    @Override
    public JsonNode getSchemaNode() {
      return choices;
    }

    @Override
    public void validate(ExecutionContext context, JsonNode value, JsonNode root, NodePath at) {
      if (!value.isContainer()) {
        super.validate(context, value, root, at);
      } else if (!containers.contains(value)) {
        context.addError(
            error().instanceLocation(at).evaluationPath(context.getEvaluationPath()).build());
      }
    }
  }
}
