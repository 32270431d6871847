package io.fluxkeeper.core.undo;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.store.StateChange;
import io.fluxkeeper.core.tree.TreePlan;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.value.BlobRef;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The znodes that transactions have replaced or deleted. This is replicated state: its rows depend only on the transactions and the
 * settings. The heap holds the newest records and an index; the other records are only in the store.
 * {@code core/docs/internals/undo.md} has the design.
 */
public final class UndoLog implements TreePlan.Replacements {
    /**
     * The most bytes of data that one transaction copies from the heap into records. Only large values that were imported or
     * written by an old release can reach it, since other large values are blobs.
     */
    static final long COPIED_BYTES_MAX = 8 << 20;

    /** How far expiry advances in one minute at most, so that a clock that jumps ahead does not empty the log at once. */
    static final long EXPIRY_STEP_MILLIS = 3_600_000;

    /** {@link #shrink} leaves the log's limit divided by this number. */
    private static final int SHRUNK_DIVISOR = 128;

    /** When the default room shrinks, one step drops at most this many blocks, so that no transaction takes long. */
    private static final int DROPS_MAX = 256;

    private static final String SYSTEM = "/zookeeper";

    /** Hashes a byte range of a row. */
    public interface Hash {
        long of(String key, byte[] bytes, int from, int length);
    }

    private final Hash hashes;
    final OpenRecords open;
    final SealedBlocks blocks;
    private final BriefVersions brief;
    private final LastPurge lastPurge;
    final Retention retention;

    /** Decides what to drop until the log is {@link #tiered}. */
    private final SubtreeShares subtrees = new SubtreeShares();

    /** Whether the rules of {@link SemanticsVersion#RESTORE_POINTS} apply. */
    private boolean tiered;

    /**
     * The first transaction whose blocks may go to the store ahead of a checkpoint. The store must have been given a tiered log before,
     * because older releases would take such blocks for damage.
     */
    private long aheadFrom = Long.MAX_VALUE;

    /** The small rows of this semantics version, without the horizons. */
    private final List<SmallRow> smallRows = new ArrayList<>();

    private final Consumer<byte[]> seal = this::addBlock;
    private final BiConsumer<TierGroup, byte[]> sealTier = this::addBlock;

    /** Null until the first transaction that the log covers. */
    @Nullable Horizons horizons;

    private long retentionMillis;

    private long zxid;
    private long timeMillis;
    private long copiedBytes;
    private int writer;

    public UndoLog(Hash hashes) {
        this.hashes = hashes;
        open = new OpenRecords(hashes);
        blocks = new SealedBlocks(hashes, subtrees);
        brief = new BriefVersions(hashes);
        lastPurge = new LastPurge(hashes);
        retention = new Retention(hashes);
        smallRows.add(brief);
    }

    /** Whether a path is at or below {@code /zookeeper}, where nothing is recorded: users, members and quotas must not come back. */
    static boolean isSystem(String path) {
        return path.startsWith(SYSTEM) && (path.length() == SYSTEM.length() || path.charAt(SYSTEM.length()) == '/');
    }

    /** Sets the limits of a log that was loaded from the store. */
    public void configure(int semanticsVersion, long keptMillis, long weightMax) {
        retentionMillis = keptMillis;
        retention.room.limit = weightMax;
        if (semanticsVersion >= SemanticsVersion.RESTORE_POINTS) {
            useTiers();
        }
    }

    private void useTiers() {
        if (!tiered) {
            tiered = true;

            blocks.orderBy(retention.shares);
            smallRows.addAll(retention.rows());
        }
    }

    /** Applies the limits that the current transaction has set. */
    public void reconfigure(int semanticsVersion, long keptMillis, long weightMax) {
        boolean wasEnabled = isEnabled();
        boolean otherRetention = keptMillis != retentionMillis;
        int rowsBefore = smallRows.size();
        configure(semanticsVersion, keptMillis, weightMax);
        smallRows.subList(rowsBefore, smallRows.size()).forEach(SmallRow::changed);
        Horizons dropped = horizons;
        if (dropped != null
                && smallRows.size() > rowsBefore
                && !dropped.purges().isEmpty()) {
            notePurge(); // the purges of semantics version 7 have left their data in the files
        }
        if (dropped != null && otherRetention) {
            expire(dropped, keptMillis == 0 ? Long.MAX_VALUE : timeMillis - keptMillis);
            dropped.expiredUpTo(timeMillis - keptMillis);
            if (!wasEnabled) {
                dropped.raiseAll(now()); // nothing was recorded while the log was off
            }
        }
        fitIntoRoom();
    }

