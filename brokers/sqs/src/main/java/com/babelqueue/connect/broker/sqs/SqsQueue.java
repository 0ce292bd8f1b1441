package com.babelqueue.connect.broker.sqs;

import com.babelqueue.connect.broker.address.HttpAddress;
import com.babelqueue.connect.broker.settings.ValueCheck;
import java.net.URI;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/**
 * A parsed reference to a queue: its name, URL or ARN.
 *
 * @param name the queue's name, including any {@code .fifo} suffix
 * @param url the queue's URL; null if it has to be looked up
 * @param region the region in the URL or ARN; null if they name none
 * @param account the owner's account in the ARN; null for a name or a URL
 */
public record SqsQueue(
    String name, @Nullable String url, @Nullable String region, @Nullable String account) {
  private static final String FIFO_SUFFIX = ".fifo";
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-]{1,80}");
  private static final int MAX_NAME = 80;

  public static final ConfigDef.Validator LIST =
      ValueCheck.ofList("queues by name, URL or ARN", SqsQueue::check);

  /**
   * Matches an AWS host name of SQS and captures its region. The second alternative is the legacy
   * form.
   */
  private static final Pattern AWS_HOST =
      Pattern.compile(
          "(?:.+\\.)?sqs(?:-fips)?\\.([a-z0-9-]+)\\.(?:vpce\\.)?"
              + "(?:(?:amazonaws|api\\.amazonwebservices)\\.(?:com|com\\.cn|eu)"
              + "|api\\.aws(?:\\.cn|\\.scloud|(?:\\.hci)?\\.ic\\.gov)?"
              + "|c2s\\.ic\\.gov|sc2s\\.sgov\\.gov|csp\\.hci\\.ic\\.gov"
              + "|(?:cloud|api\\.cloud-aws)\\.adc-e\\.uk)"
              + "|([a-z0-9-]+)\\.queue\\.amazonaws\\.com(?:\\.cn)?");

  /**
   * Parses a queue reference. Its errors never quote the reference, since a URL may hold a
   * password.
   *
   * @param setting the key to blame
   * @param reference a queue name, a URL such as {@code
   *     https://sqs.eu-west-1.amazonaws.com/123456789012/orders}, or an ARN
   * @throws ConfigException if it is none of the three
   */
  public static SqsQueue parse(String setting, String reference) {
    if (reference.isBlank()) {
      throw new ConfigException(setting + ": a queue name is empty; remove the extra comma");
    }
    if (reference.startsWith("arn:")) {
      String[] parts = reference.split(":", -1);
      if (parts.length != 6 || !parts[2].equals("sqs") || !isName(parts[5])) {
        throw new ConfigException(
            setting + ": not a valid queue ARN; write arn:aws:sqs:REGION:ACCOUNT:NAME");
      }
      return new SqsQueue(parts[5], null, blankToNull(parts[3]), blankToNull(parts[4]));
    }
    if (reference.contains("://")) {
      return fromUrl(setting, reference);
    }
    if (!isName(reference)) {
      throw new ConfigException(
          setting
              + ": invalid queue name; a name has at most 80 letters, digits, hyphens and underscores, and may"
              + " end with .fifo; a queue can also be given by URL or ARN");
    }
    return new SqsQueue(reference, null, null, null);
  }

  private static SqsQueue fromUrl(String setting, String reference) {
    URI uri = HttpAddress.parse(setting, reference);
    if (uri.getHost().contains("console.aws")) {
      throw new ConfigException(
          setting
              + ": this is the address of a page of the AWS console; use the URL shown under the queue's details");
    }
    String path = uri.getPath();
    String name = path.substring(path.lastIndexOf('/') + 1);
    if (!isName(name)) {
      throw new ConfigException(
          setting + ": the path of a queue URL must end with the queue's name");
    }
    return new SqsQueue(name, reference, regionOf(uri.getHost()), null);
  }

  public boolean fifo() {
    return name.endsWith(FIFO_SUFFIX);
  }

  /**
   * Returns the server in the queue's URL, unless that is its region's standard endpoint.
   *
   * @return null for a queue without a URL, or with a standard regional URL
   */
  @Nullable URI server() {
    if (url == null) {
      return null;
    }
    URI uri = URI.create(url);
    String host = uri.getHost().toLowerCase(Locale.ROOT);
    return region != null && host.startsWith("sqs." + region + ".")
        ? null
        : URI.create(uri.getScheme() + "://" + uri.getRawAuthority());
  }

  /**
   * Returns the regional host in the queue's URL if the SDK might choose a different one: a
   * dual-stack host, or one in a separate AWS partition. Returns null for any other queue.
   */
  @Nullable URI regionalHost() {
    if (url == null || server() != null) {
      return null;
    }
    URI uri = URI.create(url);
    return uri.getHost().toLowerCase(Locale.ROOT).contains(".amazonaws.com")
        ? null
        : URI.create(uri.getScheme() + "://" + uri.getRawAuthority());
  }

  /** Whether both queues have the same region and server; two absent values count as equal. */
  public boolean isBeside(SqsQueue other) {
    return Objects.equals(region, other.region) && Objects.equals(server(), other.server());
  }

  /**
   * The region in an AWS host name such as {@code sqs.eu-west-1.amazonaws.com} or {@code
   * vpce-1.sqs.eu-west-1.vpce.amazonaws.com}; null for any other host.
   */
  static @Nullable String regionOf(String host) {
    Matcher aws = AWS_HOST.matcher(host.toLowerCase(Locale.ROOT));
    if (!aws.matches()) {
      return null;
    }
    return aws.group(1) == null ? aws.group(2) : aws.group(1);
  }

  private static boolean isName(String text) {
    String stem =
        text.endsWith(FIFO_SUFFIX) ? text.substring(0, text.length() - FIFO_SUFFIX.length()) : text;
    return text.length() <= MAX_NAME && NAME.matcher(stem).matches();
  }

  private static @Nullable String blankToNull(String text) {
    return text.isBlank() ? null : text;
  }

  /** Checks that a list of references is not empty, and has no invalid or duplicate entry. */
  private static void check(String setting, List<String> references) {
    if (references.isEmpty()) {
      throw new ConfigException(setting + ": at least one queue is needed");
    }
    Set<SqsQueue> seen = new HashSet<>();
    for (String reference : references) {
      SqsQueue queue = parse(setting, reference);
      if (!seen.add(queue)) {
        throw new ConfigException(setting + ": queue " + queue.name() + " is given twice");
      }
    }
  }
}
