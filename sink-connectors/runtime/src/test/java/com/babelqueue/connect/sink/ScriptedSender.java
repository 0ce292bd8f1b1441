package com.babelqueue.connect.sink;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.BrokerException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A broker in memory that does with each message what a test told it to; without any word it takes
 * and confirms them. Messages are named by their label, see {@link Records}.
 */
final class ScriptedSender implements Sender {
  /** What the broker holds, as destination:label, in the order of arrival. */
  final List<String> holds = new ArrayList<>();

  /** The labels of every send call. */
  final List<List<String>> calls = new ArrayList<>();

  /** Handed over and without an outcome, oldest first. */
  final Deque<Send> open = new ArrayDeque<>();

  /** One reaction for each further send of a label; then it is taken and confirmed. */
  private final Map<String, Deque<Consumer<Send>>> script = new HashMap<>();

  /** Whether messages without a script stay without an outcome, not having arrived. */
  boolean mute;

  /** What becomes of messages without a script; they are taken and confirmed by default. */
  Consumer<Send> reaction = this::confirm;

  /** Messages with which the connection ends whenever they are sent. */
  final Set<String> deadly = new HashSet<>();

  /** Thrown by the next open or send, once. */
  final Deque<BrokerException> openFailures = new ArrayDeque<>();

  /** After how many further messages the connection breaks inside of a send; -1 for never. */
  int breakAfter = -1;

  /** What a send throws then. */
  BrokerException breakWith = BrokerException.outage("the connection broke", null);

  /** Sees the labels of every send call before anything happens with them. */
  Consumer<List<String>> onSend = labels -> {};

  /** What reading the answers to a send takes; null where they need not be read. */
  Runnable reading;

  private final Deque<Send> unread = new ArrayDeque<>();

  /** As the engine told it last. */
  int patience;

  int opened;
  int closed;
  boolean connected;
  Runnable whileClosing = () -> {};
  private Consumer<BrokerException> lost;

  /** The next send of a label, behind those scripted before, meets this reaction. */
  void script(String label, Consumer<Send> reaction) {
    script.computeIfAbsent(label, name -> new ArrayDeque<>()).add(reaction);
  }

  /** Whether failures say that no message has caused them. */
  boolean explainsFailures;

  boolean blames;
  boolean grouped;

  /** Null for a broker that cannot tell. */
  LossDetection losses;

  /** Whether what is open still waits in the sender, as in {@link GroupedSends}. */
  boolean openAreUnsent;

  @Override
  public void returnUnsent() {
    while (openAreUnsent && !open.isEmpty()) {
      open.remove().unsent();
    }
  }

  /** The result of each probe. */
  CompletableFuture<?> probe = CompletableFuture.completedFuture(null);

  int probes;

  @Override
  public CompletableFuture<?> probe() {
    probes++;
    return probe;
  }

  @Override
  public LossDetection lossDetection() {
    return losses;
  }

  @Override
  public boolean blamesMessage(BrokerException failure) {
    return blames;
  }

  @Override
  public boolean isInGroup(OutboundMessage message) {
    return grouped;
  }

  @Override
  public boolean mayHaveFailedByMessage() {
    return !explainsFailures;
  }

  @Override
  public void patience(int times) {
    patience = times;
  }

  @Override
  public void open(Consumer<BrokerException> listener) throws BrokerException {
    if (!openFailures.isEmpty()) {
      throw openFailures.remove();
    }
    opened++;
    connected = true;
    lost = listener;
  }

  @Override
  public void send(List<Send> sends) throws BrokerException {
    if (!connected) {
      throw new IllegalStateException("send without a connection");
    }
    List<String> labels = sends.stream().map(ScriptedSender::label).toList();
    onSend.accept(labels);
    calls.add(labels);
    if (reading == null) {
      answer(sends);
    } else {
      assertThat(unread).as("unread before another send").isEmpty();
      unread.addAll(sends);
    }
  }

  @Override
  public boolean hasUnreadAnswers() {
    return !unread.isEmpty();
  }

  @Override
  public void readAnswers() throws BrokerException {
    List<Send> sends = List.copyOf(unread);
    unread.clear();
    reading.run();
    answer(sends);
  }

  private void answer(List<Send> sends) throws BrokerException {
    for (Send send : sends) {
      if (breakAfter == 0 || deadly.contains(label(send))) {
        breakAfter = -1;
        throw breakWith;
      }
      breakAfter -= breakAfter > 0 ? 1 : 0;
      react(send);
    }
  }

  private void react(Send send) {
    Deque<Consumer<Send>> reactions = script.get(label(send));
    if (reactions != null && !reactions.isEmpty()) {
      reactions.remove().accept(send);
    } else if (mute) {
      open.add(send);
    } else {
      reaction.accept(send);
    }
  }

  /** The message arrives, and the broker says so. */
  void confirm(Send send) {
    arrive(send);
    send.sent();
  }

  /** The message arrives, without a word. */
  void arrive(Send send) {
    holds.add(send.message().destination() + ":" + label(send));
  }

  /** All that is open arrives and is confirmed. */
  void confirmOpen() {
    while (!open.isEmpty()) {
      confirm(open.remove());
    }
  }

  /** The connection breaks outside of any call. */
  void breakDown() {
    lost.accept(BrokerException.outage("the connection broke", null));
  }

  @Override
  public void close() {
    whileClosing.run();
    unread.clear();
    closed++;
    connected = false;
  }

  static String label(Send send) {
    OutboundMessage message = send.message();
    return message.envelope() == null
        ? new String(message.body(), StandardCharsets.UTF_8)
        : message.envelope().id();
  }
}
