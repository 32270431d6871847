package io.fluxkeeper.core.consensus;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.binary.SpareArrays;
import io.fluxkeeper.core.value.ValueName;
import io.fluxkeeper.core.value.ValueSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Entries that this peer is through with, and others seldom want: as bytes, many to an array. As objects they would
 * be the many that are neither new nor forever, of which a garbage collector knows no cheap way to be rid. Of large
 * ones only the names are here, once the journal keeps them.
 */
final class PackedEntries {
    /**
     * @param bytes longer than {@code length}, mostly
     * @param namedBefore as {@link #named} was before it
     */
    private record Block(Zxid before, History.Place end, int count, byte[] bytes, int length, long namedBefore) {
        List<PackedEntry> entries() {
            return PackedEntry.readAll(before, bytes, length);
        }
    }

    private final SpareArrays spare = new SpareArrays();

    private final ArrayList<Block> blocks = new ArrayList<>();
    private int count;

    private ValueSource journal = ValueSource.NONE;

    /** The journal keeps the large entries after this one; null while it keeps none. */
    private @Nullable Zxid keptAfter;

    /** Bytes of all payloads that were ever left in the journal. */
    private long named;

    void leaveLargeOnesIn(ValueSource source, Zxid after) {
        journal = source;
        keptAfter = after;
    }

    /** Bytes of the payloads after a position that are in the journal alone; up to a block's too many. */
    long namedAfter(Zxid position) {
        int index = blockAfter(position);
        return index == blocks.size() ? 0 : named - blocks.get(index).namedBefore;
    }

    boolean isEmpty() {
        return blocks.isEmpty();
    }

    int count() {
        return count;
    }

    /** The last entry, or {@code base} when there is none. */
    History.Place end(History.Place base) {
        return blocks.isEmpty() ? base : blocks.get(blocks.size() - 1).end;
    }

    /** The last entry up to a position, or {@code base}; the position is not before that. */
    History.Place at(Zxid position, History.Place base) {
        int index = blockAfter(position);
        History.Place at = index == 0 ? base : blocks.get(index - 1).end;
        if (index < blocks.size()) {
            for (PackedEntry entry : blocks.get(index).entries()) {
                if (entry.zxid().isAfter(position)) {
                    break;
                }
                at = at.after(entry.zxid(), entry.chain(), Entry.sizeWith(entry.length()));
            }
        }
        return at;
    }

    /**
     * Puts entries behind the others, in blocks of so many, or of so many bytes.
     *
     * @param before where they begin
     * @param rest whether those that are left make a block too
     * @return how many were put here
     */
    int add(List<Entry> entries, History.Place before, int blockEntries, long blockBytes, boolean rest) {
        History.Place start = before;
        History.Place end = before;
        int from = 0;
        for (int i = 1; i <= entries.size(); i++) {
            end = end.after(entries.get(i - 1));
            long bytes = end.endOffset() - start.endOffset();
            boolean full = i - from >= blockEntries || bytes >= blockBytes;
            if (full || rest && i == entries.size()) {
                add(entries.subList(from, i), end, full);
                from = i;
                start = end;
            }
        }
        return from;
    }

    private void add(List<Entry> entries, History.Place end, boolean full) {
        long namedBefore = named;
        int size = 0;
        for (Entry entry : entries) {
            size += PackedEntry.bytesOf(entry, isNamed(entry));
            named += isNamed(entry) ? entry.payload().length : 0;
        }
        BinaryWriter out = new BinaryWriter(full ? spare.take(size) : new byte[size]);
        for (Entry entry : entries) {
            PackedEntry.write(entry, isNamed(entry), out);
        }
        blocks.add(new Block(entries.get(0).previous(), end, entries.size(), out.array(), out.size(), namedBefore));
        count += entries.size();
    }

    private boolean isNamed(Entry entry) {
        return entry.payload().length >= ValueName.LENGTH_MIN
                && keptAfter != null
                && entry.zxid().isAfter(keptAfter);
    }

    /** Shows the entries after a position, in order, until one is not taken. @return whether all were */
    boolean forEachAfter(Zxid position, Predicate<Entry> taken) {
        for (int i = blockAfter(position); i < blocks.size(); i++) {
            for (PackedEntry entry : blocks.get(i).entries()) {
                if (entry.zxid().isAfter(position) && !taken.test(entry.unpacked(journal))) {
                    return false;
                }
            }
        }
        return true;
    }

    int countAfter(Zxid position) {
        int from = blockAfter(position);
        int found = 0;
        for (int i = from; i < blocks.size(); i++) {
            found += blocks.get(i).count;
        }
        if (found > 0) {
            for (PackedEntry entry : blocks.get(from).entries()) {
                found -= entry.zxid().isAfter(position) ? 0 : 1;
            }
        }
        return found;
    }

    /** Those of the block that the position is in that are not after it; nothing after them stays. */
    List<Entry> cutAfter(Zxid position) {
        int from = blockAfter(position);
        List<Entry> kept = new ArrayList<>();
        if (from < blocks.size()) {
            blocks.get(from).entries().stream()
                    .filter(entry -> !entry.zxid().isAfter(position))
                    .forEach(entry -> kept.add(entry.unpacked(ValueSource.NONE))); // what was delivered is never cut
        }
        while (blocks.size() > from) {
            count -= blocks.remove(blocks.size() - 1).count;
        }
        return kept;
    }

    /** The end of the first block: where the history would begin without it. */
    History.Place firstEnd() {
        return blocks.get(0).end;
    }

    void removeFirst() {
        Block gone = blocks.remove(0);
        count -= gone.count;
        spare.giveBack(gone.bytes);
    }

    void clear() {
        blocks.clear();
        count = 0;
    }

    /** The first block with an entry after that position; their number if there is none. */
    private int blockAfter(Zxid position) {
        int low = 0;
        int high = blocks.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (blocks.get(middle).end.zxid().isAfter(position)) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }
}
