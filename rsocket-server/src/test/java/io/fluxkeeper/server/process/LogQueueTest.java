package io.fluxkeeper.server.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogQueueTest {
    private final List<Long> reports = new CopyOnWriteArrayList<>();
    private final LogQueue queue = LogQueue.start("a test", reports::add);
    private final CompletableFuture<Void> unblocked = new CompletableFuture<>();

    @AfterEach
    void close() {
        unblocked.complete(null);
        queue.close();
    }

    @ParameterizedTest
    @CsvSource({"1, 10000", "524288, 4"})
    void aBlockedQueueKeepsItsNewestLinesAndReportsTheOthersOnce(int lineBytes, int kept) {
        List<Integer> written = new CopyOnWriteArrayList<>();
        block();

        IntStream.range(0, kept + 7).forEach(line -> queue.add(() -> written.add(line), lineBytes));

        assertThat(queue.flush(System.nanoTime() + 1_000_000)).isFalse();
        assertThat(reports).isEmpty();
        unblocked.complete(null);
        flush();
        assertThat(written).isEqualTo(IntStream.range(7, kept + 7).boxed().toList());
        assertThat(reports).containsExactly(7L);
    }

    @Test
    void failedWritesAreReportedOnlyAfterOneHasSucceeded() {
        for (int i = 0; i < 3; i++) {
            queue.add(
                    () -> {
                        throw new IOException("No space left on device");
                    },
                    1);
        }
        flush();
        assertThat(reports).isEmpty();

        queue.add(() -> {}, 1);
        flush();
        assertThat(reports).containsExactly(3L);
    }

    @Test
    void aStreamDropsOnlyWholeLines() {
        ByteArrayOutputStream destination = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(new QueuedOutputStream(queue, destination), false, UTF_8);
        block();

        stream.print("dropped");
        stream.print(" whole\nkept");
        stream.print("\n".repeat(LogQueue.LINES_MAX));

        unblocked.complete(null);
        flush();
        assertThat(destination.toString(UTF_8)).isEqualTo("kept" + "\n".repeat(LogQueue.LINES_MAX));
        assertThat(reports).containsExactly(1L);
    }

    @Test
    void aStreamHoldsBackOnlyAPartOfAnEndlessLine() {
        ByteArrayOutputStream destination = new ByteArrayOutputStream();
        QueuedOutputStream stream = new QueuedOutputStream(queue, destination);

        stream.write(new byte[QueuedOutputStream.PART_BYTES_MAX + 5], 0, QueuedOutputStream.PART_BYTES_MAX + 5);
        flush();
        assertThat(destination.size()).isEqualTo(QueuedOutputStream.PART_BYTES_MAX);

        stream.flush();
        flush();
        assertThat(destination.size()).isEqualTo(QueuedOutputStream.PART_BYTES_MAX + 5);
    }

    private void block() {
        CompletableFuture<Void> blocked = new CompletableFuture<>();
        queue.add(
                () -> {
                    blocked.complete(null);
                    unblocked.join();
                },
                1);
        blocked.join();
    }

    private void flush() {
        assertThat(queue.flush(System.nanoTime() + TimeUnit.MINUTES.toNanos(1))).isTrue();
    }
}
