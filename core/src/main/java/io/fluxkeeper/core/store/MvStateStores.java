package io.fluxkeeper.core.store;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.journal.FileSystemPort;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The MVStore state files of a data directory. Each is used by one thread at a time, which must not be interrupted. */
public final class MvStateStores implements StateDirectory {
    /** The maximum number of replaced state files that are kept for the operator. */
    private static final int KEPT_MAX = 3;

    private final FileSystemPort files;
    private final PeerId peer;
    private final int supportedVersion;
    /** Guards the choice of file names, because a repair and a snapshot transfer can create files concurrently. */
    private final Object namingLock = new Object();

    public MvStateStores(FileSystemPort files, PeerId peer) {
        this(files, peer, SemanticsVersion.known());
    }

    /**
     * Gives access to the state files in a directory.
     *
     * @param supportedVersion the newest semantics version that this server supports; files of a newer version are
     *     rejected
     */
    public MvStateStores(FileSystemPort files, PeerId peer, int supportedVersion) {
        this.files = files;
        this.peer = peer;
        this.supportedVersion = supportedVersion;
    }

    @Override
    public StateStore open(String fileName) throws IOException {
        if (!exists(fileName)) {
            throw new DamagedStateException("state file " + fileName + " does not exist");
        }
        return MvStateStore.open(files, fileName, peer, supportedVersion);
    }

    @Override
    public StateReceiver receive() throws IOException {
        return new Receiver(new NewFile());
    }

    @Override
    public StateReplacement replace(String fileName) throws IOException {
        return new Replacement(new NewFile(), fileName);
    }

    @Override
    public void delete(String fileName) throws IOException {
        files.delete(fileName);
        files.syncDirectory();
    }

    @Override
    public @Nullable String keep(String fileName) throws IOException {
        List<String> names = files.list();
        if (names.stream().filter(StateFileNames::isKept).count() >= KEPT_MAX) {
            delete(fileName);
            return null;
        }
        String kept = StateFileNames.freeKept(fileName, names::contains);
        files.rename(fileName, kept);
        files.syncDirectory();
        return kept;
    }

    @Override
    public void keepDamaged(String fileName) throws IOException {
        List<String> names = files.list();
        if (names.contains(fileName) && names.stream().noneMatch(StateFileNames::isDamaged)) {
            files.rename(fileName, StateFileNames.DAMAGED_PREFIX + fileName);
            files.syncDirectory();
        }
    }

    @Override
    public void deleteDamaged() throws IOException {
        for (String name : files.list()) {
            if (StateFileNames.isDamaged(name)) {
                delete(name);
            }
        }
    }

    @Override
    public boolean exists(String fileName) throws IOException {
        return files.list().contains(fileName);
    }

    @Override
    public List<String> names() throws IOException {
        return files.list().stream().filter(StateFileNames::isState).toList();
    }

    @Override
    public List<String> kept() throws IOException {
        return files.list().stream().filter(StateFileNames::isKept).toList();
    }

    @Override
    public boolean hasDamaged() throws IOException {
        return files.list().stream().anyMatch(StateFileNames::isDamaged);
    }

    @Override
    public void keepAllBut(String fileName) throws IOException {
        for (String name : names()) {
            if (!name.equals(fileName)) {
                List<String> taken = files.list();
                files.rename(name, StateFileNames.freeKept(name, taken::contains));
            }
        }
        files.syncDirectory();
    }

    @Override
    public void deleteAllBut(String fileName) throws IOException {
        for (String name : files.list()) {
            if (StateFileNames.isStateOrIncoming(name) && !name.equals(fileName)) {
                files.delete(name);
            }
        }
        files.syncDirectory();
    }

    @Override
    public List<String> setAside(String fileName) throws IOException {
        return StateFileNames.setAside(fileName, files.list());
    }

    @Override
    public StateSalvage salvage(String fileName) throws IOException {
        FileSystemPort.OpenFile file = files.open(fileName);
        return new MvSalvage(fileName, peer, file, file);
    }

    /** A state file that has a temporary name until it is complete. */
    private final class NewFile {
        final String name;
        final MvStateStore store;

        NewFile() throws IOException {
            synchronized (namingLock) {
                name = StateFileNames.freeReceiving(files.list()::contains);
                files.create(name).close();
            }
            store = MvStateStore.create(files, name, peer);
        }

        /** Makes the file durable under its final name, and returns that name. */
        String finish(StateMeta meta, @Nullable String replaced) throws IOException {
            store.finish(meta);
            store.close();
            String finalName;
            synchronized (namingLock) {
                finalName = replaced == null ? StateFileNames.free(meta.applied(), files.list()::contains) : replaced;
                files.rename(name, finalName);
            }
            files.syncDirectory();
            return finalName;
        }

        void delete() throws IOException {
            store.close();
            files.delete(name);
        }
    }

    private record Receiver(NewFile file) implements StateReceiver {
        @Override
        public void accept(StateChunk chunk) throws IOException {
            if (!chunk.isIntact()) {
                throw new DamagedStateException("a received snapshot chunk failed its checksum");
            }
            for (int i = 0; i < chunk.keys().size(); i++) {
                String key = chunk.keys().get(i);
                file.store.putUnfinished(
                        chunk.table(),
                        key,
                        StoredRow.encode(chunk.table(), key, chunk.values().get(i)));
            }
        }

        @Override
        public String finish(StateMeta meta) throws IOException {
            return file.finish(meta, null);
        }

        @Override
        public void abort() {
            try {
                file.delete();
            } catch (IOException ignored) {
                // The file still has its temporary name, so the next startup deletes it.
            }
        }
    }

    private static final class Replacement implements StateReplacement {
        private final NewFile file;
        private final String replaced;
        private boolean finished;

        Replacement(NewFile file, String replaced) {
            this.file = file;
            this.replaced = replaced;
        }

        @Override
        public byte @Nullable [] put(StateTable table, String key, byte @Nullable [] value) throws IOException {
            byte[] previous =
                    file.store.putUnfinished(table, key, value == null ? null : StoredRow.encode(table, key, value));
            return previous == null ? null : StoredRow.decode(table, key, previous);
        }

        @Override
        public StateChunk read(StateTable table, String fromKey, int bytesMax) throws IOException {
            return file.store.read(table, fromKey, bytesMax);
        }

        @Override
        public void finish(StateMeta meta) throws IOException {
            file.finish(meta, replaced);
            finished = true;
        }

        @Override
        public void close() throws IOException {
            if (!finished) { // otherwise a snapshot transfer may have taken the temporary name
                file.delete();
            }
        }
    }
}
