package io.fluxkeeper.core.store;

import io.fluxkeeper.core.binary.MalformedBytesException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Scans the current maps instead of a pinned version, so the file keeps reusing its space however long the scan takes. A commit shows the scan
 * each row that it replaces before the scan has reached it, like the write barrier of a snapshot-at-the-beginning garbage collector.
 */
final class MvRowScan implements RowScan {
    /** Rows up to this length share one array per length. */
    private static final int REUSED_BYTES_MAX = 640;

    private final Map<StateTable, BalancedMap> tables;
    private final Visitor visitor;
    private final Runnable onDamage;
    private final byte[][] reused = new byte[REUSED_BYTES_MAX + 1][];

    /** Where the checkpoint ends in the tables that can have blocks ahead of it. */
    private final Map<StateTable, String> ends = new EnumMap<>(StateTable.class);

    /** The keys that are still to be read, by table. Later keys are left out, or appends could keep the scan from ending. */
    private final Map<StateTable, Range> unread = new EnumMap<>(StateTable.class);

    /** Must end at 0. Each step seeks by keys that have no checksum, so damage could otherwise make it skip rows. */
    private long rowsLeft;

    private @Nullable IOException failure;

    /** Both bounds are inclusive. */
    private record Range(String from, String to) {}

    MvRowScan(Map<StateTable, BalancedMap> tables, StateMeta checkpoint, Visitor visitor, Runnable onDamage) {
        this.tables = tables;
        this.visitor = visitor;
        this.onDamage = onDamage;
        try {
            tables.forEach((table, map) -> {
                ends.computeIfAbsent(table, checkpoint::endOf);
                rowsLeft += map.sizeAsLong();
                String last = map.lastKey();
                if (last != null) {
                    unread.put(table, new Range("", last));
                }
            });
        } catch (RuntimeException | AssertionError unreadable) {
            failure = new DamagedStateException("the end of a table cannot be read: " + unreadable.getMessage());
        }
    }

    @Override
    public boolean step(int bytes) {
        try {
            if (failure == null && !unread.isEmpty()) {
                read(unread.keySet().iterator().next(), bytes);
            }
        } catch (UncheckedIOException unreadable) {
            failure = unreadable.getCause();
        } catch (DamagedStateException damage) {
            failure = damage;
        }
        if (failure == null && unread.isEmpty() && rowsLeft != 0) {
            failure = new DamagedStateException("its tables do not have as many rows as they record");
        }
        if (failure instanceof DamagedStateException) {
            onDamage.run();
        }
        if (failure != null) {
            throw new UncheckedIOException(failure);
        }
        return !unread.isEmpty();
    }

    private void read(StateTable table, int bytes) throws DamagedStateException {
        Range range = Objects.requireNonNull(unread.remove(table));
        MvRows rows = new MvRows(table, Objects.requireNonNull(tables.get(table)), range.from, range.to);
        for (long left = bytes; rows.hasNext(); ) {
            String key = rows.nextKey();
            if (key.compareTo(range.from) < 0) {
                throw new DamagedStateException("the keys of table " + table + " are out of order");
            }
            visit(table, key, rows.stored());
            left -= key.length() + rows.stored().length;
            if (left <= 0) {
                unread.put(table, new Range(key + '\0', range.to));
                return;
            }
        }
    }

    /** Called for each row that a commit changes. Null stands for an absent row. Damage fails the next step, and not the commit. */
    void replaced(StateTable table, String key, byte @Nullable [] before, byte @Nullable [] after) {
        Range range = unread.get(table);
        if (failure != null || range == null || key.compareTo(range.from) < 0 || key.compareTo(range.to) > 0) {
            return;
        }
        try {
            if (before != null) {
                visit(table, key, before);
            }
            rowsLeft += after == null ? 0 : 1;
            if (after != null && !isAhead(table, key)) {
                visitor.retract(table, key, valueOf(after));
            }
        } catch (DamagedStateException | MalformedBytesException damage) {
            failure = new DamagedStateException(String.valueOf(damage.getMessage()));
        }
    }

    private void visit(StateTable table, String key, byte[] stored) throws DamagedStateException {
        StoredRow.verify(table, key, stored);
        rowsLeft--;
        if (!isAhead(table, key)) {
            visitor.accept(table, key, valueOf(stored));
        }
    }

    private boolean isAhead(StateTable table, String key) {
        String end = ends.get(table);
        return end != null && key.compareTo(end) > 0;
    }

    private byte[] valueOf(byte[] stored) {
        if (stored.length > REUSED_BYTES_MAX) {
            return StoredRow.valueOf(stored);
        }
        byte[] value = reused[stored.length];
        if (value == null) {
            value = StoredRow.valueOf(stored);
            reused[stored.length] = value;
        }
        System.arraycopy(stored, stored.length - value.length, value, 0, value.length);
        return value;
    }

    boolean isOver() {
        return failure != null || unread.isEmpty();
    }

    @Override
    public void close() {
        failure = new IOException("the state file has been closed or replaced");
    }
}
