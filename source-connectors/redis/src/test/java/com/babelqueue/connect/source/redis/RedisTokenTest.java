package com.babelqueue.connect.source.redis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.contract.ConnectorExample;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ConfigErrors;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Protocol.Command;

/** Passwords that expire, on a server whose user gets another one from time to time. */
@SystemTest
class RedisTokenTest {
  private final RedisTestBroker broker = RedisTestBroker.start();

  /** Read by the identity provider's thread. */
  private volatile String token;

  private HttpServer provider;
  private Path file;

  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    file = folder.resolve("token");
    provider = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    provider.createContext(
        "/",
        call -> {
          try (call) {
            call.sendResponseHeaders(200, 0);
            call.getResponseBody()
                .write(
                    "{\"access_token\":\"%s\",\"expires_in\":1}".formatted(token).getBytes(UTF_8));
          }
        });
    provider.start();
  }

  @AfterEach
  void stop() {
    provider.stop(0);
    broker.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void openConnectionsLogInAgainAndNewOnesTakeTheLatestToken(boolean fromFile) throws Exception {
    issue("first");
    try (OpenReceiver receiver = fromFile ? withFile() : withProvider()) {
      cross(receiver);
      long logins = broker.calls("auth");

      issue("second");
      Await.until(
          "the connections that receive and settle have logged in again",
          OpenReceiver.LIMIT,
          () -> {
            cross(receiver);
            return broker.calls("auth") >= logins + 2;
          });
      broker.run(Command.ACL, "SETUSER", "bridge", "<first");
      receiver.reconnect();
      cross(receiver);
    }
  }

  @Test
  void aMissingTokenIsAnOutageAndARefusedOneNamesItsSetting() throws Exception {
    assertThatThrownBy(this::withFile)
        .isInstanceOfSatisfying(BrokerException.class, e -> assertThat(e.isRetriable()).isTrue());

    Files.writeString(file, TestBroker.CANARY);

    assertThatThrownBy(this::withFile)
        .hasMessageNotContaining(TestBroker.CANARY)
        .isInstanceOfSatisfying(
            BrokerException.class, e -> assertThat(e.setting()).isEqualTo("redis.token.file"));
  }

  private void issue(String next) throws IOException {
    broker.run(Command.ACL, "SETUSER", "bridge", "on", ">" + next, "~*", "+@all");
    token = next;
    Files.writeString(file, next + "\n");
  }

  private void cross(OpenReceiver receiver) throws Exception {
    broker.send("orders", List.of("a", "b", "c"));
    List<Delivery> received = receiver.receive(3);
    assertThat(OpenReceiver.bodies(received)).containsExactly("a", "b", "c");
    assertThat(receiver.get().accept(received)).isEmpty();
  }

  private OpenReceiver withFile() throws BrokerException {
    return OpenReceiver.of(
        broker,
        "orders",
        "redis.username",
        "bridge",
        "redis.login",
        "token-file",
        "redis.token.file",
        file.toString());
  }

  private OpenReceiver withProvider() throws Exception {
    Map<String, String> settings = ConnectorExample.read("redis-source-token.json").settings();
    settings.putAll(broker.connection(broker.address()));
    settings.remove("redis.ssl.enabled");
    settings.put("redis.oauth2.client.secret", "s3cret");
    settings.put(
        "redis.oauth2.token.endpoint.url", "http://127.0.0.1:" + provider.getAddress().getPort());
    assertThat(ConfigErrors.byKey(new RedisSourceConnector(), settings)).isEmpty();
    return OpenReceiver.of(
        broker,
        "orders",
        settings.entrySet().stream()
            .flatMap(one -> Stream.of(one.getKey(), one.getValue()))
            .toArray(String[]::new));
  }
}
