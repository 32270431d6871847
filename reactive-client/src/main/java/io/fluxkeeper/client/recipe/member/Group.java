package io.fluxkeeper.client.recipe.member;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Group membership at one path, with the guarantees of {@link Groups}. Immutable. */
public final class Group {
    private final ZnodePath path;

    private Group(ZnodePath path) {
        this.path = path;
    }

    /** @throws IllegalArgumentException if the path is invalid */
    public static Group of(String path) {
        return new Group(ZnodePath.of(path));
    }

    /** Joins the group until {@link Membership#leave} is called or the client is closed; see {@link Groups#join}. */
    public Mono<Membership> join(FluxkeeperClient client, String name, byte @Nullable [] data) {
        return Groups.of(client).join(path.value(), name, data);
    }

    /** Streams the members, sorted by name: the current list, then every change. */
    public Flux<List<Member>> members(FluxkeeperClient client) {
        return Groups.of(client).members(path.value());
    }

    @Override
    public String toString() {
        return path.value();
    }
}
