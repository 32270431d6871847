package io.fluxkeeper.core.simulation.mutant;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Mutants of Multi-Paxos and of the code that both algorithms share. Names follow the convention of {@link Mutants}.
 */
public final class PaxosMutants {
    private static final String LOG = "consensus/paxos/PaxosLog";
    private static final String PROPOSER = "consensus/paxos/Proposer";
    private static final String FOLLOWING = "consensus/paxos/PaxosFollowing";
    private static final String LEADING = "consensus/paxos/PaxosLeading";
    private static final String MESSAGES = "consensus/paxos/PaxosMessage";
    private static final String LEAVES_NOW =
            "        @Override\n        public When when() {\n            return When.NOW;\n        }\n\n";

    /** Any of these checkers may be the first to detect that two peers decided differently. */
    private static final String DISAGREEMENT =
            "chosen for good, chosen by a quorum, leader completeness, delivered prefix, one value a ballot, "
                    + "committed is durable, replica invariant";

    private static final List<Mutant> DURABILITY = List.of(
            Mutant.of(
                    "a promise not written down",
                    "durable before message",
                    LOG,
                    "        promised = ballot;\n        persist(new DurableRecord.Promised(ballot.number()));",
                    "        promised = ballot;"),
            Mutant.of(
                    "a promise given before it is durable",
                    "durable before message",
                    MESSAGES,
                    "        @Override\n        public void handledBy(PeerId from, Handler role) {\n            role.onPromise(",
                    LEAVES_NOW
                            + "        @Override\n        public void handledBy(PeerId from, Handler role) {\n            role.onPromise("),
            Mutant.of(
                    "a ballot used before it is durable",
                    "durable before message",
                    MESSAGES,
                    "        @Override\n        public void handledBy(PeerId from, Handler role) {\n            role.onPrepare(",
                    LEAVES_NOW
                            + "        @Override\n        public void handledBy(PeerId from, Handler role) {\n            role.onPrepare("),
            Mutant.of(
                    "accepted told before it is durable",
                    "durable before message, committed is durable, chosen by a quorum",
                    MESSAGES,
                    "        @Override\n        public void handledBy(PeerId from, Handler role) {\n            role.onAccepted(",
                    LEAVES_NOW
                            + "        @Override\n        public void handledBy(PeerId from, Handler role) {\n            role.onAccepted("),
            Mutant.of(
                    "the own acceptance counted before the own fsync",
                    "committed is durable, chosen by a quorum",
                    LEADING,
                    "peer.log.durableRunEnd().value()",
                    "peer.log.runEnd().value()"),
            Mutant.of(
                    "delivered before it is durable here",
                    "durable before applied",
                    LOG,
                    "                && durability.isSlotDurable(undelivered.getFirst().zxid());",
                    "                ;"),
            Mutant.of(
                            "votes lost behind a state, and a leader that keeps no history",
                            "durable is kept",
                            LOG,
                            "        tail.all().forEach(this::put);\n",
                            "")
                    .and(
                            "consensus/paxos/Replication",
                            "peer.log.valuesAfter(follower.sent(), 0) != null;",
                            "!peer.log.decided().isAfter(follower.sent());"),
            Mutant.of(
                    "accepted taken for decided at a restart",
                    "durable before applied, defect, " + DISAGREEMENT,
                    "journal/JournalRecovery",
                    "        recovery.decideUpTo(recovery.state.committed());",
                    "        recovery.decideUpTo(recovery.accepted.lastOr(recovery.state.committed()));"));

