package io.fluxkeeper.core.replica.recipe;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.layout.LockNodeName;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.RecipeItem;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.RecipeRequest;
import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.tree.LockIndex;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Tells this peer's contenders that they hold their locks, in the batch that frees the last of them. */
final class LockGrants {
    /** @param number the sequence number of the contender's first node at that lock */
    private record Waiter(Contender contender, RecipeRequest.Target lock, int number) {}

    private final ReplicaContext context;
    private final RecipeStreams streams;

    /** This peer's waiters, by lock path and token. */
    private final Map<String, TreeMap<Zxid, Waiter>> waiters = new HashMap<>();

    /** The locks with waiters here that have lost a node in this batch. */
    private final Set<String> changed = new LinkedHashSet<>();

    LockGrants(ReplicaContext context, RecipeStreams streams) {
        this.context = context;
        this.streams = streams;
    }

    RecipeStream newContender(ReplicaInput.Subscribed input, RecipeRequest.Lock request) {
        return new Contender(input, request);
    }

    void deleted(ZnodePath path) {
        if (!waiters.isEmpty()) {
            String lock = ZnodeTree.parentOf(path.value());
            if (waiters.containsKey(lock)) {
                changed.add(lock);
            }
        }
    }

    void grant() {
        for (String lock : changed) {
            TreeMap<Zxid, Waiter> queue = waiters.get(lock);
            while (queue != null
                    && !queue.isEmpty()
                    && isGranted(queue.firstEntry().getValue())) {
                Waiter first = queue.firstEntry().getValue();
                first.contender.stopWaiting(first.lock);
                if (first.contender.awaited == 0) {
                    first.contender.sendGrant();
                }
            }
        }
        changed.clear();
    }

    private boolean isGranted(Waiter waiter) {
        return index().isGranted(waiter.lock, waiter.number);
    }

    private LockIndex index() {
        return context.state.tree().locks();
    }

    private final class Contender extends RecipeStream {
        private final List<RecipeRequest.Target> locks;
        private final List<Waiter> places = new ArrayList<>(1);

        /** The number of locks that are not granted yet. */
        private int awaited;

        Contender(ReplicaInput.Subscribed input, RecipeRequest.Lock request) {
            super(input, request);
            this.locks = request.locks();
        }

        @Override
        List<ZnodePath> revealed() {
            return locks.stream().map(RecipeRequest.Target::path).toList();
        }

        @Override
        @SuppressWarnings("MixedMutabilityReturnType")
        List<ZnodePath> findNodes() {
            List<ZnodePath> found = new ArrayList<>(1);
            for (RecipeRequest.Target lock : locks) {
                int before = found.size();
                LockNodeName first = null;
                for (String path : index().nodes(lock.path(), token)) {
                    LockNodeName node = LockNodeName.of(path);
                    // A request that resumes with another kind than its znodes have must not be granted by that kind's
                    // rule.
                    if (node != null && node.kind() == lock.kind()) {
                        found.add(new ZnodePath(path));
                        first = first == null || node.isBefore(first) ? node : first;
                    }
                }
                if (first == null || found.size() - before != lock.permits()) {
                    return List.of();
                }
                places.add(new Waiter(this, lock, first.number()));
            }
            return found;
        }

        @Override
        void start() {
            for (Waiter place : places) {
                if (!isGranted(place)) {
                    waiters.computeIfAbsent(place.lock.path().value(), first -> new TreeMap<>())
                            .put(token, place);
                    awaited++;
                }
            }
            if (awaited == 0) {
                sendGrant();
            } else {
                streams.send(this, new RecipeItem.Queued(context.state.applied(), token));
            }
        }

        void sendGrant() {
            streams.send(this, new RecipeItem.Granted(context.state.applied(), token, nodes));
        }

        void stopWaiting(RecipeRequest.Target lock) {
            TreeMap<Zxid, Waiter> queue = waiters.get(lock.path().value());
            if (queue != null && queue.remove(token) != null) {
                awaited--;
                if (queue.isEmpty()) {
                    waiters.remove(lock.path().value());
                }
            }
        }

        @Override
        void lost() {
            unsent.clear();
            streams.send(this, new RecipeItem.Lost(context.state.applied(), token));
            streams.complete(this);
        }

        @Override
        void stop() {
            if (awaited > 0) {
                locks.forEach(this::stopWaiting);
            }
        }

        @Override
        boolean isEndedBy(Operation operation) {
            return operation instanceof RecipeOperation.Unlock unlock
                    && unlock.token().equals(token);
        }
    }
}
