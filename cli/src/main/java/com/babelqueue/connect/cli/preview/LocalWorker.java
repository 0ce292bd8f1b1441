package com.babelqueue.connect.cli.preview;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.kafka.WorkerVersion;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.broker.questions.Preview;
import com.babelqueue.connect.cli.connector.ConnectorState;
import com.babelqueue.connect.cli.console.CommandFailure;
import com.babelqueue.connect.cli.offline.OfflineConnector;
import com.babelqueue.connect.cli.offline.PluginPath;
import com.babelqueue.connect.cli.offline.RecordStopped;
import com.babelqueue.connect.envelope.DeadLetterHeaders;
import com.babelqueue.connect.envelope.HeaderText;
import com.babelqueue.connect.envelope.PutAsideHeaders;
import java.time.Instant;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.connector.Connector;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.header.ConnectHeaders;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/**
 * Runs sample messages through a connector as a worker would. A source runs its plugin, transforms
 * and converters; a sink runs them in reverse order. For one thread.
 */
final class LocalWorker {
  private static final String SOURCE = "com.babelqueue.connect.source.SourcePreview";
  private static final String SINK = "com.babelqueue.connect.sink.SinkPreview";

  private final OfflineConnector connector;
  private final ConnectorSettings settings;
  private final Consumer<String> unknown;
  private final RecordPart keys;
  private final RecordPart values;
  private final RecordPart headers;
  private final ProducerLimits limits;

  /** The index of the current sample; -1 before the first. */
  private long index = -1;

  /**
   * The outcome that overrides the plugin's when Kafka would refuse a record and fail the task;
   * else null.
   */
  private @Nullable Map<String, Object> fatal;

  /** Runs the plugin on a source's sample or a sink's record, and returns the outcome. */
  private final Function<Object, Map<String, Object>> plugin;

  /**
   * @param unknown receives notes on the preview's assumptions and limits
   * @param general additionally receives those notes that are not specific to this connector file
   */
  LocalWorker(
      OfflineConnector connector,
      ProducerLimits limits,
      Consumer<String> unknown,
      Consumer<String> general) {
    this.connector = connector;
    this.settings = connector.settings();
    this.unknown = unknown;
    this.keys = new RecordPart(connector, Keys.KEY_CONVERTER, unknown);
    this.values = new RecordPart(connector, Keys.VALUE_CONVERTER, unknown);
    this.headers = new RecordPart(connector, Keys.HEADER_CONVERTER, unknown);
    this.limits = limits;
    Class<?> type = settings.isReinjector() ? null : connector.type().orElse(null);
    Consumer<String> both = unknown.andThen(general);
    both.accept(
        "This ran %sthe transforms and converters of Kafka %s. A worker of another version may ignore settings of its transforms, which the check command finds when run against that worker."
            .formatted(
                type == null
                    ? ""
                    : type.getSimpleName() + " " + PluginPath.versionOf(type) + " with ",
                WorkerVersion.current()));
    if (type != null) {
      Function<Object, Map<String, Object>> opened = PluginPath.call(type, () -> open(type, both));
      this.plugin = given -> PluginPath.call(type, () -> opened.apply(given));
    } else if (connector.isSource()) {
      throw new CommandFailure(
          "Cannot preview the source "
              + settings.text(Keys.CLASS)
              + " because it is not a BabelQueue connector. preview supports BabelQueue's sources, and any sink.");
    } else {
      unknown.accept(
          settings.text(Keys.CLASS) + " is not run. The record that it would get is shown.");
      this.plugin = record -> passed((SinkRecord) record);
    }
    if (type != null
        && settings.has("idempotency.store")
        && !settings.is("idempotency.store", "none")) {
      unknown.accept("idempotency.store is not queried, so no sample counts as a duplicate.");
    }
  }

