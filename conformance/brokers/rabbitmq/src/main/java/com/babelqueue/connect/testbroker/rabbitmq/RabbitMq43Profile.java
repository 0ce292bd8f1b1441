package com.babelqueue.connect.testbroker.rabbitmq;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.babelqueue.connect.contract.LeastRights;
import com.babelqueue.connect.testbroker.rabbitmq.AmqpProxy.Frame;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.impl.AMQImpl;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/**
 * The shared RabbitMQ behind a proxy that plays how 4.3 counts deliveries and checks permissions,
 * since there is no build of that to install. The rules are from RabbitMQ's source at v4.3.5. One
 * test thread.
 *
 * <ul>
 *   <li>{@code rabbit_fifo_client:add_delivery_count_header}: what 4.2 calls {@code
 *       x-delivery-count} is {@code x-acquired-count}. The former counts failed deliveries only.
 *       The proxy sends both with the same value, which is what a consumer that rejects sees.
 *   <li>{@code rabbit_channel} and {@code rabbit_fifo:return_one}: a {@code basic.nack} is no
 *       failed delivery, so it never takes a message to the delivery limit. No proxy can play that,
 *       so it counts them.
 *   <li>{@code rabbit_channel:check_any_resource_access_permitted}: a passive declaration needs a
 *       permission on its queue or exchange, also since 4.2.7. In 4.2.6 and 4.3.0 that must be
 *       {@code configure}.
 * </ul>
 */
public final class RabbitMq43Profile extends RabbitMqTestBroker {
  private final AmqpProxy proxy;
  private final Shared shared;

  private RabbitMq43Profile(RabbitMqServer server, AmqpProxy proxy, Shared shared) {
    super(server.as(shared.needsConfigure ? "4.3.0" : "4.3", Optional.empty(), proxy::close));
    this.proxy = proxy;
    this.shared = shared;
  }

  /** Starts the proxy; aborts the tests where there is no RabbitMQ 4. */
  public static RabbitMq43Profile start() {
    return start(false);
  }

  /** The same as 4.3.0, whose passive declarations need the configure permission. */
  public static RabbitMq43Profile startFirstRelease() {
    return start(true);
  }

  private static RabbitMq43Profile start(boolean needsConfigure) {
    RabbitMqTestBroker real = SharedRabbitMq.get();
    Assumptions.assumeFalse(real.isVersion3(), RabbitMqInstallation.missing());
    Shared shared = new Shared(needsConfigure, new ConcurrentHashMap<>(), new AtomicInteger());
    return new RabbitMq43Profile(
        real.server, new AmqpProxy(real.address(), () -> new Rules(shared)), shared);
  }

  @Override
  public void addUser(String name, String password, String configure, String write, String read) {
    super.addUser(name, password, configure, write, read);
    shared.users.put(
        name, shared.needsConfigure ? List.of(configure) : List.of(configure, write, read));
  }

  /** The server's management plugin can be started only once. */
  @Override
  public String startManagement() {
    return SharedRabbitMq.get().startManagement();
  }

  /**
   * Returns the settings of a new user with exactly these rows of the guide's permissions.
   *
   * @param queues the names that take the place of {@code orders}, with commas between them
   */
  public Map<String, String> login(String queues, String... rows) {
    String names = "(" + queues.replace(',', '|') + ")";
    return new RabbitMqAdministrator(this)
        .login(
            Stream.of(rows)
                .flatMap(row -> LeastRights.of("RabbitMQ", row).stream())
                .map(right -> right.replace("orders", names))
                .toList());
  }

  @Override
  public InetSocketAddress address() {
    return proxy.address();
  }

  /** How many frames would have requeued messages without counting towards the delivery limit. */
  public int nacks() {
    return shared.nacks.get();
  }

  /** What all connections share; see {@link PassiveDeclarations} for the users. */
  private record Shared(
      boolean needsConfigure, Map<String, List<String>> users, AtomicInteger nacks) {}

  private static final class Rules implements AmqpProxy.Rule {
    private static final String DELIVERY_COUNT = "x-delivery-count";

    private final AtomicInteger nacks;
    private final PassiveDeclarations declarations;

    Rules(Shared shared) {
      nacks = shared.nacks;
      declarations = new PassiveDeclarations(shared.users);
    }

    @Override
    public Frame fromBroker(Frame frame) {
      if (frame.method() == Frame.CONNECTION_START) {
        return replaced(frame, "(?s)(versionS.{4})4\\.\\d", "$14.3");
      }
      return frame.type() == AMQP.FRAME_HEADER
              && new String(frame.bytes(), ISO_8859_1).contains(DELIVERY_COUNT)
          ? withAcquiredCount(frame)
          : frame;
    }

    private static Frame withAcquiredCount(Frame frame) {
      try {
        AMQP.BasicProperties properties =
            (AMQP.BasicProperties)
                AMQImpl.readContentHeaderFrom(
                    new DataInputStream(new ByteArrayInputStream(frame.bytes())));
        Map<String, Object> headers = new HashMap<>(properties.getHeaders());
        headers.put("x-acquired-count", headers.get(DELIVERY_COUNT));
        byte[] payload =
            properties
                .builder()
                .headers(headers)
                .build()
                .toFrame(frame.channel(), properties.getBodySize())
                .getPayload();
        return new Frame(frame.type(), frame.channel(), ByteBuffer.wrap(payload));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public Frame fromClient(Frame frame) {
      if (frame.method() == Frame.NACK) {
        nacks.incrementAndGet();
      }
      return declarations.apply(frame);
    }

    /** The replacement has the same length, so the sizes within the frame still hold. */
    private static Frame replaced(Frame frame, String pattern, String replacement) {
      String payload = new String(frame.bytes(), ISO_8859_1).replaceFirst(pattern, replacement);
      return new Frame(
          frame.type(), frame.channel(), ByteBuffer.wrap(payload.getBytes(ISO_8859_1)));
    }
  }
}
