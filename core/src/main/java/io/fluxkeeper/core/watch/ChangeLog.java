package io.fluxkeeper.core.watch;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.binary.SpareArrays;
import io.fluxkeeper.core.consensus.Lineage;
import io.fluxkeeper.core.protocol.ChangePosition;
import io.fluxkeeper.core.tree.Change;
import io.fluxkeeper.core.tree.ChangeType;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The latest changes of the tree, in order. It is part of the replicated state: which changes it holds, and in which
 * blocks they lie, follows from the transactions and the settings alone and is the same at every peer. The bytes of
 * older blocks are in the store only; the newest, and all that the store has not committed, are in memory too.
 */
public final class ChangeLog {
    /** Size of a block: of a row in the store, and of what leaves at a time. */
    private static final int BLOCK_BYTES_MAX = 32 << 10;

    /** A small log has this many blocks all the same, so that what leaves at a time is a small part of it. */
    private static final int BLOCKS_MIN = 16;

    /** Bytes of blocks that a loaded log keeps; {@link #committed} says later what may stay. */
    private static final long LOADED_BYTES_KEPT = 4 << 20;

    /** {@link #truncate} keeps this fraction of the usual size: 1 MiB by default, so that open watches do not fall behind. */
    private static final int TRUNCATED_DIVISOR = 128;

    /** The newest block may have only just begun. */
    private static final int RECENT_BLOCKS = 2;

    /** By first transaction. */
    private final TreeMap<Zxid, ChangeBlock> blocks = new TreeMap<>();

    /** The last of them, which each transaction asks for; null when there is none. */
    private @Nullable ChangeBlock newest;

    /** Sealed ones whose bytes are here, oldest first. */
    private final ArrayDeque<ChangeBlock> inMemory = new ArrayDeque<>();

    private final AclHistory acls = new AclHistory();
    private final SpareArrays spare = new SpareArrays();

    private final int countMax;
    private final long bytesMax;
    private long count;
    private long bytes;
    private long bytesInMemory;

    /** The last transaction in it; zero for none. */
    private Zxid last = Zxid.ZERO;

    /** As {@link History} has it, up to the last transaction. */
    private int history = History.BEGINNING;

    /** The same, as if nothing had been before the newest block: the next one begins with it. */
    private int historyOfBlock = History.BEGINNING;

    /** Of a log that is being restored: the transaction about which it will be asked; null for none. */
    private @Nullable Zxid mark;

    /** As {@link History} has it, up to {@link #mark}; null if that is no transaction of this log. */
    private @Nullable Integer historyAtMark;

    /** Is told which rows change. */
    public interface Sink {
        /** A transaction was added. @param from where its bytes begin; 0 for a block that is new @param hash of them */
        void blockGrew(ChangeBlock block, int from, long hash);

        void blockLeft(ChangeBlock block);
    }

    /** A hash of some bytes of a row. */
    public interface Hash {
        long of(String key, byte[] bytes, int from, int length);
    }

    /**
     * @param countMax changes kept at most
     * @param bytesMax bytes of blocks kept at most; whole blocks leave, but never the last one
     */
    public ChangeLog(int countMax, long bytesMax) {
        this.countMax = countMax;
        this.bytesMax = bytesMax;
    }

    /** Every change behind this transaction is here. */
    Zxid oldest() {
        return blocks.isEmpty() ? Zxid.ZERO : blocks.firstEntry().getValue().previous();
    }

    /**
     * The only block of a log that has lost its past. An empty log would reach back to every position, so this one has a change: of a
     * znode to what it is.
     *
     * @param znode with its data in its row
     */
    public static byte[] firstBlock(Zxid zxid, ZnodePath path, Znode znode) {
        ChangeBlock block = new ChangeBlock(zxid, new Zxid(zxid.value() - 1), History.UNKNOWN, new byte[64]);
        Change change = new Change(
                zxid, 0, true, ChangeType.DATA_CHANGED, path, znode.stat(), znode.data(), znode.acl(), null, null);
        block.append(zxid, History.UNKNOWN, List.of(change));
        return Arrays.copyOf(Objects.requireNonNull(block.bytes()), block.length());
    }

