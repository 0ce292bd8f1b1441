package com.babelqueue.connect.broker.artemis.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import org.apache.qpid.jms.provider.ProviderFactory;
import org.apache.qpid.jms.provider.amqp.AmqpProvider;
import org.apache.qpid.jms.transports.TransportOptions;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TolerantProviderFactoryTest {
  @ParameterizedTest
  @CsvSource({
    "amqp://localhost, -1, -1",
    "amqps://localhost, -1, -1",
    "amqpwss://localhost, -1, -1",
    "amqp://localhost?transport.sendBufferSize=65536, 65536, -1",
    "amqps://localhost?transport.receiveBufferSize=8192, -1, 8192"
  })
  void socketBuffersGrowUnlessTheAddressSetsThem(String address, int send, int receive)
      throws Exception {
    AmqpProvider unconnected =
        (AmqpProvider) ProviderFactory.create(URI.create(TolerantProviderFactory.address(address)));
    TransportOptions options = unconnected.getTransport().getTransportOptions();

    assertThat(options.getSendBufferSize()).isEqualTo(send);
    assertThat(options.getReceiveBufferSize()).isEqualTo(receive);
  }
}
