package io.fluxkeeper.core.journal;

import io.fluxkeeper.core.consensus.membership.JointConfig;
import io.fluxkeeper.core.consensus.membership.PersistedMembership;
import io.fluxkeeper.core.consensus.membership.VoterSet;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A copy of a damaged journal. A peer makes the copy when it finds the damage at startup and becomes a learner. The
 * copy shows what the peer had acknowledged, and has entries that other peers may need. The copied files have a name
 * prefix; this class presents them as a file system under their original names.
 */
public final class DamagedJournal implements FileSystemPort {

    private static final String PREFIX = "damaged-";

    /**
     * The damaged journal is copied only if the free disk space is at least this many times the copy's size. This
     * leaves room for the live journal.
     */
    private static final int FREE_BYTES_PER_COPIED_BYTE = 2;

    private final FileSystemPort files;

    public DamagedJournal(FileSystemPort files) {
        this.files = files;
    }

    /**
     * Copies the damaged journal, replacing any earlier copy. {@code peer.ensemble} is copied last, and marks the copy
     * as complete.
     *
     * @return false if there is not enough free disk space
     */
    public boolean keep() throws IOException {
        discard();
        List<String> names =
                files.list().stream().filter(DamagedJournal::isCopied).toList();
        long bytes = 0;
        for (String name : names) {
            try (OpenFile file = files.open(name)) {
                bytes += file.size();
            }
        }
        if (files.freeBytes() / FREE_BYTES_PER_COPIED_BYTE < bytes) {
            return false;
        }
        for (String name : names) {
            if (!name.equals(EnsembleFile.NAME)) {
                copy(name);
            }
        }
        if (names.contains(EnsembleFile.NAME)) {
            copy(EnsembleFile.NAME);
        }
        return true;
    }

    private void copy(String name) throws IOException {
        try (OpenFile from = files.open(name)) {
            FileCopy.write(from, this, name);
        }
    }

    /**
     * Returns the membership state that was saved with the copy of the damaged journal; null if the copy is missing or
     * incomplete.
     */
    public @Nullable PersistedMembership membership() throws IOException {
        try {
            return list().contains(EnsembleFile.NAME) ? EnsembleFile.read(this) : null;
        } catch (EnsembleFile.Damaged incomplete) {
            return null;
        }
    }

    /**
     * Whether the copy of the damaged journal is complete and up to date. The copy is outdated once the peer has become
     * a voter again, because the peer may then have acknowledged more entries. The copy is also outdated once the peer
     * has adopted a configuration that may come from {@code --accept-loss}.
     *
     * @param promised the epoch or ballot that the peer had promised, according to the copy
     */
    public boolean isCurrent(long promised) throws IOException {
        PersistedMembership then = membership();
        try {
            PersistedMembership now = EnsembleFile.read(files);
            return then != null
                    && now.boots().votesSince() == then.boots().votesSince()
                    && isSameGeneration(then.members(), now.members(), promised);
        } catch (EnsembleFile.Damaged unknown) {
            return false;
        }
    }

    /**
     * A peer that stopped during a change of the voters learns the rest of that change from the others. An unsafe
     * recovery skips far beyond the peer's promise, and so do all configurations that follow it.
     */
    private static boolean isSameGeneration(@Nullable JointConfig then, @Nullable JointConfig now, long promised) {
        if (now == null) {
            return then == null;
        }
        VoterSet voters = now.committed();
        return then != null && voters.equals(then.committed())
                || voters.number() > 0 && voters.leadership() <= promised;
    }

    /**
     * Marks the copy of the damaged journal as unusable for making this peer a voter again. Other peers can still read
     * the copy's entries for their own repairs.
     */
    public void invalidate() throws IOException {
        if (list().contains(EnsembleFile.NAME)) {
            delete(EnsembleFile.NAME);
            syncDirectory();
        }
    }

    public void discard() throws IOException {
        invalidate();
        for (String name : list()) {
            delete(name);
        }
    }

    private static boolean isCopied(String name) {
        return Segment.isName(name) || name.equals(SyncMarker.NAME) || name.equals(EnsembleFile.NAME);
    }

    @Override
    public String location() {
        return files.location();
    }

    @Override
    public List<String> list() throws IOException {
        return files.list().stream()
                .filter(name -> name.startsWith(PREFIX))
                .map(name -> name.substring(PREFIX.length()))
                .filter(DamagedJournal::isCopied)
                .toList();
    }

    @Override
    public OpenFile open(String name) throws IOException {
        return files.open(PREFIX + name);
    }

    @Override
    public OpenFile create(String name) throws IOException {
        return files.create(PREFIX + name);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        files.rename(PREFIX + from, PREFIX + to);
    }

    @Override
    public void delete(String name) throws IOException {
        files.delete(PREFIX + name);
    }

    @Override
    public void syncDirectory() throws IOException {
        files.syncDirectory();
    }

    @Override
    public long freeBytes() throws IOException {
        return files.freeBytes();
    }

    @Override
    public @Nullable Closeable tryLock(String name) throws IOException {
        return files.tryLock(PREFIX + name);
    }
}
