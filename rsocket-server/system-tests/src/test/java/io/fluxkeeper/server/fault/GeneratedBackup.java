package io.fluxkeeper.server.fault;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.backup.BackupReader;
import io.fluxkeeper.core.backup.Restoration;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.state.StateDigest;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.store.StateChunk;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.tree.ClickHouseZnodes;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.znode.Stat;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/** A backup of {@link ClickHouseZnodes} that is generated as it is read: the cheapest way to a large data directory. */
record GeneratedBackup(int tables, long timeMillis) implements Restoration.Source {
    private static final Zxid ZXID = Zxid.of(1, 1);

    @Override
    public StateMeta read(BackupReader.ChunkConsumer consumer) throws IOException {
        StateDigest digest = new StateDigest();
        BackupReader.ChunkConsumer out = chunk -> {
            digest.accept(chunk);
            consumer.accept(chunk);
        };
        out.accept(directories(Map.of("/", 2, ClickHouseZnodes.TOP, 1, ClickHouseZnodes.TABLES, tables)));
        for (int table = 0; table < tables; table++) {
            Map<String, byte[]> rows = ClickHouseZnodes.table(table);
            Map<String, Integer> children = new HashMap<>();
            rows.keySet().forEach(path -> children.merge(path.substring(0, path.lastIndexOf('/')), 1, Integer::sum));
            rows.replaceAll((path, data) -> row(data, children.getOrDefault(path, 0)));
            out.accept(chunk(StateTable.ZNODES, rows, row -> row));
        }
        out.accept(directories(Map.of("/zookeeper", 2, "/zookeeper/config", 0, "/zookeeper/quota", 0)));
        Map<String, Long> settings = new HashMap<>(EnsembleSettings.DEFAULT
                .with(new TreeMap<>(Map.of(SemanticsVersion.SETTING, (long) SemanticsVersion.known())))
                .byName());
        settings.put(StateMachine.TIME_SETTING, timeMillis);
        out.accept(chunk(
                StateTable.SETTINGS,
                settings,
                value -> new BinaryWriter().writeLong(value).toByteArray()));
        return new StateMeta(ZXID, 0, digest.value());
    }

    private StateChunk directories(Map<String, Integer> children) {
        return chunk(StateTable.ZNODES, children, count -> row(new byte[0], count));
    }

    private byte[] row(byte[] data, int children) {
        Stat stat = new Stat(ZXID, ZXID, timeMillis, timeMillis, 0, 0, 0, SessionId.NONE, data.length, children, ZXID);
        BinaryWriter row = new BinaryWriter();
        Znode.imported(data, null, stat, children, false, null).writeTo(row);
        return row.toByteArray();
    }

    private static <T> StateChunk chunk(StateTable table, Map<String, T> values, Function<T, byte[]> encoder) {
        Map<String, byte[]> rows = new TreeMap<>();
        values.forEach((key, value) -> rows.put(table.storedKey(key), encoder.apply(value)));
        return StateChunk.of(table, List.copyOf(rows.keySet()), List.copyOf(rows.values()));
    }
}
