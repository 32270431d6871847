package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.leader.Election;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.Fence;
import io.fluxkeeper.client.recipe.lock.LeaseLostException;
import io.fluxkeeper.client.recipe.lock.LockSpec;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A process that contends continuously for every kind of lock, and writes the fencing token under each. It deliberately
 * keeps writing after it has released or lost the lock, and prints a line for each write rejected for that reason.
 * Exits cleanly when standard input closes.
 */
final class LockWorker {
    static final String LOCKS = "/recipes/locks/";
    static final String WORK = "/recipes/work/";
    static final String REFUSED = "refused";

    private static final Duration BETWEEN_WRITES = Duration.ofMillis(40);
    private static final Duration HELD = Duration.ofMillis(200);
    private static final int WRITES = 8;

    private LockWorker() {}

    /** @param args name, session timeout in milliseconds, addresses */
    public static void main(String[] args) throws Exception {
        FluxkeeperClient client = FluxkeeperClient.builder()
                .addresses(args[2])
                .sessionTimeout(Duration.ofMillis(Long.parseLong(args[1])))
                .connect()
                .block(SOON);
        Flux.merge(
                        again(() -> DistributedLock.of(
                                        LockSpec.exclusive(LOCKS + "mutex").heldBy(args[0]))
                                .using(client, fence -> work(fence, "mutex"))),
                        again(() -> DistributedLock.of(
                                        (ThreadLocalRandom.current().nextInt(3) == 0
                                                        ? LockSpec.exclusive(LOCKS + "shared")
                                                        : LockSpec.shared(LOCKS + "shared"))
                                                .heldBy(args[0]))
                                .using(client, fence -> work(fence, "shared"))),
                        again(() -> DistributedLock.of(LockSpec.permits(
                                                LOCKS + "permits",
                                                1 + ThreadLocalRandom.current().nextInt(2),
                                                3)
                                        .heldBy(args[0]))
                                .using(client, fence -> work(fence, "permits"))),
                        again(() -> DistributedLock.of(LockSpec.exclusive(LOCKS + "mutex")
                                        .and(LockSpec.shared(LOCKS + "shared"))
                                        .and(LockSpec.permits(LOCKS + "permits", 1, 3))
                                        .heldBy(args[0]))
                                .using(client, fence -> work(fence, "mutex"))),
                        again(() -> Election.of(LOCKS + "office")
                                .candidate(args[0])
                                .lead(client, term -> work(term.fence(), "office"))))
                .subscribe();
        while (System.in.read() >= 0) {
            // Wait until the parent process closes standard input.
        }
        client.close().block(SOON);
        System.exit(0);
    }

    private static Flux<Object> again(java.util.function.Supplier<Flux<?>> call) {
        return Flux.defer(() -> Flux.<Object>from(call.get()))
                .onErrorResume(failure -> Mono.delay(BETWEEN_WRITES).then(Mono.empty()))
                .repeat();
    }

    private static Mono<Long> work(Fence fence, String what) {
        byte[] number = Long.toString(fence.number()).getBytes(US_ASCII);
        Flux.interval(BETWEEN_WRITES)
                .onBackpressureDrop()
                .take(WRITES)
                .concatMap(
                        tick -> fence.run(multi -> multi.set(WORK + what, number, -1))
                                .then()
                                .doOnError(LeaseLostException.class, lost -> System.out.println(REFUSED))
                                .onErrorComplete(),
                        1)
                .subscribe(); // never cancelled
        return Mono.delay(HELD);
    }
}
