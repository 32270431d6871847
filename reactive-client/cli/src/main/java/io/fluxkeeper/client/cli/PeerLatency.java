package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.PeerStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/**
 * A peer's measured latencies, and whether it is slower than the other peers.
 *
 * @param times the measurements that succeeded
 */
record PeerLatency(PeerStatus status, Map<Measure, Long> times) {
    /** A peer counts as slow if its measurement is more than this many times the median of the other peers. */
    private static final int SLOW_TIMES = 3;

    /** The kinds of measurement. Times are in microseconds. */
    enum Measure {
        REPLY("replyMicros", 5_000, "round trip"),
        QUORUM("quorumMicros", 10_000, "quorum round trip"),
        DISK("diskMicros", 10_000, "disk write"),
        LAG("lag", 1_000, "behind by");

        final String field;

        /**
         * A peer is never reported as slow for a value at or below this threshold, however fast the other peers are.
         */
        private final long slowThreshold;

        private final String what;

        Measure(String field, long slowThreshold, String what) {
            this.field = field;
            this.slowThreshold = slowThreshold;
            this.what = what;
        }

        private String text(long value) {
            return this == LAG ? Long.toString(value) : String.format(Locale.ROOT, "%.1fms", value / 1_000.0);
        }
    }

    String shown(Measure measure) {
        Long value = times.get(measure);
        return value == null ? "-" : measure.text(value);
    }

    /** Returns a description of each measurement in which this peer is slow; empty if there is none. */
    List<String> slowReasons(List<PeerLatency> all) {
        List<String> why = new ArrayList<>();
        for (Measure measure : Measure.values()) {
            Long own = times.get(measure);
            List<Long> others = all.stream()
                    .filter(peer -> !peer.equals(this))
                    .map(peer -> peer.times.get(measure))
                    .filter(Objects::nonNull)
                    .sorted()
                    .toList();
            if (own != null && own > measure.slowThreshold && !others.isEmpty()) {
                long usual = others.get((others.size() - 1) / 2);
                if (own > SLOW_TIMES * usual) {
                    why.add(measure.what + " " + measure.text(own) + ", others " + measure.text(usual));
                }
            }
        }
        return why;
    }
}
