package io.fluxkeeper.core.consensus.paxos;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.Promises;
import io.fluxkeeper.core.consensus.Role;
import io.fluxkeeper.core.consensus.log.AcceptedTail;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.consensus.membership.Lineage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Paxos phase 1, which completes a leader election. The candidate picks a new ballot, collects a quorum of promises for
 * all slots after its decided log, fetches any decided entries that it lacks, and determines the value that it must
 * propose for each remaining slot. Phase 2 is {@link PaxosLeading}.
 */
final class Proposer implements PaxosRole {
    /**
     * The value to propose for a gap in the log. A gap is a slot for which no peer in the quorum has accepted a value.
     */
    private static final byte[] NO_OP = {};

    private final PaxosPeer peer;
    private final Acceptor acceptor;
    private final Learner learner;
    private final boolean takeOver;
    private final Ballot ballot;
    private final Zxid from;
    private final TreeMap<PeerId, Report> reports = new TreeMap<>();
    private final Promises promises;

    /** The id of the last probe that asked the acceptors to confirm their promises. */
    private long probe;
    /** The journal batch with this peer's own promise. */
    private long promiseBatch;

    private long preparedAt;
    private long progressAt;
    /** The highest decided slot reported by any peer in the quorum. */
    private Zxid decidedMax = Zxid.ZERO;
    /** The peer from which this candidate is fetching decided entries; null if no fetch is in progress. */
    private @Nullable PeerId source;

    /** An acceptor's promise and its reported votes, which may arrive in several messages. */
    private static final class Report {
        final List<DurableRecord.Accepted> votes = new ArrayList<>();
        Zxid nextPage;
        Zxid decided = Zxid.ZERO;
        Ballot synced = Ballot.NONE;
        boolean complete;

        Report(Zxid from) {
            nextPage = from;
        }
    }

    /** @param takeOver whether this is a leader transfer, so that peers promise even if they have a live leader */
    Proposer(PaxosPeer peer, Acceptor acceptor, Learner learner, boolean takeOver) {
        this.peer = peer;
        this.acceptor = acceptor;
        this.learner = learner;
        this.takeOver = takeOver;
        promises = new Promises(peer);
        ballot = peer.unusedBallot();
        from = AcceptedTail.next(peer.log.decided());
    }

    @Override
    public Role role() {
        return Role.LOOKING;
    }

    @Override
    public @Nullable PeerId leader() {
        return null;
    }

    @Override
    public @Nullable Ballot ballot() {
        return null;
    }

    @Override
    public boolean isServing() {
        return false;
    }

    @Override
    public boolean hasLiveLeader() {
        return false;
    }

    @Override
    public void enter() {
        progressAt = peer.now();
        peer.log.promise(ballot);
        promiseBatch = peer.log.openBatch();
        Report own = new Report(from);
        own.votes.addAll(peer.log.votesFrom(from));
        own.decided = peer.log.decided();
        own.synced = peer.synced();
        own.complete = true;
        reports.put(peer.self(), own);
        sendPrepares();
    }

    @Override
    public void leave() {
        learner.drop();
    }

    /**
     * Sends phase 1a to all peers whose promise is not complete. The messages leave only after this peer's own promise
     * is durable, which guarantees that the ballot is never reused.
     */
    private void sendPrepares() {
        preparedAt = peer.now();
        for (PeerId other : peer.linked()) {
            Report report = reports.get(other);
            if (report == null || !report.complete) {
                sendPrepare(other, report == null ? from : report.nextPage);
            }
        }
    }

    private void sendPrepare(PeerId other, Zxid page) {
        peer.send(other, new PaxosMessage.Prepare(ballot, page, takeOver));
    }

