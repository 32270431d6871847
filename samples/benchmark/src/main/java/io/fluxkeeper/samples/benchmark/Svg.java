package io.fluxkeeper.samples.benchmark;

import java.util.List;
import java.util.Locale;

/** Builds an SVG image with a white background. */
final class Svg {
    private static final List<String> COLORS = List.of("#d55e00", "#0072b2", "#009e73", "#cc79a7");

    private final StringBuilder svg = new StringBuilder();

    Svg(int width, int height) {
        add(
                "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"%d\" height=\"%d\" font-family=\"sans-serif\""
                        + " font-size=\"12\">",
                width, height);
        add("<rect width=\"100%%\" height=\"100%%\" fill=\"white\"/>");
    }

    /** The color of the service with this index. */
    static String color(int service) {
        return COLORS.get(service % COLORS.size());
    }

    String finish() {
        return svg + "</svg>\n";
    }

    void text(double x, double y, String anchor, String color, String text) {
        add(
                "<text x=\"%.0f\" y=\"%.0f\" text-anchor=\"%s\" fill=\"%s\">%s</text>",
                x, y, anchor, color, text.replace("&", "&amp;").replace("<", "&lt;"));
    }

    @SuppressWarnings("AnnotateFormatMethod") // the annotation is not on the class path
    void add(String format, Object... values) {
        svg.append(String.format(Locale.ROOT, format, values)).append('\n');
    }
}
