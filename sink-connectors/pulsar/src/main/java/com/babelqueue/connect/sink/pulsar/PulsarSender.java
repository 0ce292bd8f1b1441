package com.babelqueue.connect.sink.pulsar;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.sink.Send;
import com.babelqueue.connect.sink.Sender;
import java.time.Clock;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Sends messages to Pulsar asynchronously. Each {@link #send} ends with a flush, so batches never
 * linger. Each message is confirmed separately, on the client's thread, once the cluster has stored
 * it.
 *
 * <p><b>Order.</b> Each topic has one producer (with exactly-once, one per Kafka partition), whose
 * messages Pulsar stores in sequence order. The client restores a dropped connection and resends
 * unconfirmed messages in that order. After a failure that affects more than one message, nothing
 * more is sent through that producer, and the engine resends the unconfirmed messages.
 *
 * <p><b>Failures.</b> A {@link com.babelqueue.connect.broker.pulsar.SendRefusal} concerns one
 * message or topic. Any other failure is an outage or a misconfiguration of the whole sender. That
 * includes a confirmation that takes longer than three quarters of {@code send.timeout.ms}. But
 * with a template and at-least-once delivery, an outage concerns the topic that met it, and the
 * engine decides.
 *
 * <p>See {@link Sender} for threads.
 */
final class PulsarSender implements Sender {
  private final PulsarSinkConfig config;
  private final Clock clock;

  private int timeoutFactor = 1;

  /**
   * The current session, or null while closed. Used by the task thread, and finally by the closing
   * thread.
   */
  private @Nullable SendingSession session;

  PulsarSender(PulsarSinkConfig config, Clock clock) {
    this.config = config;
    this.clock = clock;
  }

  @Override
  public void open(Consumer<BrokerException> lost) throws BrokerException {
    close();
    session = SendingSession.open(config, clock, lost, timeoutFactor);
  }

  @Override
  public void send(List<Send> sends) throws BrokerException, InterruptedException {
    Objects.requireNonNull(session).send(sends);
  }

  @Override
  public CompletableFuture<?> probe() {
    return Objects.requireNonNull(session).probe();
  }

  @Override
  public void returnUnsent() {
    Objects.requireNonNull(session).returnUnsent();
  }

  @Override
  public void patience(int times) {
    timeoutFactor = times;
  }

  /**
   * Returns true: messages that follow a failed message are retried; see {@link
   * TopicProducer#send}.
   */
  @Override
  public boolean holdsBack() {
    return true;
  }

  /**
   * Closes the producers of revoked partitions, since the next task needs the same producer names.
   */
  @Override
  public void revoked(Collection<TopicPartition> partitions) {
    if (session != null) {
      session.revoked(partitions);
    }
  }

  @Override
  public void close() {
    SendingSession current = session;
    session = null;
    if (current != null) {
      current.close();
    }
  }
}
