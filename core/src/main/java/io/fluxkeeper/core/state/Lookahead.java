package io.fluxkeeper.core.state;

import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.value.BlobRef;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the next few log entries early, and has the tree fetch their znodes together. A lookup mostly waits for main memory, and the
 * processor can overlap those waits only if the lookups follow each other directly. No result depends on this class.
 */
final class Lookahead {
    private record Decoded(byte[] payload, Transaction transaction) {}

    private final ArrayDeque<Decoded> decoded = new ArrayDeque<>();
    private final List<String> paths = new ArrayList<>();

    /** Replaces the entries of the previous call. */
    void read(List<byte[]> payloads, ZnodeTree tree) {
        decoded.clear();
        for (byte[] payload : payloads) {
            // The decoding of a longer entry depends on the state, because its values may become blobs.
            if (payload.length > 0 && payload.length <= BlobRef.LENGTH_MIN && !decode(payload)) {
                break;
            }
        }
        tree.prefetch(paths);
        paths.clear();
    }

    private boolean decode(byte[] payload) {
        Transaction transaction;
        try {
            transaction = TransactionCodec.decode(payload);
        } catch (MalformedBytesException reportedWhenApplied) {
            return false;
        }
        decoded.add(new Decoded(payload, transaction));
        if (transaction.body() instanceof Transaction.Write write) {
            for (Operation operation : write.operations()) {
                if (operation instanceof Operation.SetData set) {
                    paths.add(set.path().value());
                }
            }
        }
        return true;
    }

    /** Returns the transaction of this very array if it is the next one that was read; otherwise null. */
    @SuppressWarnings("ReferenceEquality")
    @Nullable Transaction take(byte[] payload) {
        Decoded next = decoded.peek();
        return next != null && next.payload == payload ? decoded.remove().transaction : null;
    }
}
