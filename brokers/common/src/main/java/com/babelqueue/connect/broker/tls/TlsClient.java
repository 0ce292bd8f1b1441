package com.babelqueue.connect.broker.tls;

import com.babelqueue.connect.broker.BrokerException;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.apache.kafka.common.config.AbstractConfig;
import org.jspecify.annotations.Nullable;

/**
 * Applies one broker's TLS settings: says whether TLS is on, builds the SSL context, and names the
 * setting to change when a handshake fails. Thread-safe.
 */
public final class TlsClient {
  /** The timeout of each step of a diagnostic handshake. */
  private static final int HANDSHAKE_TIMEOUT_MS = 1_000;

  private static final int READ_TIMEOUT_MS = 10_000;

  private final TlsSettings keys;
  private final AbstractConfig config;
  private final String addressKey;
  private final boolean addressAsks;
  private final TlsStore trustStore;
  private final TlsStore keyStore;

  /**
   * The broker that last requested a client certificate; null if none did. Written by handshake
   * threads, and read by {@link #judge}.
   */
  private volatile @Nullable InetSocketAddress certificateRequester;

  /**
   * Reads the TLS settings.
   *
   * @param config a config that has the keys of {@link TlsSettings#define}
   * @param addressKey the setting with the broker's address
   * @param addressAsks whether the address itself turns on TLS, as {@code amqps://} does
   */
  public TlsClient(
      TlsSettings keys, AbstractConfig config, String addressKey, boolean addressAsks) {
    this.keys = keys;
    this.config = config;
    this.addressKey = addressKey;
    this.addressAsks = addressAsks;
    this.trustStore = keys.trustStore(config);
    this.keyStore = keys.keyStore(config);
  }

  public boolean isOn() {
    return addressAsks || keys.enabled.of(config);
  }

  public boolean verifiesHostname() {
    return keys.verify.of(config);
  }

  /** The trust store; if it is not set, the JDK's authorities are trusted. */
  public TlsStore trustStore() {
    return trustStore;
  }

  public TlsStore keyStore() {
    return keyStore;
  }

  /**
   * Reports settings that have no effect without another one, and stores that cannot be used.
   *
   * @param problems takes the key that is missing or wrong, and a message
   */
  public void check(BiConsumer<String, String> problems) {
    List<String> given = new ArrayList<>();
    for (TlsStore store : List.of(trustStore, keyStore)) {
      given.addAll(store.given());
      store.check(problems);
    }
    if (!verifiesHostname()) {
      given.add(keys.verify.key());
    }
    checkNeeded(given, problems);
    if (isOn()) {
      try {
        context();
      } catch (BrokerException e) {
        problems.accept(e.setting(), e.getMessage());
      }
    }
  }

  /**
   * Reports TLS settings while TLS is off, since the user would assume an encrypted connection.
   *
   * @param given the keys of the TLS settings that are set; may be empty
   */
  public void checkNeeded(List<String> given, BiConsumer<String, String> problems) {
    if (!given.isEmpty() && !isOn()) {
      problems.accept(
          keys.enabled.key(),
          String.join(", ", given)
              + " would not be used, and the connection would not be encrypted: neither "
              + keys.enabled
              + " nor "
              + addressKey
              + " asks for TLS");
    }
  }

  /**
   * Builds a context from the stores as they are now.
   *
   * @throws BrokerException naming the setting of a store that cannot be used
   */
  public SSLContext context() throws BrokerException {
    return context(session -> {
      if (session != null && session.getPeerHost() != null) {
        certificateRequester =
            InetSocketAddress.createUnresolved(session.getPeerHost(), session.getPeerPort());
      }
    });
  }

