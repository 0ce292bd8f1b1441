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
 * A TLS handshake failure that a person must fix. It is recognized from the JDK's exceptions, since
 * all client libraries use the JDK's TLS.
 *
 * @param kind the cause
 * @param said the TLS library's message
 */
public record TlsFault(Kind kind, @Nullable String said) {
  private static final String ALERT = "received fatal alert: ";

  /** The alerts with which a broker refuses a client certificate, or its absence. */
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

  /** The alerts for incompatible TLS parameters. */
  private static final Set<String> ABOUT_PROTOCOL =
      Set.of("handshake_failure", "insufficient_security", "protocol_version");

  /**
   * Finds a TLS fault in a failure, its causes and suppressed exceptions.
   *
   * @param failure what a client threw; may be null
   * @return empty if no TLS fault is found, as for a closed connection
   */
  public static Optional<TlsFault> in(@Nullable Throwable failure) {
    return Causes.of(failure).stream().map(TlsFault::of).flatMap(Optional::stream).findFirst();
  }

  private static Optional<TlsFault> of(Throwable failure) {
    String said = String.valueOf(failure.getMessage());
    Kind kind = null;
    if (failure instanceof CertificateException) {
      // Certificate path validation throws a subclass or sets a cause; the host name check does
      // neither.
      boolean comparesNames =
          failure.getClass() == CertificateException.class && failure.getCause() == null;
      kind = comparesNames ? Kind.OTHER_HOST : Kind.UNTRUSTED;
    } else if (failure instanceof SSLPeerUnverifiedException) {
      kind = Kind.OTHER_HOST;
    } else if (failure instanceof SSLException) {
      kind = ofTls(failure, said.toLowerCase(Locale.ROOT));
    }
    return kind == null ? Optional.empty() : Optional.of(new TlsFault(kind, said));
  }

  private static @Nullable Kind ofTls(Throwable failure, String said) {
    // Java 25 puts the alert's name in front, too.
    int at = said.indexOf(ALERT);
    if (at >= 0) {
      String alert = said.substring(at + ALERT.length());
      if (ABOUT_CLIENT_CERTIFICATE.contains(alert)) {
        return Kind.CLIENT_CERTIFICATE;
      }
      return ABOUT_PROTOCOL.contains(alert) ? Kind.PROTOCOL : null;
    }
    if (said.contains("unrecognized ssl message") || said.startsWith("not an ssl/tls record")) {
      return Kind.NO_TLS;
    }
    // An SSLHandshakeException without a cause means that the JDK refused the broker's TLS
    // parameters. The exception for a closed connection has a cause or, with Netty, is a subclass.
    return failure.getClass() == SSLHandshakeException.class && failure.getCause() == null
        ? Kind.PROTOCOL
        : null;
  }

  /**
   * Whether {@link #kind} is certainly the real cause. With TLS 1.2, a protocol alert may mean a
   * refused client certificate.
   */
  boolean isCertain() {
    return kind != Kind.PROTOCOL;
  }

  /** Whether one side refused the certificate of the other. */
  public boolean isOfCertificate() {
    return kind != Kind.PROTOCOL && kind != Kind.NO_TLS;
  }

  /** Describes the fault for an operator, as the end of a sentence. */
  public String describe() {
    // The library's message for a peer without TLS may quote what that peer sent.
    return kind == Kind.NO_TLS ? kind.text : kind.text + " (" + said + ")";
  }

  public enum Kind {
    /** The broker's certificate is not signed by a trusted authority, or has expired. */
    UNTRUSTED("the broker's certificate is not trusted"),
    OTHER_HOST("the broker's certificate is for another host"),
    CLIENT_CERTIFICATE("the broker asks for a client certificate and got none that it accepts"),
    PROTOCOL("the broker and this client have no TLS version or cipher suite in common"),
    NO_TLS("the broker does not speak TLS on that port");

    private final String text;

    Kind(String text) {
      this.text = text;
    }
  }
}
