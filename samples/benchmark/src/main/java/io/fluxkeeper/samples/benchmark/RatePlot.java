package io.fluxkeeper.samples.benchmark;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Draws the services' operations per second as SVG, with one group of bars for each workload. Each group has its own linear scale. */
final class RatePlot {
    private static final int MARGIN = 16;
    private static final int LINE_HEIGHT = 18;
    private static final int NAMES_WIDTH = 230;
    private static final int BAR_WIDTH = 400;
    private static final int FIGURES_WIDTH = 130;

    /** @param rates by the name of the service; the first is the baseline of the ratios */
    record Group(String title, Map<String, Double> rates) {}

    private RatePlot() {}

    static String svg(List<Group> groups) {
        List<String> services = new ArrayList<>();
        int lines = groups.stream().mapToInt(group -> group.rates.size() + 2).sum();
        Svg svg = new Svg(2 * MARGIN + NAMES_WIDTH + BAR_WIDTH + FIGURES_WIDTH, MARGIN + lines * LINE_HEIGHT);
        int y = MARGIN;
        for (Group group : groups) {
            y += LINE_HEIGHT;
            svg.add("<g font-weight=\"bold\">");
            svg.text(MARGIN, y - 5, "start", "black", group.title);
            svg.add("</g>");
            double baseline = group.rates.values().iterator().next();
            double greatest = Collections.max(group.rates.values());
            for (Map.Entry<String, Double> rate : group.rates.entrySet()) {
                if (!services.contains(rate.getKey())) {
                    services.add(rate.getKey());
                }
                double width = BAR_WIDTH * rate.getValue() / greatest;
                svg.add(
                        "<rect x=\"%d\" y=\"%d\" width=\"%.0f\" height=\"%d\" fill=\"%s\"/>",
                        MARGIN + NAMES_WIDTH,
                        y + 2,
                        width,
                        LINE_HEIGHT - 4,
                        Svg.color(services.indexOf(rate.getKey())));
                y += LINE_HEIGHT;
                svg.text(MARGIN + NAMES_WIDTH - 6, y - 5, "end", "black", rate.getKey());
                String figures =
                        String.format(Locale.ROOT, "%,.0f/s (%.1f×)", rate.getValue(), rate.getValue() / baseline);
                svg.text(MARGIN + NAMES_WIDTH + width + 6, y - 5, "start", "black", figures);
            }
            y += LINE_HEIGHT;
        }
        return svg.finish();
    }
}