  @SuppressWarnings("unchecked") // Preview documents these types.
  private Function<Object, Map<String, Object>> open(Class<?> type, Consumer<String> general)
      throws ReflectiveOperationException {
    ClassLoader loader = type.getClassLoader();
    Class<?> shared =
        load(loader, connector.isSource() ? SOURCE : SINK)
            .orElseThrow(() ->
                new CommandFailure(
                    "The plugin %s %s is too old for preview. Put the plugin of this command line's release on --plugin-path."
                        .formatted(type.getSimpleName(), PluginPath.versionOf(type))));
    Object preview =
        load(loader, type.getName().replaceFirst("(Connector)?$", "Preview"))
            .filter(shared::isAssignableFrom)
            .orElse(shared)
            .getConstructor()
            .newInstance();
    Object made = type.getConstructor().newInstance();
    // If a broker-specific preview emits a note before the first sample, the note applies to every
    // connector of that class.
    Consumer<String> notes =
        note -> (index < 0 && preview.getClass() != shared ? general : unknown).accept(note);
    Function<SourceRecord, Map<String, Object>> worker = this::produce;
    return (Function<Object, Map<String, Object>>)
        (connector.isSource()
            ? shared
                .getMethod("open", Connector.class, Map.class, Function.class, Consumer.class)
                .invoke(preview, made, settings.asMap(), worker, notes)
            : shared
                .getMethod("open", Connector.class, Map.class, Consumer.class)
                .invoke(preview, made, settings.asMap(), notes));
  }

  private static Optional<Class<?>> load(ClassLoader loader, String name) {
    try {
      return Optional.of(loader.loadClass(name));
    } catch (ClassNotFoundException e) {
      return Optional.empty();
    }
  }

  /**
   * @param index the sample's index, from 0
   * @throws IllegalArgumentException if this connector could never get such a sample
   */
  Map<String, Object> outcome(Sample sample, long index) {
    this.index = index;
    Map<String, Object> outcome = new LinkedHashMap<>(run(sample));
    List<Object> dropped = connector.transforms().droppedMembers();
    if (!dropped.isEmpty()) {
      outcome.put("dropped_members", dropped.toArray());
    }
    return outcome;
  }

  private Map<String, Object> run(Sample sample) {
    if (connector.isSource()) {
      fatal = null;
      Map<String, Object> outcome = plugin.apply(sample.asMap());
      return Objects.requireNonNullElse(fatal, outcome);
    }
    try {
      Map<String, Object> outcome = plugin.apply(connector.transforms().apply(consume(sample)));
      return "refused".equals(outcome.get(Preview.OUTCOME))
          ? tolerated(outcome, settings.is("errors.log.enable", "true"))
          : outcome;
    } catch (RecordStopped e) {
      return e.getCause() == null ? e.outcome() : tolerated(e.outcome(), true);
    }
  }

  /**
   * Applies Connect's error handling to a sink's errant record.
   *
   * @param maySkip false if the plugin refused the record and errors.log.enable is off; without a
   *     dead-letter topic, the task then has no error reporter (CONNECT-9)
   */
  private Map<String, Object> tolerated(Map<String, Object> failure, boolean maySkip) {
    boolean kept = settings.toleratesErrors() && settings.has(Keys.ERRORS_TOPIC);
    failure.put(
        Preview.OUTCOME,
        kept ? "dead_letter" : settings.toleratesErrors() && maySkip ? "skipped" : "failed");
    Preview.put(failure, "topic", kept ? settings.text(Keys.ERRORS_TOPIC) : null);
    return failure;
  }

  private Map<String, Object> produce(SourceRecord polled) {
    try {
      SourceRecord record = transform(polled);
      // Reads headers, key and value in the same order as Connect, since the source infers from
      // those reads how far Connect has processed a record (CONNECT-28).
      List<Map.Entry<String, @Nullable Object>> written = new ArrayList<>();
      String generated = null;
      for (Header header : record.headers()) {
        boolean isGenerated =
            header.key().equals(DeadLetterHeaders.ID) && PutAsideHeaders.areOf(record);
        generated = isGenerated ? HeaderText.of(header.value()) : generated;
        Object value = headers.write(record.topic(), header.key(), header.schema(), header.value());
        written.add(
            new AbstractMap.SimpleEntry<>(
                header.key(), withoutId(value, isGenerated ? generated : null)));
      }
      Object key =
          withoutId(keys.write(record.topic(), null, record.keySchema(), record.key()), generated);
      Object value = values.write(record.topic(), null, record.valueSchema(), record.value());
      Map<String, @Nullable Object> described = describe(record, key, written, value);
      return limits
          .refusal(record.topic(), key, written, value)
          .map(why -> refused(record.topic(), why))
          .orElse(Map.of("transformed", record, "record", described));
    } catch (RecordStopped e) {
      return e.outcome();
    }
  }