    long hashOfPath(String path) {
        return hashes.of(path, new byte[0], 0, 0);
    }

    long retentionMillis() {
        return retentionMillis;
    }

    public boolean isEnabled() {
        return retentionMillis > 0;
    }

    /**
     * Starts a transaction.
     *
     * @param before the previous transaction
     * @param beforeMillis the previous transaction's timestamp
     */
    public void begin(Zxid transaction, long millis, Zxid before, long beforeMillis, ZnodeTree tree) {
        zxid = transaction.value();
        timeMillis = millis;
        copiedBytes = 0;
        Horizons dropped = horizons;
        if (dropped == null && isEnabled()) {
            dropped = new Horizons(hashes, before.value(), now(), millis - retentionMillis);
            horizons = dropped;
            smallRows.forEach(SmallRow::changed); // they count towards the digest from now on
        } else if (dropped == null) {
            return;
        } else if (millis < beforeMillis) {
            dropped.clockWentBack(now());
        }
        boolean newMinute = brief.advance(millis) && isEnabled();
        if (newMinute) {
            expire(dropped, Math.min(millis - retentionMillis, dropped.expiredMillis() + EXPIRY_STEP_MILLIS));
        }
        if (tiered) {
            if (newMinute) {
                retention.room.startMinute(dropped.expiredMillis(), retentionMillis);
            }
            retention.room.measure(tree);
        }
    }

    /** Names the session of the current transaction; null if it has none. */
    public void writtenBy(@Nullable SessionId session) {
        writer = session == null ? UndoRecords.UNKNOWN_WRITER : UndoRecords.writerOf(session);
    }

    private Moment now() {
        return new Moment(zxid, timeMillis);
    }

    private void expire(Horizons dropped, long upToMillis) {
        blocks.removeIf(block -> block.last.timeMillis() <= upToMillis).stream()
                .map(block -> block.last)
                .reduce(Moment::later)
                .ifPresent(dropped::raiseAll);
        Moment newest = open.removeIf(record -> record.replaced().timeMillis() <= upToMillis);
        if (newest != null) {
            dropped.raiseAll(newest);
        }
        dropped.expiredUpTo(upToMillis);
        retention.forget((label, last) -> last.zxid() <= dropped.all().zxid());
    }

    /** Records a znode, unless it is ephemeral or only its children change. A created znode needs no record: its czxid tells. */
    @Override
    public void replaced(String path, Znode before, @Nullable Znode after) {
        Horizons dropped = horizons;
        if (dropped == null || !isEnabled() || before.isEphemeral() || isSystem(path)) {
            return;
        }
        boolean overwritten = after != null && before.hasCreationAndAclOf(after);
        if (after != null && overwritten && before.hasMzxidOf(after)) {
            return;
        }
        Tier tier = tiered
                ? Retention.tierOf(
                        before, after, timeMillis, dropped.steadyFrom().zxid())
                : Tier.UNRANKED;
        if (overwritten && !admit(path, before, tier)) {
            return;
        }
        copiedBytes += before.heldBytes();
        if (copiedBytes > COPIED_BYTES_MAX
                && copiedBytes > before.heldBytes()
                && before.heldBytes() >= BlobRef.LENGTH_MIN) {
            dropped.raise(Labels.of(path), now(), false);
            return;
        }
        open.add(now(), path, before, tier, !before.isSameZnodeAs(after), writer);
        fitIntoRoom();
    }

    private boolean admit(String path, Znode overwritten, Tier tier) {
        return tier == Tier.UNRANKED
                ? brief.admit(path, overwritten, timeMillis)
                : retention.room.admit(
                        tier, (long) UndoRecords.OVERHEAD_BYTES + path.length() + overwritten.dataLength());
    }

    private void addBlock(byte[] row) {
        blocks.add(zxid, row);
    }

    private void addBlock(TierGroup group, byte[] row) {
        addBlock(row);
        TierPaths paths = retention.pathsOf(group.tier());
        if (paths != null) {
            paths.sealed(group);
        }
    }

    private void fitIntoRoom() {
        fitInto(retention.room.bytesMax(), retention.room.limit > 0);
    }

