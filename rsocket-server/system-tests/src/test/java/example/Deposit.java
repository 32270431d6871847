package example;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperConnection;
import io.fluxkeeper.client.OutcomeUnknownException;
import io.fluxkeeper.client.ZnodeHandle;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.Fence;
import io.fluxkeeper.client.recipe.lock.LeaseLostException;
import io.fluxkeeper.core.znode.CreateMode;
import java.time.Duration;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/** Adds a payment to an account exactly once. Arguments: ADDRESSES PAYMENT AMOUNT */
public final class Deposit {
    private static final DistributedLock LOCK = DistributedLock.of("/locks/account");

    private final FluxkeeperClient client;
    private final ZnodeHandle account;
    private final Mono<?> approval;

    /** @param approval stands for a slow call to another system, which is made while the lock is held */
    Deposit(FluxkeeperClient client, Mono<?> approval) {
        this.client = client;
        this.account = client.at("/account");
        this.approval = approval;
    }

    public static void main(String[] args) {
        try (FluxkeeperConnection connection =
                FluxkeeperClient.builder().addresses(args[0]).closeOnExit().open()) {
            Deposit deposit = new Deposit(connection.client(), Mono.delay(Duration.ofMillis(200)));
            Mono<Long> balance = deposit.pay(args[1], Long.parseLong(args[2]));
            System.out.println("The balance is " + balance.block());
        }
    }

    /** Emits the balance after the payment. */
    Mono<Long> pay(String payment, long amount) {
        Mono<Long> underLock = LOCK.withLock(client, fence -> book(fence, payment, amount));
        return account.create(0L, spec -> spec.orGet())
                .then(underLock)
                .retryWhen(Retry.backoff(5, Duration.ofMillis(100)).filter(Deposit::wasInterrupted));
    }

    private Mono<Long> book(Fence fence, String payment, long amount) {
        ZnodeHandle receipt = account.child(payment);
        Mono<Long> balance = account.value(Long.class);
        Mono<Long> add = balance.delayUntil(before -> approval)
                .map(before -> before + amount)
                // The service applies this transaction only if we still hold the lock.
                .delayUntil(after -> fence.run(multi ->
                        multi.set("/account", after).create(receipt.path().value(), amount, CreateMode.PERSISTENT)));
        // A receipt shows that an earlier attempt succeeded, even if its reply never arrived.
        return receipt.stat().hasElement().flatMap(booked -> booked ? balance : add);
    }

    private static boolean wasInterrupted(Throwable failure) {
        return failure instanceof LeaseLostException || failure instanceof OutcomeUnknownException;
    }
}
