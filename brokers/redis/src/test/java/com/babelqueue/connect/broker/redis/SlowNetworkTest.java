package com.babelqueue.connect.broker.redis;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.redis.internal.BoundedConnection;
import com.babelqueue.connect.harness.TcpProxy;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.DefaultJedisSocketFactory;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.Protocol.Command;

class SlowNetworkTest {
  /** A sink's push carries its messages, and so does a list source's acknowledgement. */
  @Test
  void aLargeRequestMayTakeLongerThanTheSocketTimeout() {
    JedisClientConfig login =
        DefaultJedisClientConfig.builder()
            .serverDefaultProtocol()
            .socketTimeoutMillis(3_000)
            .build();
    try (RedisTestBroker broker = RedisTestBroker.start();
        TcpProxy link = TcpProxy.to(broker.address());
        BoundedConnection connection =
            new BoundedConnection(
                new DefaultJedisSocketFactory(new HostAndPort("127.0.0.1", link.port()), login),
                login)) {
      broker.createQueue("far");
      link.limitTo(1_000_000);

      connection.executeCommand(
          new CommandArguments(Command.RPUSH).add("far").add(new byte[3_600_000]));

      assertThat(connection.executeCommand(new CommandArguments(Command.LLEN).add("far")))
          .isEqualTo(1L);
      assertThat(connection.getSoTimeout()).as("after a small request").isEqualTo(3_000);
    }
  }
}