    /** Whether every change behind that position is here; of the oldest transaction itself nothing is. */
    boolean reachesBackTo(ChangePosition position) {
        Zxid oldest = oldest();
        return oldest.equals(Zxid.ZERO) || position.compareTo(ChangePosition.after(oldest)) >= 0;
    }

    /** Bytes of blocks that are in memory. */
    long bytesInMemory() {
        return bytesInMemory + (newest == null || newest.isSealed() ? 0 : newest.length());
    }

    /**
     * Adds one transaction, of one change at least, and lets old blocks go.
     *
     * @param entry the request as it was logged, which tells the {@link History}; null before
     *     {@link io.fluxkeeper.core.SemanticsVersion#HISTORY_IN_CHANGES}
     */
    public void append(Zxid zxid, byte @Nullable [] entry, List<Change> changes, Hash hash, Sink sink) {
        Invariant.check(zxid.isAfter(last), "changes of %s come behind those of %s", zxid, last);
        // from what the newest block alone says: every peer has that, and not every one what was before
        int said = entry == null ? History.UNKNOWN : History.after(historyOfBlock, zxid, entry);
        ChangeBlock block = newest;
        if (block == null || block.isSealed()) {
            block = new ChangeBlock(zxid, last, historyBeforeNext(Zxid.ZERO), spare.take(roomFor(changes)));
            put(zxid, block);
            bytes += block.length();
        }
        long before = block.weight();
        int from = block.append(zxid, said, changes);
        for (int i = 0; i < changes.size(); i++) {
            acls.record(changes.get(i));
        }
        byte[] written = block.bytes();
        if (written == null) {
            throw new IllegalStateException("a block that grows has its bytes");
        }
        long ofTransaction = hash.of(block.key(), written, from, block.length() - from);
        block.addHash(ofTransaction);
        boolean says = said != History.UNKNOWN;
        history = says ? said : History.after(history, zxid, changes);
        historyOfBlock = says ? said : History.after(historyOfBlock, zxid, changes);
        added(block, changes.size(), block.weight() - before);
        sink.blockGrew(block, from, ofTransaction);
        evict(bytesMax, sink);
    }

    /** Drops all but the newest changes, which releases the large values that the others name. */
    public void truncate(Sink sink) {
        evict(bytesMax / TRUNCATED_DIVISOR, sink);
    }

    private void evict(long bytesKept, Sink sink) {
        while ((count > countMax || bytes > bytesKept) && blocks.size() > 1) {
            ChangeBlock left = blocks.pollFirstEntry().getValue();
            count -= left.count();
            bytes -= left.weight();
            if (inMemory.peekFirst() == left) {
                forget(inMemory.removeFirst()); // the store may not have written its bytes yet, and reads them
            }
            sink.blockLeft(left);
        }
    }

    /** The store holds everything up to this transaction: its blocks need not be in memory, but for the newest bytes. */
    public void committed(Zxid zxid, long bytesKept) {
        while (bytesInMemory() > bytesKept
                && !inMemory.isEmpty()
                && !inMemory.getFirst().last().isAfter(zxid)) {
            recycle(inMemory.removeFirst());
        }
    }

    /** Likewise for the blocks that went ahead, up to this transaction. */
    public void storedAhead(Zxid zxid, long bytesKept) {
        Iterator<ChangeBlock> oldest = inMemory.iterator();
        while (bytesInMemory() > bytesKept && oldest.hasNext()) {
            ChangeBlock block = oldest.next();
            if (block.isAhead() && !block.last().isAfter(zxid)) {
                oldest.remove();
                recycle(block);
            }
        }
    }

    private void recycle(ChangeBlock stored) {
        byte[] written = forget(stored);
        if (written != null) {
            spare.giveBack(written);
        }
    }

