package io.fluxkeeper.client.cli;

import static io.fluxkeeper.client.cli.Failures.refused;

import io.fluxkeeper.client.BadRequestException;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.NodeExistsException;
import io.fluxkeeper.client.NotEmptyException;
import io.fluxkeeper.client.PastTree;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.support.SplitWrites;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.PastEntry;
import io.fluxkeeper.core.protocol.PastZnode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.TransactionPacker;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.ZnodePath;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Copies a consistent snapshot of a subtree, optionally to another ensemble. It observes the source and replays each
 * event on the copy until the {@link TreeEvent.Exact} event arrives, so memory use does not depend on the subtree's
 * size. Not thread-safe.
 *
 * <p>A subtree that fits in one transaction is copied atomically. Otherwise a marker znode exists next to the copy
 * until the copy is complete.
 */
final class SubtreeCopy {
    /**
     * The maximum number of znodes per transaction. One operation is reserved for deleting the existing destination
     * when the copy replaces it.
     */
    private static final int BATCH_COUNT = ClientRequest.MULTI_OPERATIONS_MAX - 1;

    /** How many events to prefetch. The number is small, because each event carries a znode's data. */
    private static final int AHEAD = 16;

    /** The maximum number of attempts at the copy. Each reset event from the source starts a new attempt. */
    private static final int STARTS_MAX = 5;

    /**
     * What to copy, and how.
     *
     * @param depth how many levels to copy; null for all
     */
    record Plan(ZnodePath from, ZnodePath to, @Nullable Integer depth, boolean replace, CopiedAcls.Options acls) {
        /** Returns the path of the marker znode that exists while the copy is incomplete. */
        ZnodePath marker() {
            return ZnodePath.of(to.value() + ".incomplete");
        }

        private ZnodePath target(ZnodePath znode) {
            String below =
                    znode.value().substring(from.isRoot() ? 0 : from.value().length());
            return below.isEmpty() || below.equals("/") ? to : ZnodePath.of((to.isRoot() ? "" : to.value()) + below);
        }
    }

    private final Plan plan;
    private final SequenceCounters counters;
    private final FluxkeeperClient source;
    private final BlockingClient sourceService;
    private final FluxkeeperClient target;
    private final BlockingClient targetService;

    private final List<Operation> batch = new ArrayList<>();

    private final CopiedAcls acls;

    /** The ACLs of the znodes that the copy replaces, where they differ from their parent's. */
    private final Map<ZnodePath, List<Acl>> replacedAcls = new HashMap<>();

    private List<Acl> parentAcl = SubtreeAcls.UNREADABLE;

    private final TransactionPacker packer = new TransactionPacker(BATCH_COUNT, TransactionPacker.BYTES_MAX);
    private boolean incomplete;
    private boolean topExists;
    private int starts;
    private long copied;
    private long ephemerals;

    SubtreeCopy(
            Plan plan,
            FluxkeeperClient source,
            BlockingClient sourceService,
            FluxkeeperClient target,
            BlockingClient targetService,
            SequenceCounters counters) {
        this.counters = counters;
        this.plan = plan;
        this.source = source;
        this.sourceService = sourceService;
        this.target = target;
        this.targetService = targetService;
        this.acls = new CopiedAcls(plan.acls, target);
    }

    /** Whether the destination holds a partial copy, flagged by a marker znode. */
    boolean isIncomplete() {
        return incomplete;
    }

    long copied() {
        return copied;
    }

    /** Returns the number of ephemeral znodes that were skipped. */
    long ephemerals() {
        return ephemerals;
    }

    /** Copies the subtree, and returns the source zxid that the copy corresponds to. */
    Zxid run() throws InterruptedException {
        readDestination();
        if (plan.replace) { // the old destination must not be deleted for a copy that is then refused
            sourceService.awaitEnd(SubtreeAcls.walk(source, plan.from)
                    .take(plan.depth == null ? Long.MAX_VALUE : 1)
                    .concatMap(found -> requireCopiable(found.path(), found.acl()))
                    .count());
        }
        try (BlockingFluxIterator<SourceZnodes.Seen> events =
                new BlockingFluxIterator<>(SourceZnodes.read(source, plan.from, plan.depth), AHEAD)) {
            while (true) {
                SourceZnodes.Seen seen = events.next();
                if (seen.event() instanceof TreeEvent.Exact exact) {
                    finish(exact.zxid());
                    return exact.zxid();
                } else if (seen.event() instanceof TreeEvent.OfZnode znode) {
                    replay(znode, seen.traits());
                } else {
                    startOver();
                }
            }
        }
    }

    /** Copies the subtree as it was. Nothing is written unless every znode can be copied. */
    void run(PastTree past) throws InterruptedException {
        int depth = plan.depth == null ? PastEntries.ALL_LEVELS : plan.depth;
        PastAcls since = sourceService.awaitEnd(PastAcls.of(past, plan.from));
        readDestination();
        sourceService.awaitEnd(past.entries(plan.from.value(), depth, false)
                .concatMap(entry ->
                        requireCopiable(entry.path(), pastTraits(entry, since).acl()))
                .count());
        try (BlockingFluxIterator<PastEntry> entries =
                new BlockingFluxIterator<>(past.entries(plan.from.value(), depth, true), AHEAD)) {
            while (entries.hasNext()) {
                PastEntry entry = entries.next();
                PastZnode then = PastEntries.znode(entry);
                add(entry.path(), true, then.data(), then.sequence(), pastTraits(entry, since));
            }
        }
        finish(Zxid.ZERO);
    }

