package io.fluxkeeper.core.simulation.mutant;

import java.util.List;

/**
 * The list of mutants. An "and" in a name means that a second rule is also disabled, because it would mask the first
 * bug.
 */
public final class Mutants {
    private static final String GATE = "replica/DurabilityGate";
    private static final String LOG = "consensus/zab/ZabLog";
    private static final String PINGS = "consensus/lead/QuorumPings";

    private static final String ENDED_AT_SNAPSHOT = ".filter(queue -> !awaitsTakeOver(queue))";

    private static final List<Mutant> ELECTIONS = List.of(
            Mutant.of(
                            "election: a peer that reaches no quorum stands",
                            "liveness",
                            "consensus/LinkedPeer",
                            "boolean reachesQuorum() {",
                            "boolean reachesQuorum() { if (now >= 0) { return true; }")
                    .whereLinksStayDown(),
            Mutant.of(
                            "election: a lagging candidate is offered no log",
                            "liveness",
                            "consensus/zab/FastLeaderElection",
                            "donor.offerTo(from);",
                            "")
                    .whereLinksStayDown());

    private static final List<Mutant> DURABILITY = List.of(
            Mutant.of(
                    "ack before fsync",
                    "durable before message, durable before applied, committed is durable",
                    GATE,
                    "when == Effect.When.NOW ? 0 : lastEmitted()",
                    "0"),
            Mutant.of(
                            "applied before it is durable here",
                            "durable before applied",
                            LOG,
                            "history.between(delivered(), Zxid.min(committed, durable), ",
                            "history.between(delivered(), committed, ")
                    .and(
                            LOG,
                            "installs.isEmpty() && Zxid.min(committed, durable).isAfter(delivered())",
                            "installs.isEmpty() && committed.isAfter(delivered())"),
            Mutant.of(
                    "own ack counted before the own fsync",
                    "committed is durable, durable before applied",
                    "consensus/zab/Broadcast",
                    "peer.log.durable().value()",
                    "peer.log.last().value()"),
            Mutant.of(
                    "epoch before history",
                    "durable before message, durable before applied, leader completeness",
                    GATE,
                    "lastClosed++;\n            effects.add(\n                    new ReplicaEffect.Persist(new JournalBatch(lastClosed, format, committed, open, startsSegment)));",
                    "lastClosed++;\n            List<DurableRecord> first = new ArrayList<>();\n"
                            + "            open.stream().filter(r -> r instanceof DurableRecord.Epochs).forEach(first::add);\n"
                            + "            if (!first.isEmpty() && first.size() < open.size()) {\n"
                            + "                effects.add(new ReplicaEffect.Persist(new JournalBatch(lastClosed, format, committed, first)));\n"
                            + "                lastClosed++;\n"
                            + "                open.removeAll(first);\n"
                            + "            }\n"
                            + "            effects.add(new ReplicaEffect.Persist(new JournalBatch(lastClosed, format, committed, open, startsSegment)));"),
            Mutant.of(
                    "joined epoch not written down",
                    "durable before message, replica invariant",
                    LOG,
                    "        currentEpoch = epoch;\n        persist(new DurableRecord.Epochs(acceptedEpoch, currentEpoch));\n        Invariant",
                    "        currentEpoch = epoch;\n        Invariant"),
            Mutant.of(
                    "promised epoch not written down",
                    "durable before message",
                    LOG,
                    "        acceptedEpoch = epoch;\n        persist(new DurableRecord.Epochs(acceptedEpoch, currentEpoch));",
                    "        acceptedEpoch = epoch;"),
            Mutant.of(
                    "truncation not written down",
                    "defect, replica invariant, delivered prefix, leader completeness",
                    LOG,
                    "        persist(new DurableRecord.TruncateAfter(position));",
                    ""),
            Mutant.of(
                    "uncommitted tail applied at restart",
                    "delivered prefix, leader completeness, replica invariant",
                    "state/PeerRecovery",
                    "Zxid.max(journal.committed(), opened.meta().applied())",
                    "journal.last()"),
            Mutant.of(
                    "damage taken for a torn tail",
                    "durable is kept, replica invariant",
                    "journal/JournalRecovery",
                    "if (durable > last) {",
                    "if (false) {"),
            Mutant.of(
                    "state and log not of one zxid",
                    "equal digests, delivered prefix, replica invariant, defect, durable is kept",
                    "replica/Checkpointer",
                    "new StateDelta(flushedZxid,",
                    "new StateDelta(context.broadcast.lastCommitted(),"));

