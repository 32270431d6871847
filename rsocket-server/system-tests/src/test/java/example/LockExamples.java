package example;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.LockBusyException;
import io.fluxkeeper.client.recipe.lock.LockSpec;
import java.time.Duration;
import reactor.core.publisher.Mono;

/** Work that needs a lock. */
public final class LockExamples {
    private LockExamples() {}

    /** Adds to a balance; only one process does so at a time. */
    public static Mono<Void> deposit(FluxkeeperClient client, int amount) {
        return DistributedLock.of("/locks/account-7")
                .withLock(
                        client,
                        fence -> client.at("/accounts/7")
                                .value(Integer.class)
                                .flatMap(balance -> fence.run(multi -> multi.set("/accounts/7", balance + amount))))
                .then();
    }

    /** Runs a report on at most three machines at a time; gives up after five seconds. */
    public static Mono<String> report(FluxkeeperClient client, Mono<String> report) {
        LockSpec spec = LockSpec.shared("/locks/ledger")
                .and(LockSpec.permits("/locks/reports", 1, 3))
                .waitAtMost(Duration.ofSeconds(5));
        return DistributedLock.of(spec)
                .withLock(client, fence -> report)
                .onErrorReturn(LockBusyException.class, "busy, try again later");
    }
}
