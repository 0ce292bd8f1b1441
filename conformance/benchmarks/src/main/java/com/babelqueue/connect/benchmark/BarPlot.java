package com.babelqueue.connect.benchmark;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Locale;

/** A plot of ratios as bars, with a mark where each is to be; stands alone as an SVG file. */
final class BarPlot {
  private static final int ROW = 26;
  private static final int TOP = 40;
  private static final int LABELS = 430;
  private static final int BARS = 480;
  private static final int WIDTH = LABELS + BARS + 90;

  private final String title;
  private final List<JsonNode> results;

  /**
   * @param results rows of {@code benchmarks.json}
   */
  BarPlot(String title, List<JsonNode> results) {
    this.title = title;
    this.results = results;
  }

  @Override
  public String toString() {
    int height = TOP + ROW * results.size() + 12;
    double scale = BARS / largest();
    StringBuilder svg = new StringBuilder();
    svg.append(
        String.format(
            Locale.ROOT,
            "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %d %d\" width=\"%d\" height=\"%d\""
                + " font-family=\"sans-serif\" font-size=\"13\">%n",
            WIDTH,
            height,
            WIDTH,
            height));
    svg.append("<rect width=\"100%\" height=\"100%\" fill=\"#ffffff\"/>\n");
    text(svg, 12, 24, "start", title + " Ratio to the reference; the line marks the bound");
    for (int i = 0; i < results.size(); i++) {
      bar(svg, results.get(i), TOP + ROW * i, scale);
    }
    return svg.append("</svg>\n").toString();
  }

  private double largest() {
    double largest = 1;
    for (JsonNode result : results) {
      largest = Math.max(largest, right(result));
    }
    return largest;
  }

  /** Where the bar or its mark ends. */
  private static double right(JsonNode result) {
    return Math.max(result.path("ratio").asDouble(), result.path("boundValue").asDouble());
  }

  private static void bar(StringBuilder svg, JsonNode result, int y, double scale) {
    double ratio = result.path("ratio").asDouble();
    String label = result.path("subject").asText() + ", " + result.path("condition").asText();
    text(svg, LABELS - 8, y + 16, "end", label);
    svg.append(
        String.format(
            Locale.ROOT,
            "<rect x=\"%d\" y=\"%d\" width=\"%.1f\" height=\"18\" fill=\"%s\"/>%n",
            LABELS,
            y + 3,
            Math.max(0, ratio) * scale,
            result.path("met").asBoolean(true) ? "#3b7dd8" : "#c8501e"));
    if (result.has("boundValue")) {
      double x = LABELS + result.get("boundValue").asDouble() * scale;
      svg.append(
          String.format(
              Locale.ROOT,
              "<line x1=\"%.1f\" y1=\"%d\" x2=\"%.1f\" y2=\"%d\" stroke=\"#222222\" stroke-width=\"2\"/>%n",
              x,
              y,
              x,
              y + 24));
    }

    text(
        svg,
        LABELS + (int) (right(result) * scale) + 8,
        y + 16,
        "start",
        String.format(Locale.ROOT, "%.2f", ratio));
  }

  private static void text(StringBuilder svg, int x, int y, String anchor, String text) {
    svg.append(
        String.format(
            Locale.ROOT,
            "<text x=\"%d\" y=\"%d\" text-anchor=\"%s\" fill=\"#222222\">%s</text>%n",
            x,
            y,
            anchor,
            text.replace("&", "&amp;").replace("<", "&lt;")));
  }
}
