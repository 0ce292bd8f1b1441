package com.babelqueue.connect.broker.rules;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * One row of the table of brokers: what rules and the command line know of a broker without its
 * plugin. {@code SettingsReferenceContract} holds each row against the real configuration. A key
 * that the broker lacks is empty.
 *
 * @param name as in the names of its connector classes
 * @param qualifiesNames whether a URL, an ARN or a namespace may come before a queue's name
 * @param alwaysNumbers whether it numbers the messages of every queue; a stream's always are
 * @param stream the key, or key=value, with which a source reads streams
 * @param subscription the key, or key=default, by which each of several readers gets all messages
 * @param groups key=regex: the setting that shows that a source reads groups which keep their order
 * @param groupKey the key that gives a sink's messages their group or session
 * @param skipsByOffsetWith the {@code delivery.guarantee} with which its sink skips by offset
 */
public record BrokerFacts(
    String name,
    String queuesKey,
    String destinationKey,
    boolean qualifiesNames,
    boolean alwaysNumbers,
    String stream,
    String subscription,
    String groups,
    String groupKey,
    String skipsByOffsetWith,
    List<String> addressKeys) {

  /** The columns are the components above. Each key lacks its broker's prefix. */
  public static final List<BrokerFacts> ALL =
      """
      Sqs        queues queue  true  true  -                 -                            queues=.*[.]fifo             message.group.id -                endpoint,region
      RabbitMq   queues queue  false false stream.offset     -                            -                            -                -                addresses,uri
      ServiceBus queues entity false true  -                 -                            sessions.enabled=true        session.id       -                namespace,connection.string
      Pulsar     topics topic  true  true  -                 subscription.name=babelqueue subscription.type=Key_Shared -                exactly-once     service.url
      Redis      queues queue  false false queue.type=stream stream.group                 -                            -                exactly-once     host.and.ports,uri
      Artemis    queues queue  false false -                 subscription                 -                            group.id         effectively-once uri
      """
          .lines()
          .map(line -> parse(line.split(" +", -1)))
          .toList();

  public static final BrokerFacts SQS = named("sqs");
  public static final BrokerFacts RABBITMQ = named("rabbitmq");
  public static final BrokerFacts SERVICE_BUS = named("servicebus");

  private static BrokerFacts parse(String[] row) {
    UnaryOperator<String> key =
        cell -> cell.equals("-") ? "" : row[0].toLowerCase(Locale.ROOT) + "." + cell;
    return new BrokerFacts(
        row[0],
        key.apply(row[1]),
        key.apply(row[2]),
        Boolean.parseBoolean(row[3]),
        Boolean.parseBoolean(row[4]),
        key.apply(row[5]),
        key.apply(row[6]),
        key.apply(row[7]),
        key.apply(row[8]),
        row[9].equals("-") ? "" : row[9],
        Stream.of(row[10].split(",", -1)).map(key).toList());
  }

  /** The row of one of the six brokers, by its {@link #prefix}. */
  public static BrokerFacts named(String prefix) {
    return ALL.stream().filter(row -> row.prefix().equals(prefix)).findFirst().orElseThrow();
  }

  /** By the connector's class, or without one by its keys. Any other broker gets the usual keys. */
  static BrokerFacts of(ConnectorSettings settings) {
    String name = settings.text(Keys.CLASS).replaceAll(".*\\.|(Source|Sink)(Connector)?$", "");
    Set<String> keys = settings.asMap().keySet();
    for (BrokerFacts row : ALL) {
      if (name.isEmpty()
          ? keys.stream().anyMatch(key -> key.startsWith(row.prefix() + "."))
          : name.equals(row.name)) {
        return row;
      }
    }
    String prefix = name.toLowerCase(Locale.ROOT) + ".";
    String queues =
        keys.stream()
            .filter(key -> key.matches("(?!redrive)\\w+\\.queues"))
            .findFirst()
            .orElse(prefix + "queues");
    return new BrokerFacts(
        name, queues, prefix + "queue", false, false, "", "", "", "", "", List.of(prefix + "uri"));
  }

  public boolean isListed() {
    return ALL.contains(this);
  }

  /** How its settings begin, without the dot, such as {@code sqs}. */
  public String prefix() {
    return name.toLowerCase(Locale.ROOT);
  }

  /** The key that names a source's queues, or a sink's destination. */
  public String queueKey(boolean source) {
    return source ? queuesKey : destinationKey;
  }

  public boolean readsStreams(ConnectorSettings source) {
    String[] setting = stream.split("=", 2);
    return setting.length == 1 ? source.has(stream) : source.is(setting[0], setting[1]);
  }

  /** Whether the settings show that a source reads FIFO groups, sessions or keys in their order. */
  public boolean readsGroups(ConnectorSettings source) {
    String key = groups.replaceFirst("=.*", "");
    return source.list(key).stream().anyMatch(value -> showsGroups(key, value));
  }

  /** Whether a queue's name alone shows that it has groups. */
  public boolean isFifo(String queue) {
    return showsGroups(queuesKey, queue);
  }

  private boolean showsGroups(String key, String value) {
    return groups.startsWith(key + "=")
        && value.matches("(?i)" + groups.substring(key.length() + 1));
  }

  /** Whether a redelivery is recognized by its number, and so whatever its content is. */
  public boolean numbersMessages(ConnectorSettings source) {
    return alwaysNumbers || readsStreams(source);
  }

  /** Sources of one queue that differ in this each get all messages. Empty for a plain queue. */
  public String subscriptionOf(ConnectorSettings source) {
    if (!stream.isEmpty() && !readsStreams(source)) {
      return "";
    }
    String[] setting = (subscription + "=").split("=", -1);
    String fallback = stream.isEmpty() ? setting[1] : source.text("name");
    return source.has(setting[0]) ? source.text(setting[0]) : fallback;
  }

  /** Whether the sink skips a record whose offset it has sent before. */
  public boolean skipsByOffset(ConnectorSettings sink) {
    return sink.has(Keys.DELIVERY) && sink.is(Keys.DELIVERY, skipsByOffsetWith);
  }
}
