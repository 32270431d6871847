package io.fluxkeeper.core.repair;

import io.fluxkeeper.core.state.StateDigest;
import io.fluxkeeper.core.store.RowPage;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.core.store.StateStores;
import io.fluxkeeper.core.store.StateTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Builds a complete state file from the intact rows of a damaged one, filling its unreadable key ranges (gaps) from
 * other state files. Those files may hold different checkpoints, so there can be several ways to fill a gap. The right
 * combination is the one that matches the checkpoint's digest, which is a sum over all rows.
 */
final class StateRebuild {

    /** The maximum number of ways to fill a state file's gaps that one rebuild tries. */
    private static final int COMBINATIONS_MAX = 1_024;

    /**
     * A node in a linked list that describes one way to fill the unreadable key ranges (gaps) of a state file. Each
     * node names one gap, and the order in which {@link StateCopy#merge} should try the other state files for that gap.
     */
    private record Choice(
            RowPage.Range gap,
            List<StateCopy> order,
            @Nullable Choice earlier) {}

    private final StateCopy base;
    private final StateMeta meta;
    private final List<StateCopy> others;

    StateRebuild(StateCopy base, StateMeta meta, List<StateCopy> all) {
        this.base = base;
        this.meta = meta;
        this.others = all.stream()
                .filter(copy -> !copy.equals(base) && !copy.isEmpty())
                .toList();
    }

    /** Writes the new state file and returns its name; null if no combination of rows matches the digest. */
    @Nullable String into(StateStores stores) throws IOException {
        StateStores.StateReceiver file = stores.receive();
        String name = null;
        try {
            name = base.isEmpty() || write(file) ? file.finish(meta) : null;
            return name;
        } finally {
            if (name == null) {
                file.abort();
            }
        }
    }

    private boolean write(StateStores.StateReceiver file) throws IOException {
        StateDigest written = new StateDigest();
        StateCopy.RowSink sink = rows -> {
            file.accept(rows);
            written.accept(rows);
        };
        List<RowPage.Range> gaps = new ArrayList<>();
        for (StateTable table : StateTable.STORED) {

            gaps.addAll(base.read(new RowPage.Range(table, "", meta.endOf(table)), others, sink));
        }
        Choice choices = choose(gaps).get(meta.digest() - written.value());
        for (Choice choice = choices; choice != null; choice = choice.earlier()) {
            StateCopy.merge(choice.order(), choice.gap(), sink);
        }
        return written.value() == meta.digest();
    }

    /**
     * Returns the possible ways to fill all unreadable key ranges (gaps). Each is keyed by the combined digest of the
     * rows that it supplies.
     */
    private Map<Long, @Nullable Choice> choose(List<RowPage.Range> gaps) throws IOException {
        Map<Long, @Nullable Choice> choices = new LinkedHashMap<>();
        choices.put(0L, null);
        for (RowPage.Range gap : gaps) {
            Map<Long, List<StateCopy>> candidates = candidates(gap);
            Map<Long, @Nullable Choice> extended = new LinkedHashMap<>();
            choices.forEach((sum, earlier) -> candidates.forEach((digest, order) -> {
                if (extended.size() < COMBINATIONS_MAX) {
                    extended.putIfAbsent(sum + digest, new Choice(gap, order, earlier));
                }
            }));
            choices = extended;
        }
        return choices;
    }

    /**
     * Returns the ways to fill one unreadable key range, keyed by the digest of the resulting rows. Each way reads from
     * a different state file first. A result is kept even if parts of the range remain unreadable, because those parts
     * may have contained no rows.
     */
    private Map<Long, List<StateCopy>> candidates(RowPage.Range gap) throws IOException {
        Map<Long, List<StateCopy>> candidates = new LinkedHashMap<>();
        for (int first = 0; first < others.size(); first++) {
            List<StateCopy> order = new ArrayList<>(others);
            Collections.rotate(order, -first);
            StateDigest digest = new StateDigest();
            StateCopy.merge(order, gap, digest::accept);
            candidates.putIfAbsent(digest.value(), order);
        }
        return candidates;
    }
}
