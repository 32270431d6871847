package io.fluxkeeper.core.replica.write;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.protocol.Operation;
import java.util.List;

/**
 * A client's write to the tree, in the form that all requests and protocols share.
 *
 * @param when the conditions; empty for an unconditional write
 * @param then the operations that run if all conditions hold
 * @param listsResults whether the reply lists a result for each operation
 */
public record RequestedWrite(
        List<Condition> when, List<Operation> then, List<Operation> otherwise, boolean listsResults) {
    public static RequestedWrite of(List<Operation> operations, boolean listsResults) {
        return new RequestedWrite(List.of(), operations, List.of(), listsResults);
    }

    public static RequestedWrite of(ClientRequest.When request) {
        return new RequestedWrite(request.when(), request.then(), request.otherwise(), true);
    }

    boolean isConditional() {
        return !when.isEmpty();
    }
}
