package io.fluxkeeper.client.session;

import io.fluxkeeper.core.protocol.Routes;
import reactor.core.publisher.Mono;

/** Instruments each client call from subscription to termination. */
public interface CallObserver {
    /** The Reactor context key of the {@link io.fluxkeeper.core.protocol.TraceParent} to send to peers. */
    String TRACE_PARENT = "io.fluxkeeper.traceParent";

    /** Returns the call wrapped in instrumentation. */
    <R> Mono<R> observe(Routes.Route<?, R> route, Mono<R> call);
}
