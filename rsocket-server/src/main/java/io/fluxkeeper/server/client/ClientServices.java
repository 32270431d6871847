package io.fluxkeeper.server.client;

import io.fluxkeeper.core.memory.WatchBudget;
import io.fluxkeeper.core.protocol.MalformedRequestException;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.server.front.ClientLimits;
import io.fluxkeeper.server.front.FrontPort;
import io.fluxkeeper.server.front.FrontServices;
import io.fluxkeeper.server.front.PartialFrameBudget;
import io.fluxkeeper.server.front.RequestBudget;
import org.jspecify.annotations.Nullable;

/** The services that the connections of a listener share. */
record ClientServices(
        FrontServices front,
        WatchBudget watchBudget,
        LoopEncoders encoders,
        ClientPortMetrics metrics,
        HostReplyEnricher enricher,
        PeerRelay relay) {
    FrontPort port() {
        return front.port();
    }

    RequestBudget unanswered() {
        return front.unanswered();
    }

    PartialFrameBudget unfinished() {
        return front.unfinished();
    }

    ClientLimits limits() {
        return front.limits();
    }

    /**
     * Counts a malformed request.
     *
     * @param route null if the request names no valid route
     * @return the error for the client
     */
    ServerReply.Refused refuse(
            RouteTable.@Nullable RouteEntry route, MalformedRequestException malformed, long startNanos) {
        metrics.request(route == null ? -1 : route.index(), malformed.code(), System.nanoTime() - startNanos);
        return RequestRejectedException.reply(malformed.code(), malformed.getMessage());
    }
}
