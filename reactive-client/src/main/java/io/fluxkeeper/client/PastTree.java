package io.fluxkeeper.client;

import io.fluxkeeper.client.call.RootPath;
import io.fluxkeeper.client.past.PastPages;
import io.fluxkeeper.client.past.PlannedRevert;
import io.fluxkeeper.client.session.ClientSession;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.PastEntry;
import io.fluxkeeper.core.protocol.PastZnode;
import io.fluxkeeper.core.protocol.PointInTime;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.revert.RevertOptions;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The tree as it was at one point in time; see {@link FluxkeeperClient#asOf(Instant)}. Ephemeral znodes and {@code /zookeeper} have
 * no past.
 *
 * <p>A client sees a znode's past only if it has been allowed to read that path ever since. A call fails with a {@link RefusedException}
 * of the code {@link ErrorCode#PAST_INCOMPLETE} if the past of its path does not reach back this far.
 */
public final class PastTree {
    /**
     * The limit on the values that one {@link Revert} holds in memory, or a sixth of the heap if that is less. It reads the other values
     * as it writes them. The list of changed znodes may take half of the heap, at about 700 bytes each.
     */
    public static final long REVERT_BYTES_MAX = 512L << 20;

    private final FluxkeeperClient client;
    private final ClientSession session;
    private final RootPath root;
    private final PointInTime at;

    PastTree(FluxkeeperClient client, ClientSession session, RootPath root, PointInTime at) {
        this.client = client;
        this.session = session;
        this.root = root;
        this.at = at;
    }

    /** Reads one znode with its data; empty if it did not exist. */
    public Mono<PastZnode> get(String path) {
        return root.checked(() -> pages(path)
                .all(at, 0, false, true)
                .concatMapIterable(PastTree::known, 1)
                .mapNotNull(PastEntry::then)
                .singleOrEmpty());
    }

    /** Streams the sorted names of a znode's children. Fails with {@link NoNodeException} if the znode did not exist. */
    public Flux<String> children(String path) {
        return entries(path, 1, false).skip(1).map(entry -> entry.path().name());
    }

    /**
     * Streams a subtree with its data, in path order. Fails with {@link NoNodeException} if the znode did not exist, and with a
     * {@link RefusedException} at the first znode that the client may not read, or whose value is not kept.
     */
    public Flux<PastEntry> subtree(String path) {
        return root.checkedFlux(() -> existing(path, null, true).concatMapIterable(PastTree::known, 1));
    }

    /**
     * Like {@link #subtree}, but reports an unreadable znode by its {@link PastEntry#status} and goes on.
     *
     * @param depth the number of levels below the path to include; 0 for the znode alone
     */
    public Flux<PastEntry> entries(String path, int depth, boolean data) {
        return root.checkedFlux(() -> existing(path, depth, data).concatMapIterable(ServerReply.Past::entries, 1));
    }

    /**
     * Streams the znodes whose existence, data, ACL or kind is different now, in path order. An entry whose status is not
     * {@code KNOWN} may or may not be different.
     */
    public Flux<PastEntry> diff(String path) {
        return root.checkedFlux(() -> pages(path)
                .all(at, null, true, true)
                .concatMapIterable(ServerReply.Past::entries, 1)
                .filter(PastEntry::differs));
    }

    /**
     * Plans to put a subtree back as it was, and changes nothing yet. The plan gives nobody a permission that was taken away since.
     * Fails with a {@link RefusedException} if any part of the subtree's past is missing or closed to this client.
     */
    public Mono<Revert> previewRevert(String path) {
        return previewRevert(path, false);
    }

    /**
     * Like {@link #previewRevert(String)}.
     *
     * @param reopen whether to restore every ACL exactly, even if that grants permissions that were taken away since
     */
    public Mono<Revert> previewRevert(String path, boolean reopen) {
        return previewRevert(path, new RevertOptions(reopen, false, List.of()));
    }

    /** Like {@link #previewRevert(String)}. {@link Revert#leftOut} lists what the plan does not restore. */
    public Mono<Revert> previewRevert(String path, RevertOptions options) {
        return Revert.preview(
                client, root, path, options, (absolute, memory) -> PlannedRevert.to(pages(path), at, absolute, memory));
    }

    private PastPages pages(String path) {
        return PastPages.of(session, root.resolve(path));
    }

    /** The znode itself is always on the first page, if it existed. */
    private Flux<ServerReply.Past> existing(String path, @Nullable Integer depth, boolean data) {
        PastPages pages = pages(path);
        return pages.all(at, depth, false, data).index((index, page) -> {
            if (index == 0 && page.entries().isEmpty()) {
                throw new NoNodeException(ServerReply.Refused.at(
                        page.zxid(),
                        ErrorCode.NO_NODE,
                        pages.path().value(),
                        pages.path() + " did not exist at that point in time, or was ephemeral"));
            }
            return page;
        });
    }

    private static List<PastEntry> known(ServerReply.Past page) {
        for (PastEntry entry : page.entries()) {
            ServerReply.Refused failure = entry.failure(page.zxid());
            if (failure != null) {
                Long whole = entry.status() == PastEntry.Status.NOT_KEPT ? page.restorePointMillis() : null;
                throw new RefusedException(
                        whole == null
                                ? failure
                                : ServerReply.Refused.at(
                                        page.zxid(),
                                        failure.code(),
                                        entry.path().value(),
                                        failure.message() + "; the nearest restore point is "
                                                + Instant.ofEpochMilli(whole)));
            }
        }
        return page.entries();
    }
}
