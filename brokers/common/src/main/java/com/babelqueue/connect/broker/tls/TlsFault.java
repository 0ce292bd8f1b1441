package com.babelqueue.connect.broker.tls;

import com.babelqueue.connect.broker.Causes;
import java.security.cert.CertificateException;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/**
 * Why a TLS handshake cannot succeed before a person changes something, read from the exceptions of
 * the JDK's TLS, on which all brokers' clients rest.
 *
 * @param kind who does not agree with what
 * @param said the TLS library's own words
 */
public record TlsFault(Kind kind, @Nullable String said) {
  private static final String ALERT = "received fatal alert: ";

  /** Alerts with which a broker answers a client's certificate, or that there is none. */
  private static final Set<String> ABOUT_CLIENT_CERTIFICATE =
      Set.of(
          "access_denied",
          "bad_certificate",
          "certificate_expired",
          "certificate_required",
          "certificate_revoked",
          "certificate_unknown",
          "unknown_ca",
          "unsupported_certificate");

  /** Alerts that say that both sides want something else of TLS. */
  private static final Set<String> ABOUT_PROTOCOL =
      Set.of("handshake_failure", "insufficient_security", "protocol_version");

  /**
   * Looks through a failure with its causes, and what was suppressed for them.
   *
   * @param failure what a client threw; null is none
   * @return empty when nothing in it is certain, as with a connection that just ended
   */
  public static Optional<TlsFault> in(@Nullable Throwable failure) {
    return Causes.of(failure).stream().map(TlsFault::of).flatMap(Optional::stream).findFirst();
  }

  private static Optional<TlsFault> of(Throwable failure) {
    String said = String.valueOf(failure.getMessage());
    Kind kind = null;
    if (failure instanceof CertificateException) {
      // What checks the path throws kinds of its own, or has a cause; what compares names has not.
      boolean comparesNames =
          failure.getClass() == CertificateException.class && failure.getCause() == null;
      kind = comparesNames ? Kind.OTHER_HOST : Kind.UNTRUSTED;
    } else if (failure instanceof SSLPeerUnverifiedException) {
      kind = Kind.OTHER_HOST;
    } else if (failure instanceof SSLException) {
      kind = ofTls(failure, said.toLowerCase(Locale.ROOT));
    }
    return Optional.ofNullable(kind).map(known -> new TlsFault(known, said));
  }

  private static @Nullable Kind ofTls(Throwable failure, String said) {
    if (said.startsWith(ALERT)) {
      String alert = said.substring(ALERT.length());
      if (ABOUT_CLIENT_CERTIFICATE.contains(alert)) {
        return Kind.CLIENT_CERTIFICATE;
      }
      return ABOUT_PROTOCOL.contains(alert) ? Kind.PROTOCOL : null;
    }
    if (said.contains("unrecognized ssl message") || said.startsWith("not an ssl/tls record")) {
      return Kind.NO_TLS;
    }
    // The JDK's own refusal of what the broker offers; a connection that ends has a cause or, with
    // netty, a class of its own.
    return failure.getClass() == SSLHandshakeException.class && failure.getCause() == null
        ? Kind.PROTOCOL
        : null;
  }

  /** Whether it is what it seems; a broker with TLS 1.2 may mean a client's certificate. */
  boolean isCertain() {
    return kind != Kind.PROTOCOL;
  }

  /** Whether one side refused the certificate of the other. */
  public boolean isOfCertificate() {
    return kind != Kind.PROTOCOL && kind != Kind.NO_TLS;
  }

  /** For an operator, as the end of a sentence. */
  public String describe() {
    // The words for a peer without TLS may hold what it sent.
    return kind == Kind.NO_TLS ? kind.text : kind.text + " (" + said + ")";
  }

  /** What does not fit. */
  public enum Kind {
    /** No authority that is trusted stands behind the broker's certificate, or it has expired. */
    UNTRUSTED("the broker's certificate is not trusted"),
    /** The broker's certificate does not name the host that was connected to. */
    OTHER_HOST("the broker's certificate is for another host"),
    /** The broker wants a client certificate. */
    CLIENT_CERTIFICATE("the broker asks for a client certificate and got none that it accepts"),
    /** No TLS version or cipher suite in common. */
    PROTOCOL("the broker and this client have no TLS version or cipher suite in common"),
    /** The other side does not speak TLS. */
    NO_TLS("the broker does not speak TLS there");

    private final String text;

    Kind(String text) {
      this.text = text;
    }
  }
}
