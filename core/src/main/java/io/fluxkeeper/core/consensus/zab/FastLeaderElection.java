package io.fluxkeeper.core.consensus.zab;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.Role;
import io.fluxkeeper.core.consensus.zab.ZabMessage.Vote;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Zab's phase 0: fast leader election. The result is only a hint; {@link Discovery} verifies that the winner may lead.
 *
 * <p>Only a peer that is connected to a quorum stands for election, and a peer votes only for a candidate that it is
 * connected to. So the best candidate gets the votes of all its neighbours, except those with a newer log, which offer
 * it that log instead ({@link LogDonor}).
 *
 * <p>A peer that may not vote only polls the others, and follows the leader that a quorum already has.
 */
final class FastLeaderElection implements ZabRole {
    private final ZabPeer peer;

    /**
     * Whether this peer should lose the election to any peer with an equally up-to-date log. Set when this peer is
     * slow.
     */
    private boolean yields;
    /** This peer's initial vote: normally its own id, but the chosen successor's id after a leader transfer. */
    private PeerId firstChoice;

    /** The votes of LOOKING peers in this round. */
    private final TreeMap<PeerId, Candidate> votes = new TreeMap<>();
    /** The last votes of peers that are already following or leading. */
    private final TreeMap<PeerId, Vote> settled = new TreeMap<>();
    /** The FOLLOWERINFO messages that arrived early, from peers that have already elected this peer as their leader. */
    private final TreeMap<PeerId, ZabMessage.FollowerInfo> waiting = new TreeMap<>();

    private final LogDonor donor;
    private final LogCatchUp catchUp;

    /** Whether this peer may vote in the current round. */
    private boolean electing;

    /** The candidate that this peer currently votes for; null if it may not vote, or no candidate could lead it. */
    private @Nullable Candidate vote;

    private long roundSince;
    private long sentAt;
    /** The tick at which a quorum came to agree with this peer's vote; -1 if no quorum agrees. */
    private long quorumSince = -1;
    /** The tick since which a connected peer has claimed to lead, unconfirmed by a quorum; -1 if none does. */
    private long claimedSince = -1;

