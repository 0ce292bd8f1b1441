package com.babelqueue.connect.schema.internal;

import static java.util.Comparator.comparing;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import com.babelqueue.connect.schema.SchemaFile;
import com.networknt.schema.Schema;
import com.networknt.schema.keyword.AbstractKeywordValidator;
import com.networknt.schema.keyword.KeywordValidator;
import com.networknt.schema.keyword.PropertiesValidator;
import com.networknt.schema.keyword.RefValidator;
import com.networknt.schema.keyword.RequiredValidator;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * An index of alternatives by the {@code const} or {@code enum} that tells most of them apart: that
 * of the value itself, as in a list of codes, or of one member, as with event types. It also knows
 * one required member of each. Immutable.
 */
final class Discriminator {
  private final BitSet all = new BitSet();
  private final Index index;

  /** Each alternative's required member that the fewest others require, if it has one. */
  private final List<@Nullable String> required = new ArrayList<>();

  /**
   * The alternatives that allow each constant.
   *
   * @param member null if the constants restrict the value itself
   * @param unrestricted the alternatives that have no such constants
   */
  private record Index(
      @Nullable String member, Map<JsonNode, BitSet> byConstant, BitSet unrestricted) {}

  /** Builds the index from the {@link #keywords} of each alternative. */
  Discriminator(List<List<KeywordValidator>> alternatives) {
    all.set(0, alternatives.size());
    Map<@Nullable String, Index> indexes = new LinkedHashMap<>();
    List<List<String>> names = new ArrayList<>();
    for (int i = 0; i < alternatives.size(); i++) {
      List<KeywordValidator> keywords = alternatives.get(i);
      names.add(requiredNames(keywords));
      add(indexes, null, i, keywords);
      for (KeywordValidator keyword : keywords) {
        if (keyword instanceof PropertiesValidator properties) {
          for (Map.Entry<String, Schema> property : properties.getSchemas().entrySet()) {
            add(indexes, property.getKey(), i, keywords(property.getValue()));
          }
        }
      }
    }
    Map<String, Long> uses =
        names.stream().flatMap(List::stream).collect(groupingBy(name -> name, counting()));
    for (List<String> own : names) {
      required.add(own.stream().min(comparing(name -> uses.getOrDefault(name, 0L))).orElse(null));
    }
    Index best = emptyIndex(null);
    int fewest = alternatives.size();
    for (Index other : indexes.values()) {
      int left = worstCase(other);
      if (left < fewest) {
        best = other;
        fewest = left;
      }
    }
    index = best;
    index.byConstant.values().forEach(allowing -> allowing.or(index.unrestricted));
  }

  /** Returns the positions of the alternatives that the value may match. Must not be modified. */
  BitSet candidates(JsonNode value) {
    JsonNode constant = index.member == null ? value : value.get(index.member);
    return constant == null ? all : index.byConstant.getOrDefault(constant, index.unrestricted);
  }

  /** Whether the value lacks a member that the alternative requires. */
  boolean lacksMember(int alternative, JsonNode value) {
    String name = required.get(alternative);
    return name != null && value.isObject() && !value.has(name);
  }

  private static List<String> requiredNames(List<KeywordValidator> keywords) {
    List<String> names = new ArrayList<>();
    for (KeywordValidator keyword : keywords) {
      if (keyword instanceof RequiredValidator own) {
        own.getSchemaNode().forEach(name -> names.add(SchemaFile.name(name)));
      }
    }
    return names;
  }

  private Index emptyIndex(@Nullable String member) {
    return new Index(member, new TreeMap<>(JsonOrder.BY_VALUE), (BitSet) all.clone());
  }

  /** Returns the most alternatives that an index leaves for a value. */
  private static int worstCase(Index index) {
    return index.unrestricted.cardinality()
        + index.byConstant.values().stream().mapToInt(BitSet::cardinality).max().orElse(0);
  }

  private void add(
      Map<@Nullable String, Index> indexes,
      @Nullable String member,
      int alternative,
      List<KeywordValidator> keywords) {
    for (KeywordValidator keyword : keywords) {
      boolean single = keyword.getKeyword().equals("const");
      if (single || keyword.getKeyword().equals("enum")) {
        Index own = indexes.computeIfAbsent(member, this::emptyIndex);
        own.unrestricted.clear(alternative);
        JsonNode json = ((AbstractKeywordValidator) keyword).getSchemaNode();
        for (JsonNode constant : single ? List.of(json) : json) {
          own.byConstant.computeIfAbsent(constant, key -> new BitSet()).set(alternative);
        }
      }
    }
  }

  /**
   * Returns a schema's keywords, and those that it includes with {@code $ref} and {@code allOf}.
   */
  static List<KeywordValidator> keywords(Schema schema) {
    List<KeywordValidator> keywords = new ArrayList<>(schema.getValidators());
    Set<JsonNode> targets = Collections.newSetFromMap(new IdentityHashMap<>());
    for (int i = 0; i < keywords.size(); i++) {
      keywords.set(i, WeightedKeyword.unwrap(keywords.get(i)));
      if (keywords.get(i) instanceof RefValidator reference) {
        Schema target = reference.getSchemaRef().getSchema();
        if (target != null && targets.add(target.getSchemaNode())) {
          keywords.addAll(target.getValidators());
        }
      } else if (keywords.get(i) instanceof AllOf allOf) {
        allOf.parts().forEach(part -> keywords.addAll(part.getValidators()));
      }
    }
    return keywords;
  }
}
