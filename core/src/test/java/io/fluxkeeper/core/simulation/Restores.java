package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.backup.Restoration;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.state.TransactionCodec;
import io.fluxkeeper.core.store.StateChange;
import io.fluxkeeper.core.store.StateChunk;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.core.store.StateTable;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Simulates an operator who starts the ensemble from a backup: some peers are restored, at different times, and the
 * others start empty. Faults begin during bootstrap.
 */
final class Restores {
    private static final Zxid BACKUP_ZXID = Zxid.of(3, 7);
    private static final long BACKUP_CHAIN = 37;

    /** Small, so that peers are sometimes restored at the same time. */
    private static final int MOMENTS = 3;

    private static final long MOMENT_MILLIS = 60_000;

    private Restores() {}

    /** Must be called before any peer starts. */
    static void prepare(Simulation simulation, long seed) {
        if (!simulation.has(Scenario.RESTORES)) {
            return;
        }
        SplittableRandom random = new SplittableRandom(~seed * 53);
        Restoration.Source backup = backupOf(simulation.founding());
        List<SimulatedPeer> peers = simulation.peers();
        SimulatedPeer sure = peers.get(random.nextInt(peers.size()));
        int chance = 2 + random.nextInt(8);
        for (SimulatedPeer peer : peers) {
            if (peer == sure || random.nextInt(chance) == 0) {
                long now = random.nextInt(MOMENTS) * MOMENT_MILLIS;
                peer.event(now, () -> "is restored from the backup at time " + now);
                peer.disk().restore(backup, now);
            }
        }
    }

    /** A backup with only the built-in znodes, which is also the model's initial state. */
    private static Restoration.Source backupOf(EnsembleSettings settings) {
        StateMachine state = new StateMachine(settings, Zxid.of(BACKUP_ZXID.epoch(), BACKUP_ZXID.counter() - 1));
        Transaction.Origin origin = new Transaction.Origin(new PeerId(1), 0, 0);
        state.apply(
                BACKUP_ZXID,
                TransactionCodec.encode(
                        new Transaction(0, origin, new Transaction.ExpireSession(new SessionId(1), 1))));
        Map<StateTable, SortedMap<String, byte[]>> tables = new TreeMap<>();
        for (StateChange change : state.takeChanges()) {
            if (change.value() != null) {
                BinaryWriter row = new BinaryWriter();
                change.value().writeTo(row);
                tables.computeIfAbsent(change.table(), table -> new TreeMap<>())
                        .put(change.table().storedKey(change.key()), row.toByteArray());
            }
        }
        StateMeta meta = new StateMeta(BACKUP_ZXID, BACKUP_CHAIN, state.digest());
        return taker -> {
            for (Map.Entry<StateTable, SortedMap<String, byte[]>> table : tables.entrySet()) {
                SortedMap<String, byte[]> rows = table.getValue();
                taker.accept(StateChunk.of(table.getKey(), List.copyOf(rows.keySet()), List.copyOf(rows.values())));
            }
            return meta;
        };
    }
}
