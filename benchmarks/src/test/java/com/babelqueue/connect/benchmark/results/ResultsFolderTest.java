package com.babelqueue.connect.benchmark.results;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ResultsFolderTest {
  @TempDir Path folder;

  @Test
  void aRunReplacesItsOwnRowsOfTheOneTable() throws IOException {
    ResultsFolder results = new ResultsFolder(folder);
    results.write(
        Question.SINKS, "first", List.of("first", "a=1"), List.of(result(2.0, Bound.atMost(1.5))));
    results.write(
        Question.SINKS,
        "second",
        List.of("second", "b=2"),
        List.of(result(0.95, Bound.atLeast(0.9))));
    results.write(
        Question.SINKS, "first", List.of("first", "a=1"), List.of(result(1.25, Bound.atMost(1.5))));

    String json = Files.readString(folder.resolve("benchmarks.json"));
    assertThat(json).contains("\"ratio\" : 1.25", "\"ratio\" : 0.95").doesNotContain("2.0,");
    assertThat(json).contains("-Dbenchmarks='second b=2'");
    assertThat(page())
        .contains("| 1.25× | <= 1.50 met | 510 |", "| 0.95× | >= 0.90 met | 510 |")
        .containsOnlyOnce("| Target | B/op |")
        .doesNotContain("-Dbenchmarks");
  }

  @Test
  void aMissedBoundIsShownAsMissed() throws IOException {
    new ResultsFolder(folder)
        .write(
            Question.SOURCES, "only", List.of("only"), List.of(result(0.42, Bound.atLeast(0.9))));

    assertThat(page()).contains(">= 0.90 **missed**", "A *bare loop* is");
  }

  @Test
  void thePageOpensWithThePlanAndLeavesOtherBuildsOut() throws IOException {
    Map<String, Double> more =
        Map.of(Question.CPU, 9.77, Question.P50, 0.914, Question.P99, 12.4, Question.HEAP, 47.2);
    Result plan = new Result("sqs sink", "", "", "", 18_440, 18_440, 1, null, more);
    ResultsFolder results = new ResultsFolder(folder);
    results.write(Question.OTHER_BUILD, "sqs", List.of(), List.of(result(7.77, null)));
    results.write(Question.SINKS, "sqs", List.of(), List.of(result(1, null)));
    results.write(Question.PLAN, "sqs", List.of(), List.of(plan));

    assertThat(page().lines().filter(line -> line.startsWith("|")).toList().get(2))
        .isEqualTo("| SQS sink | 18,000 | 9.8 | 0.91 | 12 | 47 |  |");
    assertThat(page()).doesNotContain("7.77");
    assertThat(folder.resolve("benchmarks.json")).content().contains("7.77");
  }

  @Test
  void aClearedPageHasNoRowsOfEarlierRuns() throws IOException {
    ResultsFolder results = new ResultsFolder(folder);
    results.write(Question.SINKS, "sqs", List.of(), List.of(result(7.77, null)));
    results.clear();
    results.write(Question.SOURCES, "sqs", List.of(), List.of(result(1.11, null)));

    assertThat(page()).contains("1.11").doesNotContain("7.77");
  }

  @Test
  void thePageNamesEachBrokersProcessorAndEachTablesRelease() throws IOException {
    Files.writeString(
        folder.resolve("benchmarks.json"),
        """
        {"%s": {"sqs": {"results": [{"subject": "sqs source", "value": 1}], "machine": {"release": "1.2.3", "commit": "0123abcd", "processor": "Z80", "cores": 2, "java": "17", "os": "Linux"}}}}
        """
            .formatted(Question.PLAN.id()));
    new ResultsFolder(folder).write(Question.PLAN, "redis", List.of(), List.of(result(1, null)));

    assertThat(page())
        .contains(
            "2 cores of Z80 with Java 17, Linux (SQS) and on ",
            " (Redis).\n",
            "Measured with 1.2.3, at commit 0123abcd and ");
  }

  private String page() throws IOException {
    return Files.readString(folder.resolve("benchmarks.md"));
  }

  private static Result result(double ratio, Bound bound) {
    return new Result(
        "a & b", "330 bytes", "scan", "ns", ratio * 100, 100, ratio, bound, Map.of("B/op", 512.0));
  }
}
