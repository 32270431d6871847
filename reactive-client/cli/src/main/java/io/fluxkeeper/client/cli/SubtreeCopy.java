package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.BadRequestException;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.NodeExistsException;
import io.fluxkeeper.client.NotEmptyException;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/**
 * Copies a subtree as it is at one moment, also to another ensemble. It observes the source, and does to the copy what happens
 * there until all of it has been shown, so that memory use does not depend on its size. For one thread.
 *
 * <p>What fits one transaction is copied in one. Otherwise a znode next to the copy says that it is incomplete, until it is not.
 */
final class SubtreeCopy {
    /** Znodes per transaction; with what is deleted before them, they are not more than there may be. */
    private static final int BATCH_COUNT = ClientRequest.MULTI_OPERATIONS_MAX - 1;

    /** Bytes and characters of a transaction, unless a single znode has more. */
    private static final int BATCH_BYTES = 512 << 10;

    /** Events to fetch ahead; each may have as much data as a znode. */
    private static final int AHEAD = 16;

    /** How often to start over because the source had to be shown anew. */
    private static final int STARTS_MAX = 5;

    /** Access control lists that are read at the same time. */
    private static final int ACLS_AT_ONCE = 64;

    /** Of everybody who cannot change a list, in the place of a password's hash. */
    private static final String HIDDEN = ":x";

    /** What to copy, and how. @param depth levels; null for all */
    record Plan(ZnodePath from, ZnodePath to, @Nullable Integer depth, boolean replace, boolean acls) {
        /** Next to the copy, for as long as it is incomplete. */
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
    private final FluxkeeperClient source;
    private final Service sourceService;
    private final FluxkeeperClient target;
    private final Service targetService;

    private final List<Operation> batch = new ArrayList<>();
    private final List<ZnodePath> sources = new ArrayList<>();
    private long batchBytes;
    private boolean begun;
    private boolean topIsThere;
    private int starts;
    private long copied;
    private long ephemerals;

    SubtreeCopy(
            Plan plan, FluxkeeperClient source, Service sourceService, FluxkeeperClient target, Service targetService) {
        this.plan = plan;
        this.source = source;
        this.sourceService = sourceService;
        this.target = target;
        this.targetService = targetService;
    }

    /** Whether there is a copy that is not complete, as its marker says. */
    boolean isIncomplete() {
        return begun;
    }

    long copied() {
        return copied;
    }

    /** How many were left out, since they belong to sessions. */
    long ephemerals() {
        return ephemerals;
    }

    /** @return the transaction of the source whose state the copy has */
    Zxid run() throws InterruptedException {
        Flux<TreeEvent> state = source.observe(new ObserveSpec(plan.from, plan.depth, true))
                .takeUntil(TreeEvent.Exact.class::isInstance);
        try (Pulled<TreeEvent> events = new Pulled<>(state, AHEAD)) {
            while (true) {
                TreeEvent event = events.next();
                if (event instanceof TreeEvent.Exact exact) {
                    finish(exact.zxid());
                    return exact.zxid();
                } else if (event instanceof TreeEvent.Reset) {
                    startOver();
                } else if (event instanceof TreeEvent.OfZnode znode
                        && !ServiceZnodes.contain(source.root(), znode.path())) {
                    take(znode);
                }
            }
        }
    }

    /** The source is shown from its beginning, also when it was out of reach for longer than its changes are kept. */
    private void startOver() throws InterruptedException {
        if (++starts > STARTS_MAX) {
            throw refused(ErrorCode.TOO_BUSY, plan.from, "it had to be read anew " + STARTS_MAX + " times");
        }
        batch.clear();
        sources.clear();
        batchBytes = 0;
        copied = 0;
        ephemerals = 0;
        topIsThere = false;
        if (begun) {
            removeOld();
        }
    }

    private void take(TreeEvent.OfZnode event) throws InterruptedException {
        EventType type = event instanceof TreeEvent.Changed changed ? changed.type() : EventType.CREATED;
        boolean isTop = event.path().equals(plan.from);
        if (type == EventType.DELETED) {
            topIsThere &= !isTop;
            delete(plan.target(event.path()));
            return;
        }
        if (event.stat() != null && Lines.owner(event.stat()) != null) {
            if (isTop) {
                throw refused(ErrorCode.BAD_ARGUMENTS, plan.from, plan.from + " is ephemeral: it belongs to a session");
            }
            ephemerals += type == EventType.CREATED ? 1 : 0;
            return;
        }
        if (Lines.lacksData(event)) {
            throw refused(
                    ErrorCode.SYSTEM_ERROR,
                    event.path(),
                    "the data of " + event.path()
                            + " is damaged, and no reachable peer has a copy: set or delete it first");
        }
        topIsThere |= isTop;
        ZnodePath path = plan.target(event.path());
        byte[] data = event.data();
        long bytes = (long) path.value().length() + (data == null ? 0 : data.length);
        if (batch.size() >= BATCH_COUNT || !batch.isEmpty() && batchBytes + bytes > BATCH_BYTES) {
            flush();
        }
        batchBytes += bytes;
        if (type == EventType.CREATED && !path.isRoot()) {
            batch.add(new Operation.Create(path.value(), data, CreateMode.PERSISTENT, null));
            sources.add(event.path());
        } else {
            batch.add(new Operation.SetData(path, data, Operation.ANY_VERSION));
        }
        copied += type == EventType.CREATED ? 1 : 0;
    }

