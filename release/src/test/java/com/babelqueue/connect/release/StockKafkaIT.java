package com.babelqueue.connect.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.NativeMessage;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/**
 * Does what the README says under "Install", with the archive of the release and a Kafka that knows
 * nothing of this project.
 */
class StockKafkaIT {
  private static final Duration LIMIT = Duration.ofMinutes(4);
  private static final String ORDINARY = "{\"orderId\":1}";

  static List<Path> oldestAndNewest() {
    return List.of(StockKafka.versions().getFirst(), StockKafka.newest());
  }

  static List<Path> laterVersions() {
    List<Path> versions = StockKafka.versions();
    assertThat(versions).hasSize(3);
    return versions.subList(1, 3);
  }

  /** The other modules' tests use the newest Kafka. */
  @Test
  void theOldestKafkaDelivers(@TempDir Path folder) throws Exception {
    aMessageCrossesBothWays(StockKafka.versions().getFirst(), folder);
  }

  @SystemTest
  @ParameterizedTest
  @MethodSource("laterVersions")
  void aMessageCrossesBothWays(Path kafka, @TempDir Path folder) throws Exception {
    boolean isNewest = kafka.equals(StockKafka.newest());
    Path java = StockKafka.javaFor(kafka);
    try (ReadmeBridge bridge = new ReadmeBridge();
        StockKafka stock = StockKafka.start(kafka, folder, bridge.install(folder))) {
      bridge.send(1);
      bridge.send(ORDINARY);
      bridge.post(stock, bridge.source());

      List<NativeMessage> arrived = bridge.take(2, LIMIT);
      assertThat(arrived)
          .as(stock::output)
          .extracting(NativeMessage::text)
          .containsExactlyInAnyOrder(bridge.envelope(), ORDINARY);
      assertThat(versionsOfOurPlugins(stock)).isNotEmpty().containsOnly(ReleaseFolder.VERSION);
      System.out.println("[release] crossed Kafka " + kafka.getFileName() + " on " + java);

      // Here, since another start of each Kafka would take longer than all of this.
      TransformGuards guards = new TransformGuards(stock, bridge);
      guards.assertATolerantSourceDropsOnlyWhatIsFiltered();
      guards.assertASinkDeadLettersWhatItConsumed();
      SmallTopics small = new SmallTopics(stock, bridge);
      small.assertTheExampleDelivers();
      if (isNewest) {
        small.assertALargerBatchIsAWarningAndDelivers();
      } else {
        small.assertALargerBatchIsRefused();
      }
      if (kafka.equals(StockKafka.versions().get(1))) {
        small.assertAStalledTaskNamesTheBatchSizeAndRecovers();
      }
    }
  }

  private static List<String> versionsOfOurPlugins(StockKafka stock) throws Exception {
    List<String> versions = new ArrayList<>();
    URI plugins = stock.rest().address().resolve("/connector-plugins?connectorsOnly=false");
    for (JsonNode plugin : JsonPage.read(plugins)) {
      if (plugin.path("class").asString().startsWith("com.babelqueue.")) {
        versions.add(plugin.path("version").asString());
      }
    }
    return versions;
  }
}
