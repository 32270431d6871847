package io.fluxkeeper.core.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.consensus.AtomicBroadcast;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.log.RecoveredLog;
import io.fluxkeeper.core.consensus.membership.Ensemble;
import io.fluxkeeper.core.consensus.paxos.MultiPaxos;
import io.fluxkeeper.core.consensus.paxos.PaxosLimits;
import io.fluxkeeper.core.consensus.paxos.PaxosTiming;
import io.fluxkeeper.core.consensus.zab.Zab;
import io.fluxkeeper.core.consensus.zab.ZabLimits;
import io.fluxkeeper.core.consensus.zab.ZabTiming;
import io.fluxkeeper.core.journal.BlobFiles;
import io.fluxkeeper.core.journal.FaultyFiles;
import io.fluxkeeper.core.journal.FileSystemPort;
import io.fluxkeeper.core.journal.JournalSettings;
import io.fluxkeeper.core.replica.Replica;
import io.fluxkeeper.core.replica.contract.ReplicaConfig;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.state.PeerRecovery;
import io.fluxkeeper.core.store.MvStateStores;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Runs the peers of a recorded ensemble in one thread, on the real journal and state file, one effect at a time. */
final class RecordedPeers {
    private static final int TICK_MILLIS = 50;
    private static final int STEPS_MAX = 50_000;

    private final Algorithm consensus;
    private final SplittableRandom random;
    private final Map<PeerId, FaultyFiles> disks = new TreeMap<>();
    private final Map<PeerId, Peer> running = new TreeMap<>();
    private long links;

    /** A running peer. Its links are all newer than those of any earlier run. */
    static final class Peer {
        final PeerId id;
        final PeerRecovery.Recovered recovered;
        final Replica replica;
        private final Map<PeerId, Long> links = new TreeMap<>();
        private final ArrayDeque<ReplicaInput> inputs = new ArrayDeque<>();
        private final ArrayDeque<ReplicaEffect> effects = new ArrayDeque<>();

        private Peer(PeerId id, PeerRecovery.Recovered recovered, Replica replica) {
            this.id = id;
            this.recovered = recovered;
            this.replica = replica;
        }

        boolean serves() {
            return replica.view().status().serving();
        }

        private boolean isBusy() {
            return !effects.isEmpty() || !inputs.isEmpty() || replica.hasMoreToDo();
        }

        private void add(Input input) {
            inputs.add(new ReplicaInput.Consensus(input));
        }
    }

    RecordedPeers(ReleasedData released, Path directory, SplittableRandom random) throws IOException {
        this.consensus = released.consensus();
        this.random = random;
        released.unpack(directory);
        for (int id = 1; id <= ReleasedData.PEERS; id++) {
            disks.put(new PeerId(id), copyOf(directory.resolve("data-" + id)));
        }
    }

    private static FaultyFiles copyOf(Path directory) throws IOException {
        FaultyFiles disk = new FaultyFiles();
        try (Stream<Path> files = Files.exists(directory) ? Files.list(directory) : Stream.empty()) {
            for (Path file : files.toList()) {
                try (FileSystemPort.OpenFile copy =
                        disk.create(file.getFileName().toString())) {
                    copy.write(0, ByteBuffer.wrap(Files.readAllBytes(file)));
                    copy.force();
                }
            }
        }
        disk.syncDirectory();
        return disk;
    }

    List<PeerId> ids() {
        return List.copyOf(disks.keySet());
    }

    List<Peer> running() {
        return List.copyOf(running.values());
    }

    FaultyFiles disk(PeerId id) {
        return disks.get(id);
    }

