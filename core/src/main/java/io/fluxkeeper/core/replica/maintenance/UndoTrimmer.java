package io.fluxkeeper.core.replica.maintenance;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.replica.context.ReplicaProcessor;
import io.fluxkeeper.core.replica.contract.ReplicaMessage;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.undo.UndoLog;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Shrinks the undo log to what the disks of the leader and of a quorum can afford, by dropping its oldest blocks. Writes wait for no other
 * disk, so another voter's shortage only stops the log from growing. A peer
 * repeats its request until it is met, so a new leader needs to inherit nothing.
 */
public final class UndoTrimmer implements ReplicaProcessor {
    private static final int DROPS_PER_TICK_MAX = 256;

    /** A request that is not repeated for this long has lapsed. */
    private static final int REQUEST_MILLIS = 1_000;

    private static final int WARNING_INTERVAL_MILLIS = 60_000;

    private static final long NO_LIMIT = Long.MAX_VALUE;

    private record Request(long bytesMax, long ceiling, long tick) {}

    private final ReplicaContext context;
    private final SpaceReclaimer reclaimer;

    private final Map<PeerId, Request> requests = new TreeMap<>();
    private Zxid lastProposed = Zxid.ZERO;
    private long warningDueTick;

    public UndoTrimmer(ReplicaContext context, SpaceReclaimer reclaimer) {
        this.context = context;
        this.reclaimer = reclaimer;
    }

    /** Passes this peer's request to the leader, which may be this peer. */
    void request(long bytesMax, long ceiling) {
        if (context.isLeading()) {
            remember(context.config.ensemble().self(), bytesMax, ceiling);
        } else if (context.isFollowing()) {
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
        lastProposed = Zxid.ZERO;
    }

    @Override
    public void tick() {
        if (!context.isLeading() || lastProposed.isAfter(context.state.applied())) {
            return;
        }
        UndoLog log = context.state.undo();
        long weightMax = requestedBytesMax(log.weight());
        if (log.weight() > weightMax && log.canGiveUp()) {
            proposeDrops(log, weightMax);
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

    private void proposeDrops(UndoLog log, long weightMax) {
        List<String> oldest = log.oldestBlocks(log.weight() - weightMax, DROPS_PER_TICK_MAX);
        Zxid before = lastProposed;
        if (oldest.isEmpty()) {
            propose(new Transaction.ShrinkUndoLog()); // the records that are in no block yet
        }
        for (String key : oldest) {
            if (!propose(new Transaction.ReplaceUndoBlock(key, null))) {
                break;
            }
        }
        if (!lastProposed.equals(before)) {
            warn(log.weight(), weightMax);
        }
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
                + askers
                + ". The undo log shrinks from " + weight + " to at most " + weightMax
                + " bytes. Free disk space there to keep the rest");
    }

    private boolean propose(Transaction.Body drop) {
        boolean proposed = reclaimer.propose(drop);
        lastProposed = proposed ? context.broadcast.lastLogged() : lastProposed;
        return proposed;
    }
}
