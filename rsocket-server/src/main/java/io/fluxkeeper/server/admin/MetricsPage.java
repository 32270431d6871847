package io.fluxkeeper.server.admin;

import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import reactor.core.publisher.Mono;

/** {@code /metrics}: the metrics in Prometheus format. */
record MetricsPage(PrometheusExporter metrics) implements AdminEndpoint {
    @Override
    public Mono<AdminResponse> answer(AdminRequest query) {
        return metrics.text(query.accept())
                .map(text -> new AdminResponse(
                        HttpResponseStatus.OK, text.contentType(), text.lines().getBytes(StandardCharsets.UTF_8)));
    }

    @Override
    public boolean isPublic(AdminRequest query) {
        return true;
    }
}
