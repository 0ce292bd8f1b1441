package com.babelqueue.connect.schema.internal;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * Total orders of JSON values, for sorted sets. The order of an object's members does not matter. A
 * comparison reads no more than the smaller value holds.
 */
public enum JsonOrder implements Comparator<JsonNode> {
  /** Treats {@code 1} and {@code 1.0} as equal (PSC-6). */
  BY_VALUE,

  /** Tells {@code 1} from {@code 1.0}, whose Java types differ, but not 1.5 from 1.50. */
  BY_TYPE_AND_VALUE;

  /** Drops repeated values. {@link JsonNode#equals} would tell 1.5 from 1.50. */
  public static List<JsonNode> distinct(Stream<JsonNode> values) {
    Set<JsonNode> seen = new TreeSet<>(BY_TYPE_AND_VALUE);
    return values.filter(seen::add).toList();
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // A TreeSet compares its first item with itself.
  public int compare(JsonNode one, JsonNode other) {
    if (one == other) {
      return 0;
    }
    if (one.getNodeType() != other.getNodeType()) {
      return one.getNodeType().compareTo(other.getNodeType());
    }
    if (one.size() != other.size()) {
      return Integer.compare(one.size(), other.size());
    }
    return switch (one.getNodeType()) {
      case NUMBER -> compareNumbers(one, other);
      case ARRAY -> compareArrays(one, other);
      case OBJECT -> compareObjects(one, other);
      default -> one.asString("").compareTo(other.asString(""));
    };
  }

  private int compareNumbers(JsonNode one, JsonNode other) {
    if (one.isInt() && other.isInt()) {
      return Integer.compare(one.intValue(), other.intValue());
    }
    return this == BY_VALUE || one.numberType() == other.numberType()
        ? one.decimalValue().compareTo(other.decimalValue())
        : one.numberType().compareTo(other.numberType());
  }

  private int compareArrays(JsonNode one, JsonNode other) {
    int order = 0;
    for (int i = 0; order == 0 && i < one.size(); i++) {
      order = compare(one.get(i), other.get(i));
    }
    return order;
  }

  /** Compares objects by the alphabetically first member in which they differ. */
  private int compareObjects(JsonNode one, JsonNode other) {
    String first = null;
    int order = 0;
    for (Map.Entry<String, JsonNode> member : one.properties()) {
      if (first == null || member.getKey().compareTo(first) < 0) {
        JsonNode counterpart = other.get(member.getKey());
        int difference = counterpart == null ? 1 : compare(member.getValue(), counterpart);
        if (difference != 0) {
          first = member.getKey();
          order = difference;
        }
      }
    }
    if (first != null) {
      for (Map.Entry<String, JsonNode> member : other.properties()) {
        if (member.getKey().compareTo(first) < 0 && !one.has(member.getKey())) {
          return -1;
        }
      }
    }
    return order;
  }
}