    /**
     * Creates the role for one election.
     *
     * @param preferred the successor to vote for first, after a leader transfer; null to vote for this peer
     */
    FastLeaderElection(ZabPeer peer, @Nullable PeerId preferred, boolean yields) {
        this.peer = peer;
        this.yields = yields;
        firstChoice = preferred == null ? peer.self() : preferred;
        donor = new LogDonor(peer);
        catchUp = new LogCatchUp(peer, this::onCaughtUp);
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
    public boolean isServing() {
        return false;
    }

    @Override
    public Vote vote() {
        return new Vote(Role.LOOKING, peer.round, vote);
    }

    Map<PeerId, ZabMessage.FollowerInfo> waiting() {
        return Collections.unmodifiableMap(waiting);
    }

    @Override
    public void enter() {
        startRound(firstChoice);
    }

    @Override
    public void leave() {
        donor.forgetAll();
        catchUp.drop();
    }

    @Override
    public String whyNotServing() {
        return catchUp.note();
    }

    private void startRound(PeerId first) {
        peer.round++;
        firstChoice = first;
        votes.clear();
        electing = peer.eligibility().mayVote();
        vote = firstVote();
        roundSince = peer.now();
        quorumSince = -1;
        broadcastVote();
        decide();
    }

    private @Nullable Candidate firstVote() {
        return electing && (!firstChoice.equals(peer.self()) || peer.reachesQuorum()) ? candidate(firstChoice) : null;
    }

    /** Stands for election or withdraws, after this peer's connections or log have changed. Returns whether it did. */
    private boolean reconsider() {
        Candidate own = firstVote();
        boolean changes =
                own == null ? votesForItself() && !peer.reachesQuorum() : vote == null || own.compareTo(vote) > 0;
        if (changes) {
            adopt(own);
        }
        return changes;
    }

    private boolean votesForItself() {
        return vote != null && vote.id().equals(peer.self());
    }

    private Candidate candidate(PeerId id) {
        Zxid last = peer.log.last();
        if (yields && id.equals(peer.self()) && last.counter() > 0) {
            // A slow peer advertises a last zxid that is one too low, so that an equally up-to-date peer wins.
            // Discovery still uses the real last zxid.
            last = new Zxid(last.value() - 1);
        }
        return new Candidate(peer.log.currentEpoch(), last, id);
    }

    private void broadcastVote() {
        sentAt = peer.now();
        peer.sendToAll(vote());
    }

    @Override
    public void onVote(PeerId from, Vote theirs) {
        if (theirs.role() != Role.LOOKING) {
            votes.remove(from);
            settled.put(from, theirs);
            if (!joinExistingLeader(theirs)) {
                decide();
            }
            return;
        }
        settled.remove(from);
        Candidate candidate = theirs.candidate();
        if (candidate == null) {
            withdrawn(from);
            return;
        }
        if (!electing || !isMember(candidate)) {
            return;
        }
        if (vote == null) {
            considerFirstCandidate(from, theirs.round(), candidate);
            return;
        }
        if (theirs.round() < peer.round) {
            peer.send(from, vote());
            return;
        }
        if (theirs.round() > peer.round) {
            adoptRound(theirs.round(), candidate);
        } else if (candidate.compareTo(vote) > 0 && isReachable(candidate)) {
            adopt(candidate);
        } else if (candidate.compareTo(vote) < 0) {
            // Our vote is better than the sender's. The sender may have dropped our vote, if it arrived before the
            // sender was LOOKING. Send it again now, so that the sender need not wait for the periodic resend.
            peer.send(from, vote());
        }
        votes.put(from, candidate);
        decide();
    }

    private boolean isMember(Candidate candidate) {
        return peer.ensemble.peers().contains(candidate.id()) || peer.linkTo(candidate.id()) != 0;
    }

    /** Whether the candidate could lead this peer, as far as this peer's connections show. */
    private boolean isReachable(Candidate candidate) {
        return candidate.id().equals(peer.self()) ? peer.reachesQuorum() : peer.linkTo(candidate.id()) != 0;
    }

    private boolean lagsBehind(Candidate candidate) {
        return candidate.position().compareTo(peer.position()) < 0;
    }

    /**
     * Handles a vote while this peer has no candidate. This peer may have to return to an earlier round, because the
     * candidate ignores the rounds of peers without a candidate.
     */
    private void considerFirstCandidate(PeerId from, long round, Candidate candidate) {
        if (!candidate.id().equals(from)) {
            return;
        }
        if (!lagsBehind(candidate)) {
            adoptRound(round, candidate);
            votes.put(from, candidate);
            decide();
        } else if (sharesConfiguration(from)) {
            donor.offerTo(from);
        }
    }

    /** False if an unsafe recovery has separated the other peer's history from this one's. */
    private boolean sharesConfiguration(PeerId other) {
        return Boolean.TRUE.equals(peer.sharesGeneration(other));
    }

    private void adoptRound(long round, Candidate candidate) {
        peer.round = round;
        roundSince = peer.now();
        votes.clear();
        Candidate own = firstVote();
        boolean better = own == null ? !lagsBehind(candidate) : candidate.compareTo(own) > 0;
        adopt(better && isReachable(candidate) ? candidate : own);
    }

    private void adopt(@Nullable Candidate better) {
        vote = better;
        quorumSince = -1;
        broadcastVote();
    }

    /** Ends the election when a quorum agrees: immediately if all reachable voters agree, otherwise after a wait. */
    private void decide() {
        Candidate mine = vote;
        if (mine == null) {
            return;
        }
        Set<PeerId> agreeing = new TreeSet<>();
        agreeing.add(peer.self());
        votes.forEach((id, candidate) -> {
            if (candidate.equals(mine)) {
                agreeing.add(id);
            }
        });
        settled.forEach((id, theirVote) -> {
            if (peer.bootstrap.isVoter(id) && stillVotesFor(mine.id(), theirVote)) {
                agreeing.add(id);
            }
        });
        if (!peer.voterTracker.quorum().isReachedBy(agreeing)) {
            quorumSince = -1;
            return;
        }
        if (quorumSince < 0) {
            quorumSince = peer.now();
        }
        if (!agreeing.containsAll(reachableVoters()) && peer.now() - quorumSince < peer.timing.finalizeTicks()) {
            return;
        }
        if (mine.id().equals(peer.self())) {
            if (peer.backoff.allowsLeading(peer.now(), catchUp.isCopying())) {
                peer.lead();
            }
        } else if (peer.linkTo(mine.id()) != 0) {
            peer.follow(mine.id());
        }
    }

    /**
     * Whether the sender of {@code theirVote} already follows candidate {@code id}, having elected it in the current
     * round. Such a peer still counts as voting for the candidate.
     */
    private boolean stillVotesFor(PeerId id, Vote theirVote) {
        Candidate candidate = theirVote.candidate();
        return theirVote.role() == Role.FOLLOWING
                && theirVote.round() == peer.round
                && candidate != null
                && candidate.id().equals(id);
    }

    /**
     * Returns the connected voters. The result excludes observers and a leader that was just removed from the ensemble:
     * they never vote, so the election must not wait for them. Nor does it wait for a leader that has fallen silent.
     */
    private Set<PeerId> reachableVoters() {
        Set<PeerId> reachable = new TreeSet<>(peer.linked());
        reachable.removeIf(id -> !peer.bootstrap.isVoter(id)
                || !peer.voterTracker.isVoter(id)
                || peer.leaderTimeout().suspects(id));
        return reachable;
    }

    /**
     * Follows an existing leader, if both that leader and a quorum confirm it.
     *
     * @return whether this peer is now following
     */
    private boolean joinExistingLeader(Vote theirs) {
        Candidate candidate = theirs.candidate();
        if (candidate == null || !peer.eligibility().mayFollow()) {
            return false;
        }
        PeerId leader = candidate.id();
        Vote leaderVote = settled.get(leader);
        if (leaderVote == null || leaderVote.role() != Role.LEADING || peer.linkTo(leader) == 0) {
            return false;
        }
        Set<PeerId> agreeing = new TreeSet<>();
        settled.forEach((id, theirVote) -> {
            if (theirVote.candidate() != null && theirVote.candidate().id().equals(leader)) {
                agreeing.add(id);
            }
        });
        if (peer.eligibility().mayVote()) {
            agreeing.add(peer.self());
        }
        // The other peers that elected this peer's candidate need not be connected to this peer.
        boolean elected = vote != null && vote.id().equals(leader) && leaderVote.round() == peer.round;
        if (peer.voterTracker.quorum().isReachedBy(agreeing) || elected && sharesConfiguration(leader)) {
            join(leader, leaderVote);
            return true;
        }
        return false;
    }

    /**
     * Follows a connected leader although no quorum has confirmed it for a while, since its followers may be out of
     * this peer's reach. If the leader has lost its quorum, it soon steps down.
     *
     * @return whether this peer is now following
     */
    private boolean joinUnconfirmedLeader() {
        Map.Entry<PeerId, Vote> claim = settled.entrySet().stream()
                .filter(each -> each.getValue().role() == Role.LEADING && sharesConfiguration(each.getKey()))
                .max(Comparator.comparingLong(each -> each.getValue().round()))
                .orElse(null);
        if (claim == null || !peer.eligibility().mayFollow()) {
            claimedSince = -1;
        } else if (claimedSince < 0) {
            claimedSince = peer.now();
        } else if (peer.now() - claimedSince >= peer.timing.finalizeTicks()) {
            join(claim.getKey(), claim.getValue());
            return true;
        }
        return false;
    }

    private void join(PeerId leader, Vote leaderVote) {
        // Adopt the round in which the leader was elected. If the leader later votes in a higher round, this peer can
        // then tell that the leader has stepped down.
        peer.round = leaderVote.round();
        peer.follow(leader);
    }

    @Override
    public void onFollowerInfo(PeerId from, ZabMessage.FollowerInfo info) {
        waiting.put(from, info);
    }

    @Override
    public void tick() {
        donor.tick();
        catchUp.tick();
        if (joinUnconfirmedLeader()) {
            return;
        }
        if (peer.now() - roundSince >= peer.timing.initTicks()) {
            startRound(peer.self());
            return;
        }
        if (!reconsider() && peer.now() - sentAt >= peer.timing.resendTicks()) {
            broadcastVote();
        }
        decide();
    }

    @Override
    public void onMembershipStatus(PeerId from) {
        if (!electing && peer.eligibility().mayVote()) {
            startRound(peer.self());
        } else {
            reconsider();
            decide();
        }
    }

    @Override
    public boolean linkUp() {
        return reconsider();
    }

    @Override
    public void linkDown(PeerId other) {
        settled.remove(other);
        waiting.remove(other);
        donor.forget(other);
        catchUp.linkDown(other);
        reconsider();
        withdrawn(other);
    }

    /** Handles a peer that no longer votes or stands. Votes that are still circulating must not elect it. */
    private void withdrawn(PeerId other) {
        votes.remove(other);
        if (vote != null && vote.id().equals(other)) {
            startRound(peer.self());
        } else {
            decide();
        }
    }

    @Override
    public void persisted() {}

    @Override
    public void endOfBatch() {
        donor.endOfBatch();
        catchUp.endOfBatch();
    }

    // ---- copying a log to a candidate

    @Override
    public void onLogOffer(PeerId from, ZabMessage.LogOffer offer) {
        if (votesForItself()
                && peer.bootstrap.isVoter(from)
                && peer.voterTracker.trusts(from)
                && sharesConfiguration(from)) {
            yields = false; // the sender cannot lead, so a slow leader is better than none
            reconsider();
            catchUp.onOffer(from, offer);
        }
    }

    private void onCaughtUp() {
        donor.forgetAll(); // the receivers were getting the log that has just been replaced
        startRound(peer.self());
    }

    @Override
    public void onLogRequest(PeerId from, ZabMessage.LogRequest request) {
        if (electing) {
            donor.onRequest(from, request);
        }
    }

    @Override
    public void onDiff(PeerId from, ZabMessage.Diff diff) {
        catchUp.onDiff(from, diff);
    }

    @Override
    public void onTrunc(PeerId from, ZabMessage.Trunc trunc) {
        catchUp.onTrunc(from, trunc);
    }

    @Override
    public void onTruncRefused(PeerId from, ZabMessage.TruncRefused refused) {
        donor.onTruncRefused(from, refused);
    }

    @Override
    public void onSnap(PeerId from, ZabMessage.Snap snap) {
        catchUp.onSnap(from, snap);
    }

    @Override
    public void onProposals(PeerId from, ZabMessage.Proposals proposals) {
        catchUp.onProposals(from, proposals);
    }

    @Override
    public void onSyncProgress(PeerId from, ZabMessage.SyncProgress progress) {
        donor.onProgress(from, progress);
    }

    @Override
    public void onNewLeader(PeerId from, ZabMessage.NewLeader end) {
        catchUp.onEnd(from, end);
    }

    @Override
    public void snapshotPinned(Input.SnapshotPinned pinned) {
        donor.snapshotPinned(pinned);
    }

    @Override
    public void snapshotReleased(long transfer) {
        donor.snapshotReleased(transfer);
    }

    @Override
    public boolean onSnapshotFetched(Input.SnapshotFetched fetched) {
        return catchUp.onSnapshotFetched(fetched);
    }

    @Override
    public void onSnapshotFetchFailed(Input.SnapshotFetchFailed failed) {
        catchUp.onSnapshotFetchFailed(failed);
    }

    // The messages handled below are ignored: during an election, they can only be left over from an earlier leader.

    @Override
    public void onLeaderInfo(PeerId from, ZabMessage.LeaderInfo info) {}

    @Override
    public void onAckEpoch(PeerId from, ZabMessage.AckEpoch ack) {}

    @Override
    public void onAckNewLeader(PeerId from, ZabMessage.AckNewLeader ack) {}

    @Override
    public void onUpToDate(PeerId from, ZabMessage.UpToDate upToDate) {}

    @Override
    public void onAck(PeerId from, ZabMessage.Ack ack) {}

    @Override
    public void onCommit(PeerId from, ZabMessage.Commit commit) {}

    @Override
    public void onPing(PeerId from, ZabMessage.Ping ping) {}

    @Override
    public void onPong(PeerId from, ZabMessage.Pong pong) {}

    @Override
    public void onAdmit(PeerId from, ZabMessage.Admit admit) {}

    @Override
    public void onTakeOver(PeerId from, ZabMessage.TakeOver takeOver) {}
}
