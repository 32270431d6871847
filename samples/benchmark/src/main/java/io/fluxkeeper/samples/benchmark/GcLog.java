package io.fluxkeeper.samples.benchmark;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads pauses and allocation from a JVM's {@code -Xlog:gc} output. */
final class GcLog {
    /** Matches {@code [12.345s][info][gc] GC(7) Pause Young (Normal) (G1 Evacuation Pause) 24M->4M(512M) 1.234ms}. */
    private static final Pattern PAUSE = Pattern.compile("GC\\(\\d+\\) (?:[yYO]: )?Pause .* (\\d+\\.\\d+)ms$");

    private static final Pattern NUMBER = Pattern.compile("GC\\((\\d+)\\)");
    private static final Pattern TIME = Pattern.compile("\\[(\\d+)ms]");
    private static final Pattern HEAP = Pattern.compile(" (\\d+)M(?:\\(\\d+%\\))?->(\\d+)M");

    /** @param endMillis milliseconds since 1970 */
    record Pause(long endMillis, double millis, boolean full) {
        Activity at(int server) {
            return new Activity(
                    full ? Activity.Kind.FULL_GC : Activity.Kind.GC_PAUSE,
                    server,
                    endMillis - Math.round(millis),
                    endMillis,
                    1);
        }
    }

    /** @param allocatedMegabytes the heap's growth between collections */
    record Summary(List<Pause> pauses, long allocatedMegabytes) {}

    private final Path file;
    private int charsRead;
    private long lastNumber;
    private long survivedMegabytes;

    /** @param file the JVM's GC log, which is read incrementally */
    GcLog(Path file) {
        this.file = file;
    }

    /** The JVM option that enables this log. ZGC reports its pauses only as phases. */
    String jvmOption() {
        return "-Xlog:gc,gc+phases:file=" + file + ":uptime,timemillis,level,tags:filecount=0";
    }

    /** Summarizes the complete lines since the last call. */
    Summary drain() throws IOException {
        String text = Files.readString(file);
        int end = text.lastIndexOf('\n') + 1;
        List<Pause> pauses = new ArrayList<>();
        long allocated = 0;
        for (String line : text.substring(charsRead, end).lines().toList()) {
            Matcher pause = PAUSE.matcher(line);
            if (pause.find()) {
                Matcher time = TIME.matcher(line);
                pauses.add(new Pause(
                        time.find() ? Long.parseLong(time.group(1)) : 0,
                        Double.parseDouble(pause.group(1)),
                        line.contains("Pause Full")));
            }
            Matcher heap = HEAP.matcher(line);
            if (heap.find() && !line.contains("gc,phases") && !isEnclosing(line)) {
                allocated += Math.max(0, Long.parseLong(heap.group(1)) - survivedMegabytes);
                survivedMegabytes = Long.parseLong(heap.group(2));
            }
        }
        charsRead = end;
        return new Summary(pauses, allocated);
    }

    /** A young collection that turns into a full one may be logged after it, with the same sizes and a lower number. */
    private boolean isEnclosing(String line) {
        Matcher number = NUMBER.matcher(line);
        long previous = lastNumber;
        lastNumber = number.find() ? Long.parseLong(number.group(1)) : previous;
        return lastNumber < previous && line.contains("Pause Young");
    }
}
