package io.fluxkeeper.server.admin;

import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.server.front.FrontConnection;
import io.fluxkeeper.server.front.FrontPort;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * {@code POST /connections/shed?percent=30}: closes a random share of this peer's ZooKeeper connections. Each client
 * resumes its session at the next server of its connect string.
 */
public record ShedPage(AdminQuery adminQuery, FrontPort port) implements AdminEndpoint {
    private static final Logger LOG = LoggerFactory.getLogger(ShedPage.class);

    /** The connections close in steps, so that their handshakes and watches do not reach the other peers at once. */
    private static final int STEPS_MAX = 50;

    private static final Duration STEP_INTERVAL = Duration.ofMillis(100);

    private record Shed(int closed, int of) {}

    @Override
    public Mono<AdminResponse> answer(AdminRequest query) {
        throw new AdminRequestException(HttpResponseStatus.METHOD_NOT_ALLOWED, query.path() + " supports only POST");
    }

    @Override
    public boolean canChange() {
        return true;
    }

    @Override
    public Duration timeout() {
        return AdminListener.RESPONSE_TIMEOUT.plus(STEP_INTERVAL.multipliedBy(STEPS_MAX));
    }

    @Override
    public Mono<AdminResponse> change(AdminWrite change) {
        if (!change.method().equals(HttpMethod.POST)) {
            throw change.wrongMethod("POST");
        }
        change.query().allowOnly(Set.of("percent"));
        long percent = change.query().number("percent", 1, 100, 0);
        if (percent == 0) {
            throw new AdminRequestException("the percent parameter is required: the share of clients to move");
        }
        return adminQuery
                .overview()
                .doOnNext(ShedPage::requireAnotherServingPeer)
                .then(Mono.defer(() -> shed(percent)))
                .map(AdminResponse::json);
    }

    private static void requireAnotherServingPeer(ServerReply.Overview overview) {
        ServerReply.Status status = overview.status();
        if (!status.serving()) {
            throw new AdminRequestException(
                    HttpResponseStatus.SERVICE_UNAVAILABLE,
                    "this peer has no quorum, so its clients could not resume their sessions; try again later");
        }
        if (status.peer().equals(status.leader()) && overview.followers() == 0) {
            throw new AdminRequestException(
                    HttpResponseStatus.CONFLICT, "no other peer serves, so the clients have nowhere to go");
        }
    }

    private Mono<Shed> shed(long percent) {
        List<FrontConnection> all = new ArrayList<>(port.open());
        all.removeIf(connection -> !connection.protocol().equals("zookeeper"));
        Collections.shuffle(all);
        int count = (int) Math.round(all.size() * percent / 100.0);
        LOG.info("closing {} of {} ZooKeeper connections at an operator's request", count, all.size());
        return Flux.fromIterable(all.subList(0, count))
                .buffer(count / STEPS_MAX + 1)
                .delayElements(STEP_INTERVAL)
                .doOnNext(step -> step.forEach(ShedPage::close))
                .then(Mono.just(new Shed(count, all.size())));
    }

    private static void close(FrontConnection connection) {
        connection.channel().eventLoop().execute(() -> {
            if (connection.channel().isActive()) {
                connection.close("an operator moves this client to another peer");
            }
        });
    }
}
