package io.fluxkeeper.samples.liveconfig;

import io.fluxkeeper.client.recipe.member.Group;
import io.fluxkeeper.client.recipe.member.Membership;
import java.nio.charset.StandardCharsets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.web.server.reactive.context.ReactiveWebServerInitializedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.stereotype.Component;
import reactor.core.publisher.Mono;

/**
 * Registers this application instance as a group member while its session lasts, and publishes how many browser pages
 * are connected to it.
 */
@Component
class InstanceRegistration {
    private static final Logger LOG = LoggerFactory.getLogger(InstanceRegistration.class);

    private final Options options;
    private final Ensemble ensemble;
    private final Pages pages;

    InstanceRegistration(Options options, Ensemble ensemble, Pages pages) {
        this.options = options;
        this.ensemble = ensemble;
        this.pages = pages;
    }

    /** Joins the group once the web server is listening. */
    @EventListener
    void join(ReactiveWebServerInitializedEvent started) {
        int port = started.getWebServer().getPort();
        String name = options.name() == null ? "app-" + port : options.name();
        Group.of(Board.MEMBERS)
                .join(ensemble.client(), name, about(port, 0))
                .flatMapMany(member -> pages.counts()
                        .onBackpressureLatest()
                        .concatMap(count -> publish(member, about(port, count)), 0))
                .subscribe(
                        ignored -> {},
                        failed -> LOG.warn("instance {} is not registered in the group: {}", name, failed.toString()));
    }

    /**
     * Updates this member's data. A failure is ignored, because the data is published again when a browser page next
     * opens or closes.
     */
    private static Mono<Void> publish(Membership member, byte[] about) {
        return member.update(about).onErrorComplete();
    }

    private static byte[] about(int port, int pages) {
        return ("127.0.0.1:" + port + ", " + pages + (pages == 1 ? " page" : " pages") + " open")
                .getBytes(StandardCharsets.UTF_8);
    }
}
