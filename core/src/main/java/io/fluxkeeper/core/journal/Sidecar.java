package io.fluxkeeper.core.journal;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.consensus.Membership;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The small file that remembers, apart from the journal, how far the journal was fsynced: without it, damage at the
 * journal's end would look like a write that a crash cut short. Two slots; the one fsynced last is never written to,
 * so one of them is readable whatever a crash does to the other. For one thread, and the one that {@link #forceAside} uses.
 */
final class Sidecar implements AutoCloseable {
    static final String NAME = "journal.state";
    /** Older programs must refuse a directory whose journal has the new suffix, rather than take the journal for lost. */
    static final int FORMAT = 2;

    private static final int FIRST_FORMAT = 1;
    /** One slot a disk block. */
    static final int SLOT_STRIDE = 4096;

    private static final int MAGIC = 0x464b4a53;
    private static final int SLOT_BYTES = 80;

    /** Of format 2: the highest zxid, and a checksum over it and the slot. */
    private static final int EXTENDED_BYTES = SLOT_BYTES + Long.BYTES + Integer.BYTES;

    private final FileSystemPort.OpenFile file;
    private final PeerId self;
    private final BinaryWriter encoded = new BinaryWriter(EXTENDED_BYTES);
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(EXTENDED_BYTES);
    /** Held during an fsync: of two at once, only one might learn of a failure. */
    private final Object forcing = new Object();

    /** This and all that follow have this object as their lock. */
    private int slotToWrite;

    private long sequence;
    private boolean dirty;
    private boolean forceWaiting;

    /** Of an fsync; thrown by whatever comes next. */
    private @Nullable IOException failure;

    /**
     * What a slot says.
     *
     * @param sequence a higher one is newer
     * @param lastBatch fsynced
     * @param state in force after it; without a state file
     * @param highest no entry, and no vote of Multi-Paxos, up to that batch has a higher zxid; null if the slot does not say
     */
    record Slot(
            int index,
            long sequence,
            long lastBatch,
            HardState state,
            @Nullable Zxid highest) {}

    private Sidecar(FileSystemPort.OpenFile file, PeerId self, @Nullable Slot newest) {
        this.file = file;
        this.self = self;
        this.slotToWrite = newest == null ? 0 : 1 - newest.index();
        this.sequence = newest == null ? 0 : newest.sequence();
    }

    static boolean exists(FileSystemPort files) throws IOException {
        return files.list().contains(NAME);
    }

    /**
     * The readable slots, the newest first.
     *
     * @throws DataDirectoryException if it is another peer's, or of a newer format
     */
    static List<Slot> read(FileSystemPort files, PeerId self) throws IOException {
        List<Slot> slots = new ArrayList<>();
        if (exists(files)) {
            try (FileSystemPort.OpenFile file = files.open(NAME)) {
                for (int index = 0; index < 2; index++) {
                    byte[] bytes = file.read((long) index * SLOT_STRIDE, EXTENDED_BYTES);
                    Slot slot = decode(files, self, index, bytes);
                    if (slot != null) {
                        slots.add(slot);
                    }
                }
            }
        }
        slots.sort(Comparator.comparingLong(Slot::sequence).reversed());
        return slots;
    }

    /** Whose it is; null if no slot is readable. */
    static @Nullable PeerId writerOf(FileSystemPort files) throws IOException {
        if (!exists(files)) {
            return null;
        }
        try (FileSystemPort.OpenFile file = files.open(NAME)) {
            for (int index = 0; index < 2; index++) {
                byte[] bytes = file.read((long) index * SLOT_STRIDE, SLOT_BYTES);
                if (isSlot(bytes)) {
                    return new PeerId(new BinaryReader(bytes, Integer.BYTES, Integer.BYTES).readInt() & 0xffff);
                }
            }
        }
        return null;
    }

    private static boolean isSlot(byte[] bytes) {
        return bytes.length >= SLOT_BYTES && new BinaryReader(bytes).readInt() == MAGIC && crcOf(bytes) == crc(bytes);
    }

    /** Opens it for writing, or makes it. @param newest of {@link #read}; null for none */
    static Sidecar open(FileSystemPort files, PeerId self, @Nullable Slot newest) throws IOException {
        if (exists(files)) {
            return new Sidecar(files.open(NAME), self, newest);
        }
        Sidecar sidecar = new Sidecar(files.create(NAME), self, null);
        files.syncDirectory();
        return sidecar;
    }

    /** Durable with the next {@link #force}. @param journalFormat the semantics version that the journal needs */
    synchronized void write(long lastBatch, HardState state, Zxid highest, int journalFormat) throws IOException {
        boolean extended = journalFormat >= SemanticsVersion.DATA_SUFFIX;
        throwFailure();
        sequence++;
        encoded.clear();
        encoded.writeInt(MAGIC)
                .writeInt((extended ? FORMAT : FIRST_FORMAT) << 16 | self.value())
                .writeLong(sequence)
                .writeLong(state.ensembleId())
                .writeLong(lastBatch)
                .writeLong(state.last().value())
                .writeLong(state.chain())
                .writeLong(state.accepted())
                .writeLong(state.current())
                .writeLong(state.committed().value())
                .writeInt(MembershipCode.of(state.membership()) << 1 | (state.chainKnown() ? 1 : 0));
        encoded.writeInt(crc(encoded.array()));
        if (extended) {
            encoded.writeLong(highest.value());
            encoded.writeInt(extensionCrc(encoded.array()));
        }
        buffer.clear().put(encoded.array(), 0, encoded.size()).flip();
        file.write((long) slotToWrite * SLOT_STRIDE, buffer);
        dirty = true;
    }

    void force() throws IOException {
        forceOrNoteFailure();
        throwFailure();
    }

    /** Like {@link #force}, but does not wait for a disk that is not the journal's. */
    void forceAside(FileSystemPort files) throws IOException {
        if (needsAnotherForce()) {
            files.aside(this::forceOrNoteFailure);
        }
        throwFailure();
    }

    private synchronized boolean needsAnotherForce() {
        boolean needed = dirty && !forceWaiting;
        forceWaiting |= needed;
        return needed;
    }

    private void forceOrNoteFailure() {
        synchronized (forcing) {
            long written;
            synchronized (this) {
                forceWaiting = false;
                written = sequence;
                if (!dirty || failure != null) {
                    return;
                }
            }
            try {
                file.force();
                forced(written);
            } catch (IOException failed) {
                synchronized (this) {
                    failure = failed;
                }
            }
        }
    }

    /** A slot that was written again meanwhile may still be torn, so the other one must stay as it is. */
    private synchronized void forced(long written) {
        if (written == sequence) {
            slotToWrite = 1 - slotToWrite;
            dirty = false;
        }
    }

    private synchronized void throwFailure() throws IOException {
        if (failure != null) {
            throw failure;
        }
    }

    /** Writes the file again, after it was deleted while open. */
    void copyTo(FileSystemPort files) throws IOException {
        FileCopy.write(file, files, NAME);
    }

    @Override
    public void close() throws IOException {
        synchronized (forcing) {
            file.close();
        }
    }

    private static @Nullable Slot decode(FileSystemPort files, PeerId self, int index, byte[] bytes)
            throws IOException {
        if (!isSlot(bytes)) {
            return null;
        }
        BinaryReader in = new BinaryReader(bytes, Integer.BYTES, SLOT_BYTES - Integer.BYTES);
        int formatAndPeer = in.readInt();
        if (formatAndPeer >>> 16 > FORMAT) {
            throw new DataDirectoryException(NAME + " in " + files.location() + " has format " + (formatAndPeer >>> 16)
                    + "; this version reads up to " + FORMAT + ": start a newer version.");
        }
        if ((formatAndPeer & 0xffff) != self.value()) {
            throw new DataDirectoryException("The data directory " + files.location() + " belongs to peer "
                    + (formatAndPeer & 0xffff) + ", and this is peer " + self
                    + ": correct the peer id or the data directory.");
        }
        return decodeState(index, in, highestIn(bytes));
    }

    private static @Nullable Zxid highestIn(byte[] slot) {
        if (slot.length < EXTENDED_BYTES) {
            return null;
        }
        BinaryReader in = new BinaryReader(slot, SLOT_BYTES, EXTENDED_BYTES - SLOT_BYTES);
        long highest = in.readLong();
        return in.readInt() == extensionCrc(slot) && highest >= 0 ? new Zxid(highest) : null;
    }

    private static int extensionCrc(byte[] slot) {
        CRC32C crc = new CRC32C();
        crc.update(slot, 0, SLOT_BYTES - 4);
        crc.update(slot, SLOT_BYTES, Long.BYTES);
        return (int) crc.getValue();
    }

    private static Slot decodeState(int index, BinaryReader in, @Nullable Zxid highest) {
        long sequence = in.readLong();
        long ensembleId = in.readLong();
        long lastBatch = in.readLong();
        Zxid last = new Zxid(in.readLong());
        long chain = in.readLong();
        long accepted = in.readLong();
        long current = in.readLong();
        Zxid committed = new Zxid(in.readLong());
        int flags = in.readInt();
        Membership membership = MembershipCode.membership(flags >> 1);
        HardState state =
                new HardState(membership, ensembleId, accepted, current, last, chain, (flags & 1) == 1, committed, "");
        boolean isZab = current > 0; // it has no votes beyond its last entry
        return new Slot(index, sequence, lastBatch, state, isZab ? last : highest);
    }

    private static int crcOf(byte[] slot) {
        return new BinaryReader(slot, SLOT_BYTES - 4, 4).readInt();
    }

    private static int crc(byte[] slot) {
        CRC32C crc = new CRC32C();
        crc.update(slot, 0, SLOT_BYTES - 4);
        return (int) crc.getValue();
    }
}
