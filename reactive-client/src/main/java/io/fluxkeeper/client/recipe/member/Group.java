package io.fluxkeeper.client.recipe.member;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The processes that are present at a path, with the guarantees of {@link Groups}. Immutable. */
public final class Group {
    private final ZnodePath path;

    private Group(ZnodePath path) {
        this.path = path;
    }

    /** @throws IllegalArgumentException that says what is wrong with the path */
    public static Group of(String path) {
        return new Group(ZnodePath.of(path));
    }

    /** Joins until the membership is left or the client is closed; see {@link Groups#join}. */
    public Mono<Membership> join(FluxkeeperClient client, String name, byte @Nullable [] data) {
        return Groups.of(client).join(path.value(), name, data);
    }

    /** All members in the order of their names, now and after each change. */
    public Flux<List<Member>> members(FluxkeeperClient client) {
        return Groups.of(client).members(path.value());
    }

    @Override
    public String toString() {
        return path.value();
    }
}
