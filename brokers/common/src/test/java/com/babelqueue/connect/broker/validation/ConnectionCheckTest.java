package com.babelqueue.connect.broker.validation;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.validation.ConnectionCheck.Failure;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Whatever an attempt does, validation has an answer that names a key. */
class ConnectionCheckTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private final AtomicLong classes = new AtomicLong();
  private final AtomicLong nanos = new AtomicLong();
  private final AtomicInteger attempts = new AtomicInteger();

  @Test
  void successReportsNothing() {
    assertThat(ConnectionCheck.run(() -> {}, "address", LIMIT)).isEmpty();
  }

  @Test
  void aMisconfigurationNamesItsOwnKey() {
    assertThat(
            ConnectionCheck.run(
                () -> {
                  throw BrokerException.misconfigured("password", "refused", null);
                },
                "address",
                LIMIT))
        .contains(new Failure("password", "password: refused", ConnectionCheck.Code.FAILED, true));
  }

  @Test
  void anOutageIsBlamedOnTheAddress() {
    assertThat(
            ConnectionCheck.run(
                () -> {
                  throw BrokerException.outage("down", null);
                },
                "address",
                LIMIT))
        .contains(new Failure("address", "down"));
  }

  @Test
  void anUnexpectedFailureShowsItsTypeOnly() {
    assertThat(
            ConnectionCheck.run(
                () -> {
                  throw new IllegalStateException("canary-secret");
                },
                "address",
                LIMIT))
        .contains(new Failure("address", "the check failed: IllegalStateException"));
  }

  @Test
  void anAttemptThatHangsIsInterrupted() throws Exception {
    CountDownLatch interrupted = new CountDownLatch(1);

    assertThat(
            ConnectionCheck.run(
                () -> {
                  try {
                    new CountDownLatch(1).await(1, TimeUnit.MINUTES);
                  } catch (InterruptedException e) {
                    interrupted.countDown();
                    throw e;
                  }
                },
                "address",
                Duration.ofMillis(200)))
        .hasValueSatisfying(failure -> {
          assertThat(failure.message()).contains("within 200 ms", "validate.connection.timeout.ms");
          assertThat(failure.code()).isEqualTo(ConnectionCheck.Code.TIMEOUT);
        });
    assertThat(interrupted.await(10, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void aClientsTimeoutWhileItLoadsIsNotReported() {
    assertThat(afterColdFailure(BrokerException.outage("timed out", null), () -> {})).isEmpty();
    assertThat(attempts).hasValue(2);
  }

  @Test
  void aBrokerThatIsDownIsReportedByTheFirstWarmAttempt() {
    assertThat(
            afterColdFailure(
                BrokerException.outage("timed out", null),
                () -> {
                  classes.addAndGet(5);
                  throw BrokerException.outage("down", null);
                }))
        .contains(new Failure("address", "down"));
    assertThat(attempts).hasValue(2);
  }

  @Test
  void aColdWorkerSendsAWrongPasswordOnce() {
    assertThat(
            afterColdFailure(BrokerException.misconfigured("password", "refused", null), () -> {}))
        .contains(new Failure("password", "password: refused", ConnectionCheck.Code.FAILED, true));
  }

  private Optional<Failure> afterColdFailure(BrokerException first, ConnectionCheck.Attempt later) {
    return new ConnectionCheck("address", LIMIT, classes::get, nanos::get)
        .check(
            () -> {
              if (attempts.incrementAndGet() == 1) {
                classes.addAndGet(3_000);
                throw first;
              }
              later.run();
            },
            List.of());
  }

  @Test
  void anAttemptIsNotInterruptedWhileClassesLoad() {
    CountDownLatch readings = new CountDownLatch(20);
    ConnectionCheck check =
        new ConnectionCheck(
            "address",
            Duration.ofMillis(1),
            () -> {
              readings.countDown();
              nanos.addAndGet(1_000_000_000);
              return classes.addAndGet(500);
            },
            nanos::get);

    assertThat(
            check.check(
                () -> {
                  attempts.incrementAndGet();
                  readings.await();
                },
                List.of()))
        .isEmpty();
    assertThat(attempts).hasValue(1);
  }

  @Test
  void aWorkerThatNeverGetsWarmSaysSoWithinAMinute() {
    ConnectionCheck check =
        new ConnectionCheck(
            "address",
            Duration.ofMillis(1),
            () -> {
              nanos.addAndGet(1_000_000_000);
              return classes.addAndGet(500);
            },
            nanos::get);

    assertThat(check.check(() -> new CountDownLatch(1).await(), List.of()).orElseThrow().message())
        .contains("60 s", "more CPU")
        .doesNotContain("broker");
    assertThat(Duration.ofNanos(nanos.get()).toSeconds()).isEqualTo(60);
  }

  @Test
  void aClassThatTheRuntimeLacksIsNamed() {
    ConnectionCheck.Attempt attempt =
        () -> {
          throw new NoClassDefFoundError("javax/naming/NamingException");
        };

    assertThat(ConnectionCheck.run(attempt, "address", LIMIT).orElseThrow().message())
        .contains("javax/naming/NamingException");
  }
}