    /**
     * Puts a stored block behind those restored before. The bytes become the log's.
     *
     * @return the hash of the row, as the digest has it
     * @throws MalformedBytesException if it is not a block, or not the next one
     */
    public long restore(String key, byte[] value, Hash hash) {
        BinaryReader in = new BinaryReader(value);
        Zxid previous = new Zxid(in.readLong());
        if (!blocks.isEmpty() && !previous.equals(last)) {
            throw new MalformedBytesException("it follows " + previous + ", and the block before ends at " + last);
        }
        ChangeBlock block = null;
        while (in.remaining() > 0) {
            int from = in.position();
            int end = in.readCount(1) + in.position();
            Zxid zxid = new Zxid(in.readLong());
            int changes = checkedChanges(in, end);
            if (block != null && block.isSealed()) {
                throw new MalformedBytesException("it goes on behind its end");
            }
            if (!zxid.isAfter(block == null ? previous : block.last())) {
                throw new MalformedBytesException("transaction " + zxid + " is out of order");
            }
            if (block == null) {
                from = 0;
                block = begin(key, zxid, previous, value);
            }
            block.addHash(hash.of(key, value, from, end - from));
            restored(block, value, zxid, changes, end);
        }
        if (block == null) {
            throw new MalformedBytesException("it is empty");
        }
        BlockReader reader = new BlockReader(value, value.length);
        while (reader.nextTransaction()) {
            history = reader.history(history);
            historyOfBlock = reader.history(historyOfBlock);
            if (mark != null && reader.zxid() == mark.value()) {
                historyAtMark = history;
            }
            restoreAcls(reader);
        }
        committed(last, LOADED_BYTES_KEPT);
        return block.hash();
    }

    private void restoreAcls(BlockReader transaction) {
        try {
            while (transaction.nextChange()) {
                if (AclHistory.records(transaction.type())) {
                    acls.record(transaction.withoutData());
                }
            }
        } catch (IllegalArgumentException invalid) {
            throw new MalformedBytesException("a change has an invalid path or ACL: " + invalid.getMessage());
        }
    }

    AclHistory acls() {
        return acls;
    }

    /** The block's next transaction, which ends there, is in it. */
    private void restored(ChangeBlock block, byte[] value, Zxid zxid, int changes, int end) {
        long before = block.weight();
        new BlockReader(value, block.length(), end).forEachName(name -> block.addNamed(name.length()));
        block.added(zxid, changes, end);
        added(block, changes, block.weight() - before);
    }

    private ChangeBlock begin(String key, Zxid first, Zxid previous, byte[] value) {
        if (!key.equals(ChangeBlock.keyOf(first))) {
            throw new MalformedBytesException("it begins with " + first);
        }
        if (newest != null && !newest.isSealed()) {
            throw new MalformedBytesException("the block before it is not full");
        }
        ChangeBlock block =
                new ChangeBlock(first, previous, historyBeforeNext(previous), new byte[ChangeBlock.HEAD_BYTES]);
        block.restore(value);
        put(first, block);
        bytes += ChangeBlock.HEAD_BYTES;
        return block;
    }

    /** @param left the transaction before the first block, if that has left; else zero */
    private int historyBeforeNext(Zxid left) {
        boolean oldest = blocks.isEmpty();
        history = !oldest ? historyOfBlock : left.equals(Zxid.ZERO) ? History.BEGINNING : History.UNKNOWN;
        historyOfBlock = History.BEGINNING;
        return history;
    }

    private void put(Zxid first, ChangeBlock block) {
        blocks.put(first, block);
        newest = block;
    }

    /** Passes over the changes of a transaction, none of which may leave the room they say they have. */
    private static int checkedChanges(BinaryReader in, int end) {
        int changes = BlockReader.checkedCount(in);
        for (int i = 0; i < changes; i++) {
            int length = in.readInt();
            BlockReader.check(in, length);
        }
        if (in.position() != end) {
            throw new MalformedBytesException("a transaction has not the length it says");
        }
        return changes;
    }

    /** Blocks, and when they are full, depend on what every peer knows, so that all have the same ones. */
    private void added(ChangeBlock block, int changes, long moreBytes) {
        last = block.last();
        count += changes;
        bytes += moreBytes;
        if (block.length() >= blockBytesMax()
                || block.weight() >= bytesMax / BLOCKS_MIN
                || block.count() >= Math.max(1, countMax / BLOCKS_MIN)) {
            block.seal();
            inMemory.addLast(block);
            bytesInMemory += block.length();
        }
    }

