package io.fluxkeeper.client.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The tests control when the event loop runs its tasks and when the probe samples it. */
class LoopProbeIT {

    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final CompletableFuture<Void> end = new CompletableFuture<>();

    @AfterEach
    void endThread() {
        end.complete(null);
    }

    private Void waitForTheEnd() {
        return end.join();
    }

    private static Thread started(Callable<?> work) {
        Thread thread = new Thread(new FutureTask<>(work), "loop");
        thread.start();
        return thread;
    }

    private LoopProbe ofAWaitingThread() {
        Thread thread = started(this::waitForTheEnd);
        await().until(() -> thread.getState() == Thread.State.WAITING);
        return new LoopProbe(tasks::add, thread);
    }

    /** Takes one extra sample, because the first only submits the probe's task to the loop. */
    private static List<String> placesAfter(int looks, LoopProbe probe) {
        return Stream.generate(probe::sample)
                .limit(1L + looks)
                .filter(Objects::nonNull)
                .map(found -> found.place().getMethodName())
                .toList();
    }

    @Test
    void blockingCallSiteIsReportedAndThenRateLimited() {
        LoopProbe probe = ofAWaitingThread();
        assertThat(placesAfter(LoopProbe.WAITING_SAMPLES, probe)).containsExactly("waitForTheEnd");
        tasks.remove().run();
        assertThat(placesAfter(LoopProbe.QUIET_SAMPLES, probe)).isEmpty();
        tasks.remove().run();
        assertThat(placesAfter(LoopProbe.WAITING_SAMPLES, probe)).containsExactly("waitForTheEnd");
    }

    @Test
    void shortWaitsDoNotAddUp() {
        LoopProbe probe = ofAWaitingThread();
        for (int i = 0; i < LoopProbe.BUSY_SAMPLES; i++) {
            assertThat(placesAfter(LoopProbe.WAITING_SAMPLES - 1, probe)).isEmpty();
            tasks.remove().run();
        }
    }

    @Test
    void aBlockingSocketCountsAsWaiting() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Thread thread = started(socket::accept);
            await().until(() -> placesAfter(LoopProbe.WAITING_SAMPLES, new LoopProbe(tasks::add, thread))
                            .size()
                    == 1);
        }
    }
}
