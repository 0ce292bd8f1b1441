package com.babelqueue.connect.broker.validation;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.definition.ConfigErrors;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.rules.ConverterRules;
import com.babelqueue.connect.broker.rules.DemandRules;
import com.babelqueue.connect.broker.rules.Finding;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.Config;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MissingLinesTest {
  private static final Pattern LINE = Pattern.compile("\"([\\w.]+)\": \"([^\"]*)\"");

  /** Reads a connector's class, and then its settings; {@code t} is its one transform. */
  private static Map<String, String> connector(String words) {
    Map<String, String> settings = new HashMap<>(Map.of("name", "my orders"));
    for (String word : ("connector.class=" + words).split(" +", -1)) {
      String[] entry = word.replaceFirst("^t=", "t.type=").split("=", 2);
      if (entry[0].startsWith("t.")) {
        settings.put("transforms", "t");
      }
      settings.put(entry[0].replaceFirst("^t\\.", "transforms.t."), entry[1]);
    }
    return settings;
  }

  private static List<String> errors(
      Map<String, String> props, BooleanSupplier sessions, Finding... others) {
    ConnectorSettings settings = new ConnectorSettings(props);
    List<Finding> found = new ArrayList<>(List.of(others));
    found.addAll(
        settings.isSource() ? ConverterRules.source(settings) : ConverterRules.sink(settings));
    found.addAll(DemandRules.of(settings));
    Config checked = new Config(new ArrayList<>());
    Finding.refuse(found, new ConfigErrors(checked));
    MissingLines.offer(checked, settings, sessions);
    return checked.configValues().stream()
        .flatMap(value -> value.errorMessages().stream())
        .toList();
  }

  private static List<String> errors(String words) {
    return errors(connector(words), () -> false);
  }

  private static Map<String, String> lines(List<String> errors) {
    Map<String, String> lines = new HashMap<>();
    LINE.matcher(errors.toString())
        .results()
        .forEach(line -> assertThat(lines.put(line.group(1), line.group(2))).isNull());
    return lines;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          SqsSource | topic.creation.default.replication.factor | -1
          SqsSource topic.creation.default.partitions=3 | topic.creation.default.partitions |
          SqsSource exactly.once.support=required | transaction.boundary | connector
          RabbitMqSource exactly.once.support=required message.format=babelqueue value.converter=ByteArrayConverter | transaction.boundary | connector
          SqsSource t=ToStruct value.converter=ProtobufConverter | value.converter.optional.for.nullables | true
          RedisSource redis.queue.type=stream | redis.stream.group | my orders
          RabbitMqSource | kafka.key |
          RabbitMqSource t=InsertHeader | header.converter | .*StringConverter
          RabbitMqSource headers.format=text | header.converter | .*StringConverter
          RabbitMqSource message.format=auto t=ProjectHeaders | header.converter | .*StringConverter
          RabbitMqSource message.format=auto t=ProjectHeaders t.header.type=bytes | header.converter | .*ByteArrayConverter
          RabbitMqSource kafka.key=id t=ParseJson | value.converter |
          RabbitMqSink topics=a,b | errors.deadletterqueue.topic.name | a.sink.dlq
          RabbitMqSink topics=a errors.deadletterqueue.topic.name=mine | errors.tolerance | all
          RabbitMqSink topics=a,a.sink.dlq | errors.tolerance |
          RabbitMqSink topics.regex=a.* | errors.deadletterqueue.topic.name | my.orders.sink.dlq
          RabbitMqSink topics.regex=.*orders.* | errors.tolerance |
          RabbitMqSink topics.regex=( | errors.tolerance |
          RabbitMqSink topics=a errors.tolerance=none | errors.deadletterqueue.topic.name |
          SqsSink topics=a sqs.queue=a.fifo | sqs.message.group.id | ..key.
          SqsSink topics=a sqs.queue=a.fifo message.group=g | sqs.message.group.id |
          SqsSink topics=a sqs.queue=a | sqs.message.group.id |
          ServiceBusSink topics=a | servicebus.session.id |
          ReinjectSink topics=a.dlq mode=redrive message.format=raw | errors.tolerance |
          """)
  void offersLinesWithWhichTheNextValidationPasses(String words, String key, String value) {
    Map<String, String> lines = lines(errors(words));

    assertThat(lines.getOrDefault(key, "")).matches(value == null ? "" : value);
    Map<String, String> next = connector(words);
    next.putAll(lines);
    assertThat(errors(next, () -> false)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "SqsSource sqs.queues=a.fifo, kafka.key",
    "SqsSource sqs.queues=a.fifo value.converter=ByteArrayConverter, kafka.key",
    "PulsarSource kafka.key=none, pulsar.subscription.name",
    "PulsarSource pulsar.subscription.name=s, kafka.key",
    "ArtemisSource, kafka.key",
    "RedisSource, redis.list.push",
    "RedisSink topics=a redis.list.push=left, redis.frame.enabled",
    "RabbitMqSource exactly.once.support=required, identical.messages",
    "ReinjectSink topics=a.dlq mode=redrive, message.format"
  })
  void listsAChoiceWithoutFillingItIn(String words, String key) {
    assertThat(errors(words).getFirst()).contains("\"key.converter\"").endsWith(key + ".");
    assertThat(lines(errors(words))).doesNotContainKey(key);
  }

  @Test
  void listsAllChoicesOfAListAtOnce() {
    assertThat(errors("RedisSink topics=a").toString())
        .contains("Choose redis.list.push: ", "Choose redis.frame.enabled: ")
        .contains("choose their values: redis.list.push, redis.frame.enabled.");
  }

  @ParameterizedTest
  @CsvSource({
    "RabbitMqSource oversize.policy=reject, rabbitmq.dead.letters.by.policy=true",
    "ArtemisSource t=MaskField$Value, artemis.dead.letter.address.exists=true"
  })
  void announcesWhatRejectMayNeed(String words, String line) {
    assertThat(errors(words).toString()).contains(line);
  }

  @ParameterizedTest
  @CsvSource({
    "SqsSource, producer.override.linger.ms",
    "SqsSink, consumer.override.isolation.level"
  })
  void marksClientOverridesAsOptional(String words, String key) {
    String[] parts = errors(words).getFirst().split("Optional", -1);

    assertThat(parts[0]).doesNotContain(".override.");
    assertThat(parts[1]).contains(key).doesNotContain("converter");
  }

  @Test
  void offersWhatSessionsNeedAndDemandsTheirKey() {
    List<String> ofSource = errors(connector("ServiceBusSource"), () -> true);

    assertThat(lines(ofSource))
        .containsEntry("servicebus.sessions.enabled", "true")
        .doesNotContainKey("kafka.key");
    assertThat(ofSource).anyMatch(error -> error.startsWith("kafka.key must be set"));
    assertThat(lines(errors(connector("ServiceBusSink topics=a"), () -> true)))
        .containsEntry("servicebus.session.id", "${key}");
    assertThat(errors("ServiceBusSink topics=a").getFirst())
        .contains("servicebus.session.id=${key}");
  }

  @Test
  void addsNothingToValidSettingsOrToAnotherErrorAndAsksNoBrokerThen() {
    BooleanSupplier never =
        () -> {
          throw new AssertionError("asked the broker");
        };
    Map<String, String> valid = connector("ServiceBusSource value.converter=ByteArrayConverter");
    Finding other = Finding.refusal("servicebus.namespace", "servicebus.namespace is wrong", "");

    assertThat(errors(valid, never)).isEmpty();
    assertThat(errors(valid, never, other)).containsExactly(other.line());
    assertThat(lines(errors(connector("ServiceBusSource"), never, other))).isNotEmpty();
  }
}
