package io.fluxkeeper.core.undo;

import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Records what the undo log has dropped. A horizon is the newest transaction whose record may be missing, for all paths or for those
 * of a {@link Labels label}. The past of those paths is complete from that transaction on.
 */
public final class Horizons extends SmallRow {
    static final String KEY = "horizons";

    /** Beyond this many, the two most similar labels are merged, which may shorten the past of paths between them. */
    static final int LABELS_MAX = 256;

    private static final class Horizon {
        final String label;
        Moment moment;

        /** Whether an operator wants the older records erased. */
        boolean purged;

        /** The length of the prefix shared with the previous label. It is kept, because one transaction of version 7 can merge hundreds of times. */
        int shared;

        Horizon(String label, Moment moment, boolean purged) {
            this.label = label;
            this.moment = moment;
            this.purged = purged;
        }

        void include(Horizon other) {
            moment = Moment.later(moment, other.moment);
            purged |= other.purged;
        }
    }

    private static final Comparator<Horizon> LABEL_ORDER = (first, second) -> first.label.compareTo(second.label);

    private final List<Horizon> byLabel = new ArrayList<>();

    private Moment all;

    /** The first transaction from which timestamps have never gone back. */
    private Moment steadyFrom;

    /** The time up to which records have expired. */
    private long expiredMillis;

    /** @param before the last transaction that the log does not cover */
    Horizons(UndoLog.Hash hashes, long before, Moment first, long expiredMillis) {
        super(KEY, hashes);
        this.all = new Moment(before, first.timeMillis());
        this.steadyFrom = first;
        this.expiredMillis = expiredMillis;
        changed();
    }

    Horizons(UndoLog.Hash hashes, BinaryReader in) {
        super(KEY, hashes);
        all = Moment.read(in);
        steadyFrom = Moment.read(in);
        expiredMillis = in.readLong();
        while (in.remaining() > 0) {
            add(new Horizon(in.readString(), Moment.read(in), in.readBoolean()));
        }
    }

    @Override
    void writeTo(BinaryWriter out) {
        steadyFrom.writeTo(all.writeTo(out)).writeLong(expiredMillis);
        byLabel.forEach(horizon ->
                horizon.moment.writeTo(out.writeString(horizon.label)).writeBoolean(horizon.purged));
    }

    /** The horizon of all paths. */
    public Moment all() {
        return all;
    }

    public Moment steadyFrom() {
        return steadyFrom;
    }

    void clockWentBack(Moment transaction) {
        steadyFrom = transaction;
        changed();
    }

    long expiredMillis() {
        return expiredMillis;
    }

    void expiredUpTo(long timeMillis) {
        expiredMillis = timeMillis;
        changed();
    }

    void raiseAll(Moment moment) {
        all = Moment.later(all, moment);
        if (byLabel.removeIf(horizon -> horizon.moment.zxid() <= all.zxid())) {
            measureShared(0, byLabel.size());
        }
        changed();
    }

    void raise(String label, Moment moment, boolean purged) {
        add(new Horizon(label, moment, purged));
        if (byLabel.size() > LABELS_MAX) {
            mergeMostSimilar();
        }
        changed();
    }

    private void add(Horizon horizon) {
        int found = Collections.binarySearch(byLabel, horizon, LABEL_ORDER);
        if (found >= 0) {
            byLabel.get(found).include(horizon);
        } else {
            insert(-found - 1, horizon);
        }
    }

    private void insert(int index, Horizon horizon) {
        byLabel.add(index, horizon);
        measureShared(index, Math.min(index + 2, byLabel.size()));
    }

    private void measureShared(int from, int to) {
        for (int i = from; i < to; i++) {
            byLabel.get(i).shared = i == 0 ? 0 : Labels.commonLength(byLabel.get(i - 1).label, byLabel.get(i).label);
        }
    }

    /** Replaces the first run of labels with the longest common prefix by that prefix. */
    private void mergeMostSimilar() {
        int index = 0;
        int length = 0;
        for (int i = 1; i < byLabel.size(); i++) {
            if (byLabel.get(i).shared > length) {
                length = byLabel.get(i).shared;
                index = i - 1;
            }
        }
        Horizon first = byLabel.remove(index);
        Horizon merged = new Horizon(first.label.substring(0, length), first.moment, first.purged);
        while (index < byLabel.size() && byLabel.get(index).shared == length) {
            merged.include(byLabel.remove(index));
        }
        insert(index, merged);
    }

    /** The horizon of some paths, and the directory that it belongs to; null for the horizon of all paths. */
    public record Limit(Moment moment, @Nullable String directory) {}

    /** Returns the latest horizon of the paths whose labels pass the test. */
    public Limit of(Predicate<String> labels) {
        Limit latest = new Limit(all, null);
        for (Horizon horizon : byLabel) {
            if (horizon.moment.zxid() > latest.moment.zxid() && labels.test(horizon.label)) {
                latest = new Limit(horizon.moment, Labels.directoryOf(horizon.label));
            }
        }
        return latest;
    }

    public void forEach(BiConsumer<String, Moment> visitor) {
        byLabel.forEach(horizon -> visitor.accept(horizon.label, horizon.moment));
    }

    int labelCharacters() {
        return byLabel.stream().mapToInt(horizon -> horizon.label.length()).sum();
    }

    /** The zxid of each purge, by label. */
    public Map<String, Long> purges() {
        Map<String, Long> purges = new TreeMap<>();
        byLabel.forEach(horizon -> {
            if (horizon.purged) {
                purges.put(horizon.label, horizon.moment.zxid());
            }
        });
        return purges;
    }
}
