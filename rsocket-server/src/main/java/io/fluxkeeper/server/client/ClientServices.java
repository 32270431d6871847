package io.fluxkeeper.server.client;

import io.fluxkeeper.core.memory.WatchBudget;
import io.fluxkeeper.server.front.ClientLimits;
import io.fluxkeeper.server.front.FrontPort;
import io.fluxkeeper.server.front.FrontServices;
import io.fluxkeeper.server.front.PartialFrameBudget;
import io.fluxkeeper.server.front.RequestBudget;

/** The services that the connections of a listener share. */
record ClientServices(
        FrontServices front,
        WatchBudget watchBudget,
        LoopEncoders encoders,
        ClientPortMetrics metrics,
        PeerQueries queries) {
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
}
