package com.babelqueue.connect.quickstart;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** On this repository itself, since what counts is what a person waits for. */
class ModuleGraphTest {
  private final ModuleGraph graph = new ModuleGraph(Path.of(System.getProperty("babelqueue.root")));

  @ParameterizedTest
  @EnumSource
  void onlyWhatTheDemonstrationNeedsIsBuilt(Scenario scenario) {
    List<String> wanted = new ArrayList<>(scenario.connectors("rabbitmq"));
    wanted.addAll(List.of("conformance/brokers/rabbitmq", "quickstart"));

    Collection<String> modules = graph.withDependencies(wanted);

    assertThat(modules)
        .containsAll(wanted)
        .contains("core", "smt", "brokers/common", "brokers/rabbitmq", "conformance/testkit")
        .noneMatch(module -> module.matches(".*(sqs|pulsar|artemis|servicebus).*"))
        .noneMatch(module -> module.matches(".*(benchmarks|interop|report|architecture|suite).*"));
  }
}
