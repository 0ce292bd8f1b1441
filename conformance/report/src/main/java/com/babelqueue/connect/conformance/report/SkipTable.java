package com.babelqueue.connect.conformance.report;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The table that ends a build: which tests did not run, and why. */
final class SkipTable {

  private static final String ROW = "[not run] %5s  %-60s  %s%n";
  private static final int CLASSES_SHOWN = 2;

  /** One row is enough for these: the conformance report says where each case runs. */
  private static final String ELSEWHERE = " is not covered here: ";

  /** A reason that has a remedy ends with it. */
  private static final Pattern REMEDY = Pattern.compile("\\brun (\\S+/\\S+)$");

  private SkipTable() {}

  /** The lines that end a build: how many tests did not run, and the commands that change that. */
  static String remedies(List<TestResult> skips, Path list) {
    Map<String, List<TestResult>> byCommand = new TreeMap<>();
    for (TestResult skip : skips) {
      Matcher remedy = REMEDY.matcher(skip.reason());
      if (remedy.find()) {
        byCommand.computeIfAbsent(remedy.group(1), _ -> new ArrayList<>()).add(skip);
      }
    }
    StringBuilder lines =
        new StringBuilder("%d tests did not run; %s says why.%n".formatted(skips.size(), list));
    byCommand.forEach((command, tests) ->
        lines.append("%5d of them %s: %s%n".formatted(tests.size(), needs(tests), command)));
    return lines.toString();
  }

  private static String needs(List<TestResult> tests) {
    List<String> missing =
        tests.stream()
            .map(TestResult::reason)
            .map(reason -> reason.replaceFirst("[;:] run \\S+$", ""))
            .distinct()
            .sorted()
            .toList();
    return "(" + String.join(", ", missing) + ") run after";
  }

  /** Prints a row for each reason, and writes a row for each test into the file. */
  static void write(List<TestResult> skips, Path file, PrintStream console) throws IOException {
    Map<String, List<TestResult>> byReason =
        skips.stream().collect(groupingBy(SkipTable::summary, TreeMap::new, toList()));
    StringBuilder all = new StringBuilder("| module | test | why |\n| --- | --- | --- |\n");
    console.printf(ROW, "tests", "why", "where");
    byReason.forEach((reason, tests) -> {
      console.printf(ROW, tests.size(), reason, classes(tests));
      for (TestResult skip : tests) {
        String test = skip.type() + "#" + skip.name();
        all.append("| %s | %s | %s |\n".formatted(skip.module(), cell(test), cell(skip.reason())));
      }
    });
    Files.writeString(file, all);
    console.printf("[not run] %5d  in all, listed in %s%n", skips.size(), file);
  }

  /**
   * The skips that no line of the list explains.
   *
   * @param list lines of a pattern for the class's name, a space, and a part of the reason
   */
  static List<String> unexplained(List<TestResult> skips, List<String> list) {
    List<String[]> expected =
        list.stream()
            .filter(line -> !line.isBlank() && !line.startsWith("#"))
            .map(line -> line.split(" +", 2))
            .toList();
    return skips.stream()
        .filter(skip ->
            expected.stream()
                .noneMatch(line -> skip.type().matches(line[0]) && skip.reason().contains(line[1])))
        .map(skip -> skip.type() + "#" + skip.name() + ": " + skip.reason())
        .toList();
  }

  private static String summary(TestResult skip) {
    return skip.reason().contains(ELSEWHERE)
        ? "conformance cases that another module runs"
        : skip.reason();
  }

  private static String classes(List<TestResult> tests) {
    List<String> classes = tests.stream().map(TestResult::type).distinct().sorted().toList();
    int more = classes.size() - CLASSES_SHOWN;
    return more <= 0
        ? String.join(", ", classes)
        : String.join(", ", classes.subList(0, CLASSES_SHOWN)) + " and " + more + " more";
  }

  private static String cell(String text) {
    return text.replace("|", "\\|").replace("<", "&lt;");
  }
}
