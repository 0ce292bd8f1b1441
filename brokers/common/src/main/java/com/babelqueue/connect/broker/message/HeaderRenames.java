package com.babelqueue.connect.broker.message;

import com.babelqueue.connect.config.Setting;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef.LambdaValidator;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/**
 * Applies the setting {@code headers.rename}. Renaming sees message properties as {@code mq_}
 * headers, so it can also turn a property into a header, or the reverse. Immutable.
 */
public final class HeaderRenames {

  public static final Setting<List<String>> SETTING =
      Setting.list(
              "headers.rename",
              List.of(),
              LambdaValidator.with(
                  (key, value) -> parse(key, (List<?>) value), () -> "old=new, or old*=new*"))
          .low(
              "Renamed headers",
              "Headers to rename, as old=new, such as ce_*=cloudEvents_*,tenant=x-tenant. A * at the"
                  + " end of both names stands for the rest of the name. The first matching entry applies. Values and types are unchanged; headers.include and headers.exclude see the old"
                  + " name. See docs/headers.md.");

  private final List<Rule> rules;

  public HeaderRenames(AbstractConfig config) {
    this(SETTING.of(config));
  }

  /**
   * Parses the setting's entries.
   *
   * @throws ConfigException for a malformed entry
   */
  public HeaderRenames(List<String> entries) {
    this.rules = parse(SETTING.key(), entries);
  }

  private static List<Rule> parse(String key, @Nullable List<?> entries) {
    return entries == null
        ? List.of()
        : entries.stream().map(entry -> Rule.parse(key, entry.toString())).toList();
  }

  public boolean isEmpty() {
    return rules.isEmpty();
  }

  /** Whether an entry renames this header by its full name, without a wildcard. */
  public boolean names(String name) {
    return rules.stream().anyMatch(rule -> !rule.prefixes && rule.from.equals(name));
  }

  /**
   * Returns the names that the rules turn into {@code name}, and {@code name} itself unless a rule
   * renames it.
   */
  public List<String> originsOf(String name) {
    Stream<String> renamed =
        rules.stream()
            .filter(rule -> name.startsWith(rule.to))
            .map(rule -> rule.from + name.substring(rule.to.length()));

    List<String> origins = renamed.filter(origin -> of(origin).equals(name)).toList();
    return of(name).equals(name)
        ? Stream.concat(origins.stream(), Stream.of(name)).toList()
        : origins;
  }

  /** Returns a header's new name, or the old one if no rule applies. */
  private String of(String name) {
    for (Rule rule : rules) {
      String renamed = rule.apply(name);
      if (renamed != null) {
        return renamed;
      }
    }
    return name;
  }

  /**
   * Renames headers and their entries in {@link CarrierHeaders#TYPES}. A renamed header replaces
   * any header that already has the new name.
   */
  public List<NativeHeader> apply(List<NativeHeader> headers) {
    if (rules.isEmpty()) {
      return headers;
    }
    Map<String, String> oldNames = new HashMap<>();
    for (NativeHeader header : headers) {
      String name = of(header.name());
      if (!name.equals(header.name())) {
        oldNames.put(name, header.name());
      }
    }
    if (oldNames.isEmpty()) {
      return headers;
    }
    List<NativeHeader> renamed = new ArrayList<>(headers.size());
    for (NativeHeader header : headers) {
      String name = of(header.name());
      if (name.equals(CarrierHeaders.TYPES)) {
        renamed.add(new NativeHeader(name, types(header.value(), oldNames)));
      } else if (oldNames.getOrDefault(name, name).equals(header.name())) {
        renamed.add(new NativeHeader(name, header.value()));
      }
    }
    return renamed;
  }

  private @Nullable Object types(@Nullable Object value, Map<String, String> oldNames) {
    Map<?, ?> types = CarrierHeaders.types(value);
    if (types == null) {
      return value;
    }
    Map<String, @Nullable Object> renamed = new LinkedHashMap<>();
    types.forEach((old, type) -> {
      String name = of(String.valueOf(old));
      if (oldNames.getOrDefault(name, name).equals(old)) {
        renamed.put(name, type);
      }
    });
    return NativeText.of(renamed);
  }

  /**
   * One {@code old=new} entry. If {@code prefixes} is true, both names are prefixes whose trailing
   * star has been removed.
   */
  private record Rule(String from, String to, boolean prefixes) {

    static Rule parse(String key, String entry) {
      String[] names = entry.split("=", -1);
      if (names.length != 2 || names[0].isBlank() || names[1].isBlank()) {
        throw new ConfigException(
            key,
            entry,
            "must be old=new, such as tenant=x-tenant; to remove a header, use headers.exclude");
      }
      String from = names[0].strip();
      String to = names[1].strip();
      boolean prefixes = from.endsWith("*") && to.endsWith("*");
      int star = prefixes ? 1 : 0;
      Rule rule =
          new Rule(
              from.substring(0, from.length() - star),
              to.substring(0, to.length() - star),
              prefixes);
      if ((rule.from + rule.to).contains("*")) {
        throw new ConfigException(
            key, entry, "may have a * only at the end of both names, as in ce_*=cloudEvents_*");
      }
      if (CarrierHeaders.isReserved(rule.from) || CarrierHeaders.isReserved(rule.to)) {
        throw new ConfigException(
            key, entry, "names a header that the connectors rely on; remove the entry");
      }
      return rule;
    }

    /** Returns the new name; null if this rule does not apply. */
    @Nullable String apply(String name) {
      if (!prefixes) {
        return name.equals(from) ? to : null;
      }
      if (!name.startsWith(from)) {
        return null;
      }
      String renamed = to + name.substring(from.length());
      return mayCover(from, name) && mayCover(to, renamed) ? renamed : null;
    }

    /**
     * Whether a wildcard rule may rename this header. A wildcard must not accidentally turn a
     * producer's header into a property, or into a header that sinks act on.
     */
    private static boolean mayCover(String prefix, String name) {
      return !name.isBlank()
          && !CarrierHeaders.isReserved(name)
          && (prefix.startsWith(MessageProperty.HEADER_PREFIX)
              || !(CarrierHeaders.isCarrier(name) || CarrierHeaders.isEscaped(name)));
    }
  }
}
