package io.fluxkeeper.core.store;

import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Simulates state files in memory. A commit adds a version, {@link #synced} makes it durable, and a crash leaves any
 * version from the last durable one to the last committed one. Corruption is detected on open or load.
 */
public final class VersionedStateFiles implements StateDirectory {
    private final TreeMap<String, SimulatedStateFile> files = new TreeMap<>();

    /** One committed version. Immutable. */
    private record Version(StateMeta meta, Map<StateTable, TreeMap<String, byte[]>> rows) {
        TreeMap<String, byte[]> table(StateTable table) {
            return rows.getOrDefault(table, new TreeMap<>());
        }

        Version withoutBlocksAhead() {
            Map<StateTable, TreeMap<String, byte[]>> cut = new EnumMap<>(StateTable.class);
            rows.forEach((table, all) -> {
                String end = meta.endOf(table);
                cut.put(table, end == null ? all : new TreeMap<>(all.headMap(end)));
            });
            return new Version(meta, cut);
        }
    }

    private static final class SimulatedStateFile {
        /** The committed versions, oldest first. The first one is durable; a crash may lose the others. */
        final List<Version> versions = new ArrayList<>();

        boolean unreadable;

        SimulatedStateFile(Version first) {
            versions.add(first);
        }

        Version last() {
            return versions.get(versions.size() - 1);
        }
    }

    /** The kinds of corruption that can be injected. */
    public enum Damage {
        FLIPPED_BIT,
        ZEROED_ROW,
        LOST_ROWS,
        UNREADABLE
    }

    /** Makes everything committed so far durable. */
    public void synced() {
        for (SimulatedStateFile file : files.values()) {
            file.versions.subList(0, file.versions.size() - 1).clear();
        }
    }

    /** Simulates a crash: each file reverts to a random version between the last synced and the last committed. */
    public void crash(RandomGenerator random) {
        for (SimulatedStateFile file : files.values()) {
            int kept = random.nextInt(file.versions.size());
            Version version = file.versions.get(kept);
            file.versions.clear();
            file.versions.add(version);
        }
    }

    /** Returns the metadata of every readable file, including files that were set aside. */
    public List<StateMeta> metas() {
        return files.values().stream()
                .filter(file -> !file.unreadable)
                .map(file -> file.last().meta())
                .toList();
    }

    /** Returns a directory with the same files. */
    public VersionedStateFiles copy() {
        VersionedStateFiles copy = new VersionedStateFiles();
        files.forEach((name, file) -> {
            SimulatedStateFile same = new SimulatedStateFile(file.versions.get(0));
            same.versions.addAll(file.versions.subList(1, file.versions.size()));
            same.unreadable = file.unreadable;
            copy.files.put(name, same);
        });
        return copy;
    }

    /** Simulates corruption that affects only the newest version, so that the file opens at the previous one. */
    public void loseNewestVersion(String fileName) {
        List<Version> versions = Objects.requireNonNull(files.get(fileName), fileName).versions;
        versions.remove(versions.size() - 1);
    }

    /** Corrupts the file's newest version. Returns false if the file is missing or has no rows to corrupt. */
    public boolean damage(String fileName, Damage damage, RandomGenerator random) {
        SimulatedStateFile file = files.get(fileName);
        if (file == null) {
            return false;
        }
        if (damage == Damage.UNREADABLE) {
            file.unreadable = true;
            return true;
        }
        TreeMap<String, byte[]> rows = file.last().table(StateTable.ZNODES);
        if (rows.isEmpty()) {
            return false;
        }
        String key = List.copyOf(rows.keySet()).get(random.nextInt(rows.size()));
        if (damage == Damage.LOST_ROWS) {
            rows.tailMap(key, true).clear();
        } else {
            byte[] intact = Objects.requireNonNull(rows.get(key));
            byte[] stored = damage == Damage.ZEROED_ROW ? new byte[intact.length] : intact.clone();
            if (damage == Damage.FLIPPED_BIT) {
                stored[random.nextInt(stored.length)] ^= (byte) (1 << random.nextInt(8));
            }
            rows.put(key, stored);
        }
        return true;
    }

    /** The stored keys of a file's newest version. */
    public List<String> keys(String fileName, StateTable table) {
        return List.copyOf(Objects.requireNonNull(files.get(fileName), fileName)
                .last()
                .table(table)
                .keySet());
    }

    /** Flips one bit in a row of the file's newest version. Returns false if there is no such row. */
    public boolean flipBit(String fileName, StateTable table, String key) {
        SimulatedStateFile file = files.get(fileName);
        byte[] stored = file == null ? null : file.last().table(table).get(key);
        if (stored == null) {
            return false;
        }
        stored[stored.length - 1] ^= 4;
        return true;
    }

    @Override
    public StateStore open(String fileName) throws IOException {
        SimulatedStateFile file = files.get(fileName);
        if (file == null) {
            throw new DamagedStateException("state file " + fileName + " does not exist");
        }
        if (file.unreadable) {
            throw new DamagedStateException(fileName + " cannot be read");
        }
        file.versions.set(file.versions.size() - 1, file.last().withoutBlocksAhead());
        return new Store(fileName, file);
    }

    @Override
    public StateReceiver receive() {
        return new Receiver();
    }

    @Override
    public StateReplacement replace(String fileName) {
        return new Replacement(fileName);
    }

    @Override
    public void delete(String fileName) {
        files.remove(fileName);
    }

    @Override
    public String keep(String fileName) {
        String kept = StateFileNames.freeKept(fileName, files::containsKey);
        files.put(kept, files.remove(fileName));
        return kept;
    }

    @Override
    public void keepDamaged(String fileName) {
        if (files.containsKey(fileName) && files.keySet().stream().noneMatch(StateFileNames::isDamaged)) {
            files.put(StateFileNames.DAMAGED_PREFIX + fileName, files.remove(fileName));
        }
    }

    @Override
    public void deleteDamaged() {
        files.keySet().removeIf(StateFileNames::isDamaged);
    }

    @Override
    public boolean exists(String fileName) {
        return files.containsKey(fileName);
    }

    @Override
    public void deleteAllBut(String fileName) {
        files.keySet().removeIf(name -> StateFileNames.isStateOrIncoming(name) && !name.equals(fileName));
    }

    @Override
    public void keepAllBut(String fileName) {
        for (String name : names()) {
            if (!name.equals(fileName)) {
                files.put(StateFileNames.freeKept(name, files::containsKey), files.remove(name));
            }
        }
    }

    @Override
    public List<String> names() {
        return files.keySet().stream().filter(StateFileNames::isState).toList();
    }

    @Override
    public List<String> kept() {
        return files.keySet().stream().filter(StateFileNames::isKept).toList();
    }

    @Override
    public boolean hasDamaged() {
        return files.keySet().stream().anyMatch(StateFileNames::isDamaged);
    }

    @Override
    public List<String> setAside(String fileName) {
        return StateFileNames.setAside(fileName, files.keySet());
    }

    @Override
    public StateSalvage salvage(String fileName) throws IOException {
        SimulatedStateFile file = files.get(fileName);
        if (file == null) {
            throw new DamagedStateException("state file " + fileName + " does not exist");
        }
        return new Salvage(file);
    }

    private record Salvage(SimulatedStateFile file) implements StateSalvage {

        @Override
        public @Nullable StateMeta meta() {
            return file.unreadable ? null : file.last().meta();
        }

        @Override
        public RowPage read(RowPage.Range range, int bytesMax) {
            RowPage.Builder page = new RowPage.Builder(range, bytesMax);
            if (file.unreadable) {
                page.unreadable();
                return page.build();
            }
            for (Map.Entry<String, byte[]> row :
                    file.last().table(range.table()).entrySet()) {
                if (!page.isFull()) {
                    page.row(row.getKey(), row.getValue());
                }
            }
            return page.build();
        }

        @Override
        public void close() {
            // Nothing to release.
        }
    }

    private static final class Store implements StateStore {
        private final String fileName;
        private boolean damageFound;
        private final SimulatedStateFile file;
        private final PendingChanges pending = new PendingChanges();

        Store(String fileName, SimulatedStateFile file) {
            this.fileName = fileName;
            this.file = file;
        }

        @Override
        public StateMeta meta() {
            return file.last().meta();
        }

        @Override
        public void load(StateVisitor visitor) throws IOException {
            for (StateTable table : StateTable.STORED) {
                for (Map.Entry<String, byte[]> row : file.last().table(table).entrySet()) {
                    visitor.accept(table, row.getKey(), StoredRow.decode(table, row.getKey(), row.getValue()));
                }
            }
        }

        @Override
        public StateChunk read(StateTable table, String fromKey, int bytesMax) throws IOException {
            try {
                return ChunkIterator.chunk(
                        table, rows(new TreeMap<>(file.last().table(table).tailMap(fromKey))), bytesMax);
            } catch (java.io.UncheckedIOException damaged) {
                throw damaged.getCause();
            }
        }

        @Override
        public void stage(StateDelta delta) {
            pending.add(delta);
        }

        @Override
        public StateMeta stagedMeta() {
            return Objects.requireNonNullElse(pending.meta(), meta());
        }

        @Override
        public long uncommittedBytes() {
            return pending.bytes();
        }

        @Override
        public void commit() {
            StateMeta next = pending.meta();
            if (next == null) {
                return;
            }
            next.checkFollows(meta(), fileName);
            Map<StateTable, TreeMap<String, byte[]>> rows = new EnumMap<>(StateTable.class);
            for (StateTable table : StateTable.STORED) {
                rows.put(table, new TreeMap<>(file.last().table(table)));
            }
            pending.drainTo((table, key, stored) -> put(Objects.requireNonNull(rows.get(table)), key, stored));
            file.versions.add(new Version(next, rows));
        }

        private static void put(TreeMap<String, byte[]> rows, String key, byte @Nullable [] stored) {
            if (stored == null) {
                rows.remove(key);
            } else {
                rows.put(key, stored);
            }
        }

        @Override
        public boolean pollDamage() {
            boolean found = damageFound;
            damageFound = false;
            return found;
        }

        @Override
        public Pin pin() {
            Version pinned = file.last().withoutBlocksAhead();
            return new Pin() {
                @Override
                public StateMeta meta() {
                    return pinned.meta();
                }

                @Override
                public Iterator<StateChunk> chunks(int chunkBytes) {
                    return new ChunkIterator(chunkBytes, () -> damageFound = true, table -> rows(pinned.table(table)));
                }

                @Override
                public void close() {
                    // Nothing to release.
                }
            };
        }

        @Override
        public StateSalvage salvage() {
            return new Salvage(file);
        }

        @Override
        public String fileName() {
            return fileName;
        }

        @Override
        public void close() {
            // Nothing to do: committed versions stay in the simulated file.
        }
    }

    private static ChunkIterator.Rows rows(TreeMap<String, byte[]> table) {
        Iterator<Map.Entry<String, byte[]>> entries = table.entrySet().iterator();
        return new ChunkIterator.Rows() {
            private byte[] stored = new byte[0];

            @Override
            public boolean hasNext() {
                return entries.hasNext();
            }

            @Override
            public String nextKey() {
                Map.Entry<String, byte[]> row = entries.next();
                stored = row.getValue();
                return row.getKey();
            }

            @Override
            public byte[] stored() {
                return stored;
            }
        };
    }

    private final class Receiver implements StateReceiver {
        private final Map<StateTable, TreeMap<String, byte[]>> rows = new EnumMap<>(StateTable.class);

        @Override
        public void accept(StateChunk chunk) throws IOException {
            if (!chunk.isIntact()) {
                throw new DamagedStateException("a received snapshot chunk failed its checksum");
            }
            TreeMap<String, byte[]> table = rows.computeIfAbsent(chunk.table(), absent -> new TreeMap<>());
            for (int i = 0; i < chunk.keys().size(); i++) {
                String key = chunk.keys().get(i);
                table.put(
                        key, StoredRow.encode(chunk.table(), key, chunk.values().get(i)));
            }
        }

        @Override
        public String finish(StateMeta meta) {
            String name = StateFileNames.free(meta.applied(), files::containsKey);
            files.put(name, new SimulatedStateFile(new Version(meta, rows)));
            return name;
        }

        @Override
        public void abort() {
            // Nothing to delete: the file is only registered by finish().
        }
    }

    private final class Replacement implements StateReplacement {
        private final Map<StateTable, TreeMap<String, byte[]>> rows = new EnumMap<>(StateTable.class);
        private final String replaced;

        Replacement(String replaced) {
            this.replaced = replaced;
        }

        private TreeMap<String, byte[]> table(StateTable table) {
            return rows.computeIfAbsent(table, absent -> new TreeMap<>());
        }

        @Override
        public byte @Nullable [] put(StateTable table, String key, byte @Nullable [] value) {
            byte[] previous = value == null
                    ? table(table).remove(key)
                    : table(table).put(key, StoredRow.encode(table, key, value));
            return previous == null ? null : StoredRow.valueOf(previous);
        }

        @Override
        public StateChunk read(StateTable table, String fromKey, int bytesMax) {
            return ChunkIterator.chunk(table, rows(new TreeMap<>(table(table).tailMap(fromKey))), bytesMax);
        }

        @Override
        public void finish(StateMeta meta) {
            files.put(replaced, new SimulatedStateFile(new Version(meta, rows)));
        }

        @Override
        public void close() {
            // Nothing to delete: the file is only registered by finish().
        }
    }
}
