package io.fluxkeeper.core.replica.maintenance;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.replica.context.ReplicaProcessor;
import io.fluxkeeper.core.replica.contract.ReplicaMessage;
import io.fluxkeeper.core.replica.sequencer.FeatureVersionGate;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.undo.UndoLog;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Shrinks the undo log to what the disks of the leader and of a quorum can afford, by dropping its oldest blocks. Writes wait for no other
 * disk, so another voter's shortage only stops the log from growing. It uses only transactions of {@link SemanticsVersion#UNDO}. A peer
 * repeats its request until it is met, so a new leader needs to inherit nothing.
 */
public final class UndoTrimmer implements ReplicaProcessor {
    private static final int DROPS_PER_TICK_MAX = 256;

    /** An older release cannot say what it affords. While writes are rejected, the log then loses this fraction in each interval. */
    private static final int BLIND_DIVISOR = 4;

    private static final int BLIND_INTERVAL_MILLIS = 12_000;

    /** A request that is not repeated for this long has lapsed. */
    private static final int REQUEST_MILLIS = 1_000;

    private static final int WARNING_INTERVAL_MILLIS = 60_000;

    private static final long NO_LIMIT = Long.MAX_VALUE;

    private record Request(long bytesMax, long ceiling, long tick) {}

    private final ReplicaContext context;
    private final SpaceReclaimer reclaimer;
    private final FeatureVersionGate versions;

    private final Map<PeerId, Request> requests = new TreeMap<>();
    private long blindBytesMax = NO_LIMIT;
    private Zxid lastProposed = Zxid.ZERO;
    private long blindDueTick;
    private long warningDueTick;

    public UndoTrimmer(ReplicaContext context, SpaceReclaimer reclaimer, FeatureVersionGate versions) {
        this.context = context;
        this.reclaimer = reclaimer;
        this.versions = versions;
    }

    /** Passes this peer's request to the leader, which may be this peer. */
    void request(long bytesMax, long ceiling) {
        if (context.isLeading()) {
            remember(context.config.ensemble().self(), bytesMax, ceiling);
        } else if (context.isFollowing()
                && versions.supports(context.status.leader(), SemanticsVersion.UNDO_DISK_BUDGET)) {
            context.sendToLeader(new ReplicaMessage.UndoBudget(context.status.epoch(), bytesMax, ceiling));
        }
    }

    /** On the leader: handles a follower's request. No write waits for an observer's disk, so it costs no past. */
    public void onRequest(PeerId from, ReplicaMessage.UndoBudget budget) {
        if (context.broadcast.voterSetsInUse().stream()
                .anyMatch(set -> set.peers().contains(from))) {
            remember(from, budget.bytesMax(), budget.ceiling());
        }
    }

    /** A follower that has been away names an outdated ceiling, which must not cost what the log has gained since. */
    private void remember(PeerId peer, long bytesMax, long ceiling) {
        Request earlier = requests.get(peer);
        long granted = earlier == null ? context.state.undo().weight() : earlier.ceiling;
        requests.put(peer, new Request(bytesMax, Math.max(ceiling, granted), context.tick));
    }

    @Override
    public void leaderLost() {
        requests.clear();
        blindBytesMax = NO_LIMIT;
        lastProposed = Zxid.ZERO;
    }

    @Override
    public void tick() {
        if (!context.isLeading() || lastProposed.isAfter(context.state.applied())) {
            return;
        }
        UndoLog log = context.state.undo();
        if (!context.broadcast.hasDiskSpace()
                && context.tick >= blindDueTick
                && versions.hasPeerBefore(SemanticsVersion.UNDO_DISK_BUDGET)) {
            blindDueTick = context.tick + context.ticksOf(BLIND_INTERVAL_MILLIS);
            blindBytesMax = log.weight() - log.weight() / BLIND_DIVISOR;
        }
        long weightMax = Math.min(blindBytesMax, requestedBytesMax(log.weight()));
        if (log.weight() <= weightMax || !log.canGiveUp() || !proposeDrops(log, weightMax)) {
            blindBytesMax = NO_LIMIT;
        }
    }

    private long requestedBytesMax(long weight) {
        if (requests.isEmpty()) {
            return NO_LIMIT;
        }
        long lapsedTick = context.tick - context.ticksOf(REQUEST_MILLIS);
        requests.values().removeIf(request -> request.tick < lapsedTick || weight <= request.bytesMax);
        long quorum = context.broadcast.highestOfQuorum(this::affordedBy);
        long bytesMax = Math.min(affordedBy(context.config.ensemble().self()), quorum < 0 ? NO_LIMIT : quorum);
        return requests.values().stream().mapToLong(Request::ceiling).reduce(bytesMax, Math::min);
    }

    private long affordedBy(PeerId peer) {
        Request request = requests.get(peer);
        return request == null ? NO_LIMIT : request.bytesMax;
    }

    /** Returns whether to continue once these drops are applied. */
    private boolean proposeDrops(UndoLog log, long weightMax) {
        List<String> oldest = log.oldestBlocks(log.weight() - weightMax, DROPS_PER_TICK_MAX);
        Zxid before = lastProposed;
        boolean all = oldest.isEmpty()
                ? propose(new Transaction.ShrinkUndoLog()) // the records that are in no block yet
                : oldest.stream().allMatch(key -> propose(new Transaction.ReplaceUndoBlock(key, null)));
        if (!lastProposed.equals(before)) {
            warn(log.weight(), weightMax);
        }
        return all && oldest.size() == DROPS_PER_TICK_MAX;
    }

    private void warn(long weight, long weightMax) {
        if (context.tick < warningDueTick) {
            return;
        }
        warningDueTick = context.tick + context.ticksOf(WARNING_INTERVAL_MILLIS);
        String askers = requests.keySet().stream()
                .filter(peer -> affordedBy(peer) <= weightMax)
                .map(peer -> "peer " + peer.value())
                .collect(Collectors.joining(" and "));
        context.output.warn("Dropping the oldest past: disk space is short on "
                + (askers.isEmpty() ? "a peer of an older release" : askers)
                + ". The undo log shrinks from " + weight + " to at most " + weightMax
                + " bytes. Free disk space there to keep the rest");
    }

    private boolean propose(Transaction.Body drop) {
        boolean proposed = reclaimer.propose(drop);
        lastProposed = proposed ? context.broadcast.lastLogged() : lastProposed;
        return proposed;
    }
}
