package io.fluxkeeper.core.journal;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import io.fluxkeeper.core.value.BlobRef;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The records of a batch. Each is encoded as a tag followed by the record's fields.
 *
 * @param start the segment's opening record if this is the first batch of a segment; otherwise null
 */
record BatchBody(@Nullable SegmentStart start, List<DurableRecord> records) {
    private static final int EPOCHS = 1;
    private static final int APPEND = 2;
    private static final int TRUNCATE_AFTER = 3;
    private static final int STATE_INSTALLED = 4;
    private static final int MEMBERSHIP_MARK = 5;
    private static final int SEGMENT_START = 6;
    private static final int PROMISED = 7;
    private static final int ACCEPTED = 8;
    private static final int DECIDED = 9;

    /** An upper bound on the batch's size, including header and padding but excluding a {@link SegmentStart} record. */
    static long bytesMax(List<DurableRecord> records) {
        long bytes = BatchHeader.BYTES + 8;
        for (DurableRecord record : records) {
            bytes += bytesMax(record);
        }
        return bytes;
    }

    static long bytesMax(DurableRecord record) {
        if (record instanceof DurableRecord.Append append) {
            return 29L + append.entry().payload().length;
        } else if (record instanceof DurableRecord.Accepted accepted) {
            return 21L + accepted.payload().length;
        } else if (record instanceof DurableRecord.SnapshotInstalled installed) {
            return 29 + 4L * installed.file().length();
        }
        return 17;
    }

    /**
     * Decodes the body of a batch.
     *
     * @throws MalformedBytesException if the bytes are not a valid body; if the batch's CRC was correct, this indicates
     *     a bug
     */
    static BatchBody read(byte[] bytes, int offset, int length) {
        BinaryReader in = new BinaryReader(bytes, offset, length);
        SegmentStart start = null;
        List<DurableRecord> records = new ArrayList<>();
        while (in.remaining() > 0) {
            int tag = in.readByte();
            if (tag == SEGMENT_START && start == null && records.isEmpty()) {
                start = readStart(in);
            } else {
                records.add(readRecord(tag, in));
            }
        }
        return new BatchBody(start, records);
    }

    /**
     * Advances the reader past one record. If the record has a payload, the reader instead stops just before the
     * payload's length field.
     *
     * @return the zxid of the entry or slot that the payload belongs to; null if the record has no payload
     */
    static @Nullable Zxid skipToPayload(BinaryReader in) {
        int tag = in.readByte();
        if (tag == APPEND) {
            Zxid zxid = readZxid(in);
            in.skip(2 * Long.BYTES);
            return zxid;
        } else if (tag == ACCEPTED) {
            in.skip(Long.BYTES);
            return readZxid(in);
        } else if (tag == SEGMENT_START) {
            readStart(in);
        } else {
            readRecord(tag, in);
        }
        return null;
    }

    /**
     * Indexes the record's payload if it is large enough to contain a blob.
     *
     * @param end the file offset at which the record ends
     */
    static void addTo(Extents extents, DurableRecord record, long end) {
        if (record instanceof DurableRecord.Append append) {
            addTo(extents, append.entry().zxid(), append.entry().payload().length, end);
        } else if (record instanceof DurableRecord.Accepted accepted) {
            addTo(extents, accepted.slot(), accepted.payload().length, end);
        }
    }

    static void addTo(Extents extents, Zxid zxid, int length, long end) {
        if (length >= BlobRef.LENGTH_MIN) {
            extents.add(zxid.value(), 0, length, end - length);
        }
    }

    static void writeRecord(BinaryWriter out, DurableRecord record) {
        if (record instanceof DurableRecord.Append append) {
            ReplicatedEntry entry = append.entry();
            out.writeByte(APPEND)
                    .writeLong(entry.zxid().value())
                    .writeLong(entry.previous().value())
                    .writeLong(entry.chain())
                    .writeBytes(entry.payload());
        } else if (record instanceof DurableRecord.Epochs epochs) {
            out.writeByte(EPOCHS).writeLong(epochs.accepted()).writeLong(epochs.current());
        } else if (record instanceof DurableRecord.TruncateAfter truncate) {
            out.writeByte(TRUNCATE_AFTER).writeLong(truncate.last().value());
        } else if (record instanceof DurableRecord.SnapshotInstalled installed) {
            out.writeByte(STATE_INSTALLED)
                    .writeString(installed.file())
                    .writeLong(installed.zxid().value())
                    .writeLong(installed.chain())
                    .writeLong(installed.digest());
        } else if (record instanceof DurableRecord.MembershipMark mark) {
            out.writeByte(MEMBERSHIP_MARK)
                    .writeByte(MembershipCode.of(mark.membership()))
                    .writeLong(mark.ensembleId());
        } else if (record instanceof DurableRecord.Promised promised) {
            out.writeByte(PROMISED).writeLong(promised.ballot());
        } else if (record instanceof DurableRecord.Accepted accepted) {
            out.writeByte(ACCEPTED)
                    .writeLong(accepted.ballot())
                    .writeLong(accepted.slot().value())
                    .writeBytes(accepted.payload());
        } else if (record instanceof DurableRecord.Decided decided) {
            out.writeByte(DECIDED).writeLong(decided.last().value()).writeLong(decided.chain());
        } else {
            throw new IllegalArgumentException("cannot encode an unsupported journal record: " + record);
        }
    }

    private static DurableRecord readRecord(int tag, BinaryReader in) {
        return switch (tag) {
            case EPOCHS -> new DurableRecord.Epochs(in.readLong(), in.readLong());
            case APPEND -> {
                Zxid zxid = readZxid(in);
                Zxid previous = readZxid(in);
                long chain = in.readLong();
                yield new DurableRecord.Append(new ReplicatedEntry(zxid, previous, in.readBytes(), chain));
            }
            case TRUNCATE_AFTER -> new DurableRecord.TruncateAfter(readZxid(in));
            case STATE_INSTALLED ->
                new DurableRecord.SnapshotInstalled(in.readString(), readZxid(in), in.readLong(), in.readLong());
            case MEMBERSHIP_MARK ->
                new DurableRecord.MembershipMark(MembershipCode.membership(in.readByte()), in.readLong());
            case PROMISED -> new DurableRecord.Promised(in.readLong());
            case ACCEPTED -> new DurableRecord.Accepted(in.readLong(), readZxid(in), in.readBytes());
            case DECIDED -> new DurableRecord.Decided(readZxid(in), in.readLong());
            default -> throw new MalformedBytesException("unknown journal record tag " + tag);
        };
    }

    static void writeStart(BinaryWriter out, SegmentStart start) {
        HardState state = start.state();
        out.writeByte(SEGMENT_START)
                .writeLong(start.previousNumber())
                .writeBoolean(start.reset())
                .writeByte(MembershipCode.of(state.membership()))
                .writeLong(state.ensembleId())
                .writeLong(state.accepted())
                .writeLong(state.current())
                .writeLong(state.last().value())
                .writeLong(state.chain())
                .writeBoolean(state.chainKnown())
                .writeLong(state.committed().value())
                .writeString(state.stateFile());
    }

    private static SegmentStart readStart(BinaryReader in) {
        long previousNumber = in.readLong();
        boolean reset = in.readBoolean();
        HardState state = new HardState(
                MembershipCode.membership(in.readByte()),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                readZxid(in),
                in.readLong(),
                in.readBoolean(),
                readZxid(in),
                in.readString());
        return new SegmentStart(previousNumber, reset, state);
    }

    private static Zxid readZxid(BinaryReader in) {
        return new Zxid(in.readNonNegative("a zxid"));
    }
}