    private static final List<Mutant> AGREEMENT = List.of(
            Mutant.of(
                    "commit by a minority",
                    "a quorum an epoch, committed is durable",
                    "consensus/membership/Quorum",
                    "return values[values.length - majorityOf(set)];",
                    "return values[values.length - majorityOf(set) + 1];"),
            Mutant.of(
                    "established before a quorum has the history",
                    "a quorum an epoch, committed is durable, replica invariant",
                    "consensus/zab/Broadcast",
                    "leading.isQuorum(ZabFollower::isSynced)",
                    "leading.isQuorum(follower -> follower.epochCounts)"),
            Mutant.of(
                            "anybody is elected, and a leader that is behind does not give way",
                            "leader completeness, delivered prefix, replica invariant, committed is durable, liveness",
                            "consensus/zab/Discovery",
                            "return byEpoch > 0 || (byEpoch == 0 && follower.last.isAfter(peer.log.last()));",
                            "return false;")
                    .and(
                            "consensus/zab/Candidate",
                            "int byEpoch = Long.compare(currentEpoch, other.currentEpoch);",
                            "int byEpoch = id.compareTo(other.id);"),
            Mutant.of(
                    "a wiped peer votes",
                    "one promise an epoch, one leader an epoch, leader completeness, delivered prefix, committed is durable, replica invariant",
                    "consensus/membership/Bootstrap",
                    "become(Membership.LEARNER, status.ensembleId(), callbacks);",
                    "become(Membership.FOUNDED, status.ensembleId(), callbacks);"),
            Mutant.of(
                    "a damaged peer votes",
                    "durable is kept",
                    "journal/JournalRecovery",
                    "state = state.with(Membership.LEARNER, state.ensembleId());",
                    "state = state.with(Membership.FOUNDED, state.ensembleId());"),
            Mutant.of(
                            "messages of dead links accepted, and of other stays",
                            "a quorum an epoch, delivered prefix, leader completeness, committed is durable, replica invariant, durable before message, liveness, defect, sync is linearizable, sessions",
                            "consensus/RolePeer",
                            "        return peer.linkTo(from) != link;",
                            "        return false;")
                    .and(
                            "consensus/lead/LeaderRole",
                            "if (follower == null || !session.equals(sessionOf(follower))) {",
                            "if (follower == null) {")
                    .and(
                            "consensus/zab/ZabFollowing",
                            "if (!from.equals(leader) || !theirs.equals(session)) {",
                            "if (!from.equals(leader)) {"),
            Mutant.of(
                            "DIFF with a hole, and a gap accepted",
                            "delivered prefix, replica invariant, liveness, committed is durable",
                            "consensus/zab/Synchronization",
                            "peer.sendNow(follower.id(), new ZabMessage.Proposals(sender.sessionOf(follower), entries));",
                            "List<ReplicatedEntry> holed = new java.util.ArrayList<>(entries);\n"
                                    + "            if (holed.size() > 2) {\n"
                                    + "                holed.remove(1);\n"
                                    + "            }\n"
                                    + "            peer.sendNow(follower.id(), new ZabMessage.Proposals(sender.sessionOf(follower), holed));")
                    .and(
                            "consensus/zab/ZabFollowing",
                            "if (!entry.zxid().follows(history.last()) || !entry.isChainedTo(history.last(), history.lastChain())) {",
                            "if (false) {")
                    .and(
                            "consensus/zab/StagedSync",
                            "if (!entry.zxid().follows(end()) || !entry.isChainedTo(end(), endChain())) {",
                            "if (false) {"),
            Mutant.of(
                    "read index without a quorum",
                    "sync is linearizable, registers",
                    PINGS,
                    "long confirmed = leading.quorumHighest(Follower::answeredRound, round);",
                    "long confirmed = round;"),
            Mutant.of(
                    "an epoch promised twice counts twice",
                    "one promise an epoch, one leader an epoch",
                    "consensus/zab/ZabFollowing",
                    "boolean counts = epoch > peer.log.acceptedEpoch();\n        if (counts) {",
                    "boolean counts = true;\n        if (epoch > peer.log.acceptedEpoch()) {"));

