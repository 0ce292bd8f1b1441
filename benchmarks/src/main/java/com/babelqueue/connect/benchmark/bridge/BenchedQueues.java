package com.babelqueue.connect.benchmark.bridge;

import com.babelqueue.connect.harness.TestBroker;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** The queues that runs read or write. One thread. */
final class BenchedQueues {
  private static final int CHUNK = 5_000;

  /** From this size on, a broker's limit on the bytes of a batch counts. */
  private static final int LARGE_BYTES = 1_000;

  private static final int BATCH_BYTES = 200_000;

  private final TestBroker broker;

  /** Queues that stay for the whole benchmark and are empty between runs. */
  private final List<String> standing = new ArrayList<>();

  BenchedQueues(TestBroker broker) {
    this.broker = broker;
  }

  /** Returns so many empty queues, which are made once: to make a thousand takes a while. */
  List<String> standing(int count) throws Exception {
    while (standing.size() < count) {
      String name = "standing-" + standing.size();
      broker.createQueue(name);
      standing.add(name);
    }
    return List.copyOf(standing.subList(0, count));
  }

  /** Shares messages out to queues, each message with an id of its own. */
  void fill(List<String> queues, int messages) throws Exception {
    fill(queues, messages, Envelopes::numbered);
  }

  /** The same with any body for each number. */
  void fill(List<String> queues, int messages, IntFunction<String> body) throws Exception {
    int bytes = body.apply(0).length();
    int chunk = bytes < LARGE_BYTES ? CHUNK : Math.max(1, BATCH_BYTES / bytes);
    for (int i = 0; i < queues.size(); i++) {
      int from = (int) ((long) messages * i / queues.size());
      int to = (int) ((long) messages * (i + 1) / queues.size());
      for (int next = from; next < to; next += chunk) {
        broker.send(
            queues.get(i),
            IntStream.range(next, Math.min(to, next + chunk)).mapToObj(body).toList());
      }
    }
  }

  /** Sends messages of about so many KiB, one by one, since batches have a limit too. */
  void fillLarge(String queue, int messages, int kib) throws Exception {
    String body = new String(Envelopes.large(kib), StandardCharsets.UTF_8);
    for (int sent = 0; sent < messages; sent++) {
      broker.send(queue, List.of(body));
    }
  }

  /** Waits until nothing is left, also with those who have received it. */
  void awaitSettled(List<String> queues) throws Exception {
    for (String queue : queues) {
      Watch.until("all of queue " + queue + " is settled", () -> broker.unsettled(queue) == 0);
    }
  }

  /** Fails when something came back to a queue that was settled. */
  void checkEmpty(List<String> queues) throws Exception {
    for (String queue : queues) {
      long left = broker.ready(queue);
      if (left > 0) {
        throw new IllegalStateException(left + " messages came back to queue " + queue);
      }
    }
  }
}
