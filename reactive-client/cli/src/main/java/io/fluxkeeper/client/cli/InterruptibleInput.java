package io.fluxkeeper.client.cli;

import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Reads a stream on a separate thread, because a blocking read cannot be interrupted. */
final class InterruptibleInput {
    private InterruptibleInput() {}

    /**
     * Returns the whole stream, or the first {@code bytesMax + 1} bytes if it is longer. Prints a notice if the input
     * is slow to arrive.
     *
     * @throws IOException if the stream cannot be read
     */
    static byte[] bytes(InputStream in, int bytesMax, Console console) throws IOException, InterruptedException {
        CompletableFuture<byte[]> all = new CompletableFuture<>();
        Thread reader = new Thread(() -> read(in, bytesMax + 1, all), "fluxkeeper-input");
        reader.setDaemon(true);
        reader.start();
        try {
            return all.get(console.noticeDelay().toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException nothingYet) {
            console.printError("reading the data from standard input (press Ctrl-D to end the input)");
        } catch (ExecutionException error) {
            throw failure(error);
        }
        try {
            return all.get();
        } catch (ExecutionException error) {
            throw failure(error);
        }
    }

    private static void read(InputStream in, int length, CompletableFuture<byte[]> all) {
        try {
            all.complete(in.readNBytes(length));
        } catch (IOException | OutOfMemoryError error) {
            all.completeExceptionally(error);
        }
    }

    private static IOException failure(ExecutionException error) {
        return error.getCause() instanceof IOException known ? known : new IOException(error.getCause());
    }
}
