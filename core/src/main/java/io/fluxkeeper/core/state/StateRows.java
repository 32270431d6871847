package io.fluxkeeper.core.state;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.session.EndedSession;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.session.RecordedReplies;
import io.fluxkeeper.core.session.Session;
import io.fluxkeeper.core.session.SessionTable;
import io.fluxkeeper.core.store.StateChange;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.store.StateValue;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.watch.ChangeBlock;
import io.fluxkeeper.core.watch.ChangeLog;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Turns state changes into rows for the store, and maintains the state digest. The digest is the sum of the row hashes,
 * so it is independent of order and can be updated incrementally.
 */
final class StateRows implements ZnodeTree.Sink, SessionTable.Sink, ChangeLog.Sink {
    private static final HexFormat HEX = HexFormat.of();

    private static final int SCRATCH_BYTES_MAX = 1 << 16;

    private final BinaryWriter scratch = new BinaryWriter(1024);
    private final KeyHashes keyHashes = new KeyHashes();

    /** The length of the most recently hashed value. */
    private int hashedBytes;

    private List<StateChange> changes = new ArrayList<>();

    /** The size of the keys and values in {@link #changes}. */
    private long bytes;

    private long digest;

    /** The newest change log block, if it has unflushed changes; otherwise null. */
    private @Nullable ChangeBlock growing;

    private boolean growingIsNew;

    /** Change log blocks that were both started and filled since the last flush. They are not in {@link #changes}. */
    private final List<FullBlock> full = new ArrayList<>();

    private long fullBytes;

    private record FullBlock(ChangeBlock block, StateChange change) {}

    StateRows(long digest) {
        this.digest = digest;
    }

    long digest() {
        return digest;
    }

    /** The number of buffered row changes, excluding the newest change log block. */
    int count() {
        return changes.size() + full.size();
    }

    /** The size of the buffered row changes in bytes. */
    long bytes() {
        return bytes + fullBytes;
    }

    /** The size of the blocks that {@link #takeFullBlocks} would return. */
    long fullBlockBytes() {
        return fullBytes;
    }

    /**
     * Removes and returns the change log blocks that have filled up.
     *
     * @param applied the last applied transaction
     */
    List<StateChange> takeFullBlocks(Zxid applied) {
        full.forEach(each -> each.block.markStoredAhead(applied));
        return takeFull();
    }

    private List<StateChange> takeFull() {
        List<StateChange> taken = full.stream().map(FullBlock::change).toList();
        full.clear();
        fullBytes = 0;
        return taken;
    }

    /** Returns the row changes since the last call, in order. */
    List<StateChange> takeChanges() {
        recordGrowingBlock();
        List<StateChange> taken = changes;
        taken.addAll(0, takeFull()); // change log blocks go first: later changes may delete them

        changes = new ArrayList<>(taken.size() + taken.size() / 8 + 8); // expect a similar number of changes
        bytes = 0;
        return taken;
    }

    @Override
    public long znodePut(String path, long hashBefore, Znode znode) {
        return hashed(keyHashes.ofZnode(path), hashBefore, znode::writeTo);
    }

    @Override
    public void znodeRemoved(String path, long hash) {
        digest -= hash;
    }

    @Override
    public void znodeRowPut(String path, boolean added, Znode znode) {
        changed(new StateChange(StateTable.ZNODES, path, znode::writeTo, znode.encodedBytes(), added));
    }

    @Override
    public void znodeRowRemoved(String path) {
        rowRemoved(StateTable.ZNODES, path);
    }

    @Override
    public long sessionPut(boolean added, long hashBefore, Session session) {
        return put(StateTable.SESSIONS, hex(session.id().value()), added, hashBefore, session::writeTo);
    }

    @Override
    public void sessionRemoved(SessionId id, long hash) {
        remove(StateTable.SESSIONS, hex(id.value()), hash);
    }

    @Override
    public long replyAdded(SessionId id, long cxid, byte[] reply) {
        long hash = RowHash.ofRow(keyHashes.ofReply(id.value(), cxid), reply, reply.length);
        digest += hash;
        return hash;
    }

    @Override
    public void replyRemoved(long hash) {
        digest -= hash;
    }

    @Override
    public void replyRowAdded(SessionId id, long cxid, byte[] reply) {
        int length = RecordedReplies.length(reply);
        StateValue value = out -> out.writeRaw(RecordedReplies.unpack(reply), 0, length);
        changed(new StateChange(StateTable.REPLIES, hex(id.value()) + hex(cxid), value, length, true));
    }

    @Override
    public void replyRowRemoved(SessionId id, long cxid) {
        rowRemoved(StateTable.REPLIES, hex(id.value()) + hex(cxid));
    }

    @Override
    public void endedAdded(EndedSession session) {
        put(StateTable.ENDED, hex(session.ended().value()), true, 0, session::writeTo);
    }

