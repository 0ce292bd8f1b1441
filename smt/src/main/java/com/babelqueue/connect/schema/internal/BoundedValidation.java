package com.babelqueue.connect.schema.internal;

import com.networknt.schema.Error;
import com.networknt.schema.ExecutionConfig;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Schema;
import java.util.IdentityHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The state of one validation by networknt's library, with limits on its time and memory. It counts
 * steps, keeps only the first error of each alternative, and caches verdicts for {@link
 * LinearKeywords}. Used once, by one thread.
 */
public final class BoundedValidation extends ExecutionContext {
  private static final int MAX_CACHED_VERDICTS = 1_000_000;

  /** How many character reads take about as long as storing a verdict in a large cache. */
  private static final int READS_PER_CACHED_VERDICT = 50;

  private final ValidationBudget budget;
  private @Nullable IdentityHashMap<Schema, IdentityHashMap<JsonNode, Boolean>> verdicts;
  private int cachedVerdicts;

  public BoundedValidation(ExecutionConfig config, ValidationBudget budget) {
    super(config);
    this.budget = budget;
  }

  ValidationBudget budget() {
    return budget;
  }

  /** Counts a step, since the library calls this before it applies a keyword or property. */
  @Override
  public void evaluationPathAddLast(String token) {
    budget.step();
    super.evaluationPathAddLast(token);
  }

  /** Counts a step for an alternative, or for an item that has its own schema. */
  @Override
  public void evaluationPathAddLast(int token) {
    budget.step();
    super.evaluationPathAddLast(token);
  }

  @Override
  public void addError(Error error) {
    budget.step();
    if (isFailFast() || getErrors().isEmpty()) {
      super.addError(error);
    }
  }

  /** Returns whether the value is valid for the schema, or null if that is not cached. */
  @Nullable Boolean verdict(Schema schema, JsonNode value) {
    Map<JsonNode, Boolean> known = verdicts == null ? null : verdicts.get(schema);
    return known == null ? null : known.get(value);
  }

  void cache(Schema schema, JsonNode value, boolean valid) {
    budget.read(READS_PER_CACHED_VERDICT);
    if (verdicts == null || ++cachedVerdicts == MAX_CACHED_VERDICTS) {
      verdicts = new IdentityHashMap<>();
      cachedVerdicts = 0;
    }
    verdicts.computeIfAbsent(schema, key -> new IdentityHashMap<>()).put(value, valid);
  }
}
