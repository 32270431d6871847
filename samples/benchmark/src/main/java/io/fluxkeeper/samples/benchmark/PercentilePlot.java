package io.fluxkeeper.samples.benchmark;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import org.HdrHistogram.Histogram;

/** Draws latency over percentile as SVG, with one panel for sets and one for gets. Both axes are logarithmic. */
final class PercentilePlot {
    private static final List<String> PERCENTILES = List.of("50", "90", "99", "99.9", "99.99");
    private static final List<String> MILLIS = List.of("0.1", "1", "10", "100", "1000");
    private static final int STEPS = 80;

    private static final int WIDTH = 330;
    private static final int HEIGHT = 220;
    private static final int MARGIN = 50;
    private static final int LINE_HEIGHT = 16;

    private final Svg svg = new Svg(2 * WIDTH + 3 * MARGIN, HEIGHT + 2 * MARGIN);

    private PercentilePlot() {}

    /** Each curve shows the median over the launches, as the table does. */
    static String svg(Map<String, List<TailResult>> launchesByService) {
        PercentilePlot plot = new PercentilePlot();
        plot.panel(MARGIN, "Latency of a set, in ms", launchesByService, TailResult::sets);
        plot.panel(WIDTH + 2 * MARGIN, "Latency of a get, in ms", launchesByService, TailResult::gets);
        return plot.svg.finish();
    }

    private void panel(
            int left, String title, Map<String, List<TailResult>> services, Function<TailResult, Histogram> latencies) {
        svg.add("<g transform=\"translate(%d %d)\">", left, MARGIN);
        svg.text(0, -LINE_HEIGHT, "start", "black", title);
        svg.text(WIDTH / 2.0, HEIGHT + 2.3 * LINE_HEIGHT, "middle", "black", "percentile");
        for (String percentile : PERCENTILES) {
            double x = x(Double.parseDouble(percentile));
            svg.add("<path d=\"M%.0f 0V%d\" stroke=\"#ddd\"/>", x, HEIGHT);
            svg.text(x, HEIGHT + LINE_HEIGHT, "middle", "black", percentile);
        }
        for (String millis : MILLIS) {
            double y = y(Double.parseDouble(millis));
            svg.add("<path d=\"M0 %.0fH%d\" stroke=\"#ddd\"/>", y, WIDTH);
            svg.text(-6, y + 4, "end", "black", millis);
        }
        int row = 0;
        for (Map.Entry<String, List<TailResult>> service : services.entrySet()) {
            String color = Svg.color(row++);
            curve(service.getValue().stream().map(latencies).toList(), color);
            svg.text(6, row * LINE_HEIGHT, "start", color, service.getKey());
        }
        svg.add("</g>");
    }

    private void curve(List<Histogram> launches, String color) {
        StringBuilder points = new StringBuilder();
        for (int step = 0; step <= STEPS; step++) {
            double percentile = 100 - 50 * Math.pow(0.01 / 50, (double) step / STEPS);
            double millis = Statistics.median(launches.stream()
                    .map(each -> TailResult.millis(each, percentile))
                    .toList());
            points.append(String.format(Locale.ROOT, " %.1f,%.1f", x(percentile), y(millis)));
        }
        svg.add("<polyline fill=\"none\" stroke-width=\"2\" stroke=\"%s\" points=\"%s\"/>", color, points.substring(1));
    }

    /** Maps the percentiles from 50 to 99.99 to the panel's width. */
    private static double x(double percentile) {
        return WIDTH * Math.log(50 / (100 - percentile)) / Math.log(50 / 0.01);
    }

    /** Maps 0.1 to 1,000 ms to the panel's height; other values stay at its edge. */
    private static double y(double millis) {
        return HEIGHT * (3 - Math.max(-1, Math.min(3, Math.log10(millis)))) / 4;
    }
}
