package io.fluxkeeper.client.recipe.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.MultiBuilder;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.NotEmptyException;
import io.fluxkeeper.client.recipe.support.Directories;
import io.fluxkeeper.client.recipe.support.RetryPolicy;
import io.fluxkeeper.client.recipe.support.WorkScope;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * A queue element claimed by one consumer.
 *
 * @param session the client, bound to the session that owns the claim
 * @param created the czxid of the element's znode
 */
record Claim(
        QueueLayout layout,
        String name,
        FluxkeeperClient session,
        SessionId id,
        WorkScope scope,
        Zxid created,
        byte @Nullable [] data) {
    private static final Duration PAUSE_MIN = Duration.ofSeconds(1);
    private static final Duration PAUSE_MAX = Duration.ofMinutes(1);
    private static final int REASON_CHARACTERS_MAX = 1_000;

    private ZnodePath element() {
        return layout.ready().child(name);
    }

    private MultiBuilder deleteClaimAndElement() {
        return session.multi()
                .delete(layout.claims().child(name).value(), -1)
                .delete(element().value(), -1);
    }

    /** Removes the element together with the claim. */
    Mono<Void> done() {
        return deleteClaimAndElement()
                .run()
                .then()
                .onErrorResume(NoNodeException.class, gone -> removeUnclaimed())
                .retryWhen(RetryPolicy.of(this)
                        .modifyErrorFilter(passes -> passes.and(failure -> !(failure instanceof NotEmptyException))));
    }

    /**
     * Removes the element after the combined delete failed with NO_NODE. Either an earlier attempt removed both znodes
     * and its response was lost, or someone deleted the claim manually.
     */
    private Mono<Void> removeUnclaimed() {
        return session.raw()
                .exists(element().value())
                .filter(stat -> stat.czxid().equals(created))
                .flatMap(ours -> session.raw().delete(element().value()))
                .then()
                .onErrorComplete(NoNodeException.class);
    }

    /**
     * Handles a failed attempt. If the element has attempts left, schedules a retry with exponential backoff. Otherwise
     * moves the element to {@code failed}, the dead-letter directory.
     */
    Mono<Void> failed(Throwable why, int attemptsMax) {
        String next = QueueLayout.nameAfterFailure(name, created);
        int failures = QueueLayout.failures(next);
        return Mono.defer(() -> failures < attemptsMax ? scheduleRetry(next, pause(failures)) : deadLetter(next, why))
                .onErrorComplete(NoNodeException.class) // already moved by an earlier attempt, or deleted manually
                .retryWhen(RetryPolicy.of(this));
    }

    private Mono<Void> scheduleRetry(String next, Duration pause) {
        String targetPath = layout.delayedPath(QueueLayout.nowMillis() + pause.toMillis(), next)
                .value();
        return deleteClaimAndElement()
                .create(targetPath, data, CreateMode.PERSISTENT)
                .run()
                .then();
    }

    private static Duration pause(int failures) {
        Duration pause = PAUSE_MIN.multipliedBy(1L << Math.min(failures - 1, 10));
        return pause.compareTo(PAUSE_MAX) > 0 ? PAUSE_MAX : pause;
    }

    private Mono<Void> deadLetter(String next, Throwable why) {
        ZnodePath targetPath = layout.failed().child(next);
        String reason = why.toString();
        String truncatedReason =
                reason.length() <= REASON_CHARACTERS_MAX ? reason : reason.substring(0, REASON_CHARACTERS_MAX);
        return Directories.ensure(session, layout.failed())
                .then(Mono.defer(() -> deleteClaimAndElement()
                        .create(targetPath.value(), data, CreateMode.PERSISTENT)
                        .create(
                                QueueLayout.reason(targetPath).value(),
                                truncatedReason.getBytes(UTF_8),
                                CreateMode.PERSISTENT)
                        .run()))
                .then();
    }

    @Override
    public String toString() {
        return "the element " + element();
    }
}