    private static ZnodeTraits pastTraits(PastEntry entry, PastAcls since) {
        if (entry.status() == PastEntry.Status.DENIED) {
            throw unreadable(entry.path());
        }
        return since.traitsOf(entry.path(), PastEntries.znode(entry));
    }

    private void readDestination() throws InterruptedException {
        parentAcl = targetService.awaitEnd(SubtreeAcls.nearest(target, plan.to.parent()));
        targetService.awaitEnd(SubtreeAcls.walk(target, plan.to)
                .filter(old -> !old.acl().equals(destinationAcl(old.path())))
                .doOnNext(old -> replacedAcls.put(old.path(), old.acl()))
                .count());
    }

    /** Returns the ACL that the path, or its nearest existing ancestor, had before the copy. */
    private List<Acl> destinationAcl(@Nullable ZnodePath path) {
        for (ZnodePath at = path; at != null && !replacedAcls.isEmpty(); at = at.parent()) {
            List<Acl> acl = replacedAcls.get(at);
            if (acl != null) {
                return acl;
            }
        }
        return parentAcl;
    }

    private @Nullable List<Acl> aclOfCopy(ZnodePath znode, List<Acl> acl) {
        ZnodePath path = plan.target(znode);
        return acls.of(znode, acl, destinationAcl(path), path.isRoot() || !replacedAcls.containsKey(path));
    }

    private Mono<Void> requireCopiable(ZnodePath znode, List<Acl> acl) {
        var _ = aclOfCopy(znode, acl);
        return source == target ? Mono.empty() : acls.requireUsers(plan.target(znode), acl);
    }

    /**
     * Discards everything copied so far, because the source has sent a reset event and will now send the whole subtree.
     * Every stream begins with a reset. Another reset follows a reconnect if the change log no longer has the changes
     * that the client missed.
     */
    private void startOver() throws InterruptedException {
        if (incomplete && plan.to.isRoot()) {
            // Starting over would delete the destination. That is not allowed here, because the destination is the
            // client's root znode.
            throw refused(
                    ErrorCode.TOO_BUSY,
                    plan.from,
                    "the copy was abandoned because the source had to resend the whole subtree");
        }
        if (++starts > STARTS_MAX) {
            throw refused(
                    ErrorCode.TOO_BUSY,
                    plan.from,
                    "the copy was abandoned because the source had to resend the whole subtree " + STARTS_MAX
                            + " times; try again later");
        }
        batch.clear();
        packer.clear();
        copied = 0;
        ephemerals = 0;
        topExists = false;
        if (incomplete) {
            removeOld();
        }
    }

    private void replay(TreeEvent.OfZnode event, @Nullable ZnodeTraits traits) throws InterruptedException {
        EventType type = event instanceof TreeEvent.Changed changed ? changed.type() : EventType.CREATED;
        boolean isTop = event.path().equals(plan.from);
        if (type == EventType.DELETED) {
            topExists &= !isTop;
            delete(plan.target(event.path()));
            return;
        }
        if (traits == null) {
            if (isTop) {
                throw refused(ErrorCode.BAD_ARGUMENTS, plan.from, plan.from + " is ephemeral and cannot be copied");
            }
            ephemerals += type == EventType.CREATED ? 1 : 0;
            return;
        }
        if (OutputFormat.lacksData(event)) {
            throw refused(
                    ErrorCode.SYSTEM_ERROR,
                    event.path(),
                    "the data of " + event.path()
                            + " is damaged, and no reachable peer has a copy; overwrite or delete that znode, then"
                            + " retry");
        }
        add(event.path(), type == EventType.CREATED, event.data(), SequenceCounters.toCarry(event.stat()), traits);
    }

    /**
     * Adds the write of one source znode to the batch.
     *
     * @param isNew whether the copy does not have this znode yet
     */
    private void add(ZnodePath znode, boolean isNew, byte @Nullable [] data, int counter, ZnodeTraits traits)
            throws InterruptedException {
        topExists |= znode.equals(plan.from);
        ZnodePath path = plan.target(znode);
        targetService.awaitEnd(requireCopiable(znode, traits.acl()).thenReturn(true));
        List<Acl> acl = aclOfCopy(znode, traits.acl());
        List<Operation> writes = new ArrayList<>();
        writes.add(
                isNew && !path.isRoot()
                        ? new Operation.Create(path.value(), data, traits.mode(), acl, traits.ttlMillis())
                        : new Operation.SetData(path, data, Operation.ANY_VERSION));
        if (isNew && path.isRoot() && acl != null && !acl.equals(destinationAcl(path))) {
            writes.addFirst(new Operation.SetAcl(
                    path, new AclText(acl).unlessOpen(), Operation.ANY_VERSION)); // the root exists already
        }
        if (packer.add(writes)) {
            flush();
        }
        counters.add(path, plan.depth == null ? counter : 0);
        batch.addAll(writes);
        copied += isNew ? 1 : 0;
    }

