package com.babelqueue.connect.broker.redis;

import com.babelqueue.connect.broker.tls.TlsClient;
import com.babelqueue.connect.broker.tls.TlsFault;
import java.io.IOException;
import java.net.Socket;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisSocketFactory;
import redis.clients.jedis.exceptions.JedisConnectionException;

/** Wraps the client's plain sockets in TLS, as the shared TLS settings configure it. */
final class TlsSockets implements JedisSocketFactory {
  private static final Pattern IP_ADDRESS = Pattern.compile("[0-9.]+|.*:.*");

  private final JedisSocketFactory plain;
  private final HostAndPort address;
  private final List<HostAndPort> seeds;
  private final SSLSocketFactory tls;
  private final boolean verifiesHostname;

  /**
   * @param plain opens the underlying connection
   * @param address the node to connect to
   * @param seeds the addresses in the settings
   */
  TlsSockets(
      JedisSocketFactory plain,
      HostAndPort address,
      List<HostAndPort> seeds,
      SSLSocketFactory tls,
      boolean verifiesHostname) {
    this.plain = plain;
    this.address = address;
    this.seeds = seeds;
    this.tls = tls;
    this.verifiesHostname = verifiesHostname;
  }

  /**
   * Connects, trying each acceptable host name on a new connection, since the JDK verifies only one
   * name per handshake.
   */
  @Override
  public Socket createSocket() {
    Iterator<String> names = names().iterator();
    while (true) {
      Socket below = plain.createSocket();
      try {
        SSLSocket socket =
            (SSLSocket) tls.createSocket(below, names.next(), address.getPort(), true);
        if (verifiesHostname) {
          TlsClient.verifyHostname(socket);
        }
        socket.startHandshake();
        return socket;
      } catch (IOException e) {
        closeQuietly(below, e);
        if (!names.hasNext() || !isForOtherHost(e)) {
          throw new JedisConnectionException("TLS handshake failed", e);
        }
      }
    }
  }

  /**
   * Returns the host names that the certificate may carry. Azure's clusters announce nodes by IP
   * address, but each has the certificate of the configured host name.
   */
  private List<String> names() {
    Set<String> names = new LinkedHashSet<>(List.of(address.getHost()));
    if (isIpAddress(address.getHost()) && !seeds.contains(address)) {
      seeds.stream()
          .map(HostAndPort::getHost)
          .filter(host -> !isIpAddress(host))
          .forEach(names::add);
    }
    return List.copyOf(names);
  }

  private static boolean isIpAddress(String host) {
    return IP_ADDRESS.matcher(host).matches();
  }

  private static boolean isForOtherHost(IOException failure) {
    return TlsFault.in(failure)
        .filter(fault -> fault.kind() == TlsFault.Kind.OTHER_HOST)
        .isPresent();
  }

  private static void closeQuietly(Socket socket, IOException cause) {
    try {
      socket.close();
    } catch (IOException e) {
      cause.addSuppressed(e);
    }
  }
}
