package com.babelqueue.connect.broker.sqs;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;

/**
 * Caches temporary credentials across reconnects until they expire, since their issuer may be
 * unavailable during a reconnect. Thread-safe.
 */
final class CredentialMemory {
  /** How long before their expiry credentials are renewed. */
  private static final Duration RENEW_BEFORE = Duration.ofMinutes(5);

  private final Clock clock;

  /**
   * The latest temporary credentials, or null if there are none. Written and read by every thread
   * that makes calls.
   */
  private volatile @Nullable AwsCredentials last;

  CredentialMemory(Clock clock) {
    this.clock = clock;
  }

  /**
   * Wraps a provider with this cache. If a renewal fails, cached credentials are used until they
   * expire.
   */
  AwsCredentialsProvider over(AwsCredentialsProvider provider) {
    return () -> {
      AwsCredentials known = last;
      if (isValidFor(known, RENEW_BEFORE)) {
        return known;
      }
      try {
        return remember(provider.resolveCredentials());
      } catch (RuntimeException e) {
        if (isValidFor(known, Duration.ZERO)) {
          return known;
        }
        throw e;
      }
    };
  }

  /**
   * Clears the cache after AWS refused a call, perhaps because of the cached credentials, so that
   * the next connection requests new credentials.
   */
  void forget() {
    last = null;
  }

  private AwsCredentials remember(AwsCredentials resolved) {
    last = resolved.expirationTime().isPresent() ? resolved : null;
    return resolved;
  }

  private boolean isValidFor(@Nullable AwsCredentials credentials, Duration margin) {
    Instant needed = clock.instant().plus(margin);
    return credentials != null && credentials.expirationTime().orElseThrow().isAfter(needed);
  }
}
