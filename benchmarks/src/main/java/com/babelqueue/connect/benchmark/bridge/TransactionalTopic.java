package com.babelqueue.connect.benchmark.bridge;

import com.babelqueue.connect.bareloop.BareLoops;
import com.babelqueue.connect.bareloop.BareTopic;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.kafka.clients.producer.Producer;

/**
 * Commits one transaction for each message, or for those that came during the commit before. Any
 * thread sends; its own commits.
 */
final class TransactionalTopic implements BareTopic, AutoCloseable {
  private final BlockingQueue<Pending> pending = new LinkedBlockingQueue<>();
  private final Thread committer = new Thread(this::commitAll, "transactions");
  private final Producer<byte[], byte[]> producer;
  private final BareTopic topic;

  /** Takes a transactional producer, and what sends with it. */
  TransactionalTopic(Producer<byte[], byte[]> producer, BareTopic topic) {
    this.producer = producer;
    this.topic = topic;
    producer.initTransactions();
    committer.start();
  }

  @Override
  public void send(byte[] body, Runnable acknowledged) {
    pending.add(new Pending(() -> topic.send(body, () -> {}), acknowledged));
  }

  private void commitAll() {
    try {
      while (true) {
        List<Pending> batch = new ArrayList<>(List.of(pending.take()));
        pending.drainTo(batch);
        producer.beginTransaction();
        batch.forEach(one -> one.send().run());
        producer.commitTransaction();
        batch.forEach(one -> one.acknowledged().run());
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      BareLoops.fail(e);
    }
  }

  /** Called once the loop has settled its last message, so nothing is pending. */
  @Override
  public void close() {
    committer.interrupt();
  }

  private record Pending(Runnable send, Runnable acknowledged) {}
}
