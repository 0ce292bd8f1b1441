package com.babelqueue.connect.source.engine;

import static com.babelqueue.connect.source.TestSourceConfig.envelopesOnly;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.source.SourceConfig;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import javax.management.StandardMBean;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;

/** What the engine tells its receiver when it cannot go on: a stall, a pause or a held message. */
class ReceiveThrottleTest {
  private static final Duration STALL = Duration.ofSeconds(4);
  private static final Duration STEP = Duration.ofSeconds(1);

  private volatile String status = "running";

  /** Connect's metrics of a task. */
  public interface TaskMetrics {
    String getstatus();
  }

  @Test
  void suspendsOnlyOnceConnectShowsTheTaskAsPaused() throws Exception {
    MBeanServer server = ManagementFactory.getPlatformMBeanServer();
    ObjectName name =
        new ObjectName("kafka.connect:type=connector-task-metrics,connector=stalled,task=0");
    server.registerMBean(new StandardMBean(() -> status, TaskMetrics.class), name);
    try {
      EngineWalk walk = EngineWalk.over("name", "stalled");
      walk.broker.sendMany(2);
      walk.poll();

      walk.pass(STALL, STEP);
      assertThat(walk.broker.throttles).isOne();
      assertThat(walk.broker.suspends).isZero();

      status = "paused";
      walk.pass(STALL, STEP);
      assertThat(walk.broker.suspends).isOne();
    } finally {
      server.unregisterMBean(name);
    }
  }

  @Test
  void withoutJmxSuspendsOnceConnectNeitherPollsNorWaitsForKafka() throws Exception {
    EngineWalk walk = EngineWalk.over();
    walk.broker.sendMany(2);
    List<SourceRecord> records = walk.poll();

    walk.pass(STALL, STEP);
    assertThat(walk.broker.suspends).isZero();

    walk.acknowledge(records);
    walk.pass(STALL, STEP);
    assertThat(walk.broker.suspends).isOne();
  }

  @Test
  void namesHeldMessagesUntilTheirHoldEnds() throws Exception {
    EngineWalk walk = EngineWalk.over(envelopesOnly(SourceConfig.MAX_RECORD_BYTES.key(), "10000"));
    walk.broker.send("x".repeat(20_000));
    walk.broker.sendMany(2);

    walk.poll();
    assertThat(walk.broker.held).singleElement().matches(held -> held.size() >= 20_000);

    walk.pass(Hold.LONGEST, Hold.LONGEST);
    assertThat(walk.broker.held).isEmpty();
  }
}
