package io.fluxkeeper.core.repair;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.journal.DamagedJournal;
import io.fluxkeeper.core.store.StateChunk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Decides when to repair with the help of other peers. It fetches what a {@link SelfRepairingStore} lacks, and runs
 * {@link DirectoryRepair} for damage that was found at startup. That repair ends by restarting the peer, which is not
 * serving, within the process. The repaired directory thus goes through normal startup recovery, and no second piece
 * of code has to validate it. Time is counted in calls of {@link #check}, and all I/O goes through ports, so the server
 * and the simulation run the same decisions.
 */
public final class RepairPolicy {
    /**
     * A repair starts only after this many periodic checks have found no leader. If a leader is elected in the
     * meantime, it sends a snapshot, which is a simpler way to repair this peer.
     */
    private static final int LEADERLESS_CHECKS = 2;
    /**
     * With {@code --accept-loss}, the number of checks to wait for absent peers before a repair that loses data. Those
     * peers may have intact copies. The wait ends well before {@code --accept-loss} makes this peer force a new
     * ensemble.
     */
    private static final int ABSENT_PEER_CHECKS = 10;
    /**
     * The maximum number of checks to skip between two repair attempts. The pause doubles after each failed attempt,
     * and is reset when the set of linked peers changes.
     */
    private static final int PAUSE_CHECKS_MAX = 64;

    /** The running peer. All methods are thread-safe. */
    public interface Peer {

        Membership membership();

        Zxid applied();

        boolean hasLeader();

        boolean isServing();

        /** See {@link SelfRepairingStore#missingBlocks}. */
        List<String> missingBlocks();

        /** See {@link SelfRepairingStore#offerBlocks}. */
        void offerBlocks(StateChunk blocks);

        /** Restarts the peer within this process, and installs the repaired state between stop and start. */
        void restart(RepairResult repaired);
    }

    private final RepairDirectory directory;
    private final Peer peer;
    private final RepairSource own;
    private final Supplier<SortedMap<PeerId, RepairSource>> links;
    private final Consumer<String> warnings;

    private boolean restarting;
    private boolean mayHaveDamagedJournal = true;
    private int leaderlessChecks;
    private Set<PeerId> lastTried = Set.of();
    private int pause = 1;
    private int checksToSkip;
    private String lastWarning = "";

    /**
     * Creates the policy for one run of a peer.
     *
     * @param own reads this peer's files
     * @param links returns the linked peers that can answer repair requests
     * @param warnings receives messages for the operator
     */
    public RepairPolicy(
            RepairDirectory directory,
            Peer peer,
            RepairSource own,
            Supplier<SortedMap<PeerId, RepairSource>> links,
            Consumer<String> warnings) {
        this.directory = directory;
        this.peer = peer;
        this.own = own;
        this.links = links;
        this.warnings = warnings;
    }

    /** Looks for damage, and repairs it if it can. Blocks while it reads from the disk or from other peers. */
    public void check() {
        try {
            if (!restarting) {
                decide();
            }
        } catch (IOException | MalformedBytesException failed) {
            warnOnce("A repair attempt failed and will be retried: " + failed.getMessage());
        }
    }

    private void decide() throws IOException {
        fetchMissingBlocks();
        Membership membership = peer.membership();
        leaderlessChecks = peer.hasLeader() ? 0 : leaderlessChecks + 1;
        if (membership == Membership.FOUNDED && peer.isServing() && mayHaveDamagedJournal) {
            new DamagedJournal(directory.files()).discard();
            mayHaveDamagedJournal = false;
        }
        boolean stranded =
                membership == Membership.LEARNER && mayHaveDamagedJournal && leaderlessChecks > LEADERLESS_CHECKS;
        if (stranded) {
            SortedMap<PeerId, RepairSource> linked = links.get();
            if (isDue(linked.keySet())) {
                repair(linked.keySet(), List.copyOf(linked.values()));
            }
        }
    }

    /** Asks every peer, because a block that one of them returns may turn out to be an older, shorter version. */
    private void fetchMissingBlocks() {
        List<String> missing = peer.missingBlocks();
        if (missing.isEmpty()) {
            return;
        }
        links.get().forEach((id, source) -> {
            try {
                BlockFetch.from(source, new TreeSet<>(missing), peer::offerBlocks);
            } catch (IOException | MalformedBytesException failed) {
                warnOnce("Cannot fetch part of the change log from peer " + id + ": " + failed.getMessage());
            }
        });
    }

    private boolean isDue(Set<PeerId> linked) {
        if (!linked.equals(lastTried)) {
            lastTried = linked;
            pause = 1;
        } else if (checksToSkip-- > 0) {
            return false;
        }
        checksToSkip = pause;
        pause = directory.acceptsLoss() ? 2 : Math.min(PAUSE_CHECKS_MAX, 2 * pause);
        return true;
    }

    private void repair(Set<PeerId> linked, List<RepairSource> others) throws IOException {
        List<RepairSource> sources = new ArrayList<>(List.of(own));
        sources.addAll(others);
        DirectoryRepair exact =
                DirectoryRepair.of(directory.files(), directory.states(), directory.self(), directory.algorithm());
        RepairResult repaired = exact == null ? null : exact.attempt(sources);
        if (repaired != null) {
            install(repaired, "Repaired the state file and journal with copies from peers " + linked);
            return;
        }
        boolean allLinked = areAllLinked(linked);
        if (directory.acceptsLoss() && (allLinked || leaderlessChecks > ABSENT_PEER_CHECKS)) {
            StringBuilder report = new StringBuilder();
            RepairResult partial = new LossyRepair(
                            directory.files(), directory.states(), directory.self(), directory.algorithm())
                    .attempt(sources, peer.applied(), report::append);
            if (partial != null) {
                install(partial, report.toString());
            }
        } else if (exact != null && !linked.isEmpty()) {
            warnOnce("Cannot repair the state file and journal up to " + exact.acknowledgedUpTo()
                    + ": some rows or entries are also damaged or missing on peers " + linked + ". "
                    + (allLinked
                            ? "Restore a backup, or restart this peer once with --accept-loss to keep the intact data"
                            : "Start the other peers, and keep the damaged-* files"));
        }
    }

    private void install(RepairResult repaired, String what) throws IOException {
        if (peer.hasLeader()) {
            directory.states().delete(repaired.stateFile());
        } else {
            warnings.accept(what + ". Restarting; check this peer's disk");
            restarting = true;
            peer.restart(repaired);
        }
    }

    private boolean areAllLinked(Set<PeerId> linked) {
        Set<PeerId> voters = directory.votersIfReplicated();
        return !voters.isEmpty()
                && voters.stream().allMatch(voter -> voter.equals(directory.self()) || linked.contains(voter));
    }

    private void warnOnce(String message) {
        if (!message.equals(lastWarning)) {
            lastWarning = message;
            warnings.accept(message);
        }
    }
}