    /** @param binding whether the weight is a limit that wins over the promised restore points */
    private void fitInto(long weightMax, boolean binding) {
        if (horizons == null) {
            return;
        }
        if (!tiered) {
            open.sealIfFull(weightMax, seal);
            for (UndoBlock victim; (victim = subtrees.excess(blocks, weightMax - open.weight())) != null; ) {
                drop(victim);
            }
            return;
        }
        if (!open.sealTierIfFull(weightMax, sealTier) && !binding) {
            return;
        }
        // Expiry's clock does not jump ahead, so a wrong one does not end a promise.
        long nowMillis = Math.min(timeMillis, horizons.expiredMillis() + retentionMillis);
        for (int drops = 0; binding || drops < DROPS_MAX; drops++) {
            UndoBlock victim = retention.excess(blocks, weightMax - open.weight(), binding, nowMillis);
            if (victim == null) {
                return;
            }
            evict(victim);
        }
    }

    private void evict(UndoBlock oldest) {
        TierPaths paths = retention.pathsOf(oldest.tier);
        if (paths == null) {
            drop(oldest);
        } else {
            blocks.remove(oldest);
            paths.dropped(oldest.last);
        }
    }

    private void drop(UndoBlock block) {
        blocks.remove(block);
        Objects.requireNonNull(horizons).raise(block.label, block.last, false);
    }

    /** Whether {@link #shrink} would free anything. */
    public boolean canShrink() {
        return weight() > shrunkBytes();
    }

    private long shrunkBytes() {
        return (retention.room.limit > 0 ? retention.room.limit : Room.BASE_BYTES) / SHRUNK_DIVISOR;
    }

    /** The weight of the largest delete that a full log keeps; null if it keeps any. Semantics version 7 drops large subtrees first. */
    public @Nullable Long undoableBytes() {
        if (!tiered) {
            return shrunkBytes();
        }
        return retention.room.limit == 0 ? null : retention.room.limit / 4 * 3;
    }

    /** Drops most of the past, which releases its blobs. */
    public void shrink() {
        fitInto(shrunkBytes(), true);
    }

    /** The length of all paths whose past has been cut, which one row holds until that past would have expired. */
    public int horizonCharacters() {
        return horizons == null ? 0 : horizons.labelCharacters();
    }

    /**
     * Makes a subtree's past unreadable, and erases the records that can be erased without reading the store. {@link PurgeScan}
     * finds the others.
     */
    public void purge(ZnodePath top) {
        notePurge();
        Horizons dropped = horizons;
        if (dropped == null) {
            return;
        }
        for (String label : Labels.ofSubtree(top.value())) {
            open.removeIf(record -> Labels.includesPath(label, record.path()));
            blocks.removeIf(block -> Labels.includes(label, block.label));
            retention.forget((other, last) -> Labels.includes(label, other));
            dropped.raise(label, now(), true);
        }
    }

    /**
     * Replaces a block, unless it has been dropped already.
     *
     * @param kept the row without its purged records; null if the row is lost
     */
    public void replace(String key, byte @Nullable [] kept) {
        UndoBlock block = blocks.get(key);
        if (block != null && kept == null) {
            drop(block);
        } else if (block != null && kept != null) {
            notePurge();
            blocks.remove(block);
            if (UndoBlock.recordsOf(kept).next()) {
                addBlock(kept);
            }
        }
    }

    private void notePurge() {
        if (tiered) {
            lastPurge.set(zxid);
        }
    }

    /** The last transaction that removed purged data from the state, which older files may still hold; zero if there is none. */
    public Zxid lastPurge() {
        return lastPurge.zxid();
    }

    /** Whether the block with this key is part of the log. */
    public boolean has(String key) {
        return blocks.get(key) != null;
    }

    /** Notes that a block has no intact copy. Returns its placeholder; null if the block has been dropped. */
    public byte @Nullable [] markLost(String key) {
        UndoBlock block = blocks.get(key);
        if (block == null) {
            return null;
        }
        blocks.lost.add(key);
        return block.placeholder();
    }

    /** The keys of the blocks that are lost at this peer. Execution must not depend on them. */
    public List<String> lostBlocks() {
        return List.copyOf(blocks.lost);
    }

    /** The size of all records, and of the blobs that they keep on disk. */
    public long weight() {
        return open.weight() + blocks.weight();
    }