    void start(PeerId id) throws IOException {
        FaultyFiles disk = disks.get(id);
        Ensemble ensemble = new Ensemble(id, disks.keySet());
        PeerRecovery.Recovered recovered = PeerRecovery.start(
                disk,
                new MvStateStores(disk, id),
                new PeerRecovery.Options(
                        id,
                        consensus,
                        EnsembleSettings.DEFAULT,
                        new TreeSet<>(disks.keySet()),
                        false,
                        JournalSettings.DEFAULT,
                        SemanticsVersion.known(),
                        random.nextInt()));
        Peer peer = new Peer(
                id,
                recovered,
                new Replica(
                        new ReplicaConfig(ensemble, ++links, TICK_MILLIS, ReplicaConfig.Bounds.DEFAULT, "test"),
                        broadcast(ensemble, recovered.log()),
                        recovered.state(),
                        recovered.lastBatch(),
                        recovered.versionNeeded()));
        for (Peer other : running.values()) {
            long link = ++links;
            peer.links.put(other.id, link);
            other.links.put(id, link);
            peer.add(new Input.LinkUp(other.id, link));
            other.add(new Input.LinkUp(id, link));
        }
        running.put(id, peer);
    }

    private AtomicBroadcast broadcast(Ensemble ensemble, RecoveredLog log) {
        return consensus == Algorithm.ZAB
                ? new Zab(ensemble, ZabTiming.DEFAULT, log, ZabLimits.DEFAULT, ensemble.peers(), 1)
                : new MultiPaxos(
                        ensemble, PaxosTiming.DEFAULT, log, PaxosLimits.DEFAULT, ensemble.peers(), 1, random.split());
    }

    /** Kills the process, or cuts the machine's power. */
    void kill(PeerId id) {
        running.remove(id);
        if (random.nextBoolean()) {
            disks.get(id).crash(random);
        } else {
            disks.get(id).killProcess();
        }
        running.values().forEach(other -> other.add(new Input.LinkDown(id, other.links.remove(id))));
    }

    void runUntil(String goal, BooleanSupplier reached) throws IOException {
        for (int step = 0; !reached.getAsBoolean(); step++) {
            assertThat(step).as("steps until " + goal).isLessThan(STEPS_MAX);
            step();
        }
    }

    /** Performs one effect or one batch of inputs at some peer. Time passes only when nothing else is left to do. */
    void step() throws IOException {
        List<Peer> busy = running.values().stream().filter(Peer::isBusy).toList();
        if (busy.isEmpty()) {
            running.values().forEach(peer -> peer.add(new Input.Tick()));
            return;
        }
        Peer peer = busy.get(random.nextInt(busy.size()));
        if (!peer.effects.isEmpty()) {
            perform(peer, peer.effects.remove());
            return;
        }
        List<ReplicaEffect> effects = new ArrayList<>();
        long now = peer.recovered.state().lastTimeMillis();
        while (!peer.inputs.isEmpty()) {
            peer.replica.handle(peer.inputs.remove(), now, effects);
        }
        peer.replica.endOfBatch(effects);
        peer.effects.addAll(effects);
        assertThat(!peer.serves() || peer.recovered.state().semanticsVersion() >= 9)
                .as("peer %s serves only a raised state", peer.id)
                .isTrue();
    }

    private void perform(Peer peer, ReplicaEffect effect) throws IOException {
        switch (effect) {
            case ReplicaEffect.Persist(var batch) -> {
                peer.recovered.journal().append(List.of(batch));
                peer.add(new Input.Persisted(batch.number()));
            }
            case ReplicaEffect.SendFrame(var to, long link, var _, var messages) -> {
                if (peer.links.getOrDefault(to, 0L) == link) {
                    messages.forEach(message -> running.get(to).add(new Input.Received(peer.id, link, message)));
                }
            }
            case ReplicaEffect.FlushRows(var delta) -> {
                peer.recovered.store().stage(delta);
                peer.recovered.store().commit();
            }
            case ReplicaEffect.ReadBlob(long number, var name, byte[] into) -> {
                assertThat(peer.recovered.values().read(name, into)).isEqualTo(BlobFiles.Found.WHOLE);
                peer.inputs.add(new ReplicaInput.BlobsRead(number));
            }
            case ReplicaEffect.Disconnect _,
                    ReplicaEffect.StateTransfer _,
                    ReplicaEffect.Defect _,
                    ReplicaEffect.StateDiverged _,
                    ReplicaEffect.StatesDiffer _ -> throw new AssertionError("peer " + peer.id + ": " + effect);
            default -> {} // reports for the host
        }
    }
}
