package com.babelqueue.connect.broker.artemis.internal;

import java.lang.reflect.Field;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.qpid.jms.provider.ProviderFutureFactory;
import org.apache.qpid.jms.provider.amqp.AmqpProvider;
import org.apache.qpid.jms.provider.amqp.AmqpProviderFactory;
import org.apache.qpid.jms.transports.Transport;
import org.apache.qpid.jms.transports.TransportFactory;
import org.apache.qpid.jms.transports.TransportOptions;
import org.apache.qpid.jms.transports.netty.NettyWsTransport;
import org.apache.qpid.jms.util.PropertyUtil;

/**
 * Creates {@link TolerantProvider}s. The client finds this factory by URI scheme, in files under
 * {@code META-INF/services} that also name the transport.
 */
public final class TolerantProviderFactory extends AmqpProviderFactory {
  /** Matches the start of each broker address, alone or in a failover list. */
  private static final Pattern ADDRESS = Pattern.compile("(?<=^|[(,])(?=amqp[a-z]*://)");

  /** Rewrites a URI's schemes so that the client uses this factory. */
  public static String address(String uri) {
    return ADDRESS.matcher(uri).replaceAll("tolerant-");
  }

  /**
   * {@inheritDoc}
   *
   * @throws IllegalArgumentException for an unknown option
   */
  @Override
  public AmqpProvider createProvider(URI address, ProviderFutureFactory futures) throws Exception {
    Map<String, String> options = PropertyUtil.parseQuery(address);
    Map<String, String> amqpOptions = PropertyUtil.filterProperties(options, "amqp.");
    Map<String, String> providerOptions = PropertyUtil.filterProperties(options, "provider.");
    ProviderFutureFactory chosen =
        futures == null ? ProviderFutureFactory.create(providerOptions) : futures;
    Transport transport =
        TransportFactory.create(getTransportScheme(), PropertyUtil.replaceQuery(address, options));
    for (String buffer : List.of("sendBufferSize", "receiveBufferSize")) {
      if (!options.containsKey("transport." + buffer)) {
        letGrow(transport.getTransportOptions(), buffer);
      }
    }
    if (transport instanceof NettyWsTransport) {
      transport = new SlicingWebSocket(transport);
    }
    AmqpProvider provider = new TolerantProvider(address, transport, chosen);
    if (!PropertyUtil.setProperties(provider, amqpOptions).isEmpty()
        || (futures == null && !providerOptions.isEmpty())) {
      throw new IllegalArgumentException("the URI has an option that the client does not know");
    }
    return provider;
  }

  /**
   * Lets the operating system size a socket buffer. The client sets a fixed size of 64 KiB, and TCP
   * carries about one buffer per round trip. A size of -1 keeps the system's default, but the
   * setters refuse that value. A large fixed size would not help, since Linux caps it.
   */
  private static void letGrow(TransportOptions options, String buffer)
      throws ReflectiveOperationException {
    Field size = TransportOptions.class.getDeclaredField(buffer);
    size.setAccessible(true);
    size.setInt(options, -1);
  }
}