    private static final List<Mutant> SESSIONS = List.of(
            Mutant.of(
                    "a write that was executed is executed again",
                    "exactly once, write outcomes, watch events, reads, replica invariant",
                    "session/SessionTable",
                    "if (stamp.cxid() <= found.lastCxid()) {",
                    "if (false) {"),
            Mutant.of(
                            "the gap in a session's numbers is not seen, nor by the leader",
                            "exactly once, write outcomes, session order, watch events, reads, replica invariant",
                            "session/SessionTable",
                            "if (stamp.cxid() > found.lastCxid() + 1) {",
                            "if (false) {")
                    .and("replica/sequencer/LeaderSequencer", "if (cxid > last + 1) {", "if (false) {"),
            Mutant.of(
                    "a write that is under way gets no second place",
                    "liveness",
                    "replica/sequencer/LeaderSequencer",
                    "\", got \" + cxid);\n            }\n",
                    "\", got \" + cxid);\n            }\n            if (cxid <= last && cxid > applied) {\n                return null;\n            }\n"),
            Mutant.of(
                    "a write that finds no room in the tree takes no number",
                    "exactly once, write outcomes, session order, liveness",
                    "replica/write/WriteProcessor",
                    "if (stamp == null || why.isTemporary()) {",
                    "if (stamp == null || why.isTemporary() || why.code() == ErrorCode.TREE_FULL) {"),
            Mutant.of(
                    "generation not checked",
                    "exactly once, write outcomes, watch events, reads",
                    "session/SessionTable",
                    "if (session.generation() != generation) {\n            return moved(zxid, session);\n        }\n        if (stamp.cxid()",
                    "if (stamp.cxid()"),
            Mutant.of(
                    "reply table lost on a reload",
                    "exactly once, write outcomes, only expected refusals, defect, equal digests, replica invariant, liveness",
                    "state/StateLoader",
                    "        for (Reply reply : replies) {\n",
                    "        for (Reply reply : new ArrayList<Reply>()) {\n"),
            Mutant.of(
                    "a leader does not count what followers heard",
                    "sessions",
                    "replica/session/SessionProcessor",
                    "        for (SessionId session : touches.sessions()) {\n            expiry.touch(session, context.tick);\n        }",
                    ""),
            Mutant.of(
                            "a heartbeat confirmed without a quorum, and before what was logged is executed",
                            "sessions",
                            "replica/session/SessionProcessor",
                            "reads.whenLeadershipConfirmed(() -> context.output.send(from, link, counted));",
                            "context.output.send(from, link, counted);")
                    .and(
                            "replica/session/SessionProcessor",
                            "reads.whenLeadershipConfirmed(() -> counted(sequence, upTo));",
                            "counted(sequence, upTo);")
                    .and(
                            "replica/session/SessionProcessor",
                            "while (!counted.isEmpty() && !counted.peek().upTo().isAfter(applied)) {",
                            "while (!counted.isEmpty()) {"),
            Mutant.of(
                    "a heartbeat of a session that is over is confirmed",
                    "sessions",
                    "replica/session/SessionProcessor",
                    "boolean sessionEnded = context.state.session(heartbeat.session()) == null;",
                    "boolean sessionEnded = false;"),
            Mutant.of(
                    "ephemerals outlive their session",
                    "watch before data, watch events, reads, ephemerals",
                    "state/Execution",
                    "        plan.deleteEphemerals();\n",
                    ""),
            Mutant.of(
                    "numbers of sequential names come again",
                    "watch before data, watch events, write outcomes, sequential names, reads",
                    "tree/TreePlan",
                    "SequenceNumber.suffix(parent.creates())",
                    "SequenceNumber.suffix(parent.numChildren())"),
            Mutant.of(
                    "half of a refused multi is kept",
                    "multi atomic, watch events, reads, write outcomes",
                    "state/Execution",
                    "? new Outcome(refused, null, stamp, null, null, null, null)",
                    "? new Outcome(refused, plan, stamp, null, null, null, null)"));

