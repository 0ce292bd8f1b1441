package com.babelqueue.connect.schema.internal;

import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaContext;
import com.networknt.schema.SchemaException;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.keyword.BaseKeywordValidator;
import com.networknt.schema.keyword.KeywordType;
import com.networknt.schema.path.NodePath;
import java.util.Map;
import java.util.function.IntPredicate;
import tools.jackson.databind.JsonNode;

/**
 * A {@code const} or a numeric bound, which compares the value exactly. The library's bounds cut
 * off a fraction wherever the type may be an integer, so that -0.5 passes a minimum of 0. Its
 * {@code const} writes the whole value as text at each mismatch. Immutable.
 */
final class ComparingKeyword extends BaseKeywordValidator {
  /** Which results of comparing the value with the keyword's are valid. */
  static final Map<KeywordType, IntPredicate> VALID_ORDERS =
      Map.of(
          KeywordType.CONST, order -> order == 0,
          KeywordType.MINIMUM, order -> order >= 0,
          KeywordType.MAXIMUM, order -> order <= 0,
          KeywordType.EXCLUSIVE_MINIMUM, order -> order > 0,
          KeywordType.EXCLUSIVE_MAXIMUM, order -> order < 0);

  private final IntPredicate valid;
  private final boolean numeric;

  ComparingKeyword(
      KeywordType keyword,
      IntPredicate valid,
      SchemaLocation at,
      JsonNode json,
      Schema parent,
      SchemaContext context) {
    super(keyword, json, at, parent, context);
    this.valid = valid;
    numeric = keyword != KeywordType.CONST;
    if (numeric && !json.isNumber()) {
      throw new SchemaException(keyword.getValue() + " value is not a number");
    }
  }

  @Override
  public void validate(ExecutionContext context, JsonNode value, JsonNode root, NodePath at) {
    if ((!numeric || value.isNumber())
        && !valid.test(JsonOrder.BY_VALUE.compare(value, schemaNode))) {
      context.addError(
          error().instanceLocation(at).evaluationPath(context.getEvaluationPath()).build());
    }
  }
}
