package com.babelqueue.connect.broker.tls;

import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Repairs PEM that was pasted into a setting. Forms, JSON and YAML turn its line breaks into spaces
 * or escapes, or drop them. Stateless.
 */
public final class PemText {
  private static final Pattern BLOCK =
      Pattern.compile("-----BEGIN ([A-Z0-9 ]{1,40})-----(.*?)-----END ");

  private static final Pattern BREAKS = Pattern.compile("(?:\\\\+[rnt]|[\\h\\v])++");

  private PemText() {}

  /** Returns each complete block once, as a file would have it. */
  public static String blocks(String pasted) {
    return BLOCK
        .matcher(BREAKS.matcher(pasted).replaceAll(" "))
        .results()
        .map(block ->
            "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n"
                .formatted(block.group(1), block.group(2).replaceAll("[ \\\\]", "")))
        .distinct()
        .collect(Collectors.joining());
  }

  /** Whether the text has a private key, or only its first or last line. */
  public static boolean hasKey(String text) {
    return text.contains("PRIVATE KEY-----");
  }

  public static boolean hasCertificate(String text) {
    return text.contains("CERTIFICATE-----");
  }
}