    private static final List<Mutant> CLIENTS = List.of(
            Mutant.of(
                    "a read does not wait for what its client has seen",
                    "reads never go back",
                    "replica/read/ReadProcessor",
                    "if (WaitingReads.isFresh(context.state, request.stamp(), atLeast)) {",
                    "if (WaitingReads.isFresh(context.state, request.stamp(), Zxid.ZERO)) {"),
            Mutant.of(
                    "a sync does not wait for its read index",
                    "sync is linearizable, registers",
                    "replica/read/ReadProcessor",
                    "if (WaitingReads.isFresh(context.state, read.request().stamp(), atLeast)) {",
                    "if (WaitingReads.isFresh(context.state, read.request().stamp(), Zxid.ZERO)) {"),
            Mutant.of(
                    "a read does not wait for its session's writes",
                    "a read comes behind its session's writes",
                    "replica/read/WaitingReads",
                    "return view == null || view.lastCxid() >= stamp.after();",
                    "return true;"),
            Mutant.of(
                    "the answer comes before the event",
                    "watch before data",
                    "replica/Applier",
                    "        watches.applied(entry.zxid(), applied.changes());\n        fifo.applied(applied.changes());\n"
                            + "        recipes.executed(applied);\n        sessions.executed(applied);\n        writes.executed(applied);\n",
                    "        recipes.executed(applied);\n        sessions.executed(applied);\n        writes.executed(applied);\n"
                            + "        watches.applied(entry.zxid(), applied.changes());\n        fifo.applied(applied.changes());\n"),
            Mutant.of(
                    "a slow watch misses the event that it was too slow for",
                    "watch events, watch before data",
                    "watch/Watches",
                    "becomeCursor(subscription, new ChangePosition(change.zxid(), change.ordinal()));",
                    "becomeCursor(subscription, new ChangePosition(change.zxid(), change.ordinal() + 1));"),
            Mutant.of(
                    "a watch that goes on shows the last event again",
                    "watch events",
                    "watch/CatchUp",
                    "block.zxid() == fromZxid ? from.ordinal() : 0",
                    "0"),
            Mutant.of(
                    "a watch goes on behind a replaced state as if it had seen it",
                    "watch events, watch before data, liveness",
                    "watch/Watches",
                    "becomeCursor(subscription, ChangePosition.after(applied));",
                    "becomeCursor(subscription, ChangePosition.after(zxid));"),
            Mutant.of(
                    "a watch goes on from where the change log does not reach back to",
                    "watch events, exact state, watch before data",
                    "watch/ChangeLog",
                    "return oldest.equals(Zxid.ZERO) || position.compareTo(ChangePosition.after(oldest)) >= 0;",
                    "return true;"),
            Mutant.of(
                    "a watch goes on although other things happened up to its position",
                    "one history",
                    "watch/CatchUp",
                    "} else if (actual != claimed) {",
                    "} else if (false) {"),
            Mutant.of(
                    "a watch waits for ever until the service has got to its position",
                    "one history",
                    "watch/Watches",
                    "            output.requestCommitPoint();\n",
                    ""),
            Mutant.of(
                    "an observation misses changes of the last znode shown",
                    "watch events, exact state, watch before data",
                    "watch/CatchUp",
                    "length, scannedBytes) <= 0",
                    "length, scannedBytes) < 0"),
            Mutant.of(
                    "no bound on writes under way",
                    "queue bounds",
                    "replica/write/WriteProcessor",
                    "if (pendingWrites.size() >= context.config.bounds().pendingWritesMax()) {",
                    "if (false) {"),
            Mutant.of(
                    "a watch gets more than it asked for",
                    "queue bounds, replica invariant",
                    "watch/CatchUp",
                    "return items.size() < subscription.demand;",
                    "return true;"));

    private static final String LINE = "replica/fifo/FifoQueue";
    private static final String LINE_DESK = "replica/fifo/FifoProcessor";
    private static final String REGISTRATIONS = "watch/ZooKeeperWatches";

