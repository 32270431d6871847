package io.fluxkeeper.client.recipe.lock;

import io.fluxkeeper.client.ChildrenSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.WatchSpec;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.layout.LockNodeName;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.protocol.LockKind;
import io.fluxkeeper.core.protocol.RecipeRequest;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The wait queue of a lock, as seen by one lock node. The node watches only its nearest conflicting predecessor. When
 * the watch reports a deletion, the queue is read again, because the lock may still be held: the predecessor may have
 * been a waiter that gave up, or an ACL change may merely have hidden it. Stale reads are safe, because a node can lose
 * predecessors but never gain any.
 *
 * <p>Semaphore permits are granted in queue order too. A client that obtains its permits updates the data of its last
 * node. The update notifies the next client that it has become the first waiter. Only the first waiter watches for
 * released permits.
 */
final class WaitQueue {
    private final FluxkeeperClient client;
    private final LockNode node;
    private final String path;

    /** The zxid at which the lock node was last seen. */
    private volatile Zxid seen;

    /**
     * Whether the names of all predecessors are known to sort before this node's name. If so, this node holds the lock
     * as soon as it is the first child, and the rest of the queue need not be read.
     */
    private volatile boolean namesInOrder;

    WaitQueue(FluxkeeperClient client, LockNode node) {
        this.client = client;
        this.node = node;
        this.path = node.part().path().value();
        this.seen = node.directory();
    }

    LockNode node() {
        return node;
    }

    /** The zxid at which the lock node was last known to exist. */
    Zxid seen() {
        return seen;
    }

