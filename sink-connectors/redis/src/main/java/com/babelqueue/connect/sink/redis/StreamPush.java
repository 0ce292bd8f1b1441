package com.babelqueue.connect.sink.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.redis.EntryFields;
import com.babelqueue.connect.broker.redis.StreamEntry;
import com.babelqueue.connect.sink.OutboundMessage;
import com.babelqueue.connect.sink.Send;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.Connection;
import redis.clients.jedis.Protocol.Command;

/**
 * Adds entries to a stream, with the body and headers as fields. It uses a {@link
 * StreamTransaction} if possible, and otherwise {@link OncePush}'s Lua script.
 */
final class StreamPush extends OncePush {
  /** The maximum number of headers per entry that a Lua script can pass to XADD. */
  static final int MAX_HEADERS = 3_000;

  private final String bodyField;

  /** The XADD arguments between the key and the fields. */
  private final List<byte[]> options;

  private final TransactionSupport support;

  /** The transaction that was written last, or null if the script was used. */
  private @Nullable StreamTransaction transaction;

  /** The argument count of the largest written command; zero before the write. */
  private int largestCommand;

  /**
   * @param once null without deduplication
   */
  StreamPush(
      String stream, RedisSinkConfig config, @Nullable Once once, TransactionSupport support) {
    super(stream, Command.XADD, config.offsetsKey(stream), once);
    this.support = support;
    this.bodyField = config.bodyField();
    long length = RedisSinkConfig.STREAM_MAX_LENGTH.of(config);
    this.options =
        Stream.of((length > 0 ? "MAXLEN ~ " + length + " *" : "*").split(" ", -1))
            .map(word -> word.getBytes(UTF_8))
            .toList();
  }

  /**
   * Whether a message has more than {@link #MAX_HEADERS} headers or, if it has a {@code
   * redis.layout} header, more than that many entry fields besides the first.
   */
  static boolean hasTooManyFields(OutboundMessage message, String bodyField) {
    return message.header(EntryFields.HEADER) == null
        ? message.headers().size() > MAX_HEADERS
        : fields(message, bodyField).size() > 2 * (1 + MAX_HEADERS);
  }

  static List<byte[]> fields(OutboundMessage message, String bodyField) {
    return message.isRaw()
        ? StreamEntry.fieldsOfAny(bodyField, message.body(), message.headers())
        : StreamEntry.fields(bodyField, message.body(), message.headers());
  }

  @Override
  String type() {
    return "stream";
  }

  @Override
  List<byte[]> pushed(Send send, byte[] element) {
    List<byte[]> arguments = new ArrayList<>(options);
    arguments.addAll(fields(send.message(), bodyField));
    return arguments;
  }

  @Override
  void send(Connection to) {
    StreamTransaction possible = new StreamTransaction(list(), allPushed(), support);
    transaction = support.allows(to, possible) ? possible : null;
    largestCommand = transaction == null ? arguments() : transaction.largestCommand();
    if (transaction == null) {
      super.send(to);
    } else {
      transaction.write(to);
    }
  }

  @Override
  int largestCommand() {
    return largestCommand;
  }

  @Override
  boolean read(Connection from) {
    return transaction == null ? super.read(from) : transaction.read(from);
  }
}
