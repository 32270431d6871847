package io.fluxkeeper.client.call;

import io.fluxkeeper.client.session.CallObserver;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.TraceParent;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.SenderContext;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.util.context.ContextView;

/**
 * Records a Micrometer observation for each call. The observation's tracing handler supplies the trace context, which
 * the client then sends to the peer. This is the only class that needs Micrometer, and it is loaded only when
 * observations are enabled.
 */
public final class ObservedCalls implements CallObserver {
    /**
     * The observation name. It differs from the name of the server's request timer, because one registry may hold both.
     */
    private static final String NAME = "fluxkeeper.calls";

    /**
     * The key under which Micrometer stores the parent observation in the Reactor context. The constant is duplicated
     * here, because loading the Micrometer class that defines it would require an additional library.
     */
    private static final String PARENT = "micrometer.observation";

    private final ObservationRegistry registry;

    public ObservedCalls(ObservationRegistry registry) {
        this.registry = registry;
    }

    @Override
    public <R> Mono<R> observe(Routes.Route<?, R> route, Mono<R> call) {
        return Mono.deferContextual(around -> {
            AtomicReference<@Nullable String> traceHeader = new AtomicReference<>();
            Observation observation = begin(route, traceHeader, around);
            String traceParent = traceHeader.get();
            Mono<R> traced = traceParent == null || !TraceParent.isValid(traceParent)
                    ? call
                    : call.contextWrite(context -> context.put(TRACE_PARENT, traceParent));
            return traced.doOnError(observation::error).doFinally(signal -> observation.stop());
        });
    }

    private Observation begin(
            Routes.Route<?, ?> route, AtomicReference<@Nullable String> traceHeader, ContextView around) {
        SenderContext<AtomicReference<@Nullable String>> context = new SenderContext<>(
                (carrier, name, value) -> {
                    if (carrier != null && name.equalsIgnoreCase(TraceParent.NAME)) {
                        carrier.set(value);
                    }
                },
                Kind.CLIENT);
        context.setCarrier(traceHeader);
        context.setRemoteServiceName("fluxkeeper");
        Observation observation = Observation.createNotStarted(NAME, () -> context, registry)
                .contextualName("fluxkeeper " + route.name())
                .lowCardinalityKeyValue("route", route.name());
        Observation parent = around.getOrDefault(PARENT, null);
        return (parent == null ? observation : observation.parentObservation(parent)).start();
    }
}