    /** The lock node or the whole lock directory was deleted externally. */
    static final class LockNodeGoneException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        LockNodeGoneException(String path) {
            super("the lock node below " + path + " was deleted", null, true, false);
        }
    }

    /**
     * A Curator node is ahead in the queue, so our lock node must be recreated in the form that does not deadlock with
     * Curator; see {@link LockNodeName#twinPrefixes}.
     */
    static final class BehindCuratorException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        final transient ZnodePath path;

        BehindCuratorException(ZnodePath path) {
            super("a Curator lock node is ahead in the queue of " + path, null, true, false);
            this.path = path;
        }
    }

    /**
     * Completes when this node holds the lock. Safe to cancel at any time.
     *
     * @param busy for a try-lock, the action to run if the lock is unavailable; null to wait for the lock
     */
    Mono<Void> awaitTurn(@Nullable Mono<Void> busy) {
        return Mono.defer(this::nextWatch)
                .flatMap(change -> (busy == null ? awaitChange(change) : busy).thenReturn(true))
                .defaultIfEmpty(false)
                .repeat()
                .takeWhile(waited -> waited)
                .then();
    }

    /**
     * Waits for one matching change. A full-state resync also ends the wait, because the change may be among the events
     * that the resync skipped.
     */
    private Mono<Void> awaitChange(WatchSpec change) {
        return client.watch(change)
                .filter(event -> event instanceof TreeEvent.Changed || event instanceof TreeEvent.Exact)
                .next()
                .then();
    }

    /**
     * Emits the spec of a watch for the next change that could grant the lock. Completes empty if this lock node
     * already holds the lock.
     */
    private Mono<WatchSpec> nextWatch() {
        Mono<WatchSpec> thorough = Mono.defer(this::scanQueue);
        Mono<WatchSpec> obstacle = namesInOrder && node.part().kind() == LockKind.EXCLUSIVE
                ? isFirstChild().flatMap(first -> first ? Mono.empty() : thorough)
                : thorough;
        return obstacle.onErrorMap(NoNodeException.class, gone -> new LockNodeGoneException(path));
    }

    /** Emits whether this node is the first child. This fast path reads only one name, however long the queue is. */
    private Mono<Boolean> isFirstChild() {
        return client.raw().children(path, null, 1, Freshness.local()).map(page -> {
            requireSameDirectory(page);
            seen = page.zxid();
            return page.names().contains(node.first().name());
        });
    }

    private Mono<WatchSpec> scanQueue() {
        return pages().doOnNext(this::requireSameDirectory)
                .concatMap(this::withoutPersistentChildren, 0)
                .collect(() -> new QueueScan(node), QueueScan::add)
                .flatMap(this::evaluate);
    }

    /** Lists the queue. A permit skips the later permits with its own prefix, because those cannot block it. */
    private Flux<ServerReply.ChildNames> pages() {
        Flux<ServerReply.ChildNames> all = client.raw().childPages(ChildrenSpec.of(path));
        if (node.part().kind() != LockKind.PERMIT) {
            return all;
        }
        String prefix = LockNodeName.permitPrefix(node.directory(), node.part().permitsMax());
        Predicate<ServerReply.ChildNames> endsInLaterPermits = page -> page.more()
                && page.names().contains(node.last().name())
                && page.names().get(page.names().size() - 1).startsWith(prefix);
        Flux<ServerReply.ChildNames> others =
                client.raw().childPages(ChildrenSpec.of(path).after(prefix + "~"));
        return all.takeUntil(endsInLaterPermits)
                .concatMap(page -> endsInLaterPermits.test(page) ? others.startWith(page) : Flux.just(page), 0);
    }

    /**
     * Filters out children that are not lock nodes. A persistent znode such as {@code block-0000000000} would otherwise
     * be mistaken for a lock node because of its name.
     */
    private Mono<ServerReply.ChildNames> withoutPersistentChildren(ServerReply.ChildNames page) {
        if (page.names().stream().allMatch(LockNodeName::hasKnownPrefix)) {
            return Mono.just(page);
        }
        return Flux.fromIterable(page.names())
                // Flux.filterWhen would go on after an error, and merge several errors into one of another type.
                .concatMap(name -> Mono.just(name).filterWhen(this::mayBeLockNode))
                .collectList()
                .map(names -> new ServerReply.ChildNames(page.zxid(), names, page.more(), page.stat()));
    }

    private Mono<Boolean> mayBeLockNode(String child) {
        LockNodeName name = LockNodeName.of(child);
        return name == null || LockNodeName.hasKnownPrefix(child)
                ? Mono.just(name != null)
                : client.at(path)
                        .child(child)
                        .stat()
                        .map(stat -> !stat.ephemeralOwner().equals(SessionId.NONE))
                        // Treat an unreadable child as a lock node, because it may hold the lock.
                        .onErrorReturn(RefusedException.class, true);
    }

    /** Fails if the lock directory was recreated, because its sequence numbers have then restarted. */
    private void requireSameDirectory(ServerReply.ChildNames page) {
        if (!page.stat().czxid().equals(node.directory())) {
            throw new LockNodeGoneException(path);
        }
    }

    private Mono<WatchSpec> evaluate(QueueScan scan) {
        if (scan.own < node.names().size()) {
            return Mono.error(new LockNodeGoneException(path));
        }
        seen = scan.zxid;
        LockNodeName nearest = scan.nearest;
        if (nearest == null || scan.hasPermits()) {
            return Mono.empty();
        }
        if (scan.behindCurator && node.sortsFirstForCurator()) {
            return Mono.error(new BehindCuratorException(node.part().path()));
        }
        namesInOrder = scan.namesInOrder;
        String before = node.pathOf(nearest).value();
        return node.part().kind() == LockKind.PERMIT
                ? permitWatch(before, scan.zxid)
                : Mono.just(WatchSpec.znode(before).only(EventType.DELETED).after(scan.zxid));
    }

    /**
     * Chooses the watch for a client that waits for permits. If the predecessor already holds its permits, this client
     * is the first waiter and watches for the deletion of any node in the queue. Otherwise this client watches the
     * predecessor, which is updated when it obtains permits or deleted when it gives up.
     */
    private Mono<WatchSpec> permitWatch(String before, Zxid scanZxid) {
        return client.raw().existence(before, Freshness.local()).map(predecessor -> {
            Stat stat = predecessor.stat();
            if (stat == null) {
                // The predecessor was deleted after the scan, so this watch fires immediately.
                return WatchSpec.znode(before).after(scanZxid);
            }
            return stat.version() > 0
                    ? WatchSpec.children(path).only(EventType.DELETED).after(scanZxid)
                    : WatchSpec.znode(before).after(predecessor.zxid());
        });
    }

    /** The result of scanning the child names. */
    private static final class QueueScan {
        private final LockNode place;
        private Zxid zxid = Zxid.ZERO;

        /** The nearest conflicting predecessor. */
        private @Nullable LockNodeName nearest;

        private int before;
        private int own;
        private int permitLimit = Integer.MAX_VALUE;
        private boolean behindCurator;
        private boolean namesInOrder = true;

        QueueScan(LockNode place) {
            this.place = place;
        }

        /**
         * Adds one page of children to the scan. The watch will start at the zxid of the first page, so it misses no
         * change made during the scan. The watch may repeat a change that a later page already showed, which is
         * harmless.
         */
        void add(ServerReply.ChildNames page) {
            zxid = zxid.equals(Zxid.ZERO) ? page.zxid() : zxid;
            for (String name : page.names()) {
                LockNodeName nodeName = LockNodeName.of(name);
                if (nodeName != null) {
                    add(nodeName);
                }
            }
        }

        private void add(LockNodeName nodeName) {
            if (place.names().contains(nodeName)) {
                own++;
            } else if (nodeName.isBefore(place.first())) {
                before++;
                permitLimit = Math.min(permitLimit, nodeName.permitLimit());
                behindCurator |= nodeName.needsTwins();
                namesInOrder &= nodeName.name().compareTo(place.first().name()) < 0;
                boolean bothShare =
                        nodeName.kind() == LockKind.SHARED && place.part().kind() == LockKind.SHARED;
                if (!bothShare && (nearest == null || nearest.isBefore(nodeName))) {
                    nearest = nodeName;
                }
            }
        }

        boolean hasPermits() {
            RecipeRequest.Target part = place.part();
            return part.kind() == LockKind.PERMIT
                    && before + part.permits() <= Math.min(part.permitsMax(), permitLimit);
        }
    }
}
