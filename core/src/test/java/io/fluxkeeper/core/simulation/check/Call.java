package io.fluxkeeper.core.simulation.check;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WriteStamp;
import org.jspecify.annotations.Nullable;

/** One client request, from its first transmission to its reply, including all retries. */
public final class Call {
    private final int client;
    private final @Nullable SessionId session;
    private final ClientRequest request;
    private final long invokedAt;
    private final Zxid seenBefore;
    private final boolean linearizable;
    private long answeredAt = -1;
    private @Nullable ServerReply reply;

    /**
     * @param session the client's session when the request was sent; null for none
     * @param invokedAt when the request was sent; for a read after a sync, when the sync was sent
     * @param seenBefore the highest zxid that the client had seen in its session
     * @param linearizable whether this is a read after a sync, or an explicitly linearizable one
     */
    public Call(
            int client,
            @Nullable SessionId session,
            ClientRequest request,
            long invokedAt,
            Zxid seenBefore,
            boolean linearizable) {
        this.client = client;
        this.session = session;
        this.request = request;
        this.invokedAt = invokedAt;
        this.seenBefore = seenBefore;
        this.linearizable = linearizable;
    }

    public void answered(long at, ServerReply answer) {
        answeredAt = at;
        reply = answer;
    }

    public int client() {
        return client;
    }

    public @Nullable SessionId session() {
        return session;
    }

    public ClientRequest request() {
        return request;
    }

    public long invokedAt() {
        return invokedAt;
    }

    public Zxid seenBefore() {
        return seenBefore;
    }

    public boolean isLinearizable() {
        return linearizable;
    }

    /** Returns -1 while the outcome is unknown. */
    public long answeredAt() {
        return answeredAt;
    }

    /** Returns null while the outcome is unknown. */
    public @Nullable ServerReply reply() {
        return reply;
    }

    /** Returns null unless this is a write with a cxid. */
    public @Nullable WriteStamp stamp() {
        return request instanceof ClientRequest.WriteRequest write ? write.stamp() : null;
    }

    @Override
    public String toString() {
        return "client " + client + " " + request + " at " + invokedAt + " answered " + reply + " at " + answeredAt;
    }
}
