package com.babelqueue.connect.source;

import com.babelqueue.connect.config.NameList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Type;

/** The common settings, plus the one key a broker has to add. */
public final class TestSourceConfig extends SourceConfig {
  static final ConfigDef DEFINITION =
      defineCommon(
          new ConfigDef()
              .define("scripted.queues", Type.LIST, List.of("q"), Importance.HIGH, "Queues.")
              .define(QueueListing.REFRESH.key(), Type.LONG, 10L, Importance.LOW, "Search.")
              .define("scripted.address", Type.STRING, "here", Importance.HIGH, "Address."));

  public TestSourceConfig(Map<String, String> props) {
    super(DEFINITION, props);
  }

  /** Settings with a topic, and pairs of key and value over them; a refusal fails the task. */
  public static Map<String, String> settings(String... pairs) {
    Map<String, String> props = new HashMap<>();
    props.put("name", "bridge");
    props.put(TOPIC.key(), "orders");
    props.put("value.converter", "org.apache.kafka.connect.converters.ByteArrayConverter");
    props.put("fatal.after.ms", "0");
    for (int i = 0; i < pairs.length; i += 2) {
      props.put(pairs[i], pairs[i + 1]);
    }
    return props;
  }

  /** Returns the pairs behind the format under which any body but an envelope is poison. */
  public static String[] envelopesOnly(String... pairs) {
    return Stream.concat(Stream.of("message.format", "babelqueue"), Stream.of(pairs))
        .toArray(String[]::new);
  }

  @Override
  public List<String> queues() {
    return NameList.of(this, "scripted.queues");
  }

  @Override
  public String namespace() {
    return getString("scripted.address");
  }

  @Override
  protected boolean readsLogs() {
    return originals().containsKey("scripted.logs");
  }

  @Override
  public boolean mayLoseAcknowledgements() {
    return !originals().containsKey("scripted.keeps.acknowledgements");
  }

  @Override
  public String queuesSetting() {
    return "scripted.queues";
  }
}
