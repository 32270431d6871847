package io.fluxkeeper.spring;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.recipe.Work;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.LockReentryException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Tests the client's use of Reactor's internals on Spring Boot's version of Reactor, which is older than the client's own. */
class ReactorVersionTest {
    @RegisterExtension
    static final Stage stage = new Stage();

    private static final DistributedLock LOCK = DistributedLock.of("/lock");

    private static <T> Mono<T> crash(Object input) {
        throw new ExceptionInInitializerError("broken");
    }

    @Test
    void aFatalErrorFailsTheWork() {
        CompletableFuture<Long> future = new CompletableFuture<>();
        Mono<Long> later = Mono.delay(Duration.ofMillis(1));
        Flux<Integer> otherLibrary = Flux.create(sink -> new Thread(() -> sink.next(1)).start());

        for (Publisher<?> work : List.<Publisher<?>>of(
                later.flatMap(ReactorVersionTest::crash),
                otherLibrary.map(ReactorVersionTest::crash),
                Mono.fromFuture(future).flatMap(ReactorVersionTest::crash).and(later.map(future::complete)))) {
            assertThatThrownBy(() -> LOCK.using(stage.client, fence -> work).blockLast(SOON))
                    .hasCauseInstanceOf(ExceptionInInitializerError.class);
        }
    }

    @Test
    void blockingWorkThatAsksForItsOwnLockIsRecognized() {
        Mono<?> nested = Work.blocking(() -> LOCK.acquire(stage.client).block());

        assertThat(LOCK.using(stage.client, fence -> nested).then().toFuture())
                .failsWithin(SOON)
                .withThrowableThat()
                .withCauseInstanceOf(LockReentryException.class);
    }
}
