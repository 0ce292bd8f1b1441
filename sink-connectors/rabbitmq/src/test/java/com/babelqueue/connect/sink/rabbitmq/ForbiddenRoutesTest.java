package com.babelqueue.connect.sink.rabbitmq;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.SendProbe;
import com.babelqueue.connect.contract.SendProbe.Kind;
import com.babelqueue.connect.contract.SystemTest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What records choose and the user may not write, among messages for what the user may. */
@SystemTest
class ForbiddenRoutesTest extends SenderFixture {
  @Test
  void onlyTheFirstRefusalCostsTheOthersTheirChannel() throws Exception {
    broker.createQueue(queue);
    channel.exchangeDeclare(queue, "fanout", true);
    channel.queueBind(queue, queue, "");
    Map<String, String> settings =
        new HashMap<>(broker.administrator().login(List.of("write ^" + queue + "$")));
    settings.put("rabbitmq.exchange", "${header.exchange}");
    settings.put("rabbitmq.exchange.allowed", "amq.*");
    open(settings);
    SendProbe first = probe("amq.fanout", 0);

    send(first);

    assertThat(outcome(first).kind()).isEqualTo(Kind.UNROUTABLE);
    assertThat(outcome(first).reason()).isEqualTo("forbidden");
    assertThat(outcome(first).detail()).contains("rabbitmq.username").contains("amq.fanout");
    assertThat(lost().isRetriable()).isTrue();
    sender.close();
    reopen();
    for (int round = 0; round < 3; round++) {
      SendProbe again = probe("amq.fanout", 1);
      SendProbe other = probe(queue, 2);
      send(again, other);
      assertThat(kinds(List.of(again, other))).containsExactly(Kind.UNROUTABLE, Kind.SENT);
    }
    assertThat(isIntact()).isTrue();
  }
}