    private static final List<Mutant> AGREEMENT = List.of(
            Mutant.of(
                    "a value not adopted",
                    DISAGREEMENT,
                    PROPOSER,
                    "SlotAcceptor.valueToPropose(found.getOrDefault(slot, List.of()), NO_OP)",
                    "NO_OP"),
            Mutant.of(
                            "the value of the lowest ballot adopted, and votes below the synced ballot count",
                            DISAGREEMENT,
                            "consensus/paxos/SlotAcceptor",
                            "vote.ballot().isAbove(highest.ballot())",
                            "highest.ballot().isAbove(vote.ballot())")
                    .and(PROPOSER, "vote.ballot() >= synced.number()", "true"),
            Mutant.of(
                            "a no-op over a decided slot, and its check and the pre-vote off",
                            DISAGREEMENT,
                            PROPOSER,
                            "        if (decidedMax.isAfter(peer.log.decided())) {\n            fetchMore();\n        } else {\n            source = null;\n            lead(",
                            "        if (false) {\n            fetchMore();\n        } else {\n            source = null;\n            lead(")
                    .and(PROPOSER, "Invariant.check(!decidedMax.isAfter(decided)", "Invariant.check(true")
                    .and(
                            "consensus/paxos/PaxosLooking",
                            "peer.eligibility().mayVote() && (!peer.log.decided().isAfter(theirs.last()) || !peer.reachesQuorum())",
                            "peer.eligibility().mayVote()"),
            Mutant.of(
                            "a ballot used again after a restart",
                            "accepted as promised, one leader an epoch, " + DISAGREEMENT,
                            LOG,
                            "promised = new Ballot(recovered.acceptedEpoch());",
                            "promised = recovered.accepted().stream().map(v -> new Ballot(v.ballot())).reduce(Ballot.NONE, Ballot::max);")
                    .and("consensus/paxos/PaxosPeer", "seen = log.promised();", "seen = Ballot.NONE;"),
            Mutant.of(
                            "a ballot shared by all proposers",
                            "one leader an epoch, defect, liveness, " + DISAGREEMENT,
                            "consensus/paxos/Ballot",
                            "return of(round() + 1, proposer);",
                            "return of(round() + 1, new PeerId(1));")
                    .and(
                            "consensus/paxos/Ballot",
                            "return (number & PeerId.MAX) == proposer.value();",
                            "return proposer != null;"),
            Mutant.of(
                            "accepted below the promise, by one that goes on following, and its check off",
                            "accepted as promised, " + DISAGREEMENT,
                            "consensus/paxos/SlotAcceptor",
                            "return promised.isAbove(n) ? null : new SlotAcceptor<>(n, new Vote<>(n, value));",
                            "return new SlotAcceptor<>(n, new Vote<>(n, value));")
                    .and(LOG, "!vote.ballot().equals(run) || !run.equals(promised)", "!vote.ballot().equals(run)")
                    .and(
                            "consensus/paxos/MultiPaxos",
                            "        if (isNew) {",
                            "        if (isNew && !(current() instanceof PaxosFollowing)) {")
                    .and("consensus/paxos/Acceptor", "if (hearsLeader && !prepare.takeOver()) {", "if (false) {"),
            Mutant.of(
                    "votes of lower ballots counted for what a follower lacks",
                    DISAGREEMENT,
                    "consensus/paxos/PaxosFollower",
                    "super(id, join.voter(), held, now);",
                    "super(id, join.voter(), target, now);"),
            Mutant.of(
                            "leading without a quorum of promises",
                            DISAGREEMENT,
                            PROPOSER,
                            "!peer.voterTracker.quorum().isReachedBy(complete.keySet())",
                            "complete.isEmpty()")
                    .and(PROPOSER, "!promises.areConfirmed()", "false"),
            Mutant.of(
                    "half a promise counts",
                    DISAGREEMENT,
                    PROPOSER,
                    "        if (promise.more()) {",
                    "        if (false) {"),
            Mutant.of(
                    "a learner's acceptance counts",
                    "liveness, " + DISAGREEMENT,
                    "consensus/paxos/PaxosFollower",
                    "super(id, join.voter(), ",
                    "super(id, true, "),
            Mutant.of(
                            "messages of dead links accepted, and of other stays",
                            "durable before message, liveness, defect, sync is linearizable, reads never go back, "
                                    + DISAGREEMENT,
                            "consensus/RolePeer",
                            "        return peer.linkTo(from) != link;",
                            "        return false;")
                    .and(
                            "consensus/lead/LeaderRole",
                            "if (follower == null || !session.equals(sessionOf(follower))) {",
                            "if (follower == null) {")
                    .and(
                            FOLLOWING,
                            "if (!from.equals(leader) || !theirs.equals(session)) {",
                            "if (!from.equals(leader)) {"),
            Mutant.of(
                    "a leader serves before what it found is decided",
                    "read index, sync is linearizable, registers",
                    LEADING,
                    "!foundLast.isAfter(peer.log.decided()) && sync.isDone() && isQuorum(PaxosFollower::isSynced)",
                    "true"));

    private static final List<Mutant> DEPOSED_LEADERS = Stream.of(
                    Mutant.of(
                            "deposed leader: phase 1 revives a session's expiry",
                            "sessions",
                            PROPOSER,
                            "vote.ballot() >= synced.number()",
                            "true"),
                    Mutant.of(
                            "deposed leader: a promise omits the synced ballot",
                            "deposed leaders",
                            "consensus/paxos/Acceptor",
                            "peer.synced()",
                            "Ballot.NONE"))
            .map(Mutant::whereLinksStall)
            .toList();

    /** Mutants of shared code that break only Zab, because of the records that it writes. */
    private static final Set<String> OF_ZAB_ALONE =
            Set.of("epoch before history", "uncommitted tail applied at restart");

    /** All mutants for Multi-Paxos, with those of the algorithm itself first. */
    public static final List<Mutant> ALL = Stream.concat(
                    Stream.of(
                                    DURABILITY,
                                    AGREEMENT,
                                    DEPOSED_LEADERS,
                                    EarlyCommitMutants.OF_PAXOS,
                                    RepairMutants.OF_PAXOS)
                            .flatMap(List::stream),
                    Mutants.ALL.stream().filter(PaxosMutants::isShared).map(PaxosMutants::withOurCheckers))
            .toList();

    private PaxosMutants() {}

    private static boolean isShared(Mutant mutant) {
        return !OF_ZAB_ALONE.contains(mutant.name())
                && mutant.edits().stream().noneMatch(edit -> edit.file().startsWith("consensus/zab/"));
    }

    /** Adds the slot checkers, which may be the first to detect a disagreement between peers. */
    private static Mutant withOurCheckers(Mutant mutant) {
        if (!mutant.checkers().contains("committed is durable")) {
            return mutant;
        }
        List<String> checkers = new ArrayList<>(mutant.checkers());
        checkers.addAll(List.of((DISAGREEMENT + ", accepted as promised").split(", ")));
        return new Mutant(mutant.name(), checkers, mutant.edits(), mutant.firstSeed());
    }
}
