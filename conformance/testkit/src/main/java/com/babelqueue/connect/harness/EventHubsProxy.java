package com.babelqueue.connect.harness;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;

/**
 * Makes a {@link KafkaServer} offer the request versions of Azure Event Hubs' Standard tier: no
 * topic ids, no zstd in fetches, and no transactions. Safe for any thread.
 *
 * <p>Microsoft publishes no list. These are from its users' reports: twmb/franz-go issue 1312,
 * oliveigah/klife issue 13 and Azure/azure-event-hubs-for-kafka issue 209.
 */
public final class EventHubsProxy implements AutoCloseable {
  private static final Map<ApiKeys, Integer> HIGHEST =
      Map.ofEntries(
          Map.entry(ApiKeys.PRODUCE, 7),
          Map.entry(ApiKeys.FETCH, 6),
          Map.entry(ApiKeys.LIST_OFFSETS, 8),
          Map.entry(ApiKeys.METADATA, 9),
          Map.entry(ApiKeys.OFFSET_COMMIT, 8),
          Map.entry(ApiKeys.OFFSET_FETCH, 8),
          Map.entry(ApiKeys.FIND_COORDINATOR, 4),
          Map.entry(ApiKeys.JOIN_GROUP, 9),
          Map.entry(ApiKeys.HEARTBEAT, 4),
          Map.entry(ApiKeys.LEAVE_GROUP, 5),
          Map.entry(ApiKeys.DESCRIBE_CONFIGS, 2));

  /** The reports give no version for these, so they keep Kafka's. */
  private static final Set<ApiKeys> UNCHANGED =
      Set.of(
          ApiKeys.API_VERSIONS,
          ApiKeys.SYNC_GROUP,
          ApiKeys.DESCRIBE_GROUPS,
          ApiKeys.LIST_GROUPS,
          ApiKeys.CREATE_TOPICS,
          ApiKeys.INIT_PRODUCER_ID);

  private final ProxySockets sockets = new ProxySockets();
  private final ServerSocket listener;
  private final int kafkaPort;
  private final AtomicInteger requests = new AtomicInteger();

  private EventHubsProxy(KafkaServer kafka) throws IOException {
    kafkaPort = URI.create("//" + kafka.bootstrapServers()).getPort();
    listener = new ServerSocket(FreePorts.next(), 0, InetAddress.getLoopbackAddress());
  }

  /** Starts a proxy. Other clients can still reach the server directly. */
  public static EventHubsProxy to(KafkaServer kafka) {
    try {
      EventHubsProxy proxy = new EventHubsProxy(kafka);
      Thread.startVirtualThread(proxy::accept);
      return proxy;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns host and port for clients, which stay behind the proxy from there on. */
  public String bootstrapServers() {
    return "127.0.0.1:" + listener.getLocalPort();
  }

  /** Returns how many requests all clients have sent. */
  public int requests() {
    return requests.get();
  }

  private void accept() {
    while (!listener.isClosed()) {
      try {
        Socket client = listener.accept();
        sockets.add(client);
        Socket kafka = new Socket(InetAddress.getLoopbackAddress(), kafkaPort);
        sockets.add(kafka);
        Map<Integer, RequestHeader> open = new ConcurrentHashMap<>();
        Thread.startVirtualThread(() -> forward(client, kafka, frame -> request(frame, open)));
        Thread.startVirtualThread(
            () -> forward(kafka, client, frame -> response(frame, open.remove(frame.getInt(0)))));
      } catch (IOException e) {
        sockets.resetAll();
      }
    }
  }

  private void forward(Socket from, Socket to, UnaryOperator<ByteBuffer> change) {
    try {
      DataInputStream in = new DataInputStream(from.getInputStream());
      while (true) {
        byte[] read = new byte[in.readInt()];
        in.readFully(read);
        ByteBuffer frame = change.apply(ByteBuffer.wrap(read));
        int size = frame.remaining();
        to.getOutputStream()
            .write(ByteBuffer.allocate(Integer.BYTES + size).putInt(size).put(frame).array());
      }
    } catch (IOException e) {
      // One side has closed its connection.
    } finally {
      sockets.close(from);
      sockets.close(to);
    }
  }

  private ByteBuffer request(ByteBuffer frame, Map<Integer, RequestHeader> open) {
    requests.incrementAndGet();
    RequestHeader header = RequestHeader.parse(frame.duplicate());
    open.put(header.correlationId(), header);
    return frame;
  }

  private ByteBuffer response(ByteBuffer frame, RequestHeader request) {
    ApiMessage body = AbstractResponse.parseResponse(frame.duplicate(), request).data();
    int port = listener.getLocalPort();
    switch (body) {
      case ApiVersionsResponseData versions -> body = lowered(versions);
      case MetadataResponseData metadata ->
          metadata.brokers().forEach(broker -> broker.setPort(port));
      case FindCoordinatorResponseData found ->
          found.coordinators().forEach(coordinator -> coordinator.setPort(port));
      default -> {
        return frame;
      }
    }
    ResponseHeader header = request.toResponseHeader();
    return RequestUtils.serialize(
        header.data(), header.headerVersion(), body, request.apiVersion());
  }

  private static ApiVersionsResponseData lowered(ApiVersionsResponseData versions) {
    ApiVersionsResponseData offered = new ApiVersionsResponseData();
    for (var api : versions.apiKeys()) {
      ApiKeys key = ApiKeys.forId(api.apiKey());
      if (HIGHEST.containsKey(key)) {
        offered.apiKeys().add(api.duplicate().setMaxVersion(HIGHEST.get(key).shortValue()));
      } else if (UNCHANGED.contains(key)) {
        offered.apiKeys().add(api.duplicate());
      }
    }
    return offered;
  }

  @Override
  public void close() {
    ProxySockets.closeQuietly(listener);
    sockets.resetAll();
  }
}
