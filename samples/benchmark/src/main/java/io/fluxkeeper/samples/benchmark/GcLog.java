package io.fluxkeeper.samples.benchmark;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads GC pause times from a JVM's {@code -Xlog:gc} output. */
final class GcLog {
    /** Matches {@code [12.345s][info][gc] GC(7) Pause Young (Normal) (G1 Evacuation Pause) 24M->4M(512M) 1.234ms}. */
    private static final Pattern PAUSE = Pattern.compile("GC\\(\\d+\\) Pause .* (\\d+\\.\\d+)ms$");

    private final Path file;
    private int linesRead;

    /** @param file the JVM's GC log, which is read incrementally */
    GcLog(Path file) {
        this.file = file;
    }

    /** The JVM option that enables this log. */
    String jvmOption() {
        return "-Xlog:gc:file=" + file + ":uptime,level,tags:filecount=0";
    }

    /** Returns the total GC pause time since the last call, in milliseconds. */
    double pausedMillis() throws IOException {
        return pausesMillis().getSum();
    }

    /** Summarizes the GC pauses since the last call of either method, in milliseconds. */
    DoubleSummaryStatistics pausesMillis() throws IOException {
        List<String> lines = Files.readAllLines(file);
        DoubleSummaryStatistics pauses = lines.subList(linesRead, lines.size()).stream()
                .mapToDouble(GcLog::parsePauseMillis)
                .summaryStatistics();
        linesRead = lines.size();
        return pauses;
    }

    /** The pause in milliseconds, or 0 if the line does not report a pause. */
    static double parsePauseMillis(String line) {
        Matcher matcher = PAUSE.matcher(line);
        return matcher.find() ? Double.parseDouble(matcher.group(1)) : 0;
    }
}
