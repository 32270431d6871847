package io.fluxkeeper.server.client;

import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.TraceParent;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.ReceiverContext;
import java.util.HashMap;
import java.util.Map;

/**
 * Reports each request of one connection to the embedding application as a Micrometer observation, in the client's
 * trace. Confined to the connection's event loop.
 */
final class RequestObservations {
    /**
     * The name of the server's observation. It must differ from the names of the client's observation and of the
     * request timer, because an application may put all three in one registry.
     */
    private static final String NAME = "fluxkeeper.requests";

    private final ObservationRegistry registry;
    private final Map<PendingRequest, Observation> unanswered = new HashMap<>();

    RequestObservations(ObservationRegistry registry) {
        this.registry = registry;
    }

    void begin(PendingRequest pending) {
        ReceiverContext<PendingRequest> context = new ReceiverContext<>(
                (carrier, name) ->
                        carrier != null && name.equalsIgnoreCase(TraceParent.NAME) ? carrier.traceParent : null,
                Kind.SERVER);
        context.setCarrier(pending);
        String route = pending.route.route().name();
        Observation observation = Observation.createNotStarted(NAME, () -> context, registry)
                .contextualName("fluxkeeper " + route)
                .lowCardinalityKeyValue("route", route)
                .highCardinalityKeyValue("path", pending.loadPath())
                .start();
        unanswered.put(pending, observation);
    }

    void answered(PendingRequest pending, ServerReply answer) {
        Observation observation = unanswered.remove(pending);
        if (observation != null) { // null if the connection has already closed
            end(
                    observation,
                    answer instanceof ServerReply.Refused refused
                            ? refused.code().name()
                            : "OK");
        }
    }

    /** Ends all pending observations when the connection closes, because some requests will never be answered. */
    void closed() {
        unanswered.values().forEach(observation -> end(observation, ErrorCode.OUTCOME_UNKNOWN.name()));
        unanswered.clear();
    }

    private static void end(Observation observation, String outcome) {
        observation.lowCardinalityKeyValue("outcome", outcome).stop();
    }
}
