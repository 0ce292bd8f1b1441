package com.babelqueue.connect.bareloop.redis;

import com.babelqueue.connect.bareloop.BareLoops;
import com.babelqueue.connect.bareloop.BareRecords;
import com.babelqueue.connect.bareloop.BareTopic;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Response;
import redis.clients.jedis.args.ListDirection;

/** LMOVE and LREM in one pipeline per turn, whose first move blocks; pipelined RPUSH. */
public final class RedisLoops implements BareLoops {
  /** How many moves a turn makes after one that emptied the list. */
  private static final int FEW = 8;

  private Jedis client;
  private int underWay;

  @Override
  public TestBroker broker() {
    return RedisTestBroker.start();
  }

  @Override
  public void connect(Map<String, String> connection, int underWay) {
    client = new Jedis(HostAndPort.from(connection.get("redis.host.and.ports")));
    this.underWay = underWay;
  }

  @Override
  public void source(String queue, int count, BareTopic topic) throws InterruptedException {
    byte[] ready = queue.getBytes(StandardCharsets.UTF_8);
    byte[] processing = (queue + ":processing").getBytes(StandardCharsets.UTF_8);
    BlockingQueue<byte[]> acknowledged = new LinkedBlockingQueue<>();
    int taken = 0;
    int settled = 0;
    boolean backlog = true;
    while (settled < count) {
      List<byte[]> settling = new ArrayList<>();
      acknowledged.drainTo(settling);
      int inFlight = taken - settled - settling.size();
      int room = Math.min(Math.min(underWay - inFlight, backlog ? count : FEW), count - taken);
      if (settling.isEmpty() && room == 0) {
        // Nothing to ask Redis for until Kafka has answered.
        settling.add(acknowledged.take());
        acknowledged.drainTo(settling);
      }
      Pipeline pipeline = client.pipelined();
      settling.forEach(done -> pipeline.lrem(processing, 1, done));
      List<Response<byte[]>> moves = new ArrayList<>(room);
      for (int i = 0; i < room; i++) {
        moves.add(
            i == 0
                ? pipeline.blmove(ready, processing, ListDirection.LEFT, ListDirection.RIGHT, 1)
                : pipeline.lmove(ready, processing, ListDirection.LEFT, ListDirection.RIGHT));
      }
      pipeline.sync();
      settled += settling.size();

      for (Response<byte[]> move : moves) {
        byte[] body = move.get();
        backlog = body != null;
        if (backlog) {
          taken++;
          topic.send(body, () -> acknowledged.add(body));
        }
      }
    }
  }

  @Override
  public void sink(String queue, int count, BareRecords records) throws InterruptedException {
    byte[] list = queue.getBytes(StandardCharsets.UTF_8);
    int sent = 0;
    boolean backlog = false;
    Pipeline pipeline = client.pipelined();
    while (sent < count) {
      List<byte[]> bodies = records.poll();
      for (byte[] body : bodies) {
        pipeline.rpush(list, body);
        if (++sent % underWay == 0) {
          pipeline.sync();
        }
      }
      // Each fetch of a backlog ends with one short poll too.
      boolean full = bodies.size() == BareRecords.FULL_POLL;
      if (!full && !backlog) {
        pipeline.sync();
      }
      backlog = full;
    }
    pipeline.sync();
  }

  @Override
  public void close() {
    client.close();
  }
}