    @Override
    public void onPromise(PeerId sender, PaxosMessage.Promise promise) {
        if (!promise.ballot().equals(ballot)) {
            return;
        }
        Report report = reports.computeIfAbsent(sender, id -> new Report(from));
        if (report.complete || !promise.from().equals(report.nextPage)) {
            return; // a duplicate response to a resent request
        }
        progressAt = peer.now();
        report.votes.addAll(promise.votes());
        report.decided = Zxid.max(report.decided, promise.decided());
        report.synced = promise.synced();
        if (promise.more()) {
            report.nextPage = AcceptedTail.next(
                    promise.votes().get(promise.votes().size() - 1).slot());
            sendPrepare(sender, report.nextPage);
        } else {
            report.complete = true;
            promises.add(sender, peer.nextProbe());
            leadWhenComplete();
        }
    }

    /**
     * Once a quorum has sent and confirmed complete promises, fetches the decided entries that this peer lacks, then starts leading.
     */
    private void leadWhenComplete() {
        TreeMap<PeerId, Report> complete = complete();
        if (source != null
                || !peer.voterTracker.quorum().isReachedBy(complete.keySet())
                || !peer.log.isDurable(promiseBatch)) {
            return;
        }
        if (!promises.areConfirmed()) {
            if (promises.hasArrivedSince(probe)) {
                sendProbes();
            }
            return;
        }
        for (Map.Entry<PeerId, Report> entry : complete.entrySet()) {
            if (entry.getValue().decided.isAfter(decidedMax)) {
                decidedMax = entry.getValue().decided;
                source = entry.getKey();
            }
        }
        if (decidedMax.isAfter(peer.log.decided())) {
            fetchMore();
        } else {
            source = null;
            lead(complete.values());
        }
    }

    private void sendProbes() {
        probe = peer.nextProbe();
        for (PeerId other : complete().keySet()) {
            if (!other.equals(peer.self())) {
                peer.send(other, new PaxosMessage.Probe(probe, peer.log.contiguousLast()));
            }
        }
    }

    @Override
    public void onProbeAnswer(PeerId sender, PaxosMessage.ProbeAnswer answer) {
        peer.saw(answer.promised());
        promises.answered(sender, answer.probe());
        leadWhenComplete();
    }

    private TreeMap<PeerId, Report> complete() {
        TreeMap<PeerId, Report> complete = new TreeMap<>(reports);
        complete.entrySet().removeIf(each -> !each.getValue().complete || !peer.voterTracker.trusts(each.getKey()));
        return complete;
    }

    // ---- fetching decided entries

    private void fetchMore() {
        if (source != null) {
            peer.send(source, new PaxosMessage.Fetch(ballot, peer.log.decided()));
        }
    }

    @Override
    public void onLearn(PeerId sender, PaxosMessage.Learn learn) {
        if (!sender.equals(source) || !learn.ballot().equals(ballot) || learner.isFetching()) {
            return;
        }
        String error = learn.entries().isEmpty()
                ? "peer " + sender + " did not send the decided log entries that it had reported"
                : learner.learn(learn.entries());
        if (error != null) {
            abandonCandidacy(error);
        } else {
            continueFetching();
        }
    }

    private void continueFetching() {
        progressAt = peer.now();
        if (decidedMax.isAfter(peer.log.decided())) {
            fetchMore();
        } else {
            source = null;
            leadWhenComplete();
        }
    }

    @Override
    public void onSnap(PeerId sender, PaxosMessage.Snap snap) {
        if (sender.equals(source) && snap.session().ballot().equals(ballot)) {
            if (snap.zxid().isAfter(peer.log.decided())) {
                learner.fetch(sender, snap);
            } else {
                abandonCandidacy("the snapshot offered by peer " + sender + " (zxid " + snap.zxid()
                        + ") is no newer than this peer's state");
            }
        }
    }

    /** Returns whether this candidate accepts the snapshot. If not, the caller discards the snapshot file. */
    boolean onSnapshotFetched(Input.SnapshotFetched fetched) {
        PeerId sender = source;
        if (sender == null || !learner.awaits(fetched.transfer())) {
            return false;
        }
        if (fetched.lineage() == Lineage.LACKS_CHANGES) {
            peer.startElectionAfter(peer.timing.stateTransferTicksMax(), peer.divergedNote(sender, fetched.zxid()));
            return false;
        }
        String error = learner.fetched(fetched);
        if (error != null) {
            abandonCandidacy(error);
            return false;
        }
        continueFetching();
        return true;
    }

