package com.babelqueue.connect.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

class SuiteFilterTest {
  @TempDir Path root;

  /** Only discovered, never run. */
  static class Sample {
    @Test
    void unit() {}

    @Test
    @Tag("system")
    void slowInGate() {}

    @Test
    @Tag("system")
    void slow() {}

    @Test
    @Tag("system")
    void unlisted() {}
  }

  @Test
  void eachTestRunsInExactlyOneSuite() throws IOException {
    Files.createDirectories(root.resolve("sinks/redis"));
    Files.writeString(
        Files.createDirectory(root.resolve(".ci")).resolve("suites"),
        """
        sqs    sinks/sqs
        gate   sinks/redis  SuiteFilterTest  slowInGate
        redis  sinks/redis  .*Test           slow.*
        """);

    assertThat(selected(Map.of(SuiteTable.PROPERTY, "gate")))
        .containsExactlyInAnyOrder("unit()", "slowInGate()", "unlisted()");
    assertThat(selected(Map.of(SuiteTable.PROPERTY, "redis"))).containsExactly("slow()");
    assertThat(selected(Map.of(SuiteTable.PROPERTY, "sqs"))).isEmpty();
    assertThat(selected(Map.of())).hasSize(4);
    assertThat(root.resolve("sinks/redis/target/gate-reports/" + SuiteTable.LEFT_OUT))
        .hasContent("SuiteFilterTest#slow");
  }

  private List<String> selected(Map<String, String> choice) {
    Properties properties = new Properties();
    properties.putAll(choice);
    properties.setProperty("babelqueue.root", root.toString());
    properties.setProperty("user.dir", root.resolve("sinks/redis").toString());
    TestPlan plan =
        LauncherFactory.create(
                LauncherConfig.builder().enablePostDiscoveryFilterAutoRegistration(false).build())
            .discover(
                LauncherDiscoveryRequestBuilder.request()
                    .selectors(selectClass(Sample.class))
                    .filters(new SuiteFilter(properties))
                    .build());
    return plan.getRoots().stream()
        .flatMap(engine -> plan.getDescendants(engine).stream())
        .filter(TestIdentifier::isTest)
        .map(TestIdentifier::getDisplayName)
        .toList();
  }
}
