package com.babelqueue.connect.broker.sqs;

import com.babelqueue.connect.broker.settings.ValueCheck;
import com.babelqueue.connect.config.StrictValidator;
import java.util.Locale;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigException;
import software.amazon.awssdk.regions.Region;

/**
 * Validates a region code. It rejects common mistakes: a region's display name, an availability
 * zone, a misspelling. Regions newer than the SDK, and those of SQS-compatible servers, are
 * accepted. Stateless.
 */
final class RegionCode {
  private static final Pattern ANY = Pattern.compile("[a-z0-9-]*");
  private static final Pattern MEANT_FOR_AWS =
      Pattern.compile("(af|ap|ca|cn|eu|il|me|mx|sa|us)-?(east|west|north|south|central|gov).*");
  private static final Pattern OF_AWS = Pattern.compile("[a-z]{2}(-[a-z]+)+-\\d+(-fips)?");

  static final StrictValidator VALIDATOR =
      ValueCheck.ofText("a region code", (key, text) -> {}).strictly(RegionCode::check);

  private RegionCode() {}

  private static void check(String key, String text) {
    if (!ANY.matcher(text).matches()
        || (MEANT_FOR_AWS.matcher(text).matches() && !OF_AWS.matcher(text).matches())) {
      throw new ConfigException(key + ": not the code of a region; use " + suggestion(text));
    }
  }

  private static String suggestion(String text) {
    String typed = bare(text);
    for (Region region : Region.regions()) {
      boolean named =
          region.metadata() != null && typed.equals(bare(region.metadata().description()));
      if (named || typed.contains(bare(region.id()))) {
        return region.id();
      }
    }
    return "one such as eu-west-1";
  }

  private static String bare(String text) {
    return text.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "");
  }
}
