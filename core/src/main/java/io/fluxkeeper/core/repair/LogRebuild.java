package io.fluxkeeper.core.repair;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.consensus.log.AcceptedTail;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import io.fluxkeeper.core.journal.AcknowledgedLog;
import io.fluxkeeper.core.store.StateMeta;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds the log between a checkpoint and the last acknowledged entry. It uses the intact entries and Multi-Paxos
 * votes of all peers.
 */
final class LogRebuild {

    private final AcknowledgedLog acknowledged;
    private final Algorithm algorithm;
    private final StateMeta checkpoint;

    private final Map<Zxid, ReplicatedEntry> entries = new HashMap<>();
    /**
     * Multi-Paxos: for each slot, the vote with the highest ballot. Once a value is chosen for a slot, all votes with
     * higher ballots are for that same value.
     */
    private final Map<Zxid, DurableRecord.Accepted> highestVotes = new HashMap<>();
    /**
     * Multi-Paxos: the votes, from any peer, whose ballot equals this peer's promised ballot. This peer can safely use
     * them in place of its own lost votes, because its promise would have allowed it to accept the same proposals.
     */
    private final Map<Zxid, DurableRecord.Accepted> promisedBallotVotes = new HashMap<>();

    LogRebuild(AcknowledgedLog acknowledged, Algorithm algorithm, StateMeta checkpoint) {
        this.acknowledged = acknowledged;
        this.algorithm = algorithm;
        this.checkpoint = checkpoint;
    }

    /**
     * Returns the journal records that follow the checkpoint; null if a record is missing, or if the checkpoint belongs
     * to a different history.
     */
    @Nullable List<DurableRecord> from(List<RepairSource> sources) throws IOException {
        Zxid highestVote = algorithm == Algorithm.ZAB ? Zxid.ZERO : acknowledged.highestVote();
        if (highestVote == null) {
            return null;
        }
        Zxid applied = checkpoint.applied();
        Zxid last = acknowledged.last();
        for (RepairSource source : sources) {
            source.entries(Zxid.min(applied, last), Zxid.max(highestVote, Zxid.max(applied, last)), this::add);
        }
        List<ReplicatedEntry> history = applied.isAfter(last)
                ? noEntriesIfDescendant()
                : chain(applied, checkpoint.chain(), last, acknowledged.chain());
        if (history == null) {
            return null;
        }
        List<DurableRecord> records = new ArrayList<>(appends(history));
        return addVotes(Zxid.max(applied, last), highestVote, records) ? records : null;
    }

    /**
     * Returns the entries from the checkpoint up to the first gap, without verifying their chain hashes. Where
     * histories fork, the later epoch wins.
     */
    List<ReplicatedEntry> longestFrom(List<RepairSource> sources) throws IOException {
        for (RepairSource source : sources) {
            source.entries(checkpoint.applied(), new Zxid(Long.MAX_VALUE), this::add);
        }
        TreeSet<Zxid> known = new TreeSet<>(entries.keySet());
        known.addAll(highestVotes.keySet());
        Map<Zxid, ReplicatedEntry> successors = new HashMap<>();
        for (Zxid zxid : known) {
            ReplicatedEntry entry = Objects.requireNonNull(entryAt(zxid));
            if (zxid.isAfter(entry.previous())) {
                successors.put(entry.previous(), entry);
            }
        }
        List<ReplicatedEntry> longest = new ArrayList<>();
        for (ReplicatedEntry next = successors.get(checkpoint.applied());
                next != null;
                next = successors.get(next.zxid())) {
            longest.add(next);
        }
        return longest;
    }

    static List<DurableRecord> appends(List<ReplicatedEntry> entries) {
        return entries.stream().<DurableRecord>map(DurableRecord.Append::new).toList();
    }

    private void add(DurableRecord record) {
        if (record instanceof DurableRecord.Append append) {
            entries.putIfAbsent(append.entry().zxid(), append.entry());
        } else if (record instanceof DurableRecord.Accepted vote) {
            highestVotes.merge(vote.slot(), vote, (one, other) -> other.ballot() > one.ballot() ? other : one);
            if (vote.ballot() == acknowledged.promised()) {
                promisedBallotVotes.putIfAbsent(vote.slot(), vote);
            }
        }
    }

    /**
     * Handles a checkpoint that is newer than this peer's last acknowledged entry. If the checkpoint's history includes
     * that entry, no further entries are needed, and the result is an empty list. Otherwise the result is null.
     *
     * <p>The result is also null if the checkpoint's epoch or ballot is newer than this peer's. Such a checkpoint
     * cannot be trusted, because it may result from an unsafe recovery ({@code --accept-loss}).
     */
    private @Nullable List<ReplicatedEntry> noEntriesIfDescendant() {
        Zxid applied = checkpoint.applied();
        Long chain = acknowledged.chain();
        DurableRecord.Accepted vote = highestVotes.get(applied);
        boolean joined = algorithm == Algorithm.ZAB
                ? applied.epoch() <= acknowledged.currentEpoch()
                : vote != null && vote.ballot() <= acknowledged.promised();
        return joined && chain != null && chain(acknowledged.last(), chain, applied, checkpoint.chain()) != null
                ? List.of()
                : null;
    }

    /**
     * Returns the entries after {@code start} up to {@code end}; null if one is missing or the chain hash does not
     * match.
     *
     * @param endChain the expected chain hash at {@code end}; null to skip the check. Skipping is safe under Zab, where
     *     a zxid alone identifies all the entries before it
     */
    private @Nullable List<ReplicatedEntry> chain(Zxid start, long startChain, Zxid end, @Nullable Long endChain) {
        ArrayDeque<ReplicatedEntry> unchained = new ArrayDeque<>();
        Zxid at = end;
        while (at.isAfter(start)) {
            ReplicatedEntry entry = entryAt(at);
            if (entry == null || !at.isAfter(entry.previous())) {
                return null;
            }
            unchained.push(entry);
            at = entry.previous();
        }
        List<ReplicatedEntry> chained = ReplicatedEntry.rechained(startChain, unchained);
        long chain =
                chained.isEmpty() ? startChain : chained.get(chained.size() - 1).chain();
        return at.equals(start) && (endChain == null || endChain == chain) ? chained : null;
    }

    private @Nullable ReplicatedEntry entryAt(Zxid zxid) {
        ReplicatedEntry entry = entries.get(zxid);
        DurableRecord.Accepted vote = highestVotes.get(zxid);
        return entry != null || vote == null
                ? entry
                : new ReplicatedEntry(zxid, AcceptedTail.previous(zxid), vote.payload(), 0);
    }

    /**
     * Multi-Paxos: adds a vote for each undecided slot in which this peer may have voted. Uses this peer's own vote if
     * it survived, and otherwise any peer's vote under the ballot that this peer had promised. Returns false if a slot
     * has neither.
     */
    private boolean addVotes(Zxid decided, Zxid highestVote, List<DurableRecord> records) {
        for (Zxid slot = AcceptedTail.next(decided); !slot.isAfter(highestVote); slot = AcceptedTail.next(slot)) {
            DurableRecord.Accepted own = acknowledged.voteFor(slot);
            DurableRecord.Accepted vote = own == null ? promisedBallotVotes.get(slot) : own;
            if (vote == null) {
                return false;
            }
            records.add(vote);
        }
        return true;
    }
}
