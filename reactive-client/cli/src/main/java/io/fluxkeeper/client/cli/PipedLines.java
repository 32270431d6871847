package io.fluxkeeper.client.cli;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.SynchronousQueue;
import org.jspecify.annotations.Nullable;

/** Reads lines on a separate thread, because a blocking read cannot be interrupted. At most one line is read ahead. */
final class PipedLines {
    /** Some Windows editors write a byte order mark at the start of a file. */
    private static final String BYTE_ORDER_MARK = "\uFEFF";

    private final BufferedReader input;

    /**
     * Hands each result of the reader thread to the caller: a line, an empty value at end of input, or a read error.
     */
    private final SynchronousQueue<CompletableFuture<Optional<String>>> handOver = new SynchronousQueue<>();

    private boolean ended;

    /** Whether the next line is the first line of the input. Only the reader thread uses this field. */
    private boolean first = true;

    PipedLines(InputStream in) {
        input = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8));
        Thread reader = new Thread(this::readAll, "fluxkeeper-input");
        reader.setDaemon(true);
        reader.start();
    }

    /** @return the next line, or null at end of input */
    @Nullable String next() throws IOException, InterruptedException {
        if (ended) {
            return null;
        }
        try {
            Optional<String> line = handOver.take().get();
            ended = line.isEmpty();
            return line.orElse(null);
        } catch (ExecutionException failure) {
            ended = true;
            throw new IOException(String.valueOf(failure.getCause()), failure);
        }
    }

    private void readAll() {
        try {
            CompletableFuture<Optional<String>> line = read();
            handOver.put(line);
            while (!line.isCompletedExceptionally() && line.join().isPresent()) {
                line = read();
                handOver.put(line);
            }
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
        }
    }

    private CompletableFuture<Optional<String>> read() {
        try {
            String line = input.readLine();
            boolean marked = first && line != null && line.startsWith(BYTE_ORDER_MARK);
            first = false;
            return CompletableFuture.completedFuture(Optional.ofNullable(marked ? line.substring(1) : line));
        } catch (IOException failure) {
            return CompletableFuture.failedFuture(failure);
        }
    }
}
