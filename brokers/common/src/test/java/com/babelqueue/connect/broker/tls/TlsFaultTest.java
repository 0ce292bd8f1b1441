package com.babelqueue.connect.broker.tls;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.tls.TlsFault.Kind;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.util.Optional;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In the words of the JDK's TLS; most are heard from real brokers elsewhere. */
class TlsFaultTest {
  @ParameterizedTest
  @CsvSource({
    "Received fatal alert: certificate_required, CLIENT_CERTIFICATE",
    "Received fatal alert: bad_certificate, CLIENT_CERTIFICATE",
    "Received fatal alert: unknown_ca, CLIENT_CERTIFICATE",
    "Received fatal alert: protocol_version, PROTOCOL",
    "Received fatal alert: handshake_failure, PROTOCOL",
    "Received fatal alert: internal_error,",
    "Unsupported or unrecognized SSL message, NO_TLS",
    "closing inbound before receiving peer's close_notify,"
  })
  void whatTheBrokerAnsweredIsToldApart(String said, Kind kind) {
    assertThat(kind(new SSLException(said))).isEqualTo(Optional.ofNullable(kind));
  }

  @ParameterizedTest
  @CsvSource({
    "certificate_required, CLIENT_CERTIFICATE",
    "protocol_version, PROTOCOL",
    "internal_error,"
  })
  void anAlertMayBeginWithItsNameAsOnJava25(String alert, Kind kind) {
    String said = "(" + alert + ") Received fatal alert: " + alert;

    assertThat(kind(new SSLHandshakeException(said))).isEqualTo(Optional.ofNullable(kind));
  }

  @Test
  void aCertificateIsNotTrustedOrAnotherHosts() {
    assertThat(kind(refused(new CertificateException(new CertPathValidatorException("expired")))))
        .contains(Kind.UNTRUSTED);
    assertThat(kind(refused(new CertificateException("No name matching mq found"))))
        .contains(Kind.OTHER_HOST);
    assertThat(kind(new SSLPeerUnverifiedException("Certificate for <mq> doesn't match")))
        .contains(Kind.OTHER_HOST);
  }

  @Test
  void whatTheClientItselfRefusesIsTheProtocol() {
    assertThat(kind(new SSLHandshakeException("No appropriate protocol"))).contains(Kind.PROTOCOL);
  }

  @Test
  void aConnectionThatEndsSaysNothing() {
    assertThat(kind(new SSLException("reset", new SocketException("reset")))).isEmpty();
    assertThat(
            kind(
                new SSLHandshakeException("Remote host terminated the handshake")
                    .initCause(new EOFException())))
        .isEmpty();
    assertThat(kind(null)).isEmpty();
  }

  @Test
  void clientsWrapAndSuppressWhatHappened() {
    IOException wrapped = new IOException("no address answered");
    wrapped.addSuppressed(new IOException("first", new SocketException("refused")));
    wrapped.addSuppressed(
        new IOException("second", new SSLException("Received fatal alert: unknown_ca")));

    assertThat(kind(new IllegalStateException(wrapped))).contains(Kind.CLIENT_CERTIFICATE);
  }

  @Test
  void causesThatGoRoundEnd() {
    IOException first = new IOException("first");
    first.addSuppressed(new IOException("failed close", first));

    assertThat(kind(first)).isEmpty();
  }

  /** Netty quotes it, and it could be anything. */
  @Test
  void whatAPeerWithoutTlsSentIsNotRepeated() {
    assertThat(TlsFault.in(new SSLException("not an SSL/TLS record: 63616e617279")))
        .hasValueSatisfying(fault -> {
          assertThat(fault.kind()).isEqualTo(Kind.NO_TLS);
          assertThat(fault.describe()).doesNotContain("6361");
        });
  }

  private static Throwable refused(CertificateException cause) {
    return new SSLHandshakeException(cause.getMessage()).initCause(cause);
  }

  private static Optional<Kind> kind(Throwable failure) {
    return TlsFault.in(failure).map(TlsFault::kind);
  }
}
