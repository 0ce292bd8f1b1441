package com.babelqueue.connect.source.redis;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.ConnectorExample;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.contract.TlsContract;
import com.babelqueue.connect.harness.ConfigErrors;
import com.babelqueue.connect.harness.TlsEndpoint;
import com.babelqueue.connect.harness.TlsListener;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

@SystemTest
class RedisTlsTest extends TlsContract {
  private RedisTestBroker broker;

  RedisTlsTest() {
    super("redis");
  }

  @BeforeAll
  void start() {
    RedisTestBroker.assumeServer();
    broker = RedisTestBroker.startWithTls(TlsListener.FOR_KNOWN_CLIENTS);
  }

  @AfterAll
  void stop() {
    if (broker != null) {
      broker.close();
    }
  }

  @Test
  void theIdempotencyStoreTakesTextToo() throws Exception {
    Map<String, String> settings = withStores("localhost");
    settings.put("idempotency.store", "redis");
    withText("localhost")
        .forEach((key, value) -> {
          if (key.matches("redis\\.(host|ssl)\\..*")) {
            settings.put("idempotency." + key, value);
          }
        });
    assertThat(errors(settings)).isEmpty();

    settings.remove("idempotency.redis.ssl.truststore.certificates");
    assertThat(errors(settings)).containsOnlyKeys("idempotency.redis.ssl.truststore.location");
  }

  @Override
  protected List<ConfigErrors> validate(Map<String, String> settings) {
    return ConfigErrors.of(new RedisSourceConnector(), settings);
  }

  @Override
  protected TlsEndpoint tls() {
    return broker.tls().orElseThrow();
  }

  @Override
  protected Map<String, String> settings(String host, boolean encrypted) throws IOException {
    Map<String, String> settings = ConnectorExample.read("redis-source.json").settings();
    settings.put("redis.host.and.ports", host + ":" + tls().port());
    // Nothing is sent at login then, so that what the server thinks of a client's certificate shows
    // only in use.
    settings.put("redis.client.name", "");
    settings.put("redis.ssl.enabled", Boolean.toString(encrypted));
    return settings;
  }
}
