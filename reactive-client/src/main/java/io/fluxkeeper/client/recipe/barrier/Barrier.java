package io.fluxkeeper.client.recipe.barrier;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.recipe.member.Groups;
import io.fluxkeeper.client.recipe.member.Membership;
import io.fluxkeeper.client.recipe.support.Chance;
import io.fluxkeeper.client.recipe.support.Directories;
import io.fluxkeeper.client.recipe.support.Outlasting;
import io.fluxkeeper.core.znode.ZnodePath;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Lets nobody pass until so many are there at the same time; then all pass, and so does whoever comes later. Known by its path;
 * deleting that makes it new.
 */
public final class Barrier {
    private final ZnodePath path;
    private final int parties;

    private Barrier(ZnodePath path, int parties) {
        this.path = path;
        this.parties = parties;
    }

    /**
     * The barrier of that path.
     *
     * @param parties 1 or more, the same for all who use it
     */
    public static Barrier of(String path, int parties) {
        if (parties < 1) {
            throw new IllegalArgumentException("parties are 1 or more, not " + parties);
        }
        return new Barrier(ZnodePath.of(path), parties);
    }

    /** Arrives, and completes when it may pass. Whoever cancels, or loses its session, is not there any more. */
    public Mono<Void> pass(FluxkeeperClient client) {
        return Mono.defer(() -> {
            String waiting = path.child("waiting").value();
            String name = Long.toHexString(Chance.current().nextLong());
            return Flux.usingWhen(
                            Groups.of(client).join(waiting, name, null),
                            here -> Mono.firstWithSignal(isOpen(client), open(client, waiting)),
                            Membership::leave)
                    .then();
        });
    }

    private Mono<Void> isOpen(FluxkeeperClient client) {
        return Outlasting.observe(client, ObserveSpec.znode(path.child("open").value()))
                .ofType(TreeEvent.OfZnode.class)
                .next()
                .then();
    }

    /** Whoever sees that all are there opens it for those who look later, when some have gone on. */
    private Mono<Void> open(FluxkeeperClient client, String waiting) {
        return Groups.of(client)
                .members(waiting)
                .filter(members -> members.size() >= parties)
                .next()
                .then(Mono.defer(() -> Directories.ensure(client, path.child("open"))))
                .retryWhen(Outlasting.of("the barrier " + path))
                .then();
    }
}
