package com.babelqueue.connect.release;

import java.util.List;
import java.util.Locale;
import tools.jackson.databind.JsonNode;

/** Draws series of Prometheus over time, for the pages that explain the dashboard. Stateless. */
final class LineChart {
  private static final int WIDTH = 720;
  private static final int HEIGHT = 180;
  private static final int LEFT = 44;
  private static final int TOP = 30;
  private static final int BOTTOM = 24;
  private static final List<String> COLOURS = List.of("#1f77b4", "#d9660a", "#2c8c3c", "#8a4fb0");

  private LineChart() {}

  /**
   * Returns an SVG.
   *
   * @param series as {@code query_range} answers
   * @param from the first second that is shown
   * @param until the last one
   */
  static String draw(String title, List<JsonNode> series, long from, long until) {
    double highest = 1;
    for (JsonNode line : series) {
      for (JsonNode point : line.path("values")) {
        highest = Math.max(highest, point.path(1).asDouble());
      }
    }
    StringBuilder svg = new StringBuilder();
    add(
        svg,
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %d %d\" font-family=\"sans-serif\""
            + " font-size=\"12\">",
        WIDTH,
        HEIGHT);
    add(svg, "<rect width=\"%d\" height=\"%d\" fill=\"white\"/>", WIDTH, HEIGHT);
    add(svg, "<text x=\"%d\" y=\"18\" font-weight=\"bold\">%s</text>", LEFT, title);
    for (double part : new double[] {0, 0.5, 1}) {
      double y = y(part);
      add(svg, "<path d=\"M%d %.1fH%d\" stroke=\"#ddd\"/>", LEFT, y, WIDTH);
      add(svg, "<text x=\"4\" y=\"%.1f\">%.3g</text>", y + 4, part * highest);
    }
    double span = (double) (until - from);
    long step = Math.max(2, (until - from) / 8);
    for (long second = 0; second <= until - from; second += step) {
      double x = x((double) second, span);
      add(svg, "<text x=\"%.1f\" y=\"%d\">%d s</text>", x, HEIGHT - 6, second);
    }
    for (int i = 0; i < series.size(); i++) {
      String colour = COLOURS.get(i % COLOURS.size());
      StringBuilder path = new StringBuilder();
      for (JsonNode point : series.get(i).path("values")) {
        double x = x(point.path(0).asDouble() - (double) from, span);
        double y = y(point.path(1).asDouble() / highest);
        add(path, "%s%.1f %.1f", path.isEmpty() ? "M" : "L", x, y);
      }
      add(
          svg,
          "<path d=\"%s\" fill=\"none\" stroke=\"%s\" stroke-width=\"2\"/>",
          path.toString().replace("\n", ""),
          colour);
      add(
          svg,
          "<text x=\"%d\" y=\"18\" fill=\"%s\">%s</text>",
          WIDTH / 2 + 170 * i,
          colour,
          series.get(i).at("/metric/connector").asString());
    }
    add(svg, "</svg>");
    return svg.toString();
  }

  private static double x(double second, double seconds) {
    return LEFT + second / seconds * (WIDTH - LEFT - 20);
  }

  private static double y(double part) {
    return HEIGHT - BOTTOM - part * (HEIGHT - TOP - BOTTOM);
  }

  @SuppressWarnings("AnnotateFormatMethod") // The annotation is not on the class path.
  private static void add(StringBuilder text, String format, Object... values) {
    text.append(String.format(Locale.ROOT, format, values)).append('\n');
  }
}
