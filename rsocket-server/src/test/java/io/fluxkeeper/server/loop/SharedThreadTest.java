package io.fluxkeeper.server.loop;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.local.LocalIoHandler;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SharedThreadTest {
    private static final int ITERATIONS = 10;

    // Confined to the event loop.
    private int iterationsSincePoll;
    private int longestRun;

    private final SingleThreadIoEventLoop loop =
            new SingleThreadIoEventLoop(null, Executors.defaultThreadFactory(), LocalIoHandler.newFactory()) {
                @Override
                protected int runIo() {
                    iterationsSincePoll = 0;
                    return super.runIo();
                }
            };
    private final SharedThread thread = new SharedThread(loop);
    private final CompletableFuture<Integer> result = new CompletableFuture<>();

    @AfterEach
    void stop() {
        loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
    }

    @Test
    void socketsArePolledBetweenTheSlowIterationsOfABacklog() {
        thread.execute(() -> iterate(ITERATIONS));

        assertThat(result).succeedsWithin(SOON).isEqualTo(1);
    }

    private void iterate(int remaining) {
        longestRun = Math.max(longestRun, ++iterationsSincePoll);
        long start = System.nanoTime();
        while (System.nanoTime() - start <= SharedThread.YIELD_INTERVAL_NANOS) {
            Thread.onSpinWait();
        }
        if (remaining > 1) {
            thread.execute(() -> iterate(remaining - 1));
        } else {
            result.complete(longestRun);
        }
    }
}
