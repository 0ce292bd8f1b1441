package com.babelqueue.connect.broker.redis;

import com.babelqueue.connect.config.Setting;
import redis.clients.jedis.Protocol.Command;
import redis.clients.jedis.args.ListDirection;

/**
 * An end of a list. A queue's tail is the end that producers push to, and consumers pop from its
 * head.
 */
public enum ListEnd {
  LEFT,
  RIGHT;

  public static final Setting<ListEnd> PUSH =
      Setting.oneOf("redis.list.push", RIGHT)
          .withHiddenDefault()
          .medium(
              "Push end",
              "The end of a list that new messages are pushed to; consumers pop from the opposite end."
                  + " Use right for RPUSH/LPOP (BabelQueue, Laravel) and left for LPUSH/RPOP"
                  + " (Celery, Sidekiq). With the wrong end, a backlog is consumed newest first."
                  + " It must be set, except with redis.laravel=true or message.format=babelqueue,"
                  + " where unset means right.");

  public ListEnd opposite() {
    return this == LEFT ? RIGHT : LEFT;
  }

  public Command push() {
    return this == LEFT ? Command.LPUSH : Command.RPUSH;
  }

  /** This end as an argument of LMOVE. */
  public ListDirection direction() {
    return this == LEFT ? ListDirection.LEFT : ListDirection.RIGHT;
  }

  /** The count with which LREM removes the one match that is nearest to this end. */
  public int nearest() {
    return this == LEFT ? 1 : -1;
  }

  /** Returns the index of the element at this distance from this end, counting from zero. */
  public int index(int distance) {
    return this == LEFT ? distance : -1 - distance;
  }
}
