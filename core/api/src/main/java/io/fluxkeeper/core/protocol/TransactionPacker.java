package io.fluxkeeper.core.protocol;

import io.fluxkeeper.core.binary.BinaryWriter;
import java.util.List;

/** Decides where a long series of writes is cut into transactions, by their encoded sizes. Not for applications, and not thread-safe. */
public final class TransactionPacker {
    /** Leaves room within the default request limit, also in JSON. */
    public static final int BYTES_MAX = 896 << 10;

    /** Allows for the field names of an operation or a condition in CBOR. */
    private static final int NAME_BYTES = 32;

    private final int operationsMax;
    private final int bytesMax;
    private int operations;
    private long bytes;

    public TransactionPacker(int operationsMax, int bytesMax) {
        this.operationsMax = operationsMax;
        this.bytesMax = bytesMax;
    }

    /** Adds writes that must stay together, and returns whether they start another transaction. Oversized ones get their own. */
    public boolean add(List<Operation> writes) {
        return add(List.of(), writes, 0);
    }

    /** @param dataBytes the size of values that the writes do not contain yet */
    public boolean add(List<Condition> conditions, List<Operation> writes, int dataBytes) {
        BinaryWriter out = new BinaryWriter();
        ConditionCodec.write(out, conditions);
        OperationCodec.writeOperations(out, writes);
        long size = (long) out.size() + dataBytes + (long) NAME_BYTES * (conditions.size() + writes.size());
        boolean full = operations > 0 && (operations + writes.size() > operationsMax || bytes + size > bytesMax);
        if (full) {
            clear();
        }
        operations += writes.size();
        bytes += size;
        return full;
    }

    /** Starts an empty transaction. */
    public void clear() {
        operations = 0;
        bytes = 0;
    }
}
