package com.babelqueue.connect.source;

import com.babelqueue.connect.broker.BrokerBinding;
import com.babelqueue.connect.broker.message.MessageHead;
import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.message.MetadataHeaders;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.questions.Preview;
import com.babelqueue.connect.config.WildcardPattern;
import com.babelqueue.connect.source.assignment.QueuePatterns;
import com.babelqueue.connect.source.mapping.RecordMapper;
import java.time.Clock;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.connect.connector.Connector;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/**
 * Implements the CLI's {@code preview} inside the plugin: turns a sample into a delivery and maps
 * it as a task does, without any I/O. The command line calls {@link #open} by reflection, so its
 * signature must not change (see {@link Preview}). For a connector named XConnector, the command
 * line uses the subclass XPreview if there is one. Not thread-safe.
 */
public class SourcePreview {

  /**
   * Fills a delivery as the broker's receiver would.
   *
   * @throws IllegalArgumentException if the broker cannot carry the sample
   */
  protected void read(SourceConfig config, SampleMessage sample, DeliveryBuilder reading) {
    sample.into(reading);
  }

  /** Returns a sentence that tells the user what the preview cannot know without the broker. */
  protected String unknown() {
    return "This plugin does not say how its broker delivers a message, so the sample is mapped as it is, without the broker's metadata and version field.";
  }

  /**
   * Returns a function that previews one sample.
   *
   * @param worker transforms and converts a record, see {@link PreviewedDelivery}
   * @param unknown receives a sentence for each thing that a preview cannot know
   */
  public final Function<Map<String, Object>, Map<String, Object>> open(
      Connector connector,
      Map<String, String> settings,
      Function<SourceRecord, Map<String, Object>> worker,
      Consumer<String> unknown)
      throws ReflectiveOperationException {
    BridgeSourceConnector source = (BridgeSourceConnector) connector;
    QueuePatterns patterns = QueuePatterns.of(settings, source.listing());
    SourceConfig config = source.configure(patterns.withExamples(settings));
    BrokerBinding binding =
        ((BridgeSourceTask) source.taskClass().getConstructor().newInstance()).binding(config);
    RecordMapper mapper =
        new RecordMapper(
            config, binding, null, Clock.systemUTC(), Clock.fixed(Preview.TIME, ZoneOffset.UTC));
    unknown.accept(unknown());
    return sample -> {
      String queue = queue((String) sample.get("queue"), config, patterns, unknown);
      return new PreviewedDelivery(delivery(config, binding, queue, sample), config, mapper, worker)
          .outcome();
    };
  }

  private static String queue(
      @Nullable String given,
      SourceConfig config,
      QueuePatterns patterns,
      Consumer<String> unknown) {
    boolean regex = config.queuesSetting().endsWith(".pattern");
    if (given == null) {
      if (regex || (patterns.any() && patterns.names().isEmpty())) {
        throw new IllegalArgumentException(
            config.queuesSetting() + " is a pattern, so name the sample's queue with --queue");
      }
      return config.deliveryQueues().get(0);
    }
    if (config.queues().contains(given) && !regex) {
      return config.deliveryQueues().get(config.queues().indexOf(given));
    }
    if (!regex
        && !config.deliveryQueues().contains(given)
        && patterns.patterns().stream()
            .noneMatch(pattern -> new WildcardPattern(pattern).matches(given))) {
      unknown.accept(
          config.queuesSetting()
              + " does not name the queue "
              + given
              + ", so this source may never get that queue's messages.");
    }
    return given;
  }

  private Delivery delivery(
      SourceConfig config, BrokerBinding binding, String queue, Map<String, Object> sample) {
    String key = (String) sample.get("key");
    MessageProperties.Builder properties = MessageProperties.builder();
    MessageHead grouped =
        new MessageHead(
            MessageProperties.builder().set(MessageProperty.GROUP, key).build(), List.of());
    binding.fields().write(grouped).properties().forEach(properties::set);
    entries(sample, "properties")
        .forEach((name, text) -> {
          MessageProperty property = MessageProperty.withKey((String) name);
          if (property == null) {
            throw new IllegalArgumentException("this plugin does not know the property " + name);
          }
          properties.set(property, property.parse((String) text));
        });
    // A property for which the broker has no field travels in a header, as a sink writes it.
    MessageHead head = binding.fields().write(new MessageHead(properties.build(), List.of()));
    List<NativeHeader> headers = new ArrayList<>(head.headers());
    Map<String, NativeHeader> metadata = new LinkedHashMap<>();
    entries(sample, "headers")
        .forEach((name, value) -> {
          NativeHeader header = new NativeHeader((String) name, value);
          if (MetadataHeaders.NAMES.contains(header.name())) {
            metadata.put(header.name(), header);
          } else {
            headers.add(header);
          }
        });
    headers.sort(Comparator.comparing(NativeHeader::name));
    DeliveryBuilder reading = new DeliveryBuilder(queue, sample, 0);
    read(
        config,
        new SampleMessage(queue, (byte[]) sample.get("body"), key, head.properties(), headers),
        reading);
    if (config.hasLogs()) {
      reading.position(0);
    }
    if (reading.body.length > config.largestMessage()) {
      reading.tooLarge(reading.body.length);
    }
    if (sample.get("key_bytes") instanceof byte[] bytes) {
      reading.groupBytes(bytes);
    }
    for (String name : MetadataHeaders.IDS) {
      if (metadata.containsKey(name)) {
        reading.messageId(String.valueOf(metadata.get(name).value()));
      }
    }
    List<NativeHeader> all = new ArrayList<>(reading.metadata);
    all.replaceAll(own -> Objects.requireNonNullElse(metadata.remove(own.name()), own));
    all.addAll(metadata.values());
    return reading.metadata(all).build();
  }

  private static Map<?, ?> entries(Map<String, Object> sample, String name) {
    return (Map<?, ?>) sample.getOrDefault(name, Map.of());
  }
}
