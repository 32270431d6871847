package example;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.leader.Election;
import io.fluxkeeper.client.recipe.lock.Contender;
import java.time.Duration;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A clock that one instance of an application drives. */
public final class LeaderExamples {
    private static final Election CLOCK = Election.of("/offices/clock");

    private LeaderExamples() {}

    /** Every instance subscribes to this, and the leader writes a tick each second. */
    public static Mono<Void> tick(FluxkeeperClient client, String name) {
        return CLOCK.candidate(name)
                .lead(
                        client,
                        term -> Flux.interval(Duration.ofSeconds(1))
                                .onBackpressureDrop()
                                .concatMap(tick -> term.fence().run(multi -> multi.set("/clock", tick))))
                .then();
    }

    /** The name of the leader, now and after each change. */
    public static Flux<String> leader(FluxkeeperClient client) {
        return CLOCK.leader(client).map(leader -> leader.map(Contender::name).orElse("nobody"));
    }
}
