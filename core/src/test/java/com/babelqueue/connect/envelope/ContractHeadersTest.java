package com.babelqueue.connect.envelope;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.connect.header.ConnectHeaders;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.header.Headers;
import org.junit.jupiter.api.Test;

class ContractHeadersTest {
  @Test
  void removesManyHeadersInOnePass() {
    AtomicInteger calls = new AtomicInteger();
    Headers headers = new ConnectHeaders().addString("own", "1").addString("bq-sink", "orders");
    for (int i = 0; i < 10_000; i++) {
      Header header = new ConnectHeaders().addString("bq-" + i, "x").iterator().next();
      headers.add(
          (Header)
              Proxy.newProxyInstance(
                  Header.class.getClassLoader(),
                  new Class<?>[] {Header.class},
                  (proxy, method, arguments) -> {
                    calls.incrementAndGet();
                    return method.invoke(header, arguments);
                  }));
    }
    headers.addString("own", "2");

    ContractHeaders.removeAll(headers);

    assertThat(calls).hasValueLessThan(50_000);
    assertThat(headers).extracting(Header::value).containsExactly("1", "2", "orders");
  }
}
