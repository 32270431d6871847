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
import io.fluxkeeper.core.znode.AccessRules;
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
 * Builds one page of a znode's history by reading the change log backwards. ACLs hide the same changes as they would
 * from a watch that resumes at the start of the log ({@link Visibility}). If a transaction changed the znode several
 * times, only its last change is shown, because no read could have seen the intermediate values. The peer keeps no
 * state between pages.
 */
public final class HistoryScan {
    /** The approximate limit on the change log bytes scanned for one page. The last block may exceed the limit. */
    static final int SCANNED_BYTES_MAX = ChangePages.PAGE_BYTES;

    /**
     * An upper bound on the store's overhead per row. The store counts this overhead against the byte limit of a read.
     */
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

    /**
     * The zxid at which the backward scan continues. It is a {@code long} rather than a {@code Zxid}, because it can
     * become negative.
     */
    private long position;

    private Zxid keptFrom;
    private long scannedBytes;
    private long replyBytes;

    /** Creates a scan. The caller must have checked that the client currently has read access to the znode. */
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
     * Scans the log backwards. Stops when the page is full or the next block has to be loaded from the store.
     *
     * @param loaded blocks from the store, by key
     * @return null if the {@link #page} is ready; otherwise the blocks that the caller must load before the scan can
     *     begin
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

    /**
     * Adds the znode's current value to the page. The value comes from the tree, because the log may have dropped the
     * change that wrote it.
     */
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

    /**
     * Adds the znode's changes in this block to the page, newest first. Returns false if the page ends within this
     * block.
     */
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
                // The client's access to this change cannot be checked, because some past ACLs are no longer known. End
                // the history here.
                position = change.zxid().value();
                keptFrom = after(change.zxid());
                return false;
            }
            EventType type = visibility.event();
            Stat stat = type == EventType.DELETED ? null : change.stat();
            boolean hidden = type != null
                    && stat != null
                    && aclFilter.isLimited()
                    && log.acls().isHiddenFromAbove(change, AccessRules.isWorldReadable(change.acl()), tree, aclFilter);
            if (type != null
                    && !hidden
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

    /** Adds an entry to the page. Returns false, without adding it, if the page is full. */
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

    /**
     * Returns the range of blocks to load, ending at {@code last}. The scan moves backwards but the store reads
     * forwards, so the range starts at the oldest block that the next scan will need.
     */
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
