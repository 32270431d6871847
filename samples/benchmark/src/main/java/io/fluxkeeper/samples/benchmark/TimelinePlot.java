package io.fluxkeeper.samples.benchmark;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;

/** Draws latency over time as SVG, with a panel for each measurement. Below it, each kind of background work has a line for each server. */
final class TimelinePlot {
    private static final String SET_COLOR = "#d55e00";
    private static final String GET_COLOR = "#0072b2";
    private static final int WIDTH = 900;
    private static final int HEIGHT = 160;
    private static final int LEFT = 150;
    private static final int MARGIN = 30;
    private static final int LANE_HEIGHT = 18;
    private static final int MARK_HEIGHT = 5;
    private static final int BOTTOM = HEIGHT + (Activity.Kind.values().length + 1) * LANE_HEIGHT;
    private static final int PANEL_HEIGHT = BOTTOM + 2 * MARGIN;
    private static final int TICKS = 10;

    /** The logarithmic axis reaches from 1 ms to 10 s; other values stay at its edge. */
    private static final int DECADES = 4;

    private final Svg svg;
    private final TailResult.Timeline timeline;

    private TimelinePlot(Svg svg, TailResult.Timeline timeline) {
        this.svg = svg;
        this.timeline = timeline;
    }

    /** The file for this plot, beside that of the percentiles. */
    static Path beside(Path plot) {
        return plot.resolveSibling(plot.getFileName().toString().replaceFirst("(?i)\\.svg$", "") + "-time.svg");
    }

    static String svg(Map<String, List<TailResult>> services) {
        int panels = services.values().stream().mapToInt(List::size).sum();
        Svg svg = new Svg(LEFT + WIDTH + MARGIN, panels * PANEL_HEIGHT);
        int panel = 0;
        for (Map.Entry<String, List<TailResult>> service : services.entrySet()) {
            int number = 0;
            for (TailResult result : service.getValue()) {
                number++;
                svg.add("<g transform=\"translate(%d %d)\">", LEFT, MARGIN + PANEL_HEIGHT * panel++);
                new TimelinePlot(svg, result.timeline()).draw(service.getKey() + ", window " + number);
                svg.add("</g>");
            }
        }
        return svg.finish();
    }

    private void draw(String title) {
        svg.text(0, -10, "start", "black", title + ": the longest latency in each second");
        svg.text(WIDTH - 40, -10, "end", SET_COLOR, "sets");
        svg.text(WIDTH, -10, "end", GET_COLOR, "gets");
        axes();
        timeline.activities().forEach(this::mark);
        curve(timeline.sets(), SET_COLOR);
        curve(timeline.gets(), GET_COLOR);
    }

    private void axes() {
        for (int decade = 0, millis = 1; decade <= DECADES; decade++, millis *= 10) {
            svg.add("<path d=\"M0 %.0fH%d\" stroke=\"#ddd\"/>", y(millis), WIDTH);
            svg.text(-6, y(millis) + 4, "end", "black", millis + " ms");
        }
        for (Activity.Kind kind : Activity.Kind.values()) {
            svg.add("<path d=\"M0 %dH%d\" stroke=\"#ddd\"/>", top(kind) - 2, WIDTH);
            svg.text(-6, top(kind) + 11, "end", "black", kind.label);
        }
        int seconds = timeline.sets().nanos().length();
        for (int second = 0; second <= seconds; second += Math.max(1, seconds / TICKS)) {
            double x = (double) WIDTH * second / seconds;
            svg.add("<path d=\"M%.0f 0V%d\" stroke=\"#ddd\"/>", x, BOTTOM);
            svg.text(x, BOTTOM + 14, "middle", "black", second + " s");
        }
    }

    private void mark(Activity work) {
        double from = Math.max(0, x(work.fromMillis()));
        double to = Math.min(WIDTH, x(work.toMillis()));
        if (from <= to) {
            svg.add(
                    "<rect x=\"%.1f\" y=\"%d\" width=\"%.1f\" height=\"%d\" opacity=\"%.2f\"/>",
                    from,
                    top(work.kind()) + work.server() * MARK_HEIGHT,
                    Math.max(1, to - from),
                    MARK_HEIGHT - 1,
                    0.15 + 0.65 * work.share());
        }
    }

    private void curve(LatencySeries series, String color) {
        StringJoiner points = new StringJoiner(" ");
        for (int second = 0; second < series.nanos().length(); second++) {
            points.add(String.format(
                    Locale.ROOT,
                    "%.1f,%.1f",
                    x(series.startMillis() + 1_000L * second + 500),
                    y(series.nanos().get(second) / 1e6)));
        }
        svg.add("<polyline fill=\"none\" stroke=\"%s\" points=\"%s\"/>", color, points);
    }

    private static int top(Activity.Kind kind) {
        return HEIGHT + (List.of(Activity.Kind.values()).indexOf(kind) + 1) * LANE_HEIGHT;
    }

    private double x(long millis) {
        LatencySeries window = timeline.sets();
        return (double) WIDTH * (millis - window.startMillis()) / (window.endMillis() - window.startMillis());
    }

    private static double y(double millis) {
        return HEIGHT * (1 - Math.max(0, Math.min(DECADES, Math.log10(millis))) / DECADES);
    }
}
