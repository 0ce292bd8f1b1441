package com.babelqueue.connect.broker.sqs;

import java.util.function.BiConsumer;
import java.util.regex.Pattern;

/** Reports missing or ineffective settings among the AWS credentials. Stateless. */
final class CredentialRules {
  private static final Pattern TEMPORARY_KEY = Pattern.compile("ASIA[A-Z0-9]{16}");
  private static final Pattern SESSION_NAME = Pattern.compile("[\\w+=,.@-]{2,64}");

  private CredentialRules() {}

  /**
   * Checks the credential settings against each other.
   *
   * @param problems receives the key at fault and a message
   */
  static void check(SqsSettings settings, BiConsumer<String, String> problems) {
    if (settings.accessKeyId().isPresent() && settings.secretAccessKey().isEmpty()) {
      problems.accept(
          SqsSettings.SECRET_ACCESS_KEY.key(),
          "required, since " + SqsSettings.ACCESS_KEY_ID + " is set");
    }
    if (settings.accessKeyId().filter(TEMPORARY_KEY.asMatchPredicate()).isPresent()
        && settings.sessionToken().isEmpty()) {
      problems.accept(
          SqsSettings.SESSION_TOKEN.key(),
          "required, since " + SqsSettings.ACCESS_KEY_ID + " is a temporary key (ASIA...)");
    }
    if (settings.accessKeyId().isEmpty()) {
      if (settings.secretAccessKey().isPresent()) {
        keyIdNeededBy(SqsSettings.SECRET_ACCESS_KEY.key(), problems);
      } else if (settings.sessionToken().isPresent()) {
        keyIdNeededBy(SqsSettings.SESSION_TOKEN.key(), problems);
      }
    }
    if (settings.roleArn().isPresent()) {
      checkRole(settings.roleArn().get(), problems);
      if (!SESSION_NAME.matcher(settings.roleSessionName()).matches()) {
        problems.accept(
            SqsSettings.ROLE_SESSION_NAME.key(),
            "STS refuses this session name; use 2 to 64 letters, digits and _+=,.@- without spaces");
      }
      return;
    }
    if (settings.roleExternalId().isPresent()) {
      uselessWithoutRole(SqsSettings.ROLE_EXTERNAL_ID.key(), problems);
    }
    if (settings.stsEndpoint().isPresent()) {
      uselessWithoutRole(SqsSettings.STS_ENDPOINT.key(), problems);
    }
  }

  private static void keyIdNeededBy(String key, BiConsumer<String, String> problems) {
    problems.accept(SqsSettings.ACCESS_KEY_ID.key(), "required, since " + key + " is set");
  }

  private static void checkRole(String arn, BiConsumer<String, String> problems) {
    if (!arn.startsWith("arn:") || !arn.contains(":role/")) {
      problems.accept(
          SqsSettings.ROLE_ARN.key(), "not a valid role ARN; write arn:aws:iam::ACCOUNT:role/NAME");
    }
  }

  private static void uselessWithoutRole(String key, BiConsumer<String, String> problems) {
    problems.accept(key, "has no effect without " + SqsSettings.ROLE_ARN);
  }
}
