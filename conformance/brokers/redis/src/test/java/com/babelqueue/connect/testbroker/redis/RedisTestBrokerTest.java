package com.babelqueue.connect.testbroker.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.babelqueue.connect.contract.BrokerKinds;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.BrokerChoice;
import com.babelqueue.connect.harness.InstalledServers;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.TlsListener;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@SystemTest
class RedisTestBrokerTest extends BrokerKinds {
  private static final Duration LIMIT = Duration.ofMinutes(3);

  @ParameterizedTest
  @ValueSource(strings = {"binary", "docker", "embedded"})
  void aServerServesUntilItIsClosed(String kind) {
    assumeTrue(
        !kind.equals("binary") || RedisTestBroker.isServerInstalled(),
        InstalledServers.missing("redis-server"));
    choose(kind);
    int port;
    try (RedisTestBroker broker = RedisTestBroker.start()) {
      port = broker.port();
      assertThat(broker.describe())
          .matches("Redis \\d.* \\((redis-server process|container|embedded)\\)");
      broker.send("orders", List.of("bare"));
      broker.send("orders", NativeMessage.of("framed", Map.of("note", "\"ğ\"")));

      List<NativeMessage> taken = broker.take("orders", 2, LIMIT);

      assertThat(taken).extracting(NativeMessage::text).containsExactly("bare", "framed");
      assertThat(taken.get(1).headers()).isEqualTo(Map.of("note", "\"ğ\""));
    }
    assertThatThrownBy(() -> new Socket(InetAddress.getLoopbackAddress(), port).close())
        .isInstanceOf(ConnectException.class);
  }

  @Test
  void aGivenAddressComesFirstAndIsLeftAlone() throws IOException {
    try (RedisTestBroker running = RedisTestBroker.start()) {
      System.setProperty(BrokerChoice.PROPERTY, "");
      System.setProperty(RedisTestBroker.ADDRESS_PROPERTY, "127.0.0.1:" + running.port());
      try (RedisTestBroker given = RedisTestBroker.start()) {
        assertThat(given.port()).isEqualTo(running.port());
        assertThat(given.describe()).contains("given address");
      }
      new Socket(running.host(), running.port()).close();
    }
  }

  @Test
  void aTlsListenerIsThereWhereOneIsAskedFor() throws IOException {
    RedisTestBroker.assumeServer();
    try (RedisTestBroker broker = RedisTestBroker.startWithTls(TlsListener.FOR_ALL)) {
      new Socket(broker.host(), broker.tls().orElseThrow().port()).close();
    }
  }
}
