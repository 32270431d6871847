package io.fluxkeeper.core.undo;

import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Records what the undo log has dropped. A horizon is the newest transaction whose record may be missing, for all paths or for those
 * of a {@link Labels label}. The past of those paths is complete from that transaction on.
 */
final class Horizons extends SmallRow {
    static final String KEY = "horizons";

    /** Beyond this many, the two most similar labels are merged, which may shorten the past of paths between them. */
    static final int LABELS_MAX = 256;

    /** @param purged whether an operator wants the older records erased */
    private record Horizon(Moment moment, boolean purged) {
        Horizon merge(Horizon other) {
            return new Horizon(Moment.later(moment, other.moment), purged || other.purged);
        }
    }

    private final TreeMap<String, Horizon> byLabel = new TreeMap<>();

    /** The common prefixes of neighbouring labels, longest first. One transaction of version 7 can merge hundreds of times. */
    private final TreeSet<String> shared =
            new TreeSet<>(Comparator.comparingInt(String::length).reversed().thenComparing(Comparator.naturalOrder()));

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
            byLabel.put(in.readString(), new Horizon(Moment.read(in), in.readBoolean()));
        }
        byLabel.keySet().forEach(this::addShared);
    }

    @Override
    void writeTo(BinaryWriter out) {
        steadyFrom.writeTo(all.writeTo(out)).writeLong(expiredMillis);
        byLabel.forEach((label, horizon) ->
                horizon.moment.writeTo(out.writeString(label)).writeBoolean(horizon.purged));
    }

    /** The horizon of all paths. */
    Moment all() {
        return all;
    }

    Moment steadyFrom() {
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
        if (byLabel.values().removeIf(horizon -> horizon.moment.zxid() <= all.zxid())) {
            shared.clear();
            byLabel.keySet().forEach(this::addShared);
        }
        changed();
    }

    void raise(String label, Moment moment, boolean purged) {
        byLabel.merge(label, new Horizon(moment, purged), Horizon::merge);
        addShared(label);
        if (byLabel.size() > LABELS_MAX) {
            mergeMostSimilar();
        }
        changed();
    }

    private void addShared(String label) {
        for (String neighbour : Arrays.asList(byLabel.lowerKey(label), byLabel.higherKey(label))) {
            if (neighbour != null) {
                shared.add(label.substring(0, Labels.commonLength(label, neighbour)));
            }
        }
    }

    private void mergeMostSimilar() {
        String prefix = Objects.requireNonNull(shared.pollFirst());
        Map<String, Horizon> similar = byLabel.subMap(prefix, prefix + Character.MAX_VALUE);
        Horizon merged = similar.values().stream().reduce(Horizon::merge).orElseThrow();
        similar.clear();
        byLabel.put(prefix, merged);
    }

    /** The horizon of some paths, and the directory that it belongs to; null for the horizon of all paths. */
    record Limit(Moment moment, @Nullable String directory) {}

    /** Returns the latest horizon of the paths whose labels pass the test. */
    Limit of(Predicate<String> labels) {
        Limit latest = new Limit(all, null);
        for (Map.Entry<String, Horizon> entry : byLabel.entrySet()) {
            Moment moment = entry.getValue().moment;
            if (moment.zxid() > latest.moment.zxid() && labels.test(entry.getKey())) {
                latest = new Limit(moment, Labels.directoryOf(entry.getKey()));
            }
        }
        return latest;
    }

    void forEach(BiConsumer<String, Moment> visitor) {
        byLabel.forEach((label, horizon) -> visitor.accept(label, horizon.moment));
    }

    int labelCharacters() {
        return byLabel.keySet().stream().mapToInt(String::length).sum();
    }

    /** The zxid of each purge, by label. */
    Map<String, Long> purges() {
        Map<String, Long> purges = new TreeMap<>();
        byLabel.forEach((label, horizon) -> {
            if (horizon.purged) {
                purges.put(label, horizon.moment.zxid());
            }
        });
        return purges;
    }
}
