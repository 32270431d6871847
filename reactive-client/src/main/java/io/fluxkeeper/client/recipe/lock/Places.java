package io.fluxkeeper.client.recipe.lock;

import io.fluxkeeper.client.ClientClosedException;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.OutcomeUnknownException;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.RetryableException;
import io.fluxkeeper.client.SessionExpiredException;
import io.fluxkeeper.client.recipe.support.Chance;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/**
 * What one call has taken, all by one transaction.
 *
 * @param session the client, in the session that the znodes go with
 * @param data of each znode
 * @param taken the transaction
 */
record Places(FluxkeeperClient session, List<Place> all, byte[] data, Zxid taken) {
    private static final Duration RETRY_MIN = Duration.ofMillis(50);
    private static final Duration RETRY_MAX = Duration.ofSeconds(5);

    List<ZnodePath> paths() {
        return all.stream()
                .flatMap(place -> place.tickets().stream().map(place::pathOf))
                .toList();
    }

    /** To be called with permits in hand: the next one in that line now waits for those that come back. */
    void tellThoseBehind() {
        for (Place place : all) {
            if (place.part().kind() == Ticket.Kind.PERMIT) {
                session.set(place.pathOf(place.last()).value(), data)
                        .retryWhen(untilItIsTaken())
                        .subscribe(told -> {}, gone -> {}); // and so are those who would have to know
            }
        }
    }

    /**
     * Deletes the znodes. Completes when they are certainly gone, or certainly going: with their session, or by a write that
     * is sent as long as that lives.
     */
    Mono<Void> leave() {
        List<Operation> deletions = Stream.concat(
                        paths().stream(), all.stream().flatMap(place -> place.twins().stream()))
                .map(Places::deletion)
                .toList();
        return session.multi(deletions)
                .then()
                .onErrorResume(RefusedException.class, oneIsGone -> leaveOneByOne(deletions))
                .retryWhen(untilItIsTaken())
                .onErrorComplete(Places::goesWithItsSession);
    }

    private static Retry untilItIsTaken() {
        return Chance.backoff(Long.MAX_VALUE, RETRY_MIN)
                .maxBackoff(RETRY_MAX)
                .filter(RetryableException.class::isInstance);
    }

    private Mono<Void> leaveOneByOne(List<Operation> deletions) {
        return Flux.fromIterable(deletions)
                .concatMap(each -> session.multi(List.of(each)).onErrorComplete(RefusedException.class))
                .then();
    }

    private static Operation deletion(ZnodePath path) {
        return new Operation.Delete(path, Operation.ANY_VERSION);
    }

    private static boolean goesWithItsSession(Throwable failure) {
        return failure instanceof SessionExpiredException
                || failure instanceof ClientClosedException
                || failure instanceof OutcomeUnknownException;
    }
}