    /** The log's share of the state's digest. */
    public long digest() {
        long sum = lastPurge.exists() ? lastPurge.hash() : 0;
        if (horizons == null) {
            return sum;
        }
        sum += horizons.hash() + open.hash() + blocks.hash();
        for (int i = 0; i < smallRows.size(); i++) {
            sum += smallRows.get(i).hash();
        }
        return sum;
    }

    /** The size of the blocks that {@link #flushRows} would report. */
    public long dirtyBytes() {
        return blocks.unflushedBytes();
    }

    /** The size of the blocks that {@link #flushNewBlocks} would report. */
    public long newBlockBytes() {
        return zxid >= aheadFrom ? dirtyBytes() : 0;
    }

    /** Reports the blocks that were sealed since the last flush, ahead of the other rows. The last checkpoint may still need the dropped ones. */
    public void flushNewBlocks(Consumer<StateChange> rows) {
        if (zxid >= aheadFrom) {
            blocks.flushAdded(rows);
        }
    }

    /** Notes that the store can supply the blocks that {@link #flushNewBlocks} had reported by this transaction. */
    public void storedAhead(Zxid stored) {
        if (stored.value() >= aheadFrom) {
            committed(stored);
        }
    }

    /** Reports the rows that have changed since the last call. */
    public void flushRows(Consumer<StateChange> rows) {
        if (tiered) {
            aheadFrom = Math.min(aheadFrom, zxid + 1);
        }
        lastPurge.flush(rows);
        if (horizons != null) {
            horizons.flush(rows);
            for (int i = 0; i < smallRows.size(); i++) {
                smallRows.get(i).flush(rows);
            }
            open.flush(rows);
            blocks.flush(rows);
        }
    }

    /**
     * Reports all rows, for a new state file.
     *
     * @param stored receives the key and hash of each row that is not in memory
     */
    public void reportRows(Consumer<StateChange> rows, ObjLongConsumer<String> stored) {
        if (lastPurge.exists()) {
            rows.accept(lastPurge.row());
        }
        if (horizons == null) {
            return;
        }
        rows.accept(horizons.row());
        smallRows.forEach(row -> rows.accept(row.row()));
        rows.accept(open.row());
        for (UndoBlock block : blocks.after("")) {
            byte[] bytes = block.bytes;
            if (bytes == null) {
                stored.accept(block.key(), block.hash);
            } else {
                rows.accept(SealedBlocks.rowOf(block, bytes));
            }
        }
    }

    /** Notes that the store can supply every row up to this transaction. */
    public void committed(Zxid stored) {
        blocks.committed(stored.value());
    }

    /**
     * Adds a row loaded from the store.
     *
     * @throws MalformedBytesException if the row is invalid
     */
    public void restore(String key, byte[] row) {
        switch (key) {
            case Horizons.KEY -> horizons = new Horizons(hashes, new BinaryReader(row));
            case BriefVersions.KEY -> brief.restore(new BinaryReader(row));
            case LastPurge.KEY -> lastPurge.restore(new BinaryReader(row));
            case OpenRecords.KEY -> open.restore(row);
            case Room.KEY -> {
                useTiers(); // the loader needs the digest before it applies the settings
                retention.room.restore(new BinaryReader(row));
            }
            default -> {
                TierPaths paths = key.startsWith(TierPaths.KEY_PREFIX)
                        ? retention.pathsOf(Tier.ofCode(key.charAt(key.length() - 1)))
                        : null;
                if (paths == null) {
                    blocks.restore(key, row);
                } else {
                    paths.restore(new BinaryReader(row));
                }
            }
        }
    }

    /** A stored row's share of the digest. */
    public static long hashOf(String key, byte[] row, Hash hashes) {
        return key.equals(OpenRecords.KEY) ? OpenRecords.hashOf(row, hashes) : hashes.of(key, row, 0, row.length);
    }

    /** Visits the blob references in a stored row. */
    public static void forEachBlobRef(String key, byte[] row, Consumer<BlobRef> refs) {
        if (!key.equals(OpenRecords.KEY) && !key.startsWith(UndoBlock.KEY_PREFIX)) {
            return;
        }
        UndoRecords records =
                key.equals(OpenRecords.KEY) ? new UndoRecords(row, 0, row.length) : UndoBlock.recordsOf(row);
        while (records.next()) {
            BlobRef ref = records.blobBytes() == 0 ? null : records.znode().blobRef();
            if (ref != null) {
                refs.accept(ref);
            }
        }
    }
}
