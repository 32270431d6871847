package io.fluxkeeper.core.blocking;

import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import reactor.blockhound.BlockingOperationError;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;

/** JUnit only logs a listener's failure, so all other tests would silently pass without BlockHound. */
public class FindBlockingTest {
    @Test
    void blockingOnANonBlockingThreadFails() {
        StepVerifier.create(Mono.fromRunnable(() -> LockSupport.parkNanos(1)).subscribeOn(Schedulers.parallel()))
                .verifyError(BlockingOperationError.class);
    }
}
