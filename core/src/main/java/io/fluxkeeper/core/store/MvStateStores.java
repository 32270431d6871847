package io.fluxkeeper.core.store;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.journal.FileSystemPort;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The MVStore state files of a data directory. Each is used by one thread at a time, which must not be interrupted. */
public final class MvStateStores implements StateDirectory {
    /**
     * The approximate number of bytes between two intermediate commits of an incoming snapshot. Frequent commits keep
     * MVStore's write buffer small. Allocating a large buffer could fail, because a heap full of large values may have
     * no contiguous free space.
     */
    private static final long RECEIVED_BYTES_MAX = 2 << 20;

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
        String name;
        synchronized (namingLock) {
            name = StateFileNames.freeReceiving(files.list()::contains);
            files.create(name).close();
        }
        return new Receiver(name, MvStateStore.create(files, name, peer));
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

    /** Writes a snapshot to a temporary file, and renames the file once it is complete. */
    private final class Receiver implements StateReceiver {
        private final String name;
        private final MvStateStore store;
        private long bytes;

        Receiver(String name, MvStateStore store) {
            this.name = name;
            this.store = store;
        }

        @Override
        public void accept(StateChunk chunk) throws IOException {
            if (!chunk.isIntact()) {
                throw new DamagedStateException("a received snapshot chunk failed its checksum");
            }
            for (int i = 0; i < chunk.keys().size(); i++) {
                String key = chunk.keys().get(i);
                byte[] stored =
                        StoredRow.encode(chunk.table(), key, chunk.values().get(i));
                store.put(chunk.table(), key, stored);
                bytes += key.length() + stored.length;
            }
            if (bytes > RECEIVED_BYTES_MAX) {
                store.commitUnfinished();
                bytes = 0;
            }
        }

        @Override
        public String finish(StateMeta meta) throws IOException {
            store.finish(meta);
            store.close();
            String finalName;
            synchronized (namingLock) {
                finalName = StateFileNames.free(meta.applied(), files.list()::contains);
                files.rename(name, finalName);
            }
            files.syncDirectory();
            return finalName;
        }

        @Override
        public void abort() {
            try {
                store.close();
                files.delete(name);
            } catch (IOException ignored) {
                // The file still has its temporary name, so the next startup deletes it.
            }
        }
    }
}
