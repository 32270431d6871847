package io.fluxkeeper.samples.benchmark;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;

/** TCP proxies on the loopback interface that delay all data by a fixed time in each direction. */
final class DelayProxies implements AutoCloseable {
    private static final int CHUNK_BYTES = 16 << 10;
    private static final int CHUNKS_IN_FLIGHT_MAX = 1_024;
    private static final int BACKLOG = 64;

    /** How long a connection waits for its server to listen. A proxy cannot pass a refusal on, since it has accepted. */
    private static final Duration LISTEN_WAIT = Duration.ofSeconds(3);

    private static final long REDIAL_MILLIS = 50;

    /** @param bytes empty at the end of the stream */
    private record Chunk(long dueNanos, byte[] bytes) {}

    private interface Task {
        void run() throws IOException, InterruptedException;
    }

    private final long delayNanos;
    private final List<ServerSocket> listeners = new CopyOnWriteArrayList<>();

    DelayProxies(Duration oneWay) {
        this.delayNanos = oneWay.toNanos();
    }

    /** Starts a proxy to the port, and returns the proxy's port. */
    int to(int port) {
        try {
            ServerSocket listener = new ServerSocket(0, BACKLOG, InetAddress.getLoopbackAddress());
            listeners.add(listener);
            start(() -> {
                while (!listener.isClosed()) {
                    Socket near = listener.accept();
                    start(() -> connect(near, port));
                }
            });
            return listener.getLocalPort();
        } catch (IOException noPort) {
            throw new UncheckedIOException(noPort);
        }
    }

    private void connect(Socket near, int port) throws IOException, InterruptedException {
        try (near;
                Socket far = dial(port)) {
            Thread back = start(() -> forward(far, near));
            forward(near, far);
            back.join();
        }
    }

    private static Socket dial(int port) throws IOException, InterruptedException {
        long end = System.nanoTime() + LISTEN_WAIT.toNanos();
        while (true) {
            try {
                return new Socket(InetAddress.getLoopbackAddress(), port);
            } catch (IOException refused) {
                if (System.nanoTime() - end > 0) {
                    throw refused;
                }
                Thread.sleep(REDIAL_MILLIS);
            }
        }
    }

    /** Copies one direction until it ends, and then closes the receiving socket, which ends the other direction. */
    private void forward(Socket from, Socket to) throws IOException, InterruptedException {
        BlockingQueue<Chunk> inFlight = new ArrayBlockingQueue<>(CHUNKS_IN_FLIGHT_MAX);
        Thread reader = start(() -> read(from, inFlight));
        try (to) {
            to.setTcpNoDelay(true);
            for (Chunk chunk = inFlight.take(); chunk.bytes.length > 0; chunk = inFlight.take()) {
                OpenLoop.parkUntil(chunk.dueNanos);
                to.getOutputStream().write(chunk.bytes);
            }
        } finally {
            reader.interrupt();
        }
    }

    private void read(Socket from, BlockingQueue<Chunk> inFlight) throws IOException, InterruptedException {
        byte[] buffer = new byte[CHUNK_BYTES];
        try {
            InputStream in = from.getInputStream();
            for (int length = in.read(buffer); length > 0; length = in.read(buffer)) {
                inFlight.put(new Chunk(System.nanoTime() + delayNanos, Arrays.copyOf(buffer, length)));
            }
        } finally {
            inFlight.put(new Chunk(0, new byte[0]));
        }
    }

    private static Thread start(Task task) {
        Thread thread = new Thread(
                () -> {
                    try {
                        task.run();
                    } catch (IOException | InterruptedException ended) {
                        // A closed socket is how every task ends. The two ends see the close, and report it.
                    }
                },
                "delay-proxy");
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    /** Stops accepting. An open connection ends with the processes at its ends. */
    @Override
    public void close() throws IOException {
        for (ServerSocket listener : listeners) {
            listener.close();
        }
    }
}
