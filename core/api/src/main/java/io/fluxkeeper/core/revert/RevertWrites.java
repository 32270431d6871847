package io.fluxkeeper.core.revert;

import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.protocol.ConditionCodec;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.OperationCodec;
import io.fluxkeeper.core.protocol.PastZnode;
import io.fluxkeeper.core.protocol.TransactionPacker;
import io.fluxkeeper.core.znode.ZnodePath;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Orders a revert's writes, and packs them. Those that free room come first, so a quota that fits both states fits all between. */
final class RevertWrites {
    private static final int CODE_BYTES = 6;

    private final List<RevertWrite> freeing = new ArrayList<>();
    private final List<RevertWrite> others = new ArrayList<>();

    /** @param now the znode that the operations change; null if they overwrite nothing */
    void add(ZnodePath path, @Nullable PastZnode now, List<Operation> operations, RevertWrite.@Nullable Value value) {
        Condition.Unchanged condition = now == null
                ? null
                : new Condition.Unchanged(path, now.stat().mzxid(), now.stat().aversion());
        boolean frees = operations.get(0) instanceof Operation.Delete
                || now != null && value != null && value.length() < now.stat().dataLength();
        (frees ? freeing : others).add(new RevertWrite(path, condition, List.copyOf(operations), value));
    }

    private Stream<RevertWrite> all() {
        return Stream.concat(freeing.stream(), others.stream());
    }

    List<List<RevertWrite>> pack(@Nullable Integer requestBytesMax) {
        TransactionPacker packer = new TransactionPacker(
                ClientRequest.MULTI_OPERATIONS_MAX,
                requestBytesMax == null
                        ? TransactionPacker.BYTES_MAX
                        : Math.min(TransactionPacker.BYTES_MAX, requestBytesMax / 8 * 5));
        List<List<RevertWrite>> packed = new ArrayList<>();
        all().forEachOrdered(write -> {
            RevertWrite.Value value = write.value();
            if (packer.add(write.conditions(), write.operations(), value == null ? 0 : value.length())
                    || packed.isEmpty()) {
                packed.add(new ArrayList<>());
            }
            packed.get(packed.size() - 1).add(write);
        });
        return packed;
    }

    String code() {
        MessageDigest digest;
        try {
            digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has SHA-256", e);
        }
        BinaryWriter out = new BinaryWriter();
        all().forEachOrdered(write -> {
            RevertWrite.Value value = write.value();
            out.clear();
            ConditionCodec.write(out, write.conditions());
            OperationCodec.writeOperations(out, write.operations());
            out.writeLong(value == null ? 0 : value.mzxid().value());
            digest.update(out.array(), 0, out.size());
        });
        return HexFormat.of().formatHex(digest.digest(), 0, CODE_BYTES);
    }
}
