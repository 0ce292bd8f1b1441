package com.babelqueue.connect.contract;

import static com.babelqueue.connect.contract.SinkTest.IN_FLIGHT;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.TcpProxy;
import com.babelqueue.connect.harness.TestBroker;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The scenarios of {@link SinkContract} that break connections. */
final class SinkFaults {

  /** Several times what may be in flight; more makes the tests longer, not stricter. */
  private static final int PART = 3 * IN_FLIGHT;

  private final SinkContract contract;
  private final TestBroker broker;

  SinkFaults(SinkContract contract) {
    this.contract = contract;
    this.broker = contract.broker();
  }

  /**
   * However often the client tries, and whatever else logs in the worker. Where the client comes
   * back by itself there may be none.
   */
  void anOutageIsOneWarningInTheLog() throws Exception {
    contract.create("quiet");
    try (TcpProxy proxy = proxy()) {
      Map<String, String> settings = contract.settings("quiet", through(proxy));
      settings.put("reconnect.backoff.max.ms", "500");
      contract.rest().put("quiet", settings);
      feed("quiet", 0, 1);
      contract.stage().awaitCommitted("quiet", "quiet", 1);
      int known = contract.stage().worker().warnings().size();

      proxy.hangUp();
      long before = proxy.connections();
      feed("quiet", 1, 100);
      Await.until(
          "the broker is tried again and again",
          Stage.LIMIT,
          () -> proxy.connections() >= before + SourceFlow.ATTEMPTS);
      proxy.accept();
      contract.stage().awaitCommitted("quiet", "quiet", 101);

      List<String> warnings = contract.stage().worker().warnings();
      assertThat(warnings.subList(known, warnings.size()))
          .hasSizeLessThanOrEqualTo(1)
          .allMatch(line -> line.contains("lost its broker"));
    }
    contract.rest().delete("quiet");
  }

  /** The broker gets what is sent, and the sink none of its answers. */
  void noMoreIsInFlightThanTheSettingAllows() throws Exception {
    contract.create("bounded");
    Set<Integer> arrived = new LinkedHashSet<>();
    try (TcpProxy proxy = proxy()) {
      contract.rest().put("bounded", contract.settings("bounded", through(proxy)));
      int confirmed = feed("bounded", 0, 1);
      contract.stage().awaitCommitted("bounded", "bounded", confirmed);

      proxy.delayAnswers(Stage.LIMIT);
      feed("bounded", confirmed, PART);
      contract.awaitDepth("bounded", confirmed + 1);
      contract.rest().stop("bounded");
      contract.rest().awaitState("bounded", "STOPPED", 0, Stage.LIMIT);

      drain("bounded", arrived);
      assertThat(arrived).hasSizeLessThanOrEqualTo(confirmed + IN_FLIGHT);
    }
    contract.rest().delete("bounded");
  }

  void anOutageThatLetsTheTaskConnectReordersAndBlamesNothing() throws Exception {
    contract.create("partial");
    try (TcpProxy proxy = proxy()) {
      Map<String, String> settings = contract.settings("partial", through(proxy));
      settings.put("reconnect.backoff.max.ms", "200");
      contract.rest().put("partial", settings);
      proxy.cutAt("urn:babel");
      long before = proxy.connections();
      contract.stage().feed(Stage.numbered("partial", 0, 10));
      Await.until(
          "the task has reconnected often", Stage.LIMIT, () -> proxy.connections() >= before + 7);
      proxy.heal();
      contract.stage().awaitCommitted("partial", "partial", 10);
      contract.rest().delete("partial");
    }
    OrdinaryTraffic.assertExact(
        Envelopes.range(0, 10),
        contract.take("partial", (int) Math.max(10, broker.ready("partial"))).stream()
            .map(NativeMessage::text)
            .distinct()
            .toList(),
        contract.keepsOrder());
  }

  private TcpProxy proxy() {
    return TcpProxy.to(broker.address().getHostString(), broker.address().getPort());
  }

  private static InetSocketAddress through(TcpProxy proxy) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), proxy.port());
  }

  /** Numbers go on from those that were fed before. */
  private int feed(String topic, int fed, int more) throws Exception {
    contract.stage().feed(Stage.numbered(topic, fed, fed + more));
    return fed + more;
  }

  private void drain(String queue, Set<Integer> into) throws Exception {
    contract
        .take(queue, Math.toIntExact(broker.ready(queue)))
        .forEach(message -> into.add(Envelopes.number(message.body())));
  }
}
