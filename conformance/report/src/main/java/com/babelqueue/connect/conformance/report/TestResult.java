package com.babelqueue.connect.conformance.report;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/**
 * A test, as Surefire or Failsafe reported it.
 *
 * @param type the simple name of its class
 * @param reason why it was skipped; empty if it ran
 */
record TestResult(String module, String type, String name, String reason) {

  /** What JUnit and AssertJ put before a reason. */
  private static final String PREFIXES =
      "^(.* ==> |org\\.opentest4j\\.TestAbortedException:?"
          + "|Assumption failed:|assumption was not met due to:|\\s)+";

  boolean isSkipped() {
    return !reason.isEmpty();
  }

  /** The skipped ones of {@link #collect}. */
  static List<TestResult> skips(Path root, Instant since) throws IOException {
    return collect(root, since).stream().filter(TestResult::isSkipped).toList();
  }

  /** Those of all modules below a root, in the reports that were written since then. */
  static List<TestResult> collect(Path root, Instant since) throws IOException {
    return collect(root, since, ".xml");
  }

  /** Those of a suite, whose name {@code .ci/suite} appends to its reports and their classes. */
  static List<TestResult> ofSuite(Path root, String suite) throws IOException {
    return collect(root, Instant.MIN, "-suite-" + suite + ".xml");
  }

  private static List<TestResult> collect(Path root, Instant since, String ending)
      throws IOException {
    List<TestResult> results = new ArrayList<>();
    for (Path report : BuildFiles.find(root, "-reports", ending)) {
      if (report.getFileName().toString().startsWith("TEST-")
          && !Files.getLastModifiedTime(report).toInstant().isBefore(since)) {
        Path module = root.relativize(report.getParent().getParent().getParent());
        results.addAll(read(module.toString().replace('\\', '/'), report));
      }
    }
    return results;
  }

  /** Streamed, since a report may hold megabytes of output. */
  private static List<TestResult> read(String module, Path report) throws IOException {
    List<TestResult> results = new ArrayList<>();
    try (InputStream in = Files.newInputStream(report)) {
      XMLStreamReader xml = XMLInputFactory.newDefaultFactory().createXMLStreamReader(in);
      String type = "";
      String name = "";
      while (xml.hasNext()) {
        String element = xml.next() == XMLStreamReader.START_ELEMENT ? xml.getLocalName() : "";
        if (element.equals("testcase")) {
          type = attribute(xml, "classname").replaceAll(".*\\.|\\(suite-.*", "");
          name = attribute(xml, "name");
          results.add(new TestResult(module, type, name, ""));
        } else if (element.equals("skipped")) {
          // A condition gives a message, an assumption a stack trace.
          String message = attribute(xml, "message");
          results.set(
              results.size() - 1,
              new TestResult(
                  module, type, name, reason(message.isBlank() ? xml.getElementText() : message)));
        }
      }
    } catch (XMLStreamException e) {
      throw new IOException("The test report " + report + " is malformed; delete it", e);
    }
    return results;
  }

  private static String attribute(XMLStreamReader xml, String name) {
    return Objects.requireNonNullElse(xml.getAttributeValue(null, name), "");
  }

  private static String reason(String text) {
    String line = text.strip().lines().findFirst().orElse("").replaceFirst(PREFIXES, "").strip();
    return line.isEmpty() ? "no reason given" : line;
  }
}
