package io.fluxkeeper.core.journal;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.rules.Rule;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The sync marker: a small, separate file that records how far the journal was fsynced. Without it, corruption at the
 * end of the journal would look like a torn write. The file has two slots, which are written alternately. The most
 * recently fsynced slot is never overwritten, so one valid slot always survives a crash. Used by one thread, plus the
 * background thread of {@link #forceInBackground}.
 */
final class SyncMarker implements AutoCloseable {
    static final String NAME = "journal.state";
    /**
     * The newest format version of the sync marker. It is written once segment names end in {@code .dat}. An older
     * release would overlook those segments and assume that the journal is lost, so this version number makes it reject
     * the data directory instead.
     */
    static final int FORMAT = 2;

    private static final int FIRST_FORMAT = 1;
    /** The distance in bytes between the sync marker's two slots, which puts each slot in its own disk block. */
    static final int SLOT_STRIDE = 4096;

    private static final int MAGIC = 0x464b4a53;
    private static final int SLOT_BYTES = 80;

    /**
     * The size of a sync marker slot in format 2. Format 2 adds two fields to the format 1 slot: the highest zxid, and
     * a checksum over that zxid and the format 1 fields, excluding the format 1 checksum.
     */
    private static final int EXTENDED_BYTES = SLOT_BYTES + Long.BYTES + Integer.BYTES;

    /** Replaced only by the writing thread, and only while it holds {@link #forcing}. */
    private FileSystemPort.OpenFile file;

    private final PeerId self;
    private final BinaryWriter encoded = new BinaryWriter(EXTENDED_BYTES);
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(EXTENDED_BYTES);
    /**
     * Serializes fsyncs. If two fsyncs ran concurrently, the kernel might report a write error to only one of them, and
     * the other would appear to succeed.
     */
    private final Object forcing = new Object();

    /**
     * The index of the marker slot (0 or 1) that the next write goes to. Guarded by {@code this}, like all mutable
     * fields of this class.
     */
    private int slotToWrite;

    private long sequence;
    private boolean dirty;
    private boolean forceWaiting;

    /** The exception from a failed fsync; null if none has failed. Every later write or fsync rethrows it. */
    private @Nullable IOException failure;

    /**
     * The contents of one of the sync marker's two slots.
     *
     * @param sequence a write counter; the slot with the higher value is newer
     * @param lastBatch the last fsynced batch
     * @param state the hard state after that batch, without the state file's name
     * @param highest the highest zxid of any entry or Multi-Paxos vote up to that batch; null if not recorded
     */
    record Slot(
            int index,
            long sequence,
            long lastBatch,
            HardState state,
            @Nullable Zxid highest) {}

    private SyncMarker(FileSystemPort.OpenFile file, PeerId self, @Nullable Slot newest) {
        this.file = file;
        this.self = self;
        this.slotToWrite = newest == null ? 0 : 1 - newest.index();
        this.sequence = newest == null ? 0 : newest.sequence();
    }

    static boolean exists(FileSystemPort files) throws IOException {
        return files.list().contains(NAME);
    }

    /**
     * Returns the sync marker's readable slots, newest first.
     *
     * @throws DataDirectoryException if the file belongs to another peer, or has a newer format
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

    /** Returns the peer that wrote the sync marker; null if neither of the marker's slots is readable. */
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

    /**
     * Opens the file for writing, creating it if necessary.
     *
     * @param newest the newest slot from {@link #read}; null if there is none
     */
    static SyncMarker open(FileSystemPort files, PeerId self, @Nullable Slot newest) throws IOException {
        if (exists(files)) {
            return new SyncMarker(files.open(NAME), self, newest);
        }
        SyncMarker syncMarker = new SyncMarker(files.create(NAME), self, null);
        files.syncDirectory();
        return syncMarker;
    }

    /**
     * Writes the state to one of the marker's two slots. The write is durable after the next {@link #force}.
     *
     * @param journalFormat the semantics version that the journal needs
     */
    synchronized void write(long lastBatch, HardState state, Zxid highest, int journalFormat) throws IOException {
        boolean extended = Rule.DATA_SUFFIX.holdsAt(journalFormat);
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

    /**
     * Fsyncs the sync marker. The fsync runs in the background if the marker and the journal are on different disks.
     */
    void forceInBackground(FileSystemPort files) throws IOException {
        if (needsAnotherForce()) {
            files.runInBackground(this::forceOrNoteFailure);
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

    /**
     * Switches writes to the marker's other slot after an fsync. The switch is skipped if the current slot was
     * rewritten during the fsync: that write is not durable yet, so the other slot must stay intact in case of a crash.
     */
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

    /** Recreates the file after it was deleted while open, and continues in the new one. */
    void recreateIn(FileSystemPort files) throws IOException {
        synchronized (forcing) {
            try (FileSystemPort.OpenFile deleted = file) {
                FileCopy.write(deleted, files, NAME);
                file = files.open(NAME);
            }
        }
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
        boolean isZab = current > 0; // under Zab, the highest zxid is always that of the last entry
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
