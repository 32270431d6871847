package io.fluxkeeper.client.recipe.barrier;

import io.fluxkeeper.client.ClientClosedException;
import io.fluxkeeper.client.ClientInternals;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.SessionExpiredException;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.recipe.member.Group;
import io.fluxkeeper.client.recipe.member.Membership;
import io.fluxkeeper.client.recipe.support.Directories;
import io.fluxkeeper.client.recipe.support.RetryPolicy;
import io.fluxkeeper.client.support.RandomSource;
import io.fluxkeeper.core.znode.ZnodePath;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A distributed barrier. It opens once the given number of parties are waiting at the same time, and then stays open
 * for later arrivals. Identified by its path; deleting the path resets it.
 */
public final class Barrier {
    private final ZnodePath path;
    private final int parties;

    private Barrier(ZnodePath path, int parties) {
        this.path = path;
        this.parties = parties;
    }

    /**
     * Returns the barrier at the path.
     *
     * @param parties at least 1; all users of the barrier must pass the same value
     */
    public static Barrier of(String path, int parties) {
        if (parties < 1) {
            throw new IllegalArgumentException("a barrier's number of parties must be 1 or more, not " + parties);
        }
        return new Barrier(ZnodePath.of(path), parties);
    }

    /**
     * Arrives at the barrier and completes when it is open. A party that cancels or loses its session counts until the
     * ensemble has deleted its znode.
     */
    public Mono<Void> pass(FluxkeeperClient client) {
        return Mono.defer(() -> {
            String waiting = path.child("waiting").value();
            String name = Long.toHexString(RandomSource.current().nextLong());
            return Flux.usingWhen(
                            Group.of(waiting).join(client, name, null),
                            here -> Mono.firstWithSignal(isOpen(client), open(client, waiting), failureOf(here)),
                            Membership::leave)
                    .then();
        });
    }

    /** Fails if the party cannot register again. The other waits report the end of the client. */
    private static Mono<Void> failureOf(Membership party) {
        return party.over().onErrorComplete(SessionExpiredException.class).then(Mono.never());
    }

    private Mono<Void> isOpen(FluxkeeperClient client) {
        return RetryPolicy.observe(client, ObserveSpec.znode(path.child("open").value()))
                .ofType(TreeEvent.OfZnode.class)
                .next()
                .switchIfEmpty(Mono.error(ClientClosedException::new))
                .then();
    }

    /**
     * Waits until enough parties are present, then creates the {@code open} znode. Without that znode, a slow party
     * could wait forever, because the others may leave before it has seen them all.
     */
    private Mono<Void> open(FluxkeeperClient client, String waiting) {
        return RetryPolicy.acrossSessions(
                client,
                "opening the barrier " + path,
                (session, id) -> Group.of(waiting)
                        .members(session)
                        .filter(members -> members.size() >= parties)
                        .next()
                        .then(Mono.defer(
                                () -> Directories.ensure(ClientInternals.forRecipe(session, path), path.child("open"))))
                        .then());
    }
}
