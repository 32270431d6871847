package io.fluxkeeper.server.admin;

import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import reactor.core.publisher.Mono;

/** {@code /metrics}: the metrics in Prometheus format. */
record MetricsPage(PrometheusExporter metrics) implements AdminEndpoint {
    @Override
    public Mono<AdminResponse> answer(AdminRequest query) {
        PrometheusExporter.Text text = metrics.text(query.accept());
        return Mono.just(new AdminResponse(
                HttpResponseStatus.OK, text.contentType(), text.lines().getBytes(StandardCharsets.UTF_8)));
    }

    @Override
    public boolean isPublic(AdminRequest query) {
        return true;
    }
}
