package io.fluxkeeper.core.undo;

import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * Which paths have had records in the blocks of one tier, and up to where those blocks are dropped. A block mixes many paths, so
 * its own label would blame quiet subtrees for a gap.
 */
public final class TierPaths extends SmallRow {
    static final String KEY_PREFIX = "tier-";

    /** Beyond this many, the most similar labels are merged until half are left. */
    static final int LABELS_MAX = 512;

    private static final Moment NEVER = new Moment(0, 0);

    /** The newest record of each label. No label includes another. */
    private final TreeMap<String, Moment> newest = new TreeMap<>();

    /** Whether a {@link TierGroup#stemLabel stem} may stand for its znodes. These tiers get the most records, and decide no restore point. */
    private final boolean acceptsStems;

    private Moment dropped = NEVER;

    TierPaths(Tier tier, UndoLog.Hash hashes) {
        super(KEY_PREFIX + tier.code, hashes);
        acceptsStems = tier == Tier.FLEETING_VALUES || tier == Tier.BRIEF_VALUES;
    }

    void sealed(TierGroup group) {
        List<OpenRecord> records = group.records();
        String stem = acceptsStems ? group.stemLabel() : null;
        if (stem == null) {
            records.forEach(record -> note(Labels.ofSeries(record.path), record.replaced));
        } else {
            note(stem, records.get(records.size() - 1).replaced);
        }
        if (newest.size() > LABELS_MAX) {
            halve();
        }
        changed();
    }

    private void note(String label, Moment replaced) {
        Map.Entry<String, Moment> wider = newest.floorEntry(label);
        if (wider == null || !label.startsWith(wider.getKey())) {
            widen(label, replaced);
        } else if (wider.getValue().zxid() < replaced.zxid()) {
            newest.put(wider.getKey(), replaced);
        }
    }

    /** Adds a label in place of those that it includes. */
    private void widen(String label, Moment moment) {
        Moment latest = moment;
        for (String next; (next = newest.ceilingKey(label)) != null && next.startsWith(label); ) {
            latest = Moment.later(latest, Objects.requireNonNull(newest.remove(next)));
        }
        newest.put(label, latest);
    }

    private void halve() {
        List<String> labels = new ArrayList<>(newest.keySet());
        int[] common = new int[labels.size() - 1];
        Arrays.setAll(common, i -> Labels.commonLength(labels.get(i), labels.get(i + 1)));
        int[] ascending = common.clone();
        Arrays.sort(ascending);
        int similar = ascending[LABELS_MAX / 2];
        int length = Integer.MAX_VALUE;
        for (int i = 0; i < labels.size(); i++) {
            if (i < common.length && common[i] >= similar) {
                length = Math.min(length, common[i]);
            } else if (length != Integer.MAX_VALUE) {
                widen(labels.get(i).substring(0, length), NEVER);
                length = Integer.MAX_VALUE;
            }
        }
    }

    void dropped(Moment last) {
        dropped = Moment.later(dropped, last);
        changed();
    }

    /** Forgets the labels that a horizon has made unnecessary. */
    void forget(BiPredicate<String, Moment> covered) {
        if (newest.entrySet().removeIf(label -> covered.test(label.getKey(), label.getValue()))) {
            changed();
        }
    }

    /** Whether any block can have a record of such a transaction for these labels. */
    public boolean hasAny(Predicate<Moment> transactions, Predicate<String> labels) {
        return newest.entrySet().stream()
                .anyMatch(label -> transactions.test(label.getValue()) && labels.test(label.getKey()));
    }

    /** Returns the later of a horizon and the newest record of these labels that may have been dropped. */
    Horizons.Limit raise(Horizons.Limit limit, Predicate<String> labels) {
        Horizons.Limit latest = limit;
        for (Map.Entry<String, Moment> label : newest.entrySet()) {
            Moment missing = label.getValue().zxid() < dropped.zxid() ? label.getValue() : dropped;
            if (missing.zxid() > latest.moment().zxid() && labels.test(label.getKey())) {
                latest = new Horizons.Limit(missing, Labels.directoryOf(label.getKey()));
            }
        }
        return latest;
    }

    /** Visits each label with its newest record that may have been dropped. */
    public void forEachDropped(BiConsumer<String, Moment> visitor) {
        newest.forEach((label, last) -> visitor.accept(label, last.zxid() < dropped.zxid() ? last : dropped));
    }

    @Override
    void writeTo(BinaryWriter out) {
        dropped.writeTo(out);
        newest.forEach((label, moment) -> moment.writeTo(out.writeString(label)));
    }

    void restore(BinaryReader in) {
        dropped = Moment.read(in);
        while (in.remaining() > 0) {
            newest.put(in.readString(), Moment.read(in));
        }
    }
}
