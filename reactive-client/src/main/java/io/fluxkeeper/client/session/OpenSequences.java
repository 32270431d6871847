package io.fluxkeeper.client.session;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.WriteStamp;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides which calls must wait for a {@link WriteSequence} that has begun. Bounded by the writes in flight. Confined
 * to the client's event loop.
 */
final class OpenSequences {
    /** The number of open sequences by path. */
    private final Map<String, Integer> paths = new HashMap<>();

    /** The sequence that all later calls wait for, or null. */
    private @Nullable WriteSequence exclusive;

    /** Called for each write of the sequence when the write is first sent. */
    void sent(WriteSequence sequence, long order) {
        if (sequence.order == 0 && !sequence.ended) {
            sequence.order = order;
            paths.merge(sequence.path, 1, Integer::sum);
            if (!sequence.expectsOneWrite.getAsBoolean()) {
                exclusive = sequence;
            }
        }
    }

    void end(WriteSequence sequence) {
        if (sequence.isOpen()) {
            paths.computeIfPresent(sequence.path, (path, open) -> open == 1 ? null : open - 1);
        }
        sequence.ended = true;
        if (exclusive == sequence) {
            exclusive = null;
        }
    }

    boolean isEmpty() {
        return paths.isEmpty();
    }

    boolean delaysRead(long order) {
        return exclusive != null && exclusive.order < order;
    }

    /** @param sequence the sequence that the write belongs to, or null */
    boolean delaysWrite(
            @Nullable WriteSequence sequence, Function<@Nullable WriteStamp, ? extends ClientRequest> request) {
        if (paths.isEmpty() || sequence != null && sequence.isOpen()) {
            return false;
        }
        if (exclusive != null) {
            return true;
        }
        // Two sequences of the same kind take the same steps, so the later one cannot overtake the earlier one.
        return sequence == null
                ? conflicts(request.apply(ClientSession.ANY_STAMP))
                : !sequence.expectsOneWrite.getAsBoolean();
    }

    private boolean conflicts(ClientRequest request) {
        if (request instanceof ClientRequest.When when) {
            return conflicts(when.then()) || conflicts(when.otherwise());
        }
        return request instanceof ClientRequest.TreeWrite write
                ? conflicts(write.operations())
                : request instanceof ClientRequest.CloseSession;
    }

    private boolean conflicts(List<Operation> operations) {
        return operations.stream()
                .anyMatch(each -> each instanceof Operation.DeleteSubtree || paths.containsKey(each.target()));
    }
}
