package io.fluxkeeper.client.recipe.support;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.call.Retries;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import reactor.core.publisher.Mono;

/**
 * Waits for a session's earlier writes by sending a no-op write. A session's writes execute in order, so once the
 * barrier completes, a write whose response was lost has either been applied or never will be.
 */
public final class WriteBarrier {
    private static final List<Operation> NO_OP = List.of(new Operation.Check(ZnodePath.ROOT, Operation.ANY_VERSION));

    private WriteBarrier() {}

    /**
     * Completes once the no-op has executed, whatever its result: the client's root may be unreadable or deleted. Waits
     * during an outage, and fails if the session ends.
     *
     * @param session the client, bound to the session
     * @param what describes the operation in the log
     */
    public static Mono<Void> of(FluxkeeperClient session, Object what) {
        return session.raw()
                .multi(NO_OP)
                .then()
                .onErrorComplete(WriteBarrier::wasExecuted)
                .retryWhen(Retries.of(what));
    }

    /** A rejection has no zxid if the request never reached the log, as with rejected credentials. */
    private static boolean wasExecuted(Throwable failure) {
        return failure instanceof RefusedException refused && refused.zxid().value() != 0;
    }
}