    /** For as many transactions like this one as fill a block. */
    private int roomFor(List<Change> changes) {
        int bytes = ChangeBlock.bytesAbout(changes);
        int count = (blockBytesMax() + bytes - 1) / bytes;
        return count * bytes + ChangeBlock.SPARE_BYTES;
    }

    private int blockBytesMax() {
        return (int) Math.min(BLOCK_BYTES_MAX, bytesMax / BLOCKS_MIN);
    }

    private byte @Nullable [] forget(ChangeBlock block) {
        bytesInMemory -= block.length();
        return block.forgetBytes();
    }

    /** The last transaction that changed the tree, as far as this log goes back; zero for none. */
    public Zxid last() {
        return last;
    }

    /** Before the first row is restored: {@link #lineageSince} will be asked about a log that ends with that transaction. */
    public void mark(Zxid lastOfOther) {
        mark = lastOfOther;
    }

    /** Whether this log, restored with the other's last transaction as its mark, has every change that the other has. */
    public Lineage lineageSince(ChangeLog other) {
        if (other.last.equals(Zxid.ZERO)) {
            return Lineage.GOES_ON;
        }
        if (!other.last.equals(mark)) {
            return Lineage.UNKNOWN; // it has gone on since
        }
        Integer here = historyAtMark;
        if (here == null) {
            return other.last.isAfter(oldest()) ? Lineage.LACKS_CHANGES : Lineage.UNKNOWN;
        }
        if (here == History.UNKNOWN || other.history == History.UNKNOWN) {
            return Lineage.UNKNOWN;
        }
        return here == other.history ? Lineage.GOES_ON : Lineage.LACKS_CHANGES;
    }

    /** Whether that transaction is too old to be in this log. */
    public boolean beginsAfter(Zxid zxid) {
        return !zxid.isAfter(oldest());
    }

    /** The paths that the last two blocks change, as far as those are in memory; empty if the newest is not. */
    public Set<String> recentPaths() {
        Set<String> paths = new TreeSet<>();
        Iterator<ChangeBlock> newestFirst = blocks.descendingMap().values().iterator();
        for (int i = 0; i < RECENT_BLOCKS && newestFirst.hasNext(); i++) {
            ChangeBlock block = newestFirst.next();
            byte[] content = block.bytes();
            if (content == null) {
                break;
            }
            BlockReader reader = new BlockReader(content, block.length());
            while (reader.nextTransaction()) {
                while (reader.nextChange()) {
                    paths.add(new String(content, reader.pathAt(), reader.pathLength(), StandardCharsets.UTF_8));
                }
            }
        }
        return paths;
    }

    /** Up to the last transaction; null when it is not known. */
    @Nullable Integer history() {
        return History.told(history);
    }

    /** Before the first change that is here. */
    int historyBefore() {
        return oldest().equals(Zxid.ZERO) ? History.BEGINNING : History.UNKNOWN;
    }

    /** The block with the last change up to a position; null when that has left, or there was none. */
    @Nullable ChangeBlock blockUpTo(ChangePosition position) {
        Map.Entry<Zxid, ChangeBlock> at = blocks.floorEntry(position.zxid());
        return at == null ? null : at.getValue();
    }

    /** The block with the first change behind a position; null when there is none yet. */
    @Nullable ChangeBlock blockBehind(ChangePosition position) {
        Map.Entry<Zxid, ChangeBlock> at = blocks.floorEntry(position.zxid());
        if (at == null) {
            at = blocks.firstEntry();
        } else if (!position.precedes(at.getValue().last(), at.getValue().lastCount() - 1)) {
            at = blocks.higherEntry(at.getKey());
        }
        return at == null ? null : at.getValue();
    }

    /** Null when it has left. */
    @Nullable ChangeBlock block(String key) {
        return blocks.get(new Zxid(HexFormat.fromHexDigitsToLong(key)));
    }
}
