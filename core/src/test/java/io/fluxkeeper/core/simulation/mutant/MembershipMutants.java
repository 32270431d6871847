package io.fluxkeeper.core.simulation.mutant;

import java.util.List;

/** Mutants of the membership and quorum rules. Names follow the convention of {@link Mutants}. */
final class MembershipMutants {
    private static final String DISAGREEMENT =
            "committed is durable, a quorum an epoch, leader completeness, delivered prefix, one promise an epoch, "
                    + "one leader an epoch, equal digests, sync is linearizable, registers, replica invariant";

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                            "one majority only during a change of members",
                            DISAGREEMENT,
                            "consensus/membership/JointConfig",
                            "        proposed.forEach(set -> sets.add(set.peers()));\n        return Quorum",
                            "        return Quorum")
                    .overMistakes(1),
            Mutant.of(
                            "members that were begun are not written down",
                            "durable is kept, " + DISAGREEMENT,
                            "journal/EnsembleFile",
                            "            members.proposed().forEach(set -> append(text, BEGUN, set));\n",
                            "")
                    .overMistakes(1),
            Mutant.of(
                            "members are settled before they have everything from before, and know of it",
                            DISAGREEMENT,
                            "consensus/lead/JointConsensus",
                            "                && leading.hasAcked(voter, from);",
                            "                ;")
                    .and(
                            "consensus/lead/JointConsensus",
                            "                && known.proposed().contains(proposed)\n",
                            "")
                    .overMistakes(100),
            Mutant.of(
                            "a peer that was set back votes, and others count it",
                            "liveness, " + DISAGREEMENT,
                            "consensus/membership/VoterTracker",
                            "            if (votes && persisted.boots().isMissing(seenBoot)) {",
                            "            if (false) {")
                    .and(
                            "consensus/membership/VoterTracker",
                            "        return peerState == null || met == null || !peerState.boots().isMissing(met);",
                            "        return true;")
                    .overMistakes(1),
            Mutant.of(
                            "a new vote takes no leap in the count of starts",
                            "liveness",
                            "consensus/membership/BootHistory",
                            "NEW_VOTE_STEP = 1_000;",
                            "NEW_VOTE_STEP = 0;")
                    .overMistakes(1),
            Mutant.of(
                            "a follower gives up what is committed for a leader that lacks it",
                            "nothing is lost",
                            "watch/ChangeLog",
                            "        return here == other.history ? Lineage.GOES_ON : Lineage.LACKS_CHANGES;",
                            "        return Lineage.GOES_ON;")
                    .and(
                            "watch/ChangeLog",
                            "return other.last.isAfter(oldest()) ? Lineage.LACKS_CHANGES : Lineage.UNKNOWN;",
                            "return Lineage.GOES_ON;")
                    .whereLossIsAccepted(),
            Mutant.of(
                            "--accept-loss counts at every start",
                            "loss is accepted once",
                            "state/PeerRecovery",
                            "options.acceptLoss() && !EnsembleFile.isLossAccepted(files)",
                            "options.acceptLoss()")
                    .whereLossIsAccepted(),
            Mutant.of(
                            "--accept-loss counts as long as the process lives",
                            "loss is accepted once",
                            "consensus/membership/UnsafeRecovery",
                            "        accepted = false;\n",
                            "")
                    .whereLossIsAccepted(),
            Mutant.of(
                            "members are those that are written down, as soon as they are",
                            DISAGREEMENT + ", liveness",
                            "consensus/membership/VoterTracker",
                            "return members == null ? ensemble.quorum() : members.quorum();",
                            "return ensemble.quorum();")
                    .whereMembersAreWritten(),
            Mutant.of(
                            "a peer whose vote counts for nothing stands for election",
                            "only voters lead",
                            "consensus/membership/Eligibility",
                            "!facts.inConfiguration()",
                            "false")
                    .whereMembersAreWritten(),
            Mutant.of(
                            "majorities are those of --ensemble",
                            DISAGREEMENT + ", liveness",
                            "consensus/membership/VoterTracker",
                            "return members == null ? ensemble.quorum() : members.quorum();",
                            "return ensemble.quorum();")
                    .overMistakes(1),
            Mutant.of(
                            "members in a state file or a transfer are overlooked",
                            "liveness, newcomers are near",
                            "replica/maintenance/MembershipProcessor",
                            "&& !znode.mzxid().equals(listZxid)) {",
                            "&& !znode.mzxid().equals(listZxid) && znode.mzxid().equals(context.state.applied())) {")
                    .whereMembersAreWritten(),
            Mutant.of(
                            "a newcomer counts before it is near",
                            "newcomers are near",
                            "consensus/lead/JointConsensus",
                            "\n                && areReady(desired, current)",
                            "")
                    .whereMembersAreWritten(),
            Mutant.of(
                            "a peer that missed getting its vote hears of it from a leader only",
                            DISAGREEMENT + ", liveness",
                            "consensus/membership/VoterTracker",
                            "        JointConfig theirs = peerState.members();\n        JointConfig ours = persisted.members();\n        if",
                            "        JointConfig theirs = peerState.serves() ? peerState.members() : null;\n        JointConfig ours = persisted.members();\n        if")
                    .whereMembersAreWritten(),
            Mutant.of(
                            "a voter that is back with its disk must wait for its vote",
                            "liveness",
                            "consensus/membership/Bootstrap",
                            "this.membership = membership;",
                            "this.membership = membership == Membership.FOUNDED ? Membership.LEARNER : membership;")
                    .whereMembersAreWritten(),
            Mutant.of(
                            "the lower generation wins",
                            "one history serves",
                            "consensus/membership/ForcedConfigResolver",
                            "counts && other.isNewerThan(ours.committed())",
                            "counts && !other.isNewerThan(ours.committed())")
                    .whereLossIsAccepted(),
            Mutant.of(
                            "eligibility: a superseded peer votes",
                            "a returning majority stops",
                            "consensus/membership/Eligibility",
                            "case SUPERSEDED, NO_ENSEMBLE -> Permission.NONE;",
                            "case SUPERSEDED -> Permission.LEAD; case NO_ENSEMBLE -> Permission.NONE;")
                    .whereAMajorityReturns(),
            Mutant.of(
                            "eligibility: a restart forgets a supersession",
                            "a returning majority stops",
                            "journal/EnsembleFile",
                            "            append(text, SUPERSEDED, successor);\n",
                            "")
                    .whereAMajorityReturns(),
            Mutant.of(
                            "restore: a founder without the backup may lead",
                            DISAGREEMENT + ", liveness",
                            "consensus/LinkedPeer",
                            "return initial != null\n",
                            "return false && initial != null\n")
                    .whereABackupIsRestored(),
            Mutant.of(
                            "restore: the earliest restore counts",
                            DISAGREEMENT + ", liveness",
                            "consensus/membership/Bootstrap",
                            ".max(Comparator.comparingLong(InitialState::epoch))",
                            ".min(Comparator.comparingLong(InitialState::epoch))")
                    .whereABackupIsRestored(),
            Mutant.of(
                            "addresses: a claimed peer founds an ensemble",
                            "a claimed peer founds nothing, " + DISAGREEMENT,
                            "consensus/membership/ForeignContacts",
                            "now >= bootstrapNotBefore && !isClaimed()",
                            "now >= bootstrapNotBefore")
                    .wherePeersAreRelocated(),
            Mutant.of(
                            "addresses: contact with another ensemble is not reported",
                            "foreign peers are reported",
                            "consensus/membership/ForeignContacts",
                            "if (contacts.isEmpty()) {",
                            "if (now >= 0) {")
                    .wherePeersAreRelocated(),
            Mutant.of(
                            "addresses: every peer uses the stored ones",
                            "a copy finds nobody, liveness",
                            "replica/maintenance/AddressBook",
                            "return own == null || isListedAt(list, self, own);",
                            "return true;")
                    .wherePeersAreRelocated(),
            Mutant.of(
                            "addresses: a peer does not learn the members from others",
                            "liveness",
                            "replica/maintenance/MembershipProcessor",
                            "learned = addresses.announcedListAfter(listZxid);",
                            "learned = null;")
                    .wherePeersAreRelocated(),
            Mutant.of(
                            "addresses: the list may contradict a running peer",
                            "addresses are checked",
                            "replica/maintenance/AddressBook",
                            "!mayBeAliases(running.getValue(), wanted)",
                            "false")
                    .wherePeersAreRelocated(),
            Mutant.of(
                            "a full tree takes no other members",
                            "liveness",
                            "admission/TreeBudget",
                            "return operation.target().equals(MemberList.PATH);",
                            "return false;")
                    .and( // otherwise the write is admitted as administration
                            "admission/TreeBudget",
                            "operation.target().startsWith(\"/zookeeper/\");",
                            "operation.target().startsWith(\"/zookeeper/\") && !operation.target().equals(MemberList.PATH);")
                    .whereMembersAreWritten(),
            Mutant.of(
                            "a new leader says how far the service is before it knows",
                            "sync is linearizable, read index",
                            "consensus/zab/Broadcast",
                            "            peer.log.commit(initialLast); // commit first: waiting reads take their read index on the status change\n            peer.statusChanged();\n",
                            "            peer.statusChanged();\n            peer.log.commit(initialLast);\n")
                    .whereMembersAreWritten());

    private MembershipMutants() {}
}