    @Override
    public void endedRemoved(EndedSession session) {
        String key = hex(session.ended().value());
        remove(StateTable.ENDED, key, hash(RowHash.ofKey(StateTable.ENDED, key), session::writeTo));
    }

    /** Records all rows of the settings table as new. */
    void settingsAdded(EnsembleSettings settings, long lastTimeMillis) {
        settings.byName().forEach((name, value) -> settingChanged(name, null, value));
        settingChanged(StateMachine.TIME_SETTING, null, lastTimeMillis);
    }

    /**
     * Records a changed setting.
     *
     * @param before the previous value; null for a new setting
     */
    void settingChanged(String name, @Nullable Long before, long after) {
        long hashBefore =
                before == null ? 0 : hash(RowHash.ofKey(StateTable.SETTINGS, name), out -> out.writeLong(before));
        put(StateTable.SETTINGS, name, before == null, hashBefore, out -> out.writeLong(after));
    }

    /**
     * Records an append to a change log block. The newest block grows with nearly every transaction, so consecutive
     * appends are combined into one row change.
     */
    @Override
    public void blockGrew(ChangeBlock block, int from, long hash) {
        digest += hash;
        if (growing != block) {
            recordGrowingBlock();
            growing = block;
            growingIsNew = from == 0;
        }
    }

    /**
     * Records the row change for the growing block. The bytes are not copied: a block is append-only, so its first
     * {@code length} bytes are still the same when the store writes them later.
     */
    private void recordGrowingBlock() {
        ChangeBlock block = growing;
        if (block == null) {
            return;
        }
        growing = null;
        byte[] written = Objects.requireNonNull(block.bytes(), "a change log block was evicted before it was flushed");
        int length = block.length();
        StateValue value = out -> out.writeRaw(written, 0, length);
        StateChange change = new StateChange(StateTable.CHANGES, block.key(), value, length, growingIsNew);
        if (growingIsNew && block.isSealed()) {
            full.add(new FullBlock(block, change));
            fullBytes += length;
        } else {
            changed(change);
        }
    }

    @Override
    public void blockEvicted(ChangeBlock block) {
        remove(StateTable.CHANGES, block.key(), block.hash());
    }

    /**
     * Hashes one transaction in a block. A block's hash is the sum over its transactions, so an append does not rehash
     * the whole block.
     */
    static long hashOfChanges(String key, byte[] bytes, int from, int length) {
        return RowHash.ofPart(RowHash.ofKey(StateTable.CHANGES, key), bytes, from, length);
    }

    /** Like {@link #hashOfChanges}, but faster for the block that was named last. */
    long hashOfAppended(String key, byte[] block, int from, int length) {
        return RowHash.ofPart(keyHashes.ofBlock(key), block, from, length);
    }

    /**
     * Hashes a whole block without decoding its transactions.
     *
     * @throws MalformedBytesException if the block is not a sequence of transactions
     */
    static long hashOfBlock(String key, byte[] block) {
        BinaryReader in = new BinaryReader(block);
        in.skip(Long.BYTES);
        long hash = 0;
        for (int from = 0; in.remaining() > 0; from = in.position()) { // the first hash includes the block header
            in.skip(in.readCount(1));
            hash += hashOfChanges(key, block, from, in.position() - from);
        }
        return hash;
    }

    /** Hashes a row of the undo log, or a record in one. */
    static long hashOfUndo(String key, byte[] bytes, int from, int length) {
        return RowHash.ofPart(RowHash.ofKey(StateTable.UNDO, key), bytes, from, length);
    }

    /** Formats the value as 16 hexadecimal digits, so that keys sort in numeric order. */
    static String hex(long value) {
        return HEX.toHexDigits(value);
    }

    /**
     * Records a row change and returns the row's hash. The caller keeps the hash, so that an update need not re-encode
     * the old row.
     */
    private long put(StateTable table, String key, boolean added, long hashBefore, StateValue value) {
        long hash = hashed(RowHash.ofKey(table, key), hashBefore, value);
        changed(new StateChange(table, key, value, hashedBytes, added));
        return hash;
    }

    private long hashed(long keyHash, long hashBefore, StateValue value) {
        long hash = hash(keyHash, value);
        digest += hash - hashBefore;
        return hash;
    }

    private void remove(StateTable table, String key, long hash) {
        digest -= hash;
        rowRemoved(table, key);
    }

    private void rowRemoved(StateTable table, String key) {
        changed(new StateChange(table, key, null, 0, false));
    }

    /** Buffers a row change whose hash is accounted for elsewhere. */
    void changed(StateChange change) {
        changes.add(change);
        bytes += change.key().length() + change.bytes();
    }

    private long hash(long keyHash, StateValue value) {
        scratch.clear(SCRATCH_BYTES_MAX);
        value.writeTo(scratch);
        hashedBytes = scratch.size();
        return RowHash.ofRow(keyHash, scratch.array(), scratch.size());
    }
}
