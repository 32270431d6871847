package io.fluxkeeper.server.admin;

import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import reactor.core.publisher.Mono;

/** {@code /metrics}: the metrics in Prometheus format. */
record MetricsPage(Exposition metrics) implements Page {
    @Override
    public Mono<Answer> answer(Query query) {
        Exposition.Text text = metrics.text(query.accept());
        return Mono.just(new Answer(
                HttpResponseStatus.OK, text.contentType(), text.lines().getBytes(StandardCharsets.UTF_8)));
    }

    @Override
    public boolean isOpen(Query query) {
        return true;
    }
}
