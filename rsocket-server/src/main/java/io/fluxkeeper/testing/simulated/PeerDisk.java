package io.fluxkeeper.testing.simulated;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.consensus.AtomicBroadcast;
import io.fluxkeeper.core.consensus.log.RecoveredLog;
import io.fluxkeeper.core.consensus.membership.Ensemble;
import io.fluxkeeper.core.consensus.paxos.MultiPaxos;
import io.fluxkeeper.core.consensus.paxos.PaxosLimits;
import io.fluxkeeper.core.consensus.paxos.PaxosTiming;
import io.fluxkeeper.core.consensus.zab.Zab;
import io.fluxkeeper.core.consensus.zab.ZabLimits;
import io.fluxkeeper.core.consensus.zab.ZabTiming;
import io.fluxkeeper.core.journal.FaultyFiles;
import io.fluxkeeper.core.journal.JournalSettings;
import io.fluxkeeper.core.repair.RepairDirectory;
import io.fluxkeeper.core.repair.RepairResult;
import io.fluxkeeper.core.replica.Replica;
import io.fluxkeeper.core.replica.contract.ReplicaConfig;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.state.PeerRecovery;
import io.fluxkeeper.core.store.VersionedStateFiles;
import io.fluxkeeper.server.config.EnsembleTiming;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.NavigableMap;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/** A peer's in-memory data directory, which survives restarts. Also creates the replica from the recovered data. */
final class PeerDisk {
    static final int TICK_MILLIS = (int) EnsembleTiming.DEFAULT.tickTime().toMillis();

    /** Journal sizes far below a real server's, so that a run takes little memory. */
    private static final JournalSettings JOURNAL = new JournalSettings(64 << 10, 1 << 10, 4 << 10);

    /**
     * The number of log entries that a simulated peer keeps, far fewer than on a real server. A peer that lags by more
     * than this receives a snapshot.
     */
    static final int HISTORY_ENTRIES = 500;

    private static final long HISTORY_BYTES = 4L << 20;
    private static final long PINNED_BYTES_MAX = 256L << 20;

    private final PeerId id;

    /** The value of {@code --ensemble}. */
    private final NavigableMap<PeerId, String> addresses = new TreeMap<>();

    private final Algorithm consensus;

    private final FaultyFiles files = new FaultyFiles();
    private final VersionedStateFiles states = new VersionedStateFiles();
    private int semanticsVersion;
    private int starts;

    PeerDisk(PeerId id, Collection<PeerId> configured, Algorithm consensus, int semanticsVersion) {
        this.semanticsVersion = semanticsVersion;
        this.id = id;
        configured.forEach(peer -> addresses.put(peer, Peers.memberAddress(peer)));
        this.consensus = consensus;
    }

    PeerId id() {
        return id;
    }

    SortedSet<PeerId> configuredPeers() {
        return new TreeSet<>(addresses.keySet());
    }

    int supportedVersion() {
        return semanticsVersion;
    }

    /** Makes the peer support the newest semantics version from its next start on. */
    void upgrade() {
        semanticsVersion = SemanticsVersion.known();
    }

    RepairDirectory repairDirectory() {
        return new RepairDirectory(files, states, id, consensus, false);
    }

    /** Installs a repair while the peer is down. */
    void install(RepairResult repair) {
        try {
            repair.install(JOURNAL);
        } catch (IOException defect) {
            throw new UncheckedIOException(defect);
        }
    }

    FaultyFiles files() {
        return files;
    }

    VersionedStateFiles states() {
        return states;
    }

    /** Recovers as after a power loss: a random part of the unsynced data survives. */
    PeerRecovery.Recovered recover(RandomGenerator random) {
        files.crash(random);
        states.crash(random);
        PeerRecovery.Options options = new PeerRecovery.Options(
                id(),
                consensus,
                EnsembleSettings.DEFAULT,
                configuredPeers(),
                false,
                JOURNAL,
                semanticsVersion,
                random.nextInt());
        try {
            return PeerRecovery.start(files, states, options);
        } catch (IOException defect) {
            throw new UncheckedIOException(defect);
        }
    }

    Replica replica(PeerRecovery.Recovered recovered, SplittableRandom random) {
        Ensemble ensemble = new Ensemble(id, addresses.keySet(), addresses);
        return new Replica(
                new ReplicaConfig(ensemble, ++starts, TICK_MILLIS, ReplicaConfig.Bounds.DEFAULT, "simulated"),
                broadcast(ensemble, recovered.log(), random),
                recovered.state(),
                recovered.lastBatch(),
                recovered.versionNeeded());
    }

    private AtomicBroadcast broadcast(Ensemble ensemble, RecoveredLog log, SplittableRandom random) {
        // The id must be odd, because even ids are reserved for restored ensembles.
        long ensembleId = random.nextLong(1, Long.MAX_VALUE) | 1;
        if (consensus == Algorithm.MULTI_PAXOS) {
            PaxosLimits limits = PaxosLimits.DEFAULT.withHistory(HISTORY_ENTRIES, HISTORY_BYTES, PINNED_BYTES_MAX);
            return new MultiPaxos(
                    ensemble, PaxosTiming.DEFAULT, log, limits, ensemble.peers(), ensembleId, random.split());
        }
        ZabLimits limits = ZabLimits.DEFAULT.withHistory(HISTORY_ENTRIES, HISTORY_BYTES, PINNED_BYTES_MAX);
        return new Zab(ensemble, ZabTiming.DEFAULT, log, limits, ensemble.peers(), ensembleId);
    }
}
