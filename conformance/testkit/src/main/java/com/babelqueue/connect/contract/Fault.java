package com.babelqueue.connect.contract;

import java.util.stream.Stream;

/**
 * What strikes a {@link Deployment}, in this order. The orderly ones allow a source no duplicate,
 * and come first so that none of another fault can reach them.
 */
public enum Fault {
  /** The connectors start on a backlog, in which large messages follow small ones. */
  BACKLOG,
  RESTART,
  /** The connectors pause, and the sources' tasks restart meanwhile. */
  PAUSE,
  /** A setting changes, and queues move to another task. */
  RECONFIGURE,

  /** One queue of a source is missing at its start, appears, and is deleted under load. */
  QUEUE_LOST,
  /**
   * The workers restart in turn with this build's plugins, and then with those that they started
   * with. It strikes only with {@code -Dreleased=}, which names a built checkout of a release.
   */
  UPGRADE,
  /** One worker stops, then the other, and a new one starts. */
  ROLL,
  /** The worker with all tasks dies, with messages that have arrived and are not settled. */
  KILL,
  /** A worker freezes with full tasks, another takes over, and the first resumes. */
  FREEZE,
  /**
   * The links go silent without the broker's knowing, and new tasks connect beside them. Some
   * queues change their task.
   */
  HALF_OPEN,
  /** The links break in the middle of a frame, and new ones are refused for a while. */
  CUT,
  /** One of the two workers dies, and the other takes its tasks over. */
  FAILOVER,
  /** As {@link #FREEZE}, amid receive calls; the replaced tasks reconnect when they resume. */
  FREEZE_AND_CUT,
  THROTTLE,
  BROKER_RESTART,
  KAFKA_RESTART,
  /** Seeded faults overlap, with no time to recover between them. */
  CHAOS,
  /** The broker crashes, and forgets acknowledgements that it has confirmed. */
  CRASH,
  /** The tasks commit once more after that, and then the workers die too. */
  CRASH_THEN_KILL,
  CRASH_AND_KILL;

  boolean isOrderly() {
    return compareTo(ROLL) <= 0;
  }

  boolean crashesBroker() {
    return compareTo(CRASH) >= 0;
  }

  /** Kafka is not restarted under transactions: its version has KAFKA-20734. */
  public boolean strikes(boolean exactlyOnce) {
    return exactlyOnce
        ? this != KAFKA_RESTART && this != CHAOS && this != QUEUE_LOST
        : !crashesBroker();
  }

  /** How often it strikes. {@code -Dfaults=KILL,CUT,CUT} strikes only these. */
  int times() {
    boolean upgrade = System.getProperty(DeploymentContract.RELEASED) != null;
    if (this != BACKLOG && (upgrade || this == UPGRADE)) {
      return upgrade && this == UPGRADE ? 1 : 0;
    }
    String chosen = System.getProperty("faults");
    if (this != BACKLOG && chosen != null) {
      return (int)
          Stream.of(chosen.split(",", -1)).filter(one -> valueOf(one.strip()) == this).count();
    }
    if (this == RESTART) {
      return Integer.getInteger("exactlyonce.restarts", 1);
    }
    if (this == KILL) {
      return Integer.getInteger("exactlyonce.kills", 1);
    }
    return crashesBroker() ? Integer.getInteger("exactlyonce.crashes", 1) : 1;
  }
}
