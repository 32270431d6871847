package io.fluxkeeper.core.replica.request;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ServerReply;
import org.jspecify.annotations.Nullable;

/**
 * Builds the replies to reads within the limits of one protocol. Only {@link Reads#execute} calls it.
 *
 * @param <C> the client, which is a parameter so that a read allocates no source
 */
public interface ReadSource<C> {
    /** Reads the current state. */
    ServerReply current(C client, ClientRequest.ReadRequest request);

    /** Lists children. Each protocol has its own way to send a listing that does not fit one reply. */
    default ServerReply children(C client, ClientRequest.Children request) {
        return current(client, request);
    }

    /** Reads past values. Returns null if the source sends the reply itself. */
    default @Nullable ServerReply history(C client, ClientRequest.GetHistory request) {
        throw new IllegalStateException("this protocol has no history reads");
    }

    /** Reads a subtree's past. Returns null if the source sends the reply itself. */
    default @Nullable ServerReply past(C client, ClientRequest.GetPast request) {
        throw new IllegalStateException("this protocol has no reads of the past");
    }
}
