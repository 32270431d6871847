package io.fluxkeeper.testing.simulated;

import static io.fluxkeeper.testing.simulated.Jobs.simulate;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.recipe.leader.Term;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.Lease;
import io.fluxkeeper.client.recipe.lock.LeaseLostException;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** An application can test a leader's work without an election. */
class TestTermTest {
    @Test
    void aTermWithANumberNeedsNoClient() {
        Term term = Term.of(7);

        assertThat(term.fence().number()).isEqualTo(7);
        assertThat(term.resign().toFuture()).isCompleted();
        assertThat(term.fence().run(multi -> multi.set("/", "x")).toFuture()).isCompletedExceptionally();
        assertThatThrownBy(() -> Term.of(-1)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aTermWithTheFenceOfALockWritesWhileThatLockIsHeld() {
        simulate((ensemble, client) -> {
            Lease lease = ensemble.await(DistributedLock.of("/lock").acquire(client));
            Mono<?> write = Term.of(lease.fence()).fence().run(multi -> multi.set("/", "x"));

            ensemble.await(write.then(lease.release()));

            assertThatThrownBy(() -> ensemble.await(write)).isInstanceOf(LeaseLostException.class);
        });
    }
}
