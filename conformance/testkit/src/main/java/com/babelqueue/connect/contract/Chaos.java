package com.babelqueue.connect.contract;

import com.babelqueue.connect.harness.Administrator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * {@link Fault#CHAOS}. What happens follows from the seed; when it happens, also from the machine.
 * One test thread.
 */
final class Chaos {
  private static final double MINUTES =
      Double.parseDouble(System.getProperty("chaos.minutes", "0.25"));

  /** More without a recovery would use up the deliveries that a broker allows a message. */
  private static final int MOST_AT_ONCE = 4;

  private final Deployment deployment;
  private final Workers workers;
  private final Random random;

  Chaos(Deployment deployment, Random random) {
    this.deployment = deployment;
    this.workers = deployment.workers;
    this.random = random;
  }

  /** A run of a minute or more lasts until every kind of fault has struck. */
  void run() throws Exception {
    long end = System.nanoTime() + (long) (MINUTES * Duration.ofMinutes(1).toNanos());
    List<Administrator.Step> faults = new ArrayList<>(faults());
    int least = MINUTES < 1 ? MOST_AT_ONCE : faults.size();
    for (int struck = 0; struck < least || System.nanoTime() - end < 0; struck++) {
      if (struck % faults.size() == 0) {
        Collections.shuffle(faults, random);
      }
      if (struck % MOST_AT_ONCE == 0) {
        deployment.each(connector -> connector.link.heal());
        deployment.settle(deployment.connectors());
      }
      Load load = Load.USUAL.withLarge(struck % MOST_AT_ONCE == 0 ? 8 : 0);
      deployment.each(one -> one.link.delayAnswers(Duration.ofMillis(50 + random.nextInt(250))));
      deployment.each(connector -> connector.feed(load));
      deployment.interruptions = struck + 1;
      faults.get(struck % faults.size()).run();
    }
  }

  private List<Administrator.Step> faults() {
    return List.of(
        () -> deployment.each(one -> one.link.cutAfterBytes(random.nextInt(8_000))),
        () -> forAWhile(one -> one.link.hangUp(), one -> one.link.accept()),
        () -> forAWhile(one -> one.link.stall(), one -> one.link.unstall()),
        () ->
            forAWhile(
                one -> workers.rest().pause(one.name), one -> workers.rest().resume(one.name)),
        () -> deployment.each(one -> workers.rest().restart(one.name, true)),
        () -> deployment.stage.kafka().restart(),
        () -> {
          workers.killDownTo(1);
          workers.scaleTo(2);
        },
        () -> {
          Runnable thaw = workers.freeze();
          Deployment.each(deployment.sources, DeployedSource::wentSilent);
          Thread.sleep(random.nextInt(12_000));
          thaw.run();
        });
  }

  private void forAWhile(
      Deployment.Action<DeployedConnector> begin, Deployment.Action<DeployedConnector> end)
      throws Exception {
    deployment.each(begin);
    Thread.sleep(random.nextInt(6_000));
    deployment.each(end);
  }
}
