package io.fluxkeeper.server.admin;

import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * {@code /livez} and {@code /readyz}: the health probes. A passing probe returns status 200, possibly with a warning. A
 * failing probe returns status 503 with the reason.
 */
record ProbePage(Supplier<HealthState.ProbeResult> verdict, Supplier<@Nullable String> warnings)
        implements AdminEndpoint {
    @Override
    public Mono<AdminResponse> answer(AdminRequest query) {
        String why = verdict.get().why();
        String warning = warnings.get();
        if (why != null) {
            String reason = warning == null ? why : why + "; " + warning;
            return Mono.just(AdminResponse.json(HttpResponseStatus.SERVICE_UNAVAILABLE, new Unhealthy(false, reason)));
        }
        return Mono.just(AdminResponse.json(warning == null ? Map.of("ok", true) : new Warned(true, warning)));
    }

    private record Warned(boolean ok, String warning) {}

    private record Unhealthy(boolean ok, String why) {}

    @Override
    public boolean isPublic(AdminRequest query) {
        return true;
    }
}
