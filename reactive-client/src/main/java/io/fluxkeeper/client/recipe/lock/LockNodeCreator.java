package io.fluxkeeper.client.recipe.lock;

import io.fluxkeeper.client.BadRequestException;
import io.fluxkeeper.client.ClientInternals;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.OutcomeUnknownException;
import io.fluxkeeper.client.RawClient;
import io.fluxkeeper.client.recipe.support.OwnZnodes;
import io.fluxkeeper.client.recipe.support.OwnerData;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.layout.LockDirectory;
import io.fluxkeeper.core.layout.LockNodeName;
import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.protocol.LockKind;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.OperationResult;
import io.fluxkeeper.core.protocol.RecipeRequest;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Creates the lock nodes exactly once, and recovers them if the response is lost. */
final class LockNodeCreator {
    /**
     * The client that deletes unused lock directories. Unlike {@link #session}, it is not bound to one session, so it
     * can still write after a session expiry.
     */
    private final FluxkeeperClient client;

    private final FluxkeeperClient session;
    private final LockSpec spec;

    /** The stat of each lock directory, in spec order. */
    private final List<Stat> directories;

    /**
     * Whether {@link #directories} holds stats cached by an earlier acquisition. Cached stats may be stale, so the
     * transaction that creates the lock nodes must then verify each directory's czxid.
     */
    private final boolean cached;

    /** The lock paths at which our nodes need extra znodes for Curator; see {@link LockNodeName#twinPrefixes}. */
    private final Set<ZnodePath> withCurator;

    private final byte[] data;

    private LockNodeCreator(
            FluxkeeperClient client,
            FluxkeeperClient session,
            LockSpec spec,
            List<Stat> directories,
            boolean cached,
            Set<ZnodePath> withCurator) {
        this.client = client;
        this.session = session;
        this.spec = spec;
        this.directories = directories;
        this.cached = cached;
        this.withCurator = withCurator;
        this.data = OwnerData.newFor(spec.holder());
    }

    /**
     * Creates any missing lock directories, and then emits a creator for the lock nodes. Cancelling is safe, because no
     * lock node exists yet.
     */
    static Mono<LockNodeCreator> to(
            LockSpec spec, FluxkeeperClient client, FluxkeeperClient session, Set<ZnodePath> withCurator) {
        IdleDirectories idle = IdleDirectories.of(client);
        List<Stat> known = spec.parts().stream()
                .map(part -> idle.pollStat(client, part.path()))
                .filter(Objects::nonNull)
                .toList();
        // A try-lock ignores cached stats, because it must fail during an outage. Reading the directories fails in that
        // case, whereas creating the lock nodes would be retried for as long as the session lives.
        if (known.size() == spec.parts().size() && !spec.isTryLock()) {
            return Mono.just(new LockNodeCreator(client, session, spec, known, true, withCurator));
        }
        return Flux.fromIterable(spec.parts())
                .concatMap(part -> LockDirectories.ensure(session, part.path()))
                .collectList()
                .map(directories -> new LockNodeCreator(client, session, spec, directories, false, withCurator));
    }

    /**
     * Creates the lock nodes. The caller must not cancel the result. A caller that no longer wants the nodes must wait
     * until they are created and then delete them.
     */
    Mono<LockNodes> create() {
        List<Operation> creations = new ArrayList<>();
        for (int i = 0; i < directories.size(); i++) {
            RecipeRequest.Target part = spec.parts().get(i);
            for (String name : names(i)) {
                String path = part.path().child(name).value();
                creations.add(new Operation.Create(path, data, CreateMode.EPHEMERAL_SEQUENTIAL, null));
            }
        }
        return createInSameDirectories(creations)
                // The lock directory may have been deleted because it was empty.
                .onErrorMap(NoNodeException.class, gone -> new WaitQueue.LockNodeGoneException(spec.toString()))
                .onErrorResume(
                        OutcomeUnknownException.class, unknown -> find().switchIfEmpty(Mono.defer(this::create)));
    }

