package io.fluxkeeper.server.peer;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.membership.Ensemble;
import io.fluxkeeper.core.consensus.membership.MembershipReport;
import io.fluxkeeper.core.consensus.membership.Quorum;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the configured peers whose ensemble id differs from the id in this peer's data directory. If only one peer
 * reports a different id, that peer may be the misconfigured one, so this peer merely refuses to link with it. If a
 * quorum reports the same foreign id, this peer's own directory or configuration is wrong. This peer can then never
 * join a quorum, so it can safely stop.
 *
 * <p>Synchronized, because links run on different event loops.
 */
public final class ForeignPeers {
    /** The quorum of the current peers. Guarded by this object's lock. */
    private Quorum quorum;

    private final PeerId self;
    private final LongSupplier ensembleId;
    private final Supplier<@Nullable MembershipReport> reports;
    private final Consumer<String> whenOutvoted;
    /** The last foreign ensemble id that each peer reported. A peer's entry is removed when its link comes up. */
    private final SortedMap<PeerId, Long> ensembles = new TreeMap<>();

    private boolean outvoted;

    /**
     * Creates a tracker with no reports.
     *
     * @param ensembleId supplies the ensemble id of this peer's data directory, or 0 if it has none yet; called on
     *     event loops
     * @param whenOutvoted called once, on an event loop, when a quorum reports the same foreign id; receives the rest
     *     of a sentence that starts with "the data directory"
     */
    public ForeignPeers(Ensemble ensemble, LongSupplier ensembleId, Consumer<String> whenOutvoted) {
        this.self = ensemble.self();
        this.quorum = ensemble.quorum();
        this.ensembleId = ensembleId;
        this.reports = ensemble::report;
        this.whenOutvoted = whenOutvoted;
    }

    /** This peer's ensemble id, or 0 if it has none yet. */
    long ensembleId() {
        return ensembleId.getAsLong();
    }

    /** Returns the {@link ExclusionNotice} for a rejected caller; empty unless it is of this ensemble and meant this peer. */
    String noticeFor(PeerHandshake caller) {
        MembershipReport report = reports.get();
        return report == null || caller.ensembleId() != ensembleId() || caller.target() != self.value()
                ? ""
                : ExclusionNotice.format(report);
    }

    /** Records that a configured peer has reported an ensemble id that differs from ours. */
    void recordForeign(PeerId peer, long remoteEnsembleId) {
        SortedSet<PeerId> agreeing = new TreeSet<>();
        synchronized (this) {
            ensembles.put(peer, remoteEnsembleId);
            ensembles.forEach((other, id) -> {
                if (id == remoteEnsembleId) {
                    agreeing.add(other);
                }
            });
            if (outvoted || !quorum.isReachedBy(agreeing)) {
                return;
            }
            outvoted = true;
        }
        whenOutvoted.accept("belongs to the ensemble " + Long.toHexString(ensembleId()) + ", but the peers " + agreeing
                + " belong to the ensemble " + Long.toHexString(remoteEnsembleId)
                + ": correct --ensemble or the data directory.");
    }

    /** Replaces the set of other peers in the ensemble. */
    synchronized void peers(Set<PeerId> others) {
        TreeSet<PeerId> all = new TreeSet<>(others);
        all.add(self);
        quorum = new Quorum(all);
        ensembles.keySet().retainAll(others);
    }

    /** Forgets the peer's earlier report: an established link shows that it belongs to our ensemble. */
    synchronized void linked(PeerId peer) {
        ensembles.remove(peer);
    }
}
