package io.fluxkeeper.server.front;

import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.server.audit.ConnectionAudit;
import io.fluxkeeper.server.audit.SlowRequests;
import io.fluxkeeper.server.load.LoadRecorder;
import io.fluxkeeper.server.load.LoadRequest;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * Reports one connection's finished requests to the metrics, the load sample, and the logs of limits, slow
 * requests and audits. Confined to the connection's event loop.
 *
 * @param <R> the protocol's pending request
 */
public record RequestOutcomes<R extends LoadRequest>(
        FrontConnection client,
        RequestTimers timers,
        LoadRecorder load,
        SlowRequests slow,
        LimitLog limits,
        @Nullable ConnectionAudit<R> audit) {
    /**
     * Reports a request and its reply.
     *
     * @param route an index of {@link RequestTimers}
     * @param bytes the request's size on the wire
     */
    public void record(
            R request,
            int route,
            int bytes,
            @Nullable String traceParent,
            ServerReply reply,
            long startNanos,
            long tookNanos) {
        timers.record(route, RequestTimers.refusal(reply), tookNanos);
        limits.answered(reply);
        load.answered(request, bytes, reply, startNanos + tookNanos);
        if (slow.isSlow(tookNanos)) {
            slow.log(
                    requester(),
                    new SlowRequests.Request(
                            RequestTimers.name(route), request.loadPath(), request.isWrite(), traceParent),
                    startNanos,
                    tookNanos);
        }
        if (audit != null) {
            audit.answered(request, reply);
        }
    }

    private SlowRequests.Requester requester() {
        return new SlowRequests.Requester(
                client.protocol(), (InetSocketAddress) client.channel().remoteAddress(), client.identityList());
    }
}
