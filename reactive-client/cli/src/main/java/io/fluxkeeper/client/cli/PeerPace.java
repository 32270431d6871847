package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.PeerStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/** What was measured of a peer, and whether it is slower than the others. @param times what it has told */
record PeerPace(PeerStatus status, Map<Measure, Long> times) {
    /** A peer that takes so many times as long as the others is slow. */
    private static final int SLOW_TIMES = 3;

    /** What is measured; times in microseconds. */
    enum Measure {
        REPLY("replyMicros", 5_000, "it answers after"),
        QUORUM("quorumMicros", 10_000, "a quorum answers it after"),
        DISK("diskMicros", 10_000, "its disk takes"),
        LAG("lag", 1_000, "it is behind by");

        final String field;

        /** What is never slow, however fast the others are. */
        private final long unsuspicious;

        private final String what;

        Measure(String field, long unsuspicious, String what) {
            this.field = field;
            this.unsuspicious = unsuspicious;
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

    /** In words, of each measure; empty for one that keeps up. */
    List<String> whySlow(List<PeerPace> all) {
        List<String> why = new ArrayList<>();
        for (Measure measure : Measure.values()) {
            Long own = times.get(measure);
            List<Long> others = all.stream()
                    .filter(peer -> !peer.equals(this))
                    .map(peer -> peer.times.get(measure))
                    .filter(Objects::nonNull)
                    .sorted()
                    .toList();
            if (own != null && own > measure.unsuspicious && !others.isEmpty()) {
                long usual = others.get((others.size() - 1) / 2);
                if (own > SLOW_TIMES * usual) {
                    why.add(measure.what + " " + measure.text(own) + ", others " + measure.text(usual));
                }
            }
        }
        return why;
    }
}
