package io.fluxkeeper.server.recipe;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.Lease;
import io.fluxkeeper.client.recipe.lock.LockSpec;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.server.FluxkeeperServer;
import io.fluxkeeper.server.config.ConfigKey;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Many clients wait for one lock. The cost of a handover, measured by the peer's metrics, must not grow with the number
 * of waiters. {@code -Dqueue.clients=1000} tries a longer queue.
 */
class HandoverTest {
    private static final int CLIENTS = Integer.getInteger("queue.clients", 30);
    private static final int HANDOVERS = 10;

    /** The most requests of one kind, or events, per handover. A thundering herd would cost one per waiter. */
    private static final int EACH_MAX = 5;

    /** A short queue that still outlasts all handovers. */
    private static final int FEW = HANDOVERS + 5;

    private static final Duration QUIET = Duration.ofMillis(200);
    private static final String ITEMS = "fluxkeeper.client.watch.items";
    private static final String HEARTBEAT = Routes.SESSION_HEARTBEAT.name();

    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();

    /** The leases, in order of acquisition. */
    private final List<Lease> leases = new CopyOnWriteArrayList<>();

    @Test
    void handoverCostStaysLowWithManyWaiters() {
        FluxkeeperServer server = FluxkeeperServer.builder()
                .meterRegistry(meters)
                .set(ConfigKey.BOOKMARK_INTERVAL, "10m") // bookmarks count as events
                .start()
                .block(SOON);
        server.ready().block(SOON);
        List<FluxkeeperClient> clients = Flux.range(0, CLIENTS)
                .flatMap(
                        i -> FluxkeeperClient.builder()
                                .singleSession()
                                .addresses(server.clientAddress().toString())
                                .sessionTimeout(Duration.ofSeconds(60))
                                .requestTimeout(SOON)
                                .connect(),
                        32)
                .collectList()
                .block(SOON);
        try {
            measure(clients);
        } finally {
            Flux.fromIterable(clients).flatMap(FluxkeeperClient::close, 32).blockLast(SOON);
            server.stop().block(SOON);
        }
    }

    private void measure(List<FluxkeeperClient> clients) {
        List<String> rows = new ArrayList<>();
        for (LockSpec spec : List.of(LockSpec.exclusive("/exclusive"), LockSpec.permits("/permits", 1, 1))) {
            clients.get(0).raw().create(spec.toString(), null).block(SOON);
            clients.forEach(client -> DistributedLock.of(spec).acquire(client).subscribe(leases::add));
            awaitLine(clients.get(0), spec, CLIENTS);
            Map<String, Long> many = handOver();
            rows.add(CLIENTS + " wait for " + spec + ": " + many);
            releaseUntil(CLIENTS - FEW + 1);
            awaitLine(clients.get(0), spec, FEW);
            Map<String, Long> few = handOver();
            rows.add(FEW + " wait for " + spec + ": " + few);
            releaseUntil(CLIENTS);
            leases.get(CLIENTS - 1).release().block(SOON);
            leases.clear();
            assertThat(many.values()).as("%s", rows).isNotEmpty().allMatch(count -> count <= EACH_MAX * HANDOVERS);
        }
        System.out.printf("requests and events of %d handovers%n%s%n", HANDOVERS, String.join("\n", rows));
    }

    /**
     * Waits until the given number of clients is queued with one stream each.
     */
    private static void awaitLine(FluxkeeperClient client, LockSpec spec, int places) {
        await().until(() ->
                client.raw().children(spec.toString()).block(SOON).names().size() == places
                        && client.admin().status().block(SOON).watches() == places);
    }

    /** Returns the counts of requests and events during the handovers. */
    private Map<String, Long> handOver() {
        Map<String, Long> before = counts();
        releaseUntil(leases.size() + HANDOVERS);
        Map<String, Long> cost = new TreeMap<>(counts());
        cost.replaceAll((what, count) -> count - before.getOrDefault(what, 0L));
        cost.values().removeIf(count -> count == 0);
        return cost;
    }

    /** @param held the total number of acquisitions at which to stop */
    private void releaseUntil(int held) {
        for (int had = leases.size(); had < held; had++) {
            int before = had;
            leases.get(had - 1).release().block(SOON);
            await().pollInterval(Duration.ofMillis(2)).until(() -> leases.size() > before);
        }
    }

    /** Returns the counts once they are stable. */
    private Map<String, Long> counts() {
        Map<String, Long> now = read();
        Map<String, Long> before = Map.of();
        while (!now.equals(before)) {
            Mono.delay(QUIET).block(SOON);
            before = now;
            now = read();
        }
        return now;
    }

    private Map<String, Long> read() {
        Map<String, Long> counts = new TreeMap<>();
        for (Timer timer : meters.find("fluxkeeper.client.requests").timers()) {
            String route = String.valueOf(timer.getId().getTag("route"));
            if (!route.equals(HEARTBEAT)) {
                counts.merge(route, timer.count(), Long::sum);
            }
        }
        meters.find(ITEMS).counters().forEach(items -> counts.merge("events", (long) items.count(), Long::sum));
        return counts;
    }
}