    void onSnapshotFetchFailed(Input.SnapshotFetchFailed failed) {
        if (learner.awaits(failed.transfer())) {
            abandonCandidacy("snapshot download failed: " + failed.reason());
        }
    }

    private void abandonCandidacy(String reason) {
        peer.startElectionAfter(peer.longTimeout(), reason);
    }

    // ---- phase 2a for the values found in phase 1

    /**
     * Proposes, for each slot, the accepted value with the highest ballot. A slot for which the quorum reported no
     * value gets a no-op, since nothing can have been chosen there. Votes below a synced ballot are void
     * ({@link BallotSync}).
     */
    private void lead(Collection<Report> quorum) {
        Zxid decided = peer.log.decided();
        Invariant.check(
                !decidedMax.isAfter(decided), "slot %s is already decided and must not be proposed again", decidedMax);
        Invariant.check(
                ballot.equals(peer.log.promised()),
                "cannot lead with ballot %s: the promised ballot is %s",
                ballot,
                peer.log.promised());
        Ballot synced = quorum.stream().map(report -> report.synced).reduce(Ballot.NONE, Ballot::max);
        TreeMap<Zxid, List<SlotAcceptor.Vote<byte[]>>> found = new TreeMap<>();
        for (Report report : quorum) {
            for (DurableRecord.Accepted vote : report.votes) {
                if (vote.slot().isAfter(decided) && vote.ballot() >= synced.number()) {
                    found.computeIfAbsent(vote.slot(), slot -> new ArrayList<>())
                            .add(new SlotAcceptor.Vote<>(new Ballot(vote.ballot()), vote.payload()));
                }
            }
        }
        peer.log.beginRun(ballot);
        Zxid end = found.isEmpty() ? decided : found.lastKey();
        for (Zxid slot = AcceptedTail.next(decided); !slot.isAfter(end); slot = AcceptedTail.next(slot)) {
            byte[] value = SlotAcceptor.valueToPropose(found.getOrDefault(slot, List.of()), NO_OP);
            Invariant.check(
                    acceptor.accept(ballot, slot, value),
                    "candidate %s rejected a proposal under its own ballot",
                    peer.self());
        }
        peer.skipLostSlots(ballot);
        peer.lead(ballot);
    }

    // ---- other events

    @Override
    public void onNack(PeerId sender, PaxosMessage.Nack nack) {
        peer.saw(nack.promised());
        if (nack.refused().equals(ballot)) {
            abandonCandidacy("ballot " + ballot + " is too low: peer " + sender + " has promised " + nack.promised());
        }
    }

    @Override
    public void onProbe(PeerId sender, PaxosMessage.Probe theirs) {
        peer.send(sender, new PaxosMessage.ProbeAnswer(theirs.probe(), false, ballot));
    }

    @Override
    public void persisted() {
        leadWhenComplete();
    }

    @Override
    public void tick() {
        if (isOverdue()) {
            abandonCandidacy("election timed out: no quorum of promises for ballot " + ballot);
        } else if (peer.now() - preparedAt >= peer.timing.electionTicks()) {
            sendPrepares();
            if (probe != 0 && source == null) {
                sendProbes();
            }
        }
    }

    private boolean isOverdue() {
        return learner.isFetching()
                ? peer.ticksWithoutSnapshotProgress(progressAt) > peer.timing.stateTransferTicksMax()
                : peer.now() - progressAt > peer.timing.initTicks();
    }

    @Override
    public void linkUp(PeerId other) {
        sendPrepare(other, from);
    }

    /**
     * Discards the disconnected peer's promise. That peer may come back with a wiped disk, and would then no longer
     * honor the promise.
     */
    @Override
    public void linkDown(PeerId other) {
        reports.remove(other);
        promises.remove(other);
        if (other.equals(source)) {
            abandonCandidacy("the link to peer " + other + " went down while fetching decided entries from it");
        }
    }
}
