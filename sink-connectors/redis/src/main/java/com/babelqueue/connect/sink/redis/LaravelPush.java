package com.babelqueue.connect.sink.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.redis.LaravelQueue;
import com.babelqueue.connect.broker.redis.ListEnd;
import com.babelqueue.connect.envelope.Envelope;
import com.babelqueue.connect.envelope.EnvelopeScanner;
import com.babelqueue.connect.sink.OutboundMessage;
import com.babelqueue.connect.sink.Send;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.Connection;

/** Adds jobs to a Laravel queue, immediately or after their delay (RED-9). */
final class LaravelPush extends ListPush {

  private static final EnvelopeScanner SCANNER = new EnvelopeScanner();

  private final List<byte[]> jobs = new ArrayList<>();

  LaravelPush(String queue) {
    super(queue, ListEnd.RIGHT.push());
  }

  /** Refuses a queue whose keys a sharded server puts into different slots. */
  static void requireOneSlot(Connection connection, String queue) throws BrokerException {
    Optional<String> problem = LaravelQueue.problemOnServer(connection, queue);
    if (problem.isPresent()) {
      throw BrokerException.misconfigured(RedisSinkConfig.QUEUE.key(), problem.get(), null);
    }
  }

  /**
   * Returns the job to push: a Laravel job or an envelope. The member {@code attempts} is added if
   * it is missing, as in jobs of Laravel's SQS driver. Without that member, a Laravel worker fails
   * to increment it after popping the job, and loses the job.
   *
   * @return null if the body is not a JSON object with a job name
   */
  static byte @Nullable [] job(OutboundMessage message) {
    Envelope envelope = message.envelope();
    if (envelope != null) {
      return envelope.edit().attempts(message.attempts()).toBytes();
    }
    Envelope plain = SCANNER.scan(message.body());
    return plain.urn() == null ? null : plain.edit().attempts(plain.attempts()).toBytes();
  }

  @Override
  void add(Send send, byte[] element) throws BrokerException, InterruptedException {
    super.add(send, element);
    Duration delay = send.message().delay();
    jobs.add(Long.toString(delay == null ? 0 : Math.max(0, delay.toMillis())).getBytes(UTF_8));
    jobs.add(element);
  }

  @Override
  int arguments() {
    return jobs.size();
  }

  @Override
  int argumentsOf(Send send, byte[] element) {
    return 2;
  }

  @Override
  CommandArguments command() {
    return LaravelQueue.push(list(), jobs);
  }
}
