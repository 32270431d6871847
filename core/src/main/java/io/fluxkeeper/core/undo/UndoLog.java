package io.fluxkeeper.core.undo;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.protocol.UndoLimits;
import io.fluxkeeper.core.rules.Rule;
import io.fluxkeeper.core.store.StateChange;
import io.fluxkeeper.core.tree.TreePlan;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.value.BlobRef;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.Collection;
import java.util.Collections;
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

    private static final String SYSTEM = "/zookeeper";

    /** Hashes a byte range of a row. */
    public interface Hash {
        long of(String key, byte[] bytes, int from, int length);
    }

    private final Hash hashes;
    final OpenRecords open;
    final SealedBlocks blocks;
    private final BriefVersions brief;
    private final BusyValues busy;
    private final HorizonAudit horizonAudit = new HorizonAudit();
    private final LastPurge lastPurge;
    final Room room;
    final TierIndex tiers;

    /** The semantics version whose rules apply. */
    private int version = Rule.UNDO.since();

    private Retention retention;

    /**
     * The first transaction whose blocks may go to the store ahead of a checkpoint. The store must have been given a tiered log before,
     * because older releases would take such blocks for damage.
     */
    private long aheadFrom = Long.MAX_VALUE;

    final Consumer<byte[]> seal = this::addBlock;
    final BiConsumer<TierGroup, byte[]> sealTier = this::addBlock;

    /** Null until the first transaction that the log covers. */
    @Nullable Horizons horizons;

    private long retentionMillis;

    private long givenUpBytes;

    private long zxid;
    private long timeMillis;
    private long copiedBytes;
    private @Nullable SessionId session;
    private List<Identity> identities = List.of();

    /** The current transaction's author; null until a record needs it. */
    private @Nullable Author author;

    public UndoLog(Hash hashes) {
        this.hashes = hashes;
        open = new OpenRecords(hashes);
        brief = new BriefVersions(hashes);
        busy = new BusyValues(hashes);
        lastPurge = new LastPurge(hashes);
        room = new Room(hashes);
        tiers = new TierIndex(hashes);
        retention = retentionOf(version);
        blocks = new SealedBlocks(hashes, retention.order());
    }

    private Retention retentionOf(int semanticsVersion) {
        if (!Rule.RESTORE_POINTS.holdsAt(semanticsVersion)) {
            return new SubtreeRetention(room, brief);
        }
        TieredRetention tiered = new TieredRetention(room, brief, tiers);
        return !Rule.FAIR_BUSY_VALUES.holdsAt(semanticsVersion) ? tiered : new FairRetention(tiered, busy);
    }

    /** Whether a path is at or below {@code /zookeeper}, where nothing is recorded: users, members and quotas must not come back. */
    public static boolean isSystem(String path) {
        return path.startsWith(SYSTEM) && (path.length() == SYSTEM.length() || path.charAt(SYSTEM.length()) == '/');
    }

    /** Sets the limits of a log that was loaded from the store. */
    public void configure(int semanticsVersion, long keptMillis, long weightMax) {
        retentionMillis = keptMillis;
        room.limit = weightMax;
        raiseVersion(semanticsVersion);
    }

    private void raiseVersion(int semanticsVersion) {
        if (semanticsVersion > version) {
            version = semanticsVersion;
            retention = retentionOf(version);
            blocks.orderBy(retention.order());
        }
    }

    /** Applies the limits that the current transaction has set. */
    public void reconfigure(int semanticsVersion, long keptMillis, long weightMax) {
        boolean wasEnabled = isEnabled();
        boolean otherRetention = keptMillis != retentionMillis;
        int rowsBefore = retention.rows().size();
        boolean notedPurges = Rule.RESTORE_POINTS.holdsAt(version);
        configure(semanticsVersion, keptMillis, weightMax);
        retention.rows().stream().skip(rowsBefore).forEach(SmallRow::changed);
        Horizons dropped = horizons;
        if (dropped != null && !notedPurges && !dropped.purges().isEmpty()) {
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

    public long hashOfPath(String path) {
        return hashes.of(path, new byte[0], 0, 0);
    }

    public long retentionMillis() {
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
            retention.rows().forEach(SmallRow::changed); // they count towards the digest from now on
        } else if (dropped == null) {
            return;
        } else if (millis < beforeMillis) {
            dropped.clockWentBack(now());
        }
        boolean newMinute = brief.advance(millis) && isEnabled();
        if (newMinute) {
            audit();
            expire(dropped, Math.min(millis - retentionMillis, dropped.expiredMillis() + EXPIRY_STEP_MILLIS));
        }
        retention.begin(dropped, newMinute, retentionMillis, tree);
    }

    /** Names the client of the current transaction. The ensemble's own transactions have neither a session nor identities. */
    public void writtenBy(@Nullable SessionId clientSession, List<Identity> clientIdentities) {
        session = clientSession;
        identities = clientIdentities;
        author = null;
    }

    private @Nullable Author author() {
        if (author == null && Rule.UNDO_AUTHORS.holdsAt(version)) {
            author = Author.of(session, identities);
        }
        return author;
    }

    /** The time by expiry's clock, which does not jump ahead, so that a wrong clock does not end a promise. */
    long expiryClockMillis() {
        return Math.min(timeMillis, Objects.requireNonNull(horizons).expiredMillis() + retentionMillis);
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
        tiers.forget((label, last) -> last.zxid() <= dropped.all().zxid());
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
        Tier tier = retention.tierOf(dropped, before, after, timeMillis);
        if (overwritten) {
            tier = retention.admit(path, before, tier, now(), Objects.requireNonNullElse(session, SessionId.NONE));
        }
        if (tier == null) {
            return;
        }
        copiedBytes += before.heldBytes();
        if (copiedBytes > COPIED_BYTES_MAX
                && copiedBytes > before.heldBytes()
                && before.heldBytes() >= BlobRef.LENGTH_MIN) {
            dropped.raise(Labels.of(path), now(), false);
            return;
        }
        open.add(now(), path, before, tier, !before.isSameZnodeAs(after), UndoRecords.writerOf(session), author());
        fitIntoRoom();
    }

    private void addBlock(byte[] row) {
        blocks.add(zxid, row);
    }

    private void addBlock(TierGroup group, byte[] row) {
        addBlock(row);
        TierPaths paths = tiers.pathsOf(group.tier());
        if (paths != null) {
            paths.sealed(group);
        }
    }

    private void fitIntoRoom() {
        fitInto(room.bytesMax(), room.limit > 0);
    }

    private void fitInto(long weightMax, boolean binding) {
        if (horizons != null) {
            retention.fitInto(this, weightMax, binding);
        }
    }

    /** Drops the oldest block of a tier or subtree, and records the gap. */
    void evict(UndoBlock oldest) {
        TierPaths paths = tiers.pathsOf(oldest.tier);
        if (paths == null) {
            drop(oldest);
        } else {
            blocks.remove(oldest);
            paths.dropped(oldest.last);
        }
    }

    /** Drops any block, and raises the horizon of its label in all tiers. */
    void drop(UndoBlock block) {
        blocks.remove(block);
        Objects.requireNonNull(horizons).raise(block.label, block.last, false);
    }

    /** Whether dropping a block, or else {@link #shrink}, would free anything. */
    public boolean canGiveUp() {
        return blocks.count() > 0 || weight() > room.shrunkBytes();
    }

    /** The keys of the oldest blocks that together have this weight, but at most this many. Both numbers must be positive. */
    public List<String> oldestBlocks(long weightMin, int countMax) {
        return blocks.oldest(weightMin, countMax);
    }

    /** The weight that the leader's drops and {@link #shrink} have removed since this log was loaded. Execution must not depend on it. */
    public long givenUpBytes() {
        return givenUpBytes;
    }

    /** The weight of the largest delete that a full log keeps; null if it keeps any. */
    public @Nullable Long undoableBytes() {
        return retention.undoableBytes();
    }

    /** What the records of all znodes would take. */
    public static long weightOf(ZnodeTree tree) {
        return Room.weightOf(tree);
    }

    /** Drops most of the past, which releases its blobs. */
    public void shrink() {
        long before = weight();
        fitInto(room.shrunkBytes(), true);
        givenUpBytes += Math.max(0, before - weight());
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
            tiers.forget((other, last) -> Labels.includes(label, other));
            dropped.raise(label, now(), true);
        }
    }

    /**
     * Replaces a block, unless it has been dropped already.
     *
     * @param kept the row without its purged records; null to drop the block
     */
    public void replace(String key, byte @Nullable [] kept) {
        UndoBlock block = blocks.get(key);
        if (block != null && kept == null) {
            retention.giveUp(this, block);
            givenUpBytes += block.weight;
        } else if (block != null && kept != null) {
            notePurge();
            blocks.remove(block);
            if (UndoBlock.recordsOf(kept).next()) {
                addBlock(kept);
            }
        }
    }

    private void notePurge() {
        if (Rule.RESTORE_POINTS.holdsAt(version)) {
            lastPurge.set(zxid);
        }
    }

    /** The last transaction that removed purged data from the state, which older files may still hold; zero if there is none. */
    public Zxid lastPurge() {
        return lastPurge.zxid();
    }

    /** Returns null until the first transaction that the log covers. */
    public @Nullable Horizons horizons() {
        return horizons;
    }

    public TierIndex tiers() {
        return tiers;
    }

    /** The records that are in no block yet. */
    public UndoRecords openRecords() {
        return open.records();
    }

    /** Returns a view of the blocks whose keys follow this one, in key order. */
    public Collection<UndoBlock> blocksAfter(String key) {
        return Collections.unmodifiableCollection(blocks.after(key));
    }

    /** The key of the newest block; empty if there is none. */
    public String lastKey() {
        return blocks.lastKey();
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

    /** Reports what lower limits would erase. */
    public UndoLimits.Usage usage(long nowMillis) {
        long oldest = nowMillis;
        for (UndoBlock block : blocks.after("")) {
            oldest = Math.min(oldest, block.last.timeMillis()); // a block expires with its newest record
        }
        for (UndoRecords records = open.records(); records.next(); ) {
            oldest = Math.min(oldest, records.replaced().timeMillis());
        }
        return new UndoLimits.Usage(weight(), room.bytesMax(), room.defaultBytes(), nowMillis - oldest);
    }

    /** Throws if the index contradicts its blocks, or a horizon has gone back since the last call. */
    public void audit() {
        blocks.audit();
        if (horizons != null) {
            horizonAudit.check(horizons, tiers);
        }
    }

    /** The log's share of the state's digest. */
    public long digest() {
        long sum = lastPurge.exists() ? lastPurge.hash() : 0;
        if (horizons == null) {
            return sum;
        }
        sum += horizons.hash() + open.hash() + blocks.hash();
        List<SmallRow> smallRows = retention.rows();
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
        if (Rule.RESTORE_POINTS.holdsAt(version)) {
            aheadFrom = Math.min(aheadFrom, zxid + 1);
        }
        lastPurge.flush(rows);
        if (horizons != null) {
            horizons.flush(rows);
            List<SmallRow> smallRows = retention.rows();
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
        retention.rows().forEach(row -> rows.accept(row.row()));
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
                raiseVersion(Rule.RESTORE_POINTS.since()); // the loader needs the digest before it applies the settings
                room.restore(new BinaryReader(row));
            }
            default -> {
                if (key.startsWith(BusyValues.KEY_PREFIX)) {
                    raiseVersion(Rule.FAIR_BUSY_VALUES.since());
                    busy.restore(key, new BinaryReader(row));
                    return;
                }
                TierPaths paths = key.startsWith(TierPaths.KEY_PREFIX)
                        ? tiers.pathsOf(Tier.ofCode(key.charAt(key.length() - 1)))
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
