package com.babelqueue.connect.source;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.source.assignment.QueueShares;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A task reads from its settings the queues that its connector wrote there. */
class QueueSharesTest {
  @Test
  void tasksGetNamesWithCommasWhole() {
    Map<String, String> settings =
        TestSourceConfig.settings("scripted.queues", "Paid\\, Shop,Sent\\, Shop,dir\\ ,a\\b,last");
    SourceConfig config = new TestSourceConfig(settings);

    assertThat(QueueShares.deal(config.queues(), 2, config, settings))
        .map(task -> new TestSourceConfig(task).queues())
        .containsExactly(List.of("Paid, Shop", "dir\\", "last"), List.of("Sent, Shop", "a\\b"));
  }

  @Test
  void aStoredShareKeepsANameThatEndsInABackslash() {
    Map<String, String> stored =
        TestSourceConfig.settings("task.share.scripted.queues", "a\\,b", "task.readers", "0/1,0/1");

    assertThat(new TestSourceConfig(stored).queues()).containsExactly("a\\", "b");
  }
}
