package com.babelqueue.connect.transforms;

import com.babelqueue.connect.config.NameList;
import com.babelqueue.connect.config.Setting;
import com.babelqueue.connect.config.WildcardList;
import com.babelqueue.connect.envelope.AsciiWhitespace;
import com.babelqueue.connect.envelope.Envelope;
import java.util.List;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.jspecify.annotations.Nullable;

/**
 * True for a record whose envelope has one of the given URNs, whether or not it is otherwise
 * acceptable. The URN is read from the body and trimmed (ALIAS-1 to ALIAS-4, PRJ-4).
 *
 * <p>The only wildcard is a star, since a regular expression could take for ever on untrusted
 * input. Connect calls it from one thread at a time.
 *
 * @param <R> source or sink record
 */
public final class UrnMatches<R extends ConnectRecord<R>> extends EnvelopePredicate<R> {
  /** The summary of this predicate for the generated docs. */
  public static final String OVERVIEW_DOC =
      "True for records whose BabelQueue envelope has a URN that matches one of the given patterns.";

  private static final Setting<List<String>> URNS =
      Setting.list(
              "urns",
              ConfigDef.NO_DEFAULT_VALUE,
              ConfigDef.LambdaValidator.with(UrnMatches::checkUrns, () -> "URNs or patterns"))
          .high(
              "The URNs or patterns that match. They are case-sensitive, and * stands for any text.");

  public static final ConfigDef CONFIG_DEF = Setting.define(new ConfigDef(), URNS);

  private WildcardList urns = new WildcardList(List.of());

  private static void checkUrns(String setting, @Nullable Object value) {
    List<String> patterns = NameList.ofParsed(value);
    if (patterns.isEmpty() || patterns.stream().anyMatch(AsciiWhitespace::isBlank)) {
      throw new ConfigException(setting, value, "must name at least one URN, and no blank URN");
    }
  }

  @Override
  void read(AbstractConfig config) {
    urns = new WildcardList(URNS.of(config));
  }

  @Override
  boolean test(Envelope envelope) {
    String urn = envelope.urn();
    return urn != null && urns.matches(urn);
  }

  @Override
  public ConfigDef config() {
    return CONFIG_DEF;
  }
}
