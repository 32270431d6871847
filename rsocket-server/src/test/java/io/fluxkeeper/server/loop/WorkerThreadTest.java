package io.fluxkeeper.server.loop;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class WorkerThreadTest {
    /** The race window is only a few instructions wide. */
    private static final int TRIES = 1_000;

    @Test
    void threadStoppedBetweenIterationsTerminates() throws InterruptedException {
        List<Throwable> failures = new CopyOnWriteArrayList<>();
        for (int i = 0; i < TRIES; i++) {
            CountDownLatch busy = new CountDownLatch(1);
            AtomicBoolean done = new AtomicBoolean();
            WorkerThread thread = new WorkerThread(
                    "stopped",
                    () -> {
                        busy.countDown();
                        return done.get() ? WorkerThread.UNTIL_WOKEN : 0;
                    },
                    (part, cause) -> failures.add(cause));
            thread.start();
            busy.await();

            done.set(true);
            thread.stop();

            assertThat(thread.ended()).succeedsWithin(SOON);
        }
        assertThat(failures).isEmpty();
    }
}
