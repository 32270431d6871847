package io.fluxkeeper.core.revert;

import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.protocol.ConditionCodec;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.OperationCodec;
import io.fluxkeeper.core.protocol.PastZnode;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.ZnodePath;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Packs a revert's writes, in order, into as few transactions as fit the limits of a request. */
final class TransactionPacker {
    /** Leaves room within the default request limit of 1 MiB. A larger value gets a transaction of its own. */
    private static final int BYTES_MAX = 896 << 10;

    /** An upper bound on the encoded size of an operation, a condition or an ACL entry, without its text and data. */
    private static final int ITEM_BYTES = 32;

    private static final int CODE_BYTES = 6;

    private final List<RevertPlan.Transaction> packed = new ArrayList<>();
    private final List<Condition> conditions = new ArrayList<>();
    private final List<Operation> operations = new ArrayList<>();
    private long bytes;

    /**
     * Adds the writes to one znode, which stay in one transaction.
     *
     * @param current the znode that the writes change; null if they create it
     */
    void add(ZnodePath path, @Nullable PastZnode current, List<Operation> writes) {
        long size = ITEM_BYTES
                + BinaryWriter.utf8Length(path.value())
                + writes.stream().mapToLong(TransactionPacker::bytesOf).sum();
        if (operations.size() + writes.size() > ClientRequest.MULTI_OPERATIONS_MAX || bytes + size > BYTES_MAX) {
            endTransaction();
        }
        if (current != null) {
            conditions.add(Condition.unchanged(path.value(), current.stat()));
        }
        operations.addAll(writes);
        bytes += size;
    }

    RevertPlan toPlan(List<RevertStep> steps) {
        endTransaction();
        return new RevertPlan(List.copyOf(steps), List.copyOf(packed), code());
    }

    private void endTransaction() {
        if (!operations.isEmpty()) {
            packed.add(new RevertPlan.Transaction(List.copyOf(conditions), List.copyOf(operations)));
        }
        conditions.clear();
        operations.clear();
        bytes = 0;
    }

    private static long bytesOf(Operation write) {
        byte[] data = write instanceof Operation.Create create
                ? create.data()
                : write instanceof Operation.SetData set ? set.data() : null;
        long size = ITEM_BYTES + BinaryWriter.utf8Length(write.target()) + (data == null ? 0L : data.length);
        for (Acl entry : Objects.requireNonNullElse(write.newAcl(), List.<Acl>of())) {
            size += ITEM_BYTES + BinaryWriter.utf8Length(entry.identity().id());
        }
        return size;
    }

    private String code() {
        MessageDigest digest;
        try {
            digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has SHA-256", e);
        }
        BinaryWriter out = new BinaryWriter();
        for (RevertPlan.Transaction transaction : packed) {
            out.clear();
            ConditionCodec.write(out, transaction.conditions());
            OperationCodec.writeOperations(out, transaction.operations());
            digest.update(out.array(), 0, out.size());
        }
        return HexFormat.of().formatHex(digest.digest(), 0, CODE_BYTES);
    }
}
