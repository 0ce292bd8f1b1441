package com.babelqueue.connect.contract;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The generated settings at the end of a broker's page in {@code docs/brokers}. Its source and its
 * sink are in different modules, so each keeps its own rows up to date and takes the other's from
 * the page. Rows that both have stand once.
 */
final class BrokerPage {

  private static final String BOTH = "source and sink";
  private static final Pattern HEADING = Pattern.compile("(.*) \\((.*)\\)");

  /** One setting under its heading. */
  record Row(String group, String text) {}

  private final String name;

  BrokerPage(String name) {
    this.name = name;
  }

  Path path() {
    return ReferencePages.path(name).getParent().resolveSibling("brokers").resolve(name + ".md");
  }

  /** What the page says of the source or the sink. */
  List<Row> rowsOf(String direction) throws IOException {
    List<Row> rows = new ArrayList<>();
    ReferencePages.rows(path())
        .forEach((heading, texts) -> {
          Matcher parts = HEADING.matcher(heading);
          if (parts.matches() && parts.group(2).contains(direction)) {
            texts.forEach(text -> rows.add(new Row(parts.group(1), text)));
          }
        });
    return rows;
  }

  /** Replaces the rows of one direction; the other's module may be doing the same. */
  void write(String broker, String direction, List<Row> rows) throws IOException {
    Files.createDirectories(path().getParent());
    Path lock =
        Path.of(System.getProperty("java.io.tmpdir"), "babelqueue-reference-" + name + ".lock");
    try (FileChannel channel =
        FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      channel.lock();
      List<Row> source = direction.equals("source") ? rows : rowsOf("source");
      List<Row> sink = direction.equals("sink") ? rows : rowsOf("sink");
      Map<String, String> sections = new LinkedHashMap<>();
      add(sections, BOTH, rows.stream().filter(source::contains).filter(sink::contains));
      add(sections, "source", source.stream().filter(row -> !sink.contains(row)));
      add(sections, "sink", sink.stream().filter(row -> !source.contains(row)));
      String guide = ReferencePages.text(path()).split("(?m)^## Settings\\R<!--", -1)[0].strip();
      String settings =
          SettingsReference.page(
              "Settings",
              "The connectors also have the common [source](../reference/source.md) or [sink](../reference/sink.md) settings. In the tables, the most important settings are bold.",
              sections);
      Files.writeString(
          path(),
          (guide.isEmpty() ? "# " + broker : guide) + "\n\n" + settings.replaceAll("(?m)^#", "##"));
    }
  }

  private static void add(Map<String, String> sections, String directions, Stream<Row> rows) {
    rows.collect(
            Collectors.groupingBy(
                Row::group, LinkedHashMap::new, Collectors.mapping(Row::text, Collectors.toList())))
        .forEach((group, texts) ->
            sections.put(group + " (" + directions + ")", SettingsReference.table(texts)));
  }
}
