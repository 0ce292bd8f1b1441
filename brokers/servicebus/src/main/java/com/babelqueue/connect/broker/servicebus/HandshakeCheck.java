package com.babelqueue.connect.broker.servicebus;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.tls.TlsFault;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/**
 * Tests the proxy tunnel and the TLS handshake before the SDK connects. The SDK retries a refused
 * tunnel or handshake until it times out, and then reports only the timeout. Immutable.
 *
 * @param setting the key that holds the namespace's address
 * @param verifies whether the SDK verifies the certificate; false for an emulator
 */
record HandshakeCheck(
    String setting, InetSocketAddress namespace, boolean verifies, HttpProxy proxy) {
  private static final Pattern STATUS = Pattern.compile("HTTP/\\S+ (\\d{3})");
  private static final int MAX_HEAD_BYTES = 16 * 1024;

  /**
   * Runs the check.
   *
   * @param limit the timeout for each response
   * @throws BrokerException for a refusal or an unknown host; any other failure is left to the SDK
   */
  void run(Duration limit) throws BrokerException {
    Optional<InetSocketAddress> via = proxy.address();
    InetSocketAddress first =
        via.orElseGet(() -> new InetSocketAddress(namespace.getHostString(), namespace.getPort()));
    if (first.isUnresolved()) {
      throw BrokerException.outage(
          "the host name is unknown; check "
              + (via.isPresent() ? HttpProxy.ADDRESS.key() : setting),
          null);
    }
    if (via.isEmpty() && !verifies) {
      return;
    }
    int millis = (int) limit.toMillis();
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(first, millis);
      socket.setSoTimeout(millis);
      if (via.isPresent()) {
        tunnel(socket);
      }
      if (verifies) {
        verify(socket);
      }
    } catch (IOException e) {
      TlsFault fault = TlsFault.in(e).orElse(null);
      if (fault != null && fault.kind() == TlsFault.Kind.UNTRUSTED) {
        throw BrokerException.misconfigured(
            setting,
            fault.describe()
                + "; add the certificate's issuer to the worker's javax.net.ssl.trustStore",
            e);
      } else if (fault != null && fault.kind() == TlsFault.Kind.OTHER_HOST) {
        throw BrokerException.misconfigured(
            setting,
            fault.describe() + "; use the namespace's own host name, also for a private endpoint",
            e);
      }
    }
  }

  private void tunnel(Socket socket) throws IOException, BrokerException {
    String target = namespace.getHostString() + ":" + namespace.getPort();
    String login =
        proxy.authorization().map(value -> "Proxy-Authorization: " + value + "\r\n").orElse("");
    String request = "CONNECT " + target + " HTTP/1.1\r\nHost: " + target + "\r\n" + login + "\r\n";
    socket.getOutputStream().write(request.getBytes(UTF_8));
    int status = status(new DataInputStream(socket.getInputStream()));
    if (status == HttpURLConnection.HTTP_PROXY_AUTH) {
      throw HttpProxy.refusedLogin("", null);
    } else if (status >= HttpURLConnection.HTTP_BAD_REQUEST) {
      throw BrokerException.outage(
          "the proxy in %s opened no tunnel to the namespace (HTTP %d); check the proxy's rules, and %s"
              .formatted(HttpProxy.ADDRESS, status, setting),
          null);
    }
  }

  /** Returns the HTTP status of the proxy's response, reading no further than its headers. */
  private static int status(DataInputStream in) throws IOException {
    StringBuilder head = new StringBuilder();
    while (head.length() < MAX_HEAD_BYTES && head.indexOf("\r\n\r\n", head.length() - 4) < 0) {
      head.append((char) in.readUnsignedByte());
    }
    Matcher status = STATUS.matcher(head);
    if (!status.lookingAt()) {
      throw new IOException("not an HTTP response");
    }
    return Integer.parseInt(status.group(1));
  }

  private void verify(Socket plain) throws IOException {
    try (SSLSocket tls =
        (SSLSocket)
            SSLContext.getDefault()
                .getSocketFactory()
                .createSocket(plain, namespace.getHostString(), namespace.getPort(), true)) {
      SSLParameters parameters = tls.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      tls.setSSLParameters(parameters);
      tls.startHandshake();
      // Shorten the read timeout, since closing the socket waits that long for the server to close
      // its side.
      tls.setSoTimeout(1);
    } catch (NoSuchAlgorithmException e) {
      throw new IOException(e);
    }
  }
}
