package com.babelqueue.connect.broker.redis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.Connection;
import redis.clients.jedis.HostAndPort;

/** Redis repeats the arguments of a command that it lacks, or that an operator has renamed. */
class UnknownCommandTest {
  @Test
  void theErrorNamesTheCommandButNoArgument() throws BrokerException {
    RedisSettings settings = SettingsFixture.settings(Map.of("redis.host.and.ports", "unused:1"));
    try (RedisTestBroker broker = RedisTestBroker.start()) {
      HostAndPort server = new HostAndPort("127.0.0.1", broker.address().getPort());
      try (Connection node = settings.connect(server, settings.server("test", 30_000));
          Connection sentinel = settings.connectSentinel(server)) {
        for (Connection connection : List.of(node, sentinel)) {
          CommandArguments command =
              new CommandArguments(() -> "RENAMED".getBytes(UTF_8)).add("orders").add("secret");

          assertThatThrownBy(() -> connection.executeCommand(command))
              .hasMessageMatching("ERR unknown command .RENAMED.")
              .hasNoCause();
        }
      }
    }
  }
}