    /**
     * Creates the lock nodes, provided that no temporary directory has been recreated since its stat was read. A
     * recreated directory restarts its sequence numbers, so a new node could get an earlier holder's name. That
     * holder's fenced writes would then succeed again.
     */
    private Mono<LockNodes> createInSameDirectories(List<Operation> creations) {
        // The nodes may belong to several locks, whose directories all exist.
        RawClient inheriting =
                ClientInternals.forRecipe(session, ZnodePath.ROOT).raw();
        Mono<LockNodes> unchecked = inheriting.multi(creations).map(done -> taken(done.results(), done.zxid()));
        Mono<LockNodes> restart = Mono.error(() -> new WaitQueue.LockNodeGoneException(spec.toString()));
        List<Condition> same = sameDirectoryConditions();
        return same.isEmpty()
                ? unchecked
                : inheriting
                        .when(same, creations, List.of())
                        .filter(ServerReply.Chosen::held)
                        .map(done -> taken(done.results(), done.zxid()))
                        .switchIfEmpty(restart)
                        // An older ensemble rejects conditional transactions. It therefore cannot delete unused lock
                        // directories either, so a freshly read stat needs no check.
                        .onErrorResume(BadRequestException.class, unsupported -> cached ? restart : unchecked);
    }

    /** Returns one condition per temporary directory, which checks that the directory still has the same czxid. */
    private List<Condition> sameDirectoryConditions() {
        List<Condition> temporary = new ArrayList<>();
        for (int i = 0; i < directories.size(); i++) {
            if (LockDirectory.isTemporary(directories.get(i))) {
                temporary.add(new Condition.Czxid(
                        spec.parts().get(i).path(), directories.get(i).czxid()));
            }
        }
        return temporary;
    }

    private void abandonDirectories() {
        for (int i = 0; i < directories.size(); i++) {
            if (LockDirectory.isTemporary(directories.get(i))) {
                IdleDirectories.of(client).released(client, spec.parts().get(i).path(), directories.get(i));
            }
        }
    }

    /** The name prefixes of the znodes for one lock path: one per permit, then any {@link LockNodeName#twinPrefixes}. */
    private List<String> names(int index) {
        RecipeRequest.Target part = spec.parts().get(index);
        Zxid directory = directories.get(index).czxid();
        boolean twins = withCurator.contains(part.path());
        String prefix = part.kind() == LockKind.PERMIT
                ? LockNodeName.permitPrefix(directory, part.permitsMax())
                : LockNodeName.prefix(directory, part.kind(), twins);
        List<String> names = new ArrayList<>(Collections.nCopies(part.permits(), prefix));
        if (twins) {
            names.addAll(LockNodeName.twinPrefixes(directory, part.kind()));
        }
        return names;
    }

    private LockNodes taken(List<OperationResult> results, Zxid zxid) {
        List<ZnodePath> paths = results.stream()
                .map(result -> ((OperationResult.Created) result).path())
                .toList();
        return lockNodesAt(paths, zxid);
    }

    /**
     * Groups the created znodes by lock path.
     *
     * @param paths all created znodes, in spec order and then in the order of {@link #names}
     */
    private LockNodes lockNodesAt(List<ZnodePath> paths, Zxid zxid) {
        List<LockNode> nodes = new ArrayList<>();
        int next = 0;
        for (int i = 0; i < directories.size(); i++) {
            RecipeRequest.Target part = spec.parts().get(i);
            int end = next + names(i).size();
            List<LockNodeName> nodeNames = new ArrayList<>();
            for (int permit = 0; permit < part.permits(); permit++) {
                LockNodeName nodeName = LockNodeName.of(paths.get(next++).name());
                if (nodeName == null) {
                    throw new IllegalStateException(
                            "the service returned a lock node without a sequence number: " + paths);
                }
                nodeNames.add(nodeName);
            }
            nodes.add(new LockNode(part, directories.get(i).czxid(), List.copyOf(nodeNames), paths.subList(next, end)));
            next = end;
        }
        return new LockNodes(session, List.copyOf(nodes), data, zxid, this::abandonDirectories);
    }

    /** Finds this attempt's lock nodes by their unique data; empty if there are none. */
    private Mono<LockNodes> find() {
        return OwnZnodes.find(
                        session,
                        spec.parts().stream().map(RecipeRequest.Target::path).toList(),
                        data)
                .filter(found -> !found.isEmpty())
                .map(found -> lockNodesAt(
                        found.stream().map(OwnZnodes.Found::path).toList(),
                        found.get(0).created()));
    }
}
