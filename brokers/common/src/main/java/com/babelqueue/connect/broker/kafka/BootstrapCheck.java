package com.babelqueue.connect.broker.kafka;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.address.ProtocolProbe;
import com.babelqueue.connect.broker.address.WireProtocol;
import com.babelqueue.connect.broker.client.LogContext;
import com.babelqueue.connect.broker.tls.TlsFault;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the bootstrap addresses are Kafka's, before a Kafka client connects. A Kafka client
 * reads the first four bytes of any response as a size, and allocates that much: 352 MB for a TLS
 * alert, and 1.2 GB for "HTTP". No setting limits that allocation.
 *
 * <p>Only a response that cannot be Kafka's counts as another protocol. A timeout or a closed
 * connection is an outage. Used once, by one thread.
 */
final class BootstrapCheck {
  private static final String PROTOCOL =
      KafkaSettings.CLIENT_PREFIX + AdminClientConfig.SECURITY_PROTOCOL_CONFIG;

  private static final Pattern ADDRESS = Pattern.compile("(?:.*://)?\\[?([\\w%.:-]*)]?:(\\d{1,5})");

  private static final short METADATA = 3;

  /**
   * The first Metadata request version that supports both an empty topic list and disabling
   * auto-creation.
   */
  private static final short METADATA_VERSION = 4;

  /** How long to wait for the remaining probes after Kafka has responded at one address. */
  private static final Duration GRACE = Duration.ofMillis(250);

  private final Map<String, Object> config;
  private final String protocol;
  private final Duration limit;
  private final @Nullable KafkaTls tls;

  /** The probe results, added by one thread for each address. */
  private final BlockingQueue<Result> results = new LinkedBlockingQueue<>();

  /** The result of probing one address; {@code failure} is null if Kafka responded there. */
  private record Result(String address, @Nullable BrokerException failure) {}

  /**
   * @param config a client's parsed settings
   * @throws org.apache.kafka.common.KafkaException when a key store cannot be loaded
   */
  BootstrapCheck(Map<String, Object> config, Duration limit) {
    this.config = config;
    this.limit = limit;
    protocol =
        String.valueOf(config.get(AdminClientConfig.SECURITY_PROTOCOL_CONFIG))
            .toUpperCase(Locale.ROOT);
    tls = protocol.endsWith("SSL") ? new KafkaTls(config) : null;
  }

  boolean usesSasl() {
    return protocol.startsWith("SASL");
  }

  /**
   * Returns the addresses, except those where a server other than Kafka responded.
   *
   * @param addresses each as host:port
   * @throws BrokerException if Kafka responds at no address
   */
  List<String> usable(List<String> addresses) throws BrokerException {
    for (String address : addresses) {
      LogContext.thread(() -> results.add(probe(address)), "babelqueue-probe-kafka").start();
    }
    List<String> usable = new ArrayList<>(addresses);
    BrokerException worst = null;
    boolean found = false;
    long deadline = System.nanoTime() + limit.toNanos();
    for (int i = 0; i < addresses.size(); i++) {
      Result result = next(deadline);
      if (result == null) {
        break;
      }
      BrokerException failure = result.failure();
      if (failure == null) {
        found = true;
        deadline = System.nanoTime() + GRACE.toNanos();
      } else if (!failure.isRetriable()) {
        usable.remove(result.address());
        worst = failure;
      } else if (worst == null) {
        worst = failure;
      }
    }
    if (!found) {
      throw worst == null ? silent(String.join(",", addresses)) : worst;
    }
    return usable;
  }

