package io.fluxkeeper.core.repair;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.journal.JournalScan;
import io.fluxkeeper.core.store.ChunkCodec;
import io.fluxkeeper.core.store.RowPage;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.core.store.StateTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Reads the data files of a local or remote peer through that peer's {@link RepairResponder}. All calls block. */
public final class RepairSource {

    /** Sends a repair request to a peer's {@link RepairResponder} and returns the response. */
    @FunctionalInterface
    public interface Transport {
        byte[] call(byte[] request) throws IOException;
    }

    private final Transport transport;

    public RepairSource(Transport transport) {
        this.transport = transport;
    }

    /** Lists the peer's state files: first the damaged file, if there is one, and then the current file. */
    List<StateCopy> states() throws IOException {
        BinaryReader in = call(request(RepairResponder.LIST_STATES));
        List<StateCopy> states = new ArrayList<>();
        while (in.remaining() > 0) {
            String name = in.readString();
            StateMeta meta = in.readBoolean()
                    ? new StateMeta(new Zxid(in.readNonNegative("a zxid")), in.readLong(), in.readLong())
                    : null;
            states.add(new StateCopy(this, name, meta));
        }
        return states;
    }

    RowPage rows(String file, RowPage.Range range) throws IOException {
        BinaryReader in = call(request(RepairResponder.READ_ROWS)
                .writeString(file)
                .writeByte(StateTable.STORED.indexOf(range.table()))
                .writeString(range.from())
                .writeString(range.before()));
        boolean gapFollows = in.readBoolean();
        String next = in.readNullableString();
        TreeMap<String, byte[]> damaged = new TreeMap<>();
        for (int rows = in.readCount(2 * Integer.BYTES); rows > 0; rows--) {
            damaged.put(in.readString(), in.readBytes());
        }
        RowPage page = new RowPage(ChunkCodec.read(in), gapFollows, next, damaged);
        if (!page.rows().isIntact()
                || page.rows().table() != range.table()
                || next != null && next.compareTo(range.from()) <= 0) {
            throw new MalformedBytesException("the rows received for repair are damaged or do not match the request");
        }
        return page;
    }

    /**
     * Passes every intact entry and Multi-Paxos vote in the zxid range to the consumer. Reads both the peer's damaged
     * journal and its current journal.
     */
    void entries(Zxid after, Zxid upTo, Consumer<DurableRecord> consumer) throws IOException {
        for (boolean damaged : List.of(true, false)) {
            BinaryReader names = call(request(RepairResponder.LIST_SEGMENTS).writeBoolean(damaged));
            while (names.remaining() > 0) {
                BinaryWriter request = request(RepairResponder.READ_SEGMENT)
                        .writeBoolean(damaged)
                        .writeString(names.readString())
                        .writeLong(after.value())
                        .writeLong(upTo.value());
                JournalScan.decode(transport.call(request.toByteArray())).forEach(consumer);
            }
        }
    }

    private static BinaryWriter request(int kind) {
        return new BinaryWriter().writeByte(kind);
    }

    private BinaryReader call(BinaryWriter request) throws IOException {
        return new BinaryReader(transport.call(request.toByteArray()));
    }
}