    private static final List<Mutant> LINES = List.of(
            Mutant.of(
                            "a later reply leaves before an earlier one",
                            "replies in order",
                            LINE,
                            "return requests.peek();",
                            "return requests.stream()\n"
                                    + "                .filter(pending -> pending.input.request() instanceof io.fluxkeeper.core.replica.contract.FifoRequest.Read)\n"
                                    + "                .findFirst()\n"
                                    + "                .orElse(requests.peek());")
                    .and(
                            LINE,
                            "QueuedRequest head = requests.remove();",
                            "QueuedRequest head = java.util.Objects.requireNonNull(head());\n        requests.remove(head);"),
            Mutant.of(
                    "a read is executed before its turn, and its reply held back",
                    "a read comes behind its session's writes, event before reply",
                    LINE_DESK,
                    "            pending.queue.add(pending);\n            advance(pending.queue);\n",
                    "            pending.queue.add(pending);\n            answer(pending, request);\n            advance(pending.queue);\n"),
            Mutant.of(
                            "the number of a request on its connection is taken for that of a write",
                            "replica invariant, exactly once, write outcomes, defect, liveness",
                            LINE,
                            "private long cxid;",
                            "private long cxid;\n        private final long xid;")
                    .and(
                            LINE,
                            "            this.input = input;\n",
                            "            this.input = input;\n            this.xid = ++queue.lastXid;\n")
                    .and(
                            LINE,
                            "    private boolean ended;\n",
                            "    private boolean ended;\n    private long lastXid;\n")
                    .and(LINE, "pending.cxid = ++lastCxid;", "pending.cxid = pending.xid;"),
            Mutant.of(
                            "replies that are under way count as received, and a connection without watches outlives a transfer",
                            "exactly once, write outcomes",
                            LINE,
                            "return new WriteStamp(session(), pending.cxid, acked);",
                            "return new WriteStamp(session(), pending.cxid, pending.cxid - 1);")
                    .and(LINE_DESK, ENDED_AT_SNAPSHOT, ".filter(queue -> registrations.sizeOf(queue.connection) > 0)"),
            Mutant.of(
                    "a connection with watches outlives a state transfer",
                    "event before reply, one-shot watches",
                    LINE_DESK,
                    ENDED_AT_SNAPSHOT,
                    ".filter(queue -> false)"),
            Mutant.of(
                    "an event comes after the reply that shows its change",
                    "event before reply, one-shot watches",
                    "replica/Applier",
                    "        fifo.applied(applied.changes());\n        recipes.executed(applied);\n        sessions.executed(applied);\n        writes.executed(applied);\n",
                    "        recipes.executed(applied);\n        sessions.executed(applied);\n        writes.executed(applied);\n        fifo.applied(applied.changes());\n"),
            Mutant.of(
                    "a one-shot watch tells twice",
                    "one-shot watches",
                    "watch/ZooKeeperWatchTable",
                    "watchers.forEach(watcher -> remove(watcher, kind, entry));",
                    ""),
            Mutant.of(
                    "a refused write takes the watches of its connection along",
                    "event before reply, liveness",
                    LINE_DESK,
                    "            pending.answer = reply;\n",
                    "            pending.answer = reply;\n"
                            + "            if (refused != null) {\n"
                            + "                registrations.connectionClosed(queue.connection);\n"
                            + "            }\n"),
            Mutant.of(
                    "what changed while a client was away is not told",
                    "one-shot watches",
                    REGISTRATIONS,
                    "            fire(Set.of(connection), event, znode == null ? gone : znode.acl());\n",
                    ""));

    private static final String UNKNOWN = "nothing unknown in the log, defect, equal digests";

    private static final List<Mutant> UPGRADES = List.of(
            Mutant.of(
                            "what is deleted still counts for a quota",
                            "write outcomes, replica invariant, watch events, watch before data",
                            "tree/ZnodeTree",
                            "quotas.count(entry, sign, (long) sign * znode.dataLength(), sign * entry.excess());",
                            "quotas.count(entry, Math.max(0, sign), Math.max(0L, sign) * znode.dataLength(), 0);")
                    .overAnUpgrade(),
            Mutant.of(
                            "the version is raised before every peer knows it",
                            UNKNOWN,
                            "replica/sequencer/FeatureVersionGate",
                            "            if (peer.supportedVersion == null) {",
                            "            if (false) {")
                    .and(
                            "replica/sequencer/FeatureVersionGate",
                            "            if (peer.supportedVersion < version) {",
                            "            if (false) {")
                    .and(
                            "replica/sequencer/FeatureVersionGate",
                            "        if (supportedVersion < requiredOfPeers()) {",
                            "        if (false) {")
                    .and(
                            "replica/sequencer/FeatureVersionGate",
                            "            if (of.supportedVersion < version) {",
                            "            if (false) {")
                    .overAnUpgrade(),
            Mutant.of(
                            "who has the new version in its log is linked with a peer that does not know it",
                            UNKNOWN,
                            "replica/sequencer/FeatureVersionGate",
                            "        if (supportedVersion < requiredOfPeers()) {",
                            "        if (false) {")
                    .overAnUpgrade(),
            Mutant.of(
                            "a peer serves before an old log is raised",
                            "raised before serving",
                            "replica/context/ReplicaContext",
                            "status = !reported.serving() || state.isServable()",
                            "status = true")
                    .overAnUpgrade(),
            Mutant.of(
                            "a changed setting is forgotten at a restart",
                            "equal digests, write outcomes, watch events, reads, replica invariant, defect",
                            "state/Execution",
                            "                rows.settingChanged(name, old, value);",
                            "")
                    .overAnUpgrade());

    /** All mutants. */
    public static final List<Mutant> ALL = java.util.stream.Stream.of(
                    DURABILITY,
                    AGREEMENT,
                    ELECTIONS,
                    EarlyCommitMutants.ALL,
                    SESSIONS,
                    CLIENTS,
                    LINES,
                    UPGRADES,
                    MembershipMutants.ALL,
                    AccessMutants.ALL,
                    BlobMutants.ALL,
                    WorkerMutants.ALL,
                    DiskMutants.ALL,
                    RepairMutants.ALL,
                    RecipeMutants.ALL,
                    GrayMutants.ALL)
            .flatMap(List::stream)
            .toList();

    private Mutants() {}
}
