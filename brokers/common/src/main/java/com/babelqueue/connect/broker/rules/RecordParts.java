package com.babelqueue.connect.broker.rules;

import com.babelqueue.connect.broker.message.CarrierHeaders;
import com.babelqueue.connect.broker.message.HeaderFilter;
import com.babelqueue.connect.broker.message.HeaderRenames;
import com.babelqueue.connect.broker.message.MessageFormat;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.message.MetadataHeaders;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.broker.model.Trait;
import com.babelqueue.connect.broker.model.TransformChain.Step;
import com.babelqueue.connect.broker.rules.dialect.DialectRules;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.config.ConfigException;

/**
 * Detects that a key, header or property is always absent when records reach a transform, and names
 * the responsible setting. Each finding's cause is printed after a predicate's name. Immutable.
 *
 * @param before the transforms that the record has passed
 */
record RecordParts(ConnectorSettings settings, List<Step> before) {
  private static final String HEADER = "header.";

  /** The properties that the {@code ContentMatches} predicate also finds in an envelope's body. */
  private static final Set<MessageProperty> IN_ENVELOPES =
      Set.of(MessageProperty.ID, MessageProperty.TYPE, MessageProperty.CORRELATION_ID);

  /**
   * Explains why a variable of {@code ContentMatches} never has a value; empty if it may have one.
   */
  Optional<Finding> whyNoValue(String variable) {
    if (variable.startsWith(HEADER)) {
      return whyNoHeader(variable.substring(HEADER.length()));
    }
    if (variable.startsWith(MessageProperty.VARIABLE)) {
      return propertyOf(variable)
          .filter(property -> !IN_ENVELOPES.contains(property))
          .flatMap(property -> whyNoHeader(property.header()));
    }
    boolean keyless =
        settings.isSource()
            && !settings.hasKey()
            && before.stream().allMatch(step -> step.has(Trait.KEEPS_KEY));
    return keyless && variable.matches("key(\\..*)?")
        ? Optional.of(
            Finding.warning(
                Keys.KAFKA_KEY, "compares the key, but records have no key", "set kafka.key"))
        : Optional.empty();
  }

  /**
   * Explains why only envelopes have a value for a variable; empty if ordinary messages may too.
   */
  Optional<Finding> whyOnlyInEnvelopes(String variable) {
    return settings.takesOrdinaryMessages() && variable.startsWith(MessageProperty.VARIABLE)
        ? propertyOf(variable).flatMap(property -> whyNoHeader(property.header()))
        : Optional.empty();
  }

  private static Optional<MessageProperty> propertyOf(String variable) {
    return Optional.ofNullable(MessageProperty.withVariable(variable));
  }

  Optional<Finding> whyNoHeader(String name) {
    for (int i = before.size() - 1; i >= 0; i--) {
      Step step = before.get(i);
      if (step.alwaysRuns("DropHeaders")
          && settings.list(step.prefix() + "headers").contains(name)) {
        return absent(
            step.prefix() + "headers",
            name,
            "an earlier DropHeaders removes",
            "put the Filter before it");
      }
      if (!step.has(Trait.ADDS_NO_HEADER)) {
        return Optional.empty();
      }
    }
    boolean unknown = settings.hasUnknownUnder("headers.");
    // A source writes its bq- headers whatever the settings say. A sink's header settings apply
    // after its transforms.
    return !settings.isSource() || unknown || name.isEmpty() || name.startsWith("bq-")
        ? Optional.empty()
        : ofSource(name);
  }

  private Optional<Finding> ofSource(String name) {
    List<String> origins;
    try {
      origins = new HeaderRenames(settings.list(HeaderRenames.SETTING.key())).originsOf(name);
    } catch (ConfigException e) {
      // Validation reports a malformed headers.rename.
      return Optional.empty();
    }
    if (origins.isEmpty()) {
      return absent(
          HeaderRenames.SETTING.key(), name, "headers.rename renames", "use the new name");
    }
    List<Optional<Finding>> reasons =
        origins.stream().map(origin -> whyLeftOut(origin, name)).toList();
    return reasons.stream().allMatch(Optional::isPresent) ? reasons.get(0) : Optional.empty();
  }

  /**
   * Explains why a source drops a header, whose name was {@code origin} before {@code
   * headers.rename}.
   */
  private Optional<Finding> whyLeftOut(String origin, String name) {
    if (!new HeaderFilter(List.of("*"), settings.list(Keys.HEADERS_EXCLUDE)).carries(origin)) {
      return absent(
          Keys.HEADERS_EXCLUDE,
          name,
          "headers.exclude removes",
          "do not exclude the header, and remove it with DropHeaders after the Filter");
    }
    if (origin.equals(MetadataHeaders.QUEUE)) {
      return settings.is(Keys.HEADERS_QUEUE, "true")
          ? Optional.empty()
          : absent(Keys.HEADERS_QUEUE, name, "records lack by default", "set headers.queue=true");
    }
    if (settings.broker().metadataHeaders().contains(origin)) {
      List<Finding> reasons = DialectRules.ask(rules -> rules.whyNoMetadata(settings, origin));
      if (!reasons.isEmpty()) {
        Finding reason = reasons.get(0);
        return absent(reason.setting(), name, reason.cause(), reason.remedy());
      }
      if (settings.is(Keys.HEADERS_METADATA, "true")) {
        return Optional.empty();
      }
      if (!MetadataHeaders.ROUTE.contains(origin)) {
        return absent(
            Keys.HEADERS_METADATA,
            name,
            "records have only with the broker's metadata",
            "set headers.metadata=true");
      }
    }
    String format = MessageFormat.SETTING.key();
    if (MessageProperty.withHeader(origin) != null && settings.is(format, "babelqueue")) {
      return absent(
          format, name, "message.format=babelqueue does not write", "set message.format=auto");
    }
    boolean listed =
        !settings.has(Keys.HEADERS_INCLUDE)
            || new HeaderFilter(settings.list(Keys.HEADERS_INCLUDE), List.of()).carries(origin);
    return listed
            || CarrierHeaders.isCarrier(origin)
            || !CarrierHeaders.unescape(origin).equals(origin)
        ? Optional.empty()
        : absent(
            Keys.HEADERS_INCLUDE,
            name,
            "headers.include leaves out",
            "add " + origin + " to headers.include");
  }

  private static Optional<Finding> absent(
      String setting, String header, String why, String remedy) {
    return Optional.of(
        Finding.warning(setting, "reads the header " + header + ", which " + why, remedy));
  }
}