  private SSLContext context(Consumer<SSLSession> asked) throws BrokerException {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(
          new KeyManager[] {new CertificateRequests(keyStore.keys(), asked)},
          new TrustManager[] {trustStore.trusted()},
          null);
      return context;
    } catch (GeneralSecurityException e) {
      throw BrokerException.misconfigured(
          keys.enabled.key(), "TLS cannot be set up: " + e.getMessage(), e);
    }
  }

  /**
   * Prepares an http or https request that uses these TLS settings.
   *
   * @param connectMillis the connect timeout; the read timeout is ten seconds
   * @throws BrokerException naming the setting of a store that cannot be used
   */
  public HttpURLConnection call(String url, int connectMillis) throws IOException, BrokerException {
    HttpURLConnection call = (HttpURLConnection) URI.create(url).toURL().openConnection();
    if (call instanceof HttpsURLConnection secure) {
      secure.setSSLSocketFactory(context().getSocketFactory());
      if (!verifiesHostname()) {
        secure.setHostnameVerifier((host, session) -> true);
      }
    }
    call.setConnectTimeout(connectMillis);
    call.setReadTimeout(READ_TIMEOUT_MS);
    return call;
  }

  /** Makes a socket refuse a certificate that does not name the host it connects to. */
  public static void verifyHostname(SSLSocket socket) {
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    socket.setSSLParameters(parameters);
  }

  /**
   * Classifies a failed or lost connection, with a diagnostic handshake if needed.
   *
   * @param failure what the client threw; may be null
   * @return an error that names the setting at fault; empty if TLS is not to blame, or the failure
   *     is transient
   */
  public Optional<BrokerException> judge(@Nullable Throwable failure) {
    if (!isOn()) {
      return Optional.empty();
    }
    Optional<TlsFault> reported = TlsFault.in(failure);
    InetSocketAddress broker = certificateRequester;
    if (broker != null && reported.filter(TlsFault::isCertain).isEmpty()) {
      try {
        Optional<TlsFault> found = handshakeFault(broker.getHostString(), broker.getPort());
        reported = found.isPresent() ? found : reported;
      } catch (BrokerException e) {
        return Optional.of(e);
      }
    }
    return reported.map(fault -> blame(fault, failure));
  }

  /**
   * Tries a handshake, for a client that does not report why its handshake failed. Connecting and
   * each read time out after a second.
   *
   * @throws BrokerException naming the setting at fault; transient failures are left to the client
   */
  public void tryHandshake(String host, int port) throws BrokerException {
    Optional<TlsFault> fault = handshakeFault(host, port);
    if (fault.isPresent()) {
      throw blame(fault.get(), null);
    }
  }

  /**
   * Makes a diagnostic handshake and waits for the broker's reaction. A broker that requires a
   * client certificate may send its alert only after the handshake, and then disconnect. The client
   * library has usually written data by then, and sees only a closed connection.
   */
  private Optional<TlsFault> handshakeFault(String host, int port) throws BrokerException {
    AtomicBoolean asked = new AtomicBoolean();
    SSLContext context = context(session -> asked.set(true));
    boolean handshakeDone = false;
    try (Socket plain = new Socket()) {
      plain.connect(new InetSocketAddress(host, port), HANDSHAKE_TIMEOUT_MS);
      plain.setSoTimeout(HANDSHAKE_TIMEOUT_MS);
      SSLSocket socket =
          (SSLSocket) context.getSocketFactory().createSocket(plain, host, port, true);
      if (verifiesHostname()) {
        verifyHostname(socket);
      }
      socket.startHandshake();
      handshakeDone = true;
      if (asked.get()) {
        socket.shutdownOutput();
        socket.getInputStream().readNBytes(1);
      }
      return Optional.empty();
    } catch (SocketTimeoutException e) {
      return Optional.empty();
    } catch (IOException e) {
      Optional<TlsFault> reported = TlsFault.in(e);
      return asked.get() && !handshakeDone && reported.filter(TlsFault::isCertain).isEmpty()
          ? Optional.of(new TlsFault(TlsFault.Kind.CLIENT_CERTIFICATE, e.getMessage()))
          : reported;
    }
  }

  /** Returns the key of the setting to change for a fault. */
  public String keyOf(TlsFault fault) {
    return switch (fault.kind()) {
      case UNTRUSTED -> trustStore.key();
      case OTHER_HOST -> keys.verify.key();
      case CLIENT_CERTIFICATE -> keyStore.key();
      case PROTOCOL, NO_TLS -> addressAsks ? addressKey : keys.enabled.key();
    };
  }

  private BrokerException blame(TlsFault fault, @Nullable Throwable failure) {
    return BrokerException.misconfigured(
        keyOf(fault),
        "TLS with the broker given by " + addressKey + " failed: " + fault.describe(),
        failure);
  }
}
