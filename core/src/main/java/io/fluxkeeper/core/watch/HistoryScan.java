package io.fluxkeeper.core.watch;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.NullableBytes;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.protocol.HistoryEntry;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.tree.Change;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.Stat;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Builds one page of a znode's history by reading the change log backwards. It shows the changes that a watch would
 * show if it resumed from the start of the log ({@link Visibility}), but only the last one of each transaction, since no
 * read could see the others. The peer keeps no state between pages.
 */
public final class HistoryScan {
    /** How much of the log one page examines. The last block may exceed the limit. */
    static final int SCANNED_BYTES_MAX = ChangePages.PAGE_BYTES;

    /** An upper bound on the bytes that the store counts for a row besides its value. */
    private static final int ROW_OVERHEAD_BYTES = 128;

    /**
     * Consecutive blocks to load from the store.
     *
     * @param lastKey the newest block, at which the scan continues
     */
    public record BlockRange(String firstKey, String lastKey, int bytes) {}

    /** A change of the znode, and its offset in the block. */
    private record Match(Change change, int at) {}

    private interface DataRange {
        byte @Nullable [] read(int from, int to);
    }

    private final ChangeLog log;
    private final ZnodeTree tree;
    private final ClientRequest.GetHistory request;
    private final WatchFilter filter;
    private final AclFilter aclFilter;
    private final Zxid applied;
    private final int replyBytesMax;
    private final List<HistoryEntry> entries = new ArrayList<>();

    /** The newest transaction that the scan has yet to examine, as a number because it can fall below zxid zero. */
    private long position;

    private Zxid keptFrom;
    private long scannedBytes;
    private long replyBytes;

    /** The caller must have checked that the client may read the znode as it is now. */
    public HistoryScan(
            ChangeLog log,
            ZnodeTree tree,
            Zxid applied,
            ClientRequest.GetHistory request,
            List<Identity> identities,
            boolean aclsEnforced,
            int replyBytesMax) {
        this.log = log;
        this.tree = tree;
        this.applied = applied;
        this.request = request;
        this.filter = WatchFilter.of(request.path());
        this.aclFilter = AclFilter.of(identities, request.path(), aclsEnforced, tree);
        this.replyBytesMax = replyBytesMax;
        this.position = Objects.requireNonNullElse(request.at(), applied).value();
        this.keptFrom = Objects.requireNonNullElse(log.first(), after(applied));
    }

    /**
     * Scans until the page is full, or the next block is only in the store.
     *
     * @param loaded blocks from the store, by key
     * @return the blocks to load if the scan could not begin without them; null if the {@link #page} is ready
     */
    public @Nullable BlockRange run(Map<String, byte[]> loaded) {
        addCurrentValue();
        for (ChangeBlock block : log.blocksBackFrom(new Zxid(Math.max(0, position)))) {
            if (isFull() || scannedBytes >= SCANNED_BYTES_MAX) {
                return null;
            }
            if (!block.canBeSkippedFor(filter)) {
                byte[] content = block.bytes() == null ? loaded.get(block.key()) : block.bytes();
                if (content == null || content.length < block.length()) {
                    return entries.isEmpty() && scannedBytes == 0 ? rangeEndingAt(block) : null;
                }
                scannedBytes += block.length();
                block.beforeRead(content);
                if (!addChanges(new BlockReader(content, block.length()))) {
                    return null;
                }
            }
            position = block.previous().value();
        }
        return null;
    }

    public ServerReply.History page() {
        return new ServerReply.History(
                applied, entries, position < keptFrom.value() ? null : new Zxid(position), keptFrom);
    }

    /** Takes the current value from the tree, which has it even if the log no longer does. */
    private void addCurrentValue() {
        Znode znode = tree.get(request.path().value());
        if (znode != null && znode.mzxid().value() <= position) {
            add(
                    znode.mzxid(),
                    EventType.DATA_CHANGED,
                    znode.stat(),
                    (from, to) -> tree.values().of(znode, from, to));
        }
    }

    /** Returns false if the page ends within this block. */
    private boolean addChanges(BlockReader block) {
        for (Match match : matchesNewestFirst(block)) {
            Change change = match.change();
            if (change.zxid().value() > position) {
                continue; // a later change of the same transaction is already in the page
            }
            Visibility visibility = aclFilter.isLimited()
                    ? Visibility.of(change, PathAcls.since(change, tree, log.acls()), aclFilter, filter)
                    : Visibility.of(change.type().event());
            if (visibility == Visibility.RESET) {
                // The ACLs since this change are no longer all known, so the client's history ends here.
                position = change.zxid().value();
                keptFrom = after(change.zxid());
                return false;
            }
            EventType type = visibility.event();
            Stat stat = type == EventType.DELETED ? null : change.stat();
            if (type != null
                    && !add(
                            change.zxid(),
                            type,
                            stat,
                            (from, to) -> block.dataRange(match.at(), tree.values(), from, to))) {
                return false;
            }
        }
        return true;
    }

    private Deque<Match> matchesNewestFirst(BlockReader block) {
        Deque<Match> matches = new ArrayDeque<>();
        while (block.nextTransaction() && block.zxid() <= position) {
            while (block.nextChange()) {
                if (filter.isTop(block.bytes(), block.pathAt(), block.pathLength())) {
                    matches.push(new Match(block.withoutData(), block.changeAt()));
                }
            }
        }
        return matches;
    }

    /** Returns false if the entry must go into the next page. */
    private boolean add(Zxid zxid, EventType type, @Nullable Stat stat, DataRange data) {
        int wanted =
                stat == null ? 0 : Math.min(Objects.requireNonNullElse(request.length(), replyBytesMax), replyBytesMax);
        // Count the whole value, because a blob is loaded whole even if only a part of it is requested.
        int size = stat == null || wanted == 0 ? 0 : stat.dataLength();
        replyBytes += ServerReply.History.ENTRY_BYTES + size;
        if (isFull()) {
            return false;
        }
        int from = Math.min(request.offset(), size);
        entries.add(new HistoryEntry(
                zxid,
                stat != null && stat.czxid().equals(zxid) ? EventType.CREATED : type,
                stat,
                NullableBytes.of(wanted == 0 ? null : data.read(from, from + Math.min(wanted, size - from)))));
        position = zxid.value() - 1;
        return true;
    }

    private boolean isFull() {
        int limit = Objects.requireNonNullElse(request.limit(), ClientRequest.GetHistory.LIMIT_MAX);
        return entries.size() >= limit || !entries.isEmpty() && replyBytes > replyBytesMax;
    }

    /** The store reads forwards, so the range starts at the oldest block that the next scan will need. */
    private BlockRange rangeEndingAt(ChangeBlock last) {
        ChangeBlock first = last;
        int bytes = last.length();
        for (ChangeBlock earlier : log.blocksBackFrom(last.previous())) {
            if (bytes + earlier.length() > SCANNED_BYTES_MAX || earlier.canBeSkippedFor(filter)) {
                break;
            }
            first = earlier;
            bytes += earlier.length() + ROW_OVERHEAD_BYTES;
        }
        return new BlockRange(first.key(), last.key(), bytes);
    }

    private static Zxid after(Zxid zxid) {
        return new Zxid(zxid.value() + 1);
    }
}