    /** One that is not there is an ephemeral one, which was left out. */
    private void delete(ZnodePath path) throws InterruptedException {
        boolean waits = batch.stream()
                .anyMatch(operation -> operation instanceof Operation.Create
                        && operation.target().equals(path.value()));
        if (waits) {
            batch.removeIf(operation -> operation.target().equals(path.value()));
            sources.removeIf(znode -> plan.target(znode).equals(path));
            copied--;
        } else if (begun) {
            flush();
            copied -= isDeleted(path) ? 1 : 0;
        } else {
            ephemerals--;
        }
    }

    private boolean isDeleted(ZnodePath path) throws InterruptedException {
        targetService.begin();
        try {
            targetService.awaitWrite(target.delete(path.value()));
            return true;
        } catch (NoNodeException leftOut) {
            ephemerals--;
            return false;
        }
    }

    private void finish(Zxid moment) throws InterruptedException {
        if (!topIsThere) {
            throw new NoNodeException(ServerReply.Refused.at(
                    moment, ErrorCode.NO_NODE, plan.from.value(), plan.from + " does not exist"));
        }
        if (!begun && copyAtOnce()) {
            return;
        }
        flush();
        deleteMarker();
        begun = false;
    }

    /** @return false if what is to be replaced is too much for a transaction, or the ensemble cannot do that */
    private boolean copyAtOnce() throws InterruptedException {
        List<Operation> all = new ArrayList<>(withAcls());
        if (plan.replace) {
            all.add(0, new Operation.DeleteSubtree(plan.to, true));
        }
        targetService.begin();
        try {
            targetService.awaitWrite(target.multi(all));
            return true;
        } catch (NotEmptyException tooMany) {
            return false;
        } catch (BadRequestException refused) {
            if (plan.replace && Failures.isUnknownThere(refused)) {
                return false;
            }
            throw refused;
        }
    }

    private void flush() throws InterruptedException {
        if (!begun) {
            createMarker();
            begun = true;
            if (plan.replace) {
                removeOld();
            }
        }
        if (!batch.isEmpty()) {
            List<Operation> all = withAcls();
            targetService.begin();
            targetService.awaitWrite(target.multi(all));
            batch.clear();
            sources.clear();
            batchBytes = 0;
        }
    }

    private void removeOld() throws InterruptedException {
        try {
            if (!new SubtreeDeletion(target, targetService, plan.to).run()) {
                throw refused(ErrorCode.NOT_EMPTY, plan.to, "new znodes keep appearing below " + plan.to);
            }
        } catch (NoNodeException gone) {
            // nothing to remove
        }
    }

    private List<Operation> withAcls() throws InterruptedException {
        if (!plan.acls || sources.isEmpty()) {
            return batch;
        }
        List<AclText> acls = sourceService.awaitEnd(Flux.fromIterable(sources)
                .flatMapSequential(
                        znode -> source.acl(znode.value())
                                .map(found -> whole(znode, found.acl()))
                                .onErrorReturn(
                                        NoNodeException.class, new AclText(List.of(Acl.OPEN))), // and is deleted soon
                        ACLS_AT_ONCE)
                .collectList());
        List<Operation> all = new ArrayList<>();
        int next = 0;
        for (Operation operation : batch) {
            all.add(
                    operation instanceof Operation.Create create
                            ? new Operation.Create(
                                    create.path(),
                                    create.data(),
                                    create.mode(),
                                    acls.get(next++).unlessOpen())
                            : operation);
        }
        return all;
    }

    private static AclText whole(ZnodePath znode, @Nullable List<Acl> acl) {
        List<Acl> known = acl == null ? List.of(Acl.OPEN) : acl;
        if (known.stream().anyMatch(entry -> entry.identity().id().endsWith(HIDDEN))) {
            throw refused(
                    ErrorCode.NO_AUTH,
                    znode,
                    "the ACL of " + znode + " is shown in full to those alone who may change it");
        }
        return new AclText(known);
    }

    /** Whether both ends are the same ensemble: then the source has what is created at the target. */
    boolean isSameEnsemble() throws InterruptedException {
        ServerReply.Created made = createMarker();
        ZnodePath marker = target.root().resolve(plan.marker());
        sourceService.begin();
        ServerReply.Existence found =
                sourceService.await(source.withoutRoot().existence(marker.value(), Freshness.linearizable()));
        deleteMarker();
        return found.stat() != null
                && found.stat().czxid().equals(made.stat().czxid())
                && found.stat().ctime() == made.stat().ctime();
    }

    private ServerReply.Created createMarker() throws InterruptedException {
        byte[] why = ("This is here while " + plan.to + " is an incomplete copy of " + plan.from + ".")
                .getBytes(StandardCharsets.UTF_8);
        while (true) {
            targetService.begin();
            try {
                return targetService.awaitWrite(target.create(plan.marker().value(), why));
            } catch (NodeExistsException left) {
                if (!plan.replace) {
                    throw refused(
                            ErrorCode.NODE_EXISTS,
                            plan.marker(),
                            plan.marker() + " says that an earlier copy is incomplete; --replace makes it anew");
                }
                deleteMarker();
            }
        }
    }

    /** Of a znode that would be missing. */
    static RefusedException unreadable(ZnodePath znode) {
        return refused(ErrorCode.NO_AUTH, znode, "you may not read " + znode + ", so the copy would lack it");
    }

    private static RefusedException refused(ErrorCode code, ZnodePath path, String why) {
        return new RefusedException(ServerReply.Refused.at(Zxid.ZERO, code, path.value(), why));
    }

    private void deleteMarker() throws InterruptedException {
        targetService.begin();
        try {
            targetService.awaitWrite(target.delete(plan.marker().value()));
        } catch (NoNodeException none) {
            // as usual
        }
    }
}
