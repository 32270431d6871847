package io.fluxkeeper.server.takeover;

import io.fluxkeeper.core.PeerId;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A majority of ZooKeeper's voters that a peer has seen serving together. It overlaps every quorum, so one of its servers
 * has every acknowledged write. A server outside it may have the data of another ensemble.
 *
 * @param openExists whether one of the servers needs no permission for {@code exists}
 * @param epoch the epoch in which they served
 * @param zxid the last zxid that all of them had logged. It is committed, so ZooKeeper never truncates it.
 */
record ServingQuorum(Set<PeerId> voters, boolean openExists, long epoch, long zxid) {
    static final ServingQuorum NONE = new ServingQuorum(Set.of(), false, 0, 0);

    private static final Pattern WORD = Pattern.compile("(open|checked)-exists,(\\d+):(\\d+)(,[\\d,]+|)");

    /** Whether this report is of a member whose files have been replaced by older ones, or by those of a new ensemble. */
    boolean isRefutedBy(Report report) {
        return voters.contains(report.peer())
                && report.knowsFiles()
                && (report.epoch() < epoch || (report.epoch() == epoch && report.zxid() < zxid));
    }

    /** One word, which the fence stores too. */
    String encode() {
        return Stream.concat(
                        Stream.of(openExists ? "open-exists" : "checked-exists", epoch + ":" + zxid),
                        new TreeSet<>(voters).stream().map(PeerId::toString))
                .collect(Collectors.joining(","));
    }

    /** An empty word, as from the fence of an earlier release, gives {@link #NONE}. */
    static ServingQuorum decode(String word) {
        if (word.isEmpty()) {
            return NONE;
        }
        Matcher parts = WORD.matcher(word);
        if (!parts.matches()) {
            throw new IllegalArgumentException("the quorum is malformed");
        }
        return new ServingQuorum(
                Stream.of(parts.group(4).split(",", -1))
                        .skip(1)
                        .map(id -> new PeerId(Integer.parseInt(id)))
                        .collect(Collectors.toSet()),
                parts.group(1).equals("open"),
                Long.parseLong(parts.group(2)),
                Long.parseLong(parts.group(3)));
    }
}