    /**
     * Applies a deletion in the source to the copy. If the copy does not contain the znode, then the znode was
     * ephemeral and was never copied, so only the count of skipped znodes changes.
     */
    private void delete(ZnodePath path) throws InterruptedException {
        boolean inBatch = batch.stream()
                .anyMatch(operation -> operation instanceof Operation.Create
                        && operation.target().equals(path.value()));
        if (inBatch) {
            batch.removeIf(operation -> operation.target().equals(path.value()));
            copied--;
        } else if (incomplete) {
            flush();
            copied -= isDeleted(path) ? 1 : 0;
        } else {
            ephemerals--;
        }
    }

    private boolean isDeleted(ZnodePath path) throws InterruptedException {
        targetService.begin();
        try {
            targetService.awaitWrite(target.raw().delete(path.value()));
            return true;
        } catch (NoNodeException neverCopied) {
            ephemerals--;
            return false;
        }
    }

    private void finish(Zxid snapshotZxid) throws InterruptedException {
        if (!topExists) {
            throw new NoNodeException(ServerReply.Refused.at(
                    snapshotZxid, ErrorCode.NO_NODE, plan.from.value(), plan.from + " does not exist"));
        }
        if (incomplete || !copyAtomically(plan.replace)) {
            flush();
        }
        targetService.awaitEnd(counters.raiseAll().thenReturn(true));
        if (incomplete) {
            deleteMarker();
            incomplete = false;
        }
    }

    /**
     * Tries to write the whole copy in one transaction.
     *
     * @return false if the copy or the old destination is too large for that transaction
     */
    private boolean copyAtomically(boolean deleteFirst) throws InterruptedException {
        List<Operation> all = new ArrayList<>(batch);
        if (deleteFirst) {
            all.add(0, new Operation.DeleteSubtree(plan.to, true));
        }
        targetService.begin();
        try {
            targetService.awaitWrite(target.raw().multi(all));
            return true;
        } catch (NotEmptyException tooMany) {
            return false;
        } catch (NoNodeException missing) {
            if (deleteFirst) {
                return copyAtomically(false); // there is nothing to replace
            }
            throw missing;
        } catch (BadRequestException refused) {
            if (SplitWrites.isTooLarge(refused) && all.size() > 1) {
                return false;
            }
            throw refused;
        }
    }

    private void flush() throws InterruptedException {
        if (!incomplete) {
            createMarker();
            incomplete = true;
            if (plan.replace) {
                removeOld();
            }
        }
        if (!batch.isEmpty()) {
            targetService.begin();
            targetService.awaitWrite(
                    SplitWrites.send(List.copyOf(batch), target.raw()::multi).last());
            targetService.awaitEnd(counters.raiseIfMany().thenReturn(true));
            batch.clear();
        }
    }

    private void removeOld() throws InterruptedException {
        try {
            new RecursiveDelete(target, targetService, plan.to).run();
        } catch (NoNodeException gone) {
            // the destination does not exist, so there is nothing to delete
        }
    }

    /**
     * Whether the source and target clients are connected to the same ensemble. To find out, creates the marker znode
     * through the target client and checks whether the source client sees that znode.
     */
    boolean isSameEnsemble() throws InterruptedException {
        ServerReply.Created made = createMarker();
        ZnodePath marker = target.root().resolve(plan.marker());
        sourceService.begin();
        ServerReply.Existence found =
                sourceService.await(source.withoutRoot().raw().existence(marker.value(), Freshness.linearizable()));
        deleteMarker();
        return found.stat() != null
                && found.stat().czxid().equals(made.stat().czxid())
                && found.stat().ctime() == made.stat().ctime();
    }

    private ServerReply.Created createMarker() throws InterruptedException {
        byte[] why = ("This marker exists while " + plan.to + " is an incomplete copy of " + plan.from + ".")
                .getBytes(StandardCharsets.UTF_8);
        while (true) {
            targetService.begin();
            try {
                return targetService.awaitWrite(
                        target.raw().create(plan.marker().value(), why));
            } catch (NodeExistsException staleMarker) {
                if (!plan.replace) {
                    throw refused(
                            ErrorCode.NODE_EXISTS,
                            plan.marker(),
                            plan.marker() + " marks an earlier copy as incomplete; retry with --replace");
                }
                deleteMarker();
            }
        }
    }

    /** Returns the error for a source znode that this client may not read. */
    static RefusedException unreadable(ZnodePath znode) {
        return refused(ErrorCode.NO_AUTH, znode, "you may not read " + znode + ", so the copy would be incomplete");
    }

    private void deleteMarker() throws InterruptedException {
        targetService.begin();
        try {
            targetService.awaitWrite(target.raw().delete(plan.marker().value()));
        } catch (NoNodeException none) {
            // already deleted
        }
    }
}
