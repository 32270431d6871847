package io.fluxkeeper.core.repair;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.journal.AcknowledgedLog;
import io.fluxkeeper.core.journal.DamagedJournal;
import io.fluxkeeper.core.journal.FileSystemPort;
import io.fluxkeeper.core.journal.JournalScan;
import io.fluxkeeper.core.store.ChunkCodec;
import io.fluxkeeper.core.store.RowPage;
import io.fluxkeeper.core.store.StateDirectory;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.core.store.StateSalvage;
import io.fluxkeeper.core.store.StateStore;
import io.fluxkeeper.core.store.StateTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Answers a {@link RepairSource}'s requests from this peer's current and damaged files. Runs on the store's thread. */
public final class RepairResponder {

    static final int LIST_STATES = 1;
    static final int READ_ROWS = 2;
    static final int LIST_SEGMENTS = 3;
    static final int READ_SEGMENT = 4;

    /** The target size of one response: a page of rows ends once it reaches this size. */
    public static final int PAGE_BYTES = 2 << 20;

    private final FileSystemPort files;
    private final DamagedJournal damaged;
    private final StateDirectory states;
    private final PeerId self;
    private final int pageBytes;
    /**
     * The name of the state file that the damaged journal refers to; null until first needed. It can be cached, because
     * the damaged journal does not change while the peer runs.
     */
    private @Nullable String damagedState;

    public RepairResponder(FileSystemPort files, StateDirectory states, PeerId self, int pageBytes) {
        this.files = files;
        this.damaged = new DamagedJournal(files);
        this.states = states;
        this.self = self;
        this.pageBytes = pageBytes;
    }

    /**
     * Handles one encoded request and returns the encoded response.
     *
     * @throws IOException if a file is missing or unreadable; such a failure leaves {@code inUse} usable
     * @throws MalformedBytesException if the bytes are not a valid request
     */
    public byte[] answer(StateStore inUse, byte[] request) throws IOException {
        BinaryReader in = new BinaryReader(request);
        int kind = in.readByte();
        return switch (kind) {
            case LIST_STATES -> listStates(inUse);
            case READ_ROWS -> readRows(inUse, in);
            case LIST_SEGMENTS -> listSegments(journal(in));
            case READ_SEGMENT -> readSegment(journal(in), in);
            default -> throw new MalformedBytesException("unknown repair request type " + kind);
        };
    }

    /**
     * Returns the state files that a repair may read. The current file is always included. Files that recovery set
     * aside as unusable are included only if recovery also saved a complete {@link DamagedJournal}. Otherwise, even the
     * readable rows of those files may be wrong.
     */
    private List<String> offeredStates(StateStore inUse) throws IOException {
        if (damagedState == null) {
            damagedState = AcknowledgedLog.read(damaged, self).stateFile();
        }
        List<String> names = new ArrayList<>(damaged.membership() == null ? List.of() : states.setAside(damagedState));
        names.add(inUse.fileName());
        return names;
    }

    private StateSalvage open(StateStore inUse, String name) throws IOException {
        if (!offeredStates(inUse).contains(name)) {
            throw new IOException("the state file requested for repair no longer exists");
        }
        return name.equals(inUse.fileName()) ? inUse.salvage() : states.salvage(name);
    }

    private byte[] listStates(StateStore inUse) throws IOException {
        BinaryWriter out = new BinaryWriter();
        for (String name : offeredStates(inUse)) {
            try (StateSalvage state = open(inUse, name)) {
                StateMeta meta = state.meta();
                out.writeString(name).writeBoolean(meta != null);
                if (meta != null) {
                    out.writeLong(meta.applied().value())
                            .writeLong(meta.chain())
                            .writeLong(meta.digest());
                }
            }
        }
        return out.toByteArray();
    }

    private byte[] readRows(StateStore inUse, BinaryReader in) throws IOException {
        String name = in.readString();
        int table = in.readByte();
        if (table >= StateTable.STORED.size()) {
            throw new MalformedBytesException("unknown table number " + table + " in a repair request");
        }
        RowPage.Range range = new RowPage.Range(StateTable.STORED.get(table), in.readString(), in.readNullableString());
        try (StateSalvage state = open(inUse, name)) {
            RowPage page = state.read(range, pageBytes);
            if (page.gapFollows() && name.equals(inUse.fileName())) {
                inUse.reportDamage("rows that a repair has asked for cannot be read");
            }
            BinaryWriter rows = ChunkCodec.write(page.rows());
            BinaryWriter out = new BinaryWriter()
                    .writeBoolean(page.gapFollows())
                    .writeString(page.next())
                    .writeInt(page.damaged().size());
            page.damaged().forEach((key, stored) -> out.writeString(key).writeBytes(stored));
            return out.writeRaw(rows.array(), 0, rows.size()).toByteArray();
        }
    }

    private FileSystemPort journal(BinaryReader in) {
        return in.readBoolean() ? damaged : files;
    }

    private static byte[] listSegments(FileSystemPort journal) throws IOException {
        BinaryWriter out = new BinaryWriter();
        JournalScan.segments(journal).forEach(out::writeString);
        return out.toByteArray();
    }

    private byte[] readSegment(FileSystemPort journal, BinaryReader in) throws IOException {
        String name = in.readString();
        Zxid after = new Zxid(in.readNonNegative("a zxid"));
        Zxid upTo = new Zxid(in.readNonNegative("a zxid"));
        if (!JournalScan.segments(journal).contains(name)) {
            throw new IOException("the journal segment requested for repair no longer exists");
        }
        return JournalScan.entries(journal, name, self, after, upTo);
    }
}
