package com.babelqueue.connect.cli.console;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Masks secrets in text from servers, files and arguments: registered values, and anything that
 * looks like a secret. For one thread.
 */
public final class Secrets {
  public static final String MASK = "[hidden]";

  private static final Pattern NAME =
      Pattern.compile(
          "(?i)password|passwd|passphrase|secret|token|credential|authorization|cookie|jaas"
              + "|connection.string|(api|access|private|keystore|certificate).?key|auth.params|user.info|sas.key$");

  /** Matches settings that hold a secret's metadata, such as its file or type. */
  private static final Pattern ABOUT_SECRET =
      Pattern.compile("(?i)[._-](url|endpoint|file|location|provider|class|type|method|ms)$");

  private static final Pattern USER_INFO = Pattern.compile("://[^\\s:/]{0,200}:(\\S{1,500})@");

  private static final Pattern ASSIGNED =
      Pattern.compile(
          "(?i)(?:password|secret|secretKey|token|AccessKey|SharedAccessSignature|sig)"
              + "=(\"[^\"]+\"|[^\\s;&,\"']+)");

  /** Matches what our hints write in place of a value, as in {@code --set x.password=VALUE}. */
  private static final Pattern HINT_VALUE = Pattern.compile("\\.{3}|VALUE\\.?");

  /** Matches a key in PEM text, even if its end was cut off. */
  private static final Pattern PRIVATE_KEY =
      Pattern.compile("(?s)-----BEGIN [A-Z ]{0,20}PRIVATE KEY-----(.*?)(?=-----END|\\z)");

  private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{[^}]*:[^}]*}");

  /**
   * Matches settings that hold a name, such as a queue or user. If a password equals such a name,
   * masking the name would reveal the password.
   */
  private static final Pattern NAMING =
      Pattern.compile("(.*\\.)?(name|topics?|queues?|exchange|entity|group|host|user|username)");

  private static final Pattern USER = Pattern.compile("://([^\\s:/]{1,200}):\\S{1,500}@");

  /** Matches Kafka's "Invalid value" error, which quotes all or part of a value. */
  private static final Pattern REFUSED =
      Pattern.compile("(?s)Invalid value (.*?) for configuration ([\\w.-]*\\w)");

  private final Set<String> names = new HashSet<>();

  /**
   * The settings that hold a header's value. The value may be any word, so it is masked only in
   * "Invalid value" errors.
   */
  private final Set<String> headerValueKeys = new HashSet<>();

  /** The secrets, longest first, so that a secret that contains another is masked whole. */
  private final Set<String> known =
      new TreeSet<>(Comparator.comparingInt((String s) -> -s.length()).thenComparing(s -> s));

  /** Whether a setting or header of this name holds a secret. */
  public static boolean isSecret(String name) {
    return NAME.matcher(name).find() && !ABOUT_SECRET.matcher(name).find();
  }

  /** Whether a setting holds a message header's value, which may be an access token. */
  public static boolean holdsHeaderValue(String key, Map<String, String> settings) {
    String content = settings.get(key.replaceFirst("values$", "content"));
    return key.equals("headers.set")
        || (key.endsWith(".values") && content != null && content.contains("header"));
  }

  /** Whether a value is only a reference to a config provider. */
  public static boolean isPlaceholder(String value) {
    return PLACEHOLDER.matcher(value).matches();
  }

  public void add(@Nullable String secret) {
    if (secret != null && !secret.isBlank() && !isPlaceholder(secret)) {
      known.add(secret);
    }
  }

  public void addSettings(Map<String, String> settings) {
    settings.forEach((name, value) -> {
      if (isSecret(name)) {
        add(value);
      } else if (NAMING.matcher(name).matches()) {
        names.addAll(List.of(value.strip().split("\\s*,\\s*", -1)));
        names.addAll(List.of(value.split("[\\s,._:/*-]+", -1)));
      }
      if (holdsHeaderValue(name, settings)) {
        // A predicate's errors name its settings without their prefix.
        headerValueKeys.addAll(List.of(name, name.replaceFirst("^predicates\\..*\\.", "")));
      }
      USER.matcher(value).results().forEach(found -> names.add(found.group(1)));
      for (Pattern shape : List.of(PRIVATE_KEY, USER_INFO, ASSIGNED)) {
        shape.matcher(value).results().forEach(found -> add(found.group(1).replace("\"", "")));
      }
    });
  }

  /** Registers the secrets among arguments, since usage errors quote arguments. */
  public void addArguments(String... arguments) {
    for (String argument : arguments) {
      String[] setting = argument.replaceFirst("^--set=", "").split("=", 2);
      addSettings(setting.length == 2 ? Map.of(setting[0], setting[1]) : Map.of("", argument));
    }
  }

  public String mask(String text) {
    String masked =
        REFUSED
            .matcher(text)
            .replaceAll(found ->
                headerValueKeys.contains(found.group(2))
                    ? "Invalid value " + MASK + " for configuration $2"
                    : "$0");
    for (String secret : known) {
      if (masked.contains(secret)) {
        masked = masked.replaceAll(occurrenceOf(secret), MASK);
      }
    }
    for (Pattern shape : List.of(PRIVATE_KEY, USER_INFO, ASSIGNED)) {
      masked = shape.matcher(masked).replaceAll(Secrets::withoutSecret);
    }
    return masked;
  }

  /**
   * Returns a regex that matches a secret, except inside a longer word. A secret that equals a name
   * (see {@link #NAMING}) matches only after "password", "secret" or "token".
   */
  private String occurrenceOf(String secret) {
    // Matches whole words only, since a short password occurs inside many words.
    String alone = "(?<!\\p{Alnum})" + Pattern.quote(secret) + "(?!\\p{Alnum})";
    String outsideName = "(?<!\\p{Alnum}[._-])" + alone + "(?![._:/-][\\p{Alnum}*$])";
    if (names.contains(secret)) {
      return "(?<=(?i:password|secret|token)[ :='\"]{1,4})" + outsideName;
    }
    return secret.matches("\\p{L}\\p{Ll}{0,15}") ? outsideName : alone;
  }

  private static String withoutSecret(MatchResult found) {
    if (found.group(1).startsWith("${") || HINT_VALUE.matcher(found.group(1)).matches()) {
      return "$0";
    }
    String all = found.group();
    return Matcher.quoteReplacement(
        all.substring(0, found.start(1) - found.start())
            + MASK
            + all.substring(found.end(1) - found.start()));
  }
}
