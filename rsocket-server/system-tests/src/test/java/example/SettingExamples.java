package example;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.config.Counter;
import io.fluxkeeper.client.recipe.config.LiveValue;
import io.fluxkeeper.client.recipe.config.Setting;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Limits that all processes share, and a counter. */
public final class SettingExamples {
    private SettingExamples() {}

    public record Limits(int requests, int connections) {}

    private static final Setting<Limits> LIMITS = Setting.of("/config/limits", Limits.class);

    /** The current limits, then each change. */
    public static Flux<Limits> limits(FluxkeeperClient client) {
        return LIMITS.values(client);
    }

    /** For code that asks {@code get()} when it needs them: never null, and never waits. */
    public static Mono<LiveValue<Limits>> live(FluxkeeperClient client) {
        return LIMITS.live(client, new Limits(100, 10)).ready();
    }

    /** Doubles the allowed requests, without losing concurrent changes. */
    public static Mono<Limits> doubleRequests(FluxkeeperClient client) {
        return LIMITS.update(client, new Limits(100, 10), now -> new Limits(2 * now.requests(), now.connections()));
    }

    /** Numbers invoices without gaps or duplicates. */
    public static Mono<Long> nextInvoice(FluxkeeperClient client) {
        return Counter.of("/counters/invoices").add(client, 1);
    }
}
