package io.fluxkeeper.client;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.LockSpec;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.test.StepVerifier;

/** Tests a lock with a timeout while the service does not open the client's session. */
class LockWithoutSessionIT {
    @ParameterizedTest
    @ValueSource(ints = {0, 100})
    void theWaitEndsAndDoesNotBlameAnotherHolder(int millis) {
        try (ClientFixture fixture = new ClientFixture(1)) {
            FluxkeeperClient client =
                    fixture.builder().sessionTimeout(Duration.ofSeconds(1)).start();
            DistributedLock lock = DistributedLock.of(LockSpec.exclusive("/a").waitAtMost(Duration.ofMillis(millis)));

            StepVerifier.create(lock.acquire(client))
                    .expectErrorSatisfies(failure -> assertThat(failure)
                            .isInstanceOf(TimeoutException.class)
                            .hasMessageContaining("the service has not responded"))
                    .verify(SOON);
        }
    }
}
