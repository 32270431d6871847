package io.fluxkeeper.client.recipe.member;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.support.Arguments;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** @deprecated Use {@link Group}, to which this class delegates. */
@Deprecated
public final class Groups {
    private final FluxkeeperClient client;

    private Groups(FluxkeeperClient client) {
        this.client = client;
    }

    public static Groups of(FluxkeeperClient client) {
        return new Groups(client);
    }

    public Mono<Membership> join(String path, String name, byte @Nullable [] data) {
        return Mono.from(Arguments.checked(() -> Group.of(path).join(client, name, data)));
    }

    public Flux<List<Member>> members(String path) {
        return Flux.from(Arguments.checked(() -> Group.of(path).members(client)));
    }
}