  private SourceRecord transform(SourceRecord polled) throws RecordStopped {
    Runnable offsetRead =
        () ->
            unknown.accept(
                "An id that a transform derives from a source's offset is made up. A worker derives a different id.");
    return PositionedRecord.unwrap(
        connector
            .transforms()
            .<SourceRecord>apply(new PositionedRecord(polled, index, offsetRead)));
  }

  private Map<String, Object> refused(String topic, String why) {
    Map<String, Object> failure = Preview.outcome("failed", null, null);
    failure.put("error", why);
    if (fatal == null && limits.isFatal(topic)) {
      fatal = new LinkedHashMap<>(failure);
    }
    return failure;
  }

  /**
   * Replaces a dead letter's random id, generated for compacted topics, with a fixed id, so that
   * previews are reproducible.
   */
  private static @Nullable Object withoutId(@Nullable Object written, @Nullable String id) {
    return id != null && written instanceof byte[] bytes
        ? new String(bytes, ISO_8859_1).replace(id, Preview.ID).getBytes(ISO_8859_1)
        : written;
  }

  private static Map<String, @Nullable Object> describe(
      ConnectRecord<?> record,
      @Nullable Object key,
      List<Map.Entry<String, @Nullable Object>> headers,
      @Nullable Object value) {
    Long time = record.timestamp();
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put("topic", record.topic());
    if (record instanceof SourceRecord && record.kafkaPartition() != null) {
      fields.put("partition", record.kafkaPartition());
    }
    fields.put("timestamp", time == null ? null : Instant.ofEpochMilli(time).toString());
    fields.put("key", key);
    fields.put("headers", headers);
    fields.put("value", value);
    return fields;
  }

  private SinkRecord consume(Sample sample) throws RecordStopped {
    List<String> topics = settings.list(Keys.TOPICS);
    String topic = sample.queue();
    if (topic == null && topics.isEmpty()) {
      throw new IllegalArgumentException(
          "the sink does not list its topics, so name the sample's topic with --topic");
    } else if (topic == null) {
      topic = topics.get(0);
    } else if (ConnectorState.ofFile(settings.asMap()).topicsRead(Set.of(topic)).isEmpty()) {
      unknown.accept(
          (topics.isEmpty() ? "topics.regex does not match " : "topics does not name ")
              + topic
              + ", so this sink may never get that topic's records.");
    }
    SchemaAndValue key = keys.read(topic, null, sample.key());
    SchemaAndValue value = values.read(topic, null, sample.body());
    Map<String, @Nullable Object> all = new LinkedHashMap<>();
    sample
        .properties()
        .forEach((name, text) ->
            all.put(Objects.requireNonNull(MessageProperty.withKey(name)).header(), text));
    all.putAll(sample.headers());
    ConnectHeaders converted = new ConnectHeaders();
    for (Map.Entry<String, @Nullable Object> header : all.entrySet()) {
      Object given = header.getValue();
      byte[] bytes =
          given instanceof byte[] own
              ? own
              : given == null ? null : given.toString().getBytes(UTF_8);
      converted.add(header.getKey(), headers.read(topic, header.getKey(), bytes));
    }
    Sample.Position at = sample.position();
    long offset = Objects.requireNonNullElse(at.offset(), index);
    // The constructor that takes a timestamp needs a type from outside Kafka's public packages.
    return new SinkRecord(topic, at.partition(), null, null, null, null, offset)
        .newRecord(
            topic,
            at.partition(),
            key.schema(),
            key.value(),
            value.schema(),
            value.value(),
            at.timestamp(),
            converted);
  }

  private static Map<String, Object> passed(SinkRecord record) {
    List<Map.Entry<String, @Nullable Object>> all = new ArrayList<>();
    record
        .headers()
        .forEach(header ->
            all.add(
                new AbstractMap.SimpleEntry<>(
                    header.key(), RecordPart.typed(header.schema(), header.value()))));
    Map<String, Object> outcome = Preview.outcome("passed", null, null);
    outcome.put(
        "records",
        List.of(
            describe(
                record,
                RecordPart.typed(record.keySchema(), record.key()),
                all,
                RecordPart.typed(record.valueSchema(), record.value()))));
    return outcome;
  }
}