  private @Nullable Result next(long deadline) throws BrokerException {
    try {
      return results.poll(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      throw BrokerException.interrupted("connecting to Kafka", e);
    }
  }

  private Result probe(String address) {
    try (Socket plain = ProtocolProbe.connect(socketAddress(address), limit)) {
      handshake(address, plain);
      return new Result(address, null);
    } catch (BrokerException e) {
      return new Result(address, e);
    } catch (UnknownHostException e) {
      return new Result(
          address,
          BrokerException.misconfigured(
              KafkaSettings.BOOTSTRAP_SERVERS,
              "the host of " + address + " does not resolve; correct the address",
              e));
    } catch (SocketTimeoutException e) {
      return new Result(address, silent(address));
    } catch (IOException e) {
      return new Result(
          address,
          BrokerException.outage(
              "Kafka at " + address + " accepts no connection; start Kafka, or correct the address",
              e));
    }
  }

  private void handshake(String address, Socket plain) throws BrokerException {
    String advice =
        tls == null
            ? "check that it is Kafka's port, and whether " + PROTOCOL + " must be SSL or SASL_SSL"
            : "check that the port is a Kafka listener with TLS, as " + PROTOCOL + " says";
    try {
      Socket socket = tls == null ? plain : tls.secure(plain, certifiedName(plain, address));
      if (tls != null) {
        advice = "check that it is Kafka's port, and whether Kafka demands a client certificate";
      }
      ByteBuffer versions = versions(address, socket);
      if (!usesSasl() && supportsMetadataVersion(versions)) {
        // Without authentication, a SASL listener answers ApiVersions but disconnects on a Metadata
        // request.
        advice =
            "if Kafka demands authentication, set %s=SASL_%s, %ssasl.mechanism and %ssasl.jaas.config"
                .formatted(
                    PROTOCOL, protocol, KafkaSettings.CLIENT_PREFIX, KafkaSettings.CLIENT_PREFIX);
        requestMetadata(socket);
      }
    } catch (SocketTimeoutException e) {
      throw silent(address);
    } catch (IOException e) {
      throw TlsFault.in(e).isPresent()
          ? KafkaFailures.of("connecting to " + address, e)
          : BrokerException.outage(address + " closed the connection; " + advice, e);
    }
  }

  private String certifiedName(Socket plain, String address) {
    return String.valueOf(config.get(AdminClientConfig.CLIENT_DNS_LOOKUP_CONFIG))
            .contains("canonical")
        ? plain.getInetAddress().getCanonicalHostName()
        : host(address);
  }

  /** Whether Kafka's clients accept an address: host:port, optionally after a listener name. */
  static boolean isAddress(String address) {
    return ADDRESS.matcher(address).matches() && port(address) <= 65_535;
  }

  private static String host(String address) {
    return ADDRESS.matcher(address).replaceFirst("$1");
  }

  private static int port(String address) {
    return Integer.parseInt(ADDRESS.matcher(address).replaceFirst("$2"));
  }

  private static InetSocketAddress socketAddress(String address) {
    return InetSocketAddress.createUnresolved(host(address), port(address));
  }

  private ByteBuffer versions(String address, Socket socket) throws IOException, BrokerException {
    ProtocolProbe.Response response =
        ProtocolProbe.ask(socket, socketAddress(address), WireProtocol.KAFKA);
    WireProtocol spoken = response.protocol().orElse(null);
    if (spoken == WireProtocol.TLS && tls == null) {
      throw BrokerException.misconfigured(
          PROTOCOL,
          address + " expects TLS; set " + PROTOCOL + " to SSL or SASL_SSL, or use another port",
          null);
    }
    if (spoken != WireProtocol.KAFKA) {
      throw BrokerException.misconfigured(
          KafkaSettings.BOOTSTRAP_SERVERS,
          "%s responds in another protocol than Kafka's%s; correct the port"
              .formatted(address, spoken == null ? "" : " (it speaks " + spoken.title() + ")"),
          null);
    }
    int size = ByteBuffer.wrap(response.head().getBytes(ISO_8859_1)).getInt();
    return ByteBuffer.wrap(socket.getInputStream().readNBytes(Math.max(0, size - 4)));
  }

  /**
   * Sends a Metadata request and skips the response. The buffer's unwritten zeros mean correlation
   * id 0, no client id, no topics and no auto-creation.
   */
  private static void requestMetadata(Socket socket) throws IOException {
    ByteBuffer request = ByteBuffer.allocate(19);
    request.putInt(request.capacity() - 4).putShort(METADATA).putShort(METADATA_VERSION);
    socket.getOutputStream().write(request.array());
    DataInputStream in = new DataInputStream(socket.getInputStream());
    in.skipNBytes(in.readInt());
  }

  /**
   * Whether an ApiVersions response includes our Metadata version. The response has an error code,
   * a count, and each API's key and version range.
   */
  private static boolean supportsMetadataVersion(ByteBuffer versions) {
    for (int at = 6; at + 6 <= versions.limit(); at += 6) {
      if (versions.getShort(at) == METADATA) {
        return versions.getShort(at + 2) <= METADATA_VERSION
            && versions.getShort(at + 4) >= METADATA_VERSION;
      }
    }
    return false;
  }

  private BrokerException silent(String address) {
    return BrokerException.timeout(
        "Kafka at %s did not respond within %d s; check the address, and that Kafka runs there"
            .formatted(address, limit.toSeconds()));
  }
}
