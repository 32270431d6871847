package io.fluxkeeper.samples.benchmark;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/**
 * The latency that this machine's disk and network impose on one replicated write.
 *
 * @param fsyncMillis median time to write a small record into a preallocated file and flush it
 * @param roundTripMillis median time of a TCP round trip between two threads on the loopback interface
 */
record LatencyFloor(double fsyncMillis, double roundTripMillis) {
    private static final int SAMPLES = 500;
    private static final int RECORD_BYTES = 128;
    private static final int ECHO_MILLIS_MAX = 10_000;

    /**
     * Measures this machine's fsync and loopback latencies.
     *
     * @param directory a directory on the disk that the servers use
     */
    static LatencyFloor measure(Path directory) throws IOException {
        return new LatencyFloor(fsync(directory.resolve("fsync")), roundTrip());
    }

    /**
     * Returns the minimum latency of a replicated write: one fsync, one round trip between client and leader, and one
     * between leader and follower.
     */
    double writeMillis() {
        return fsyncMillis + 2 * roundTripMillis;
    }

    private static double fsync(Path path) throws IOException {
        Files.write(path, new byte[SAMPLES * RECORD_BYTES]);
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.WRITE)) {
            file.force(true);
            return medianMillis(() -> {
                file.write(ByteBuffer.allocate(RECORD_BYTES));
                file.force(false);
            });
        }
    }

    private static double roundTrip() throws IOException {
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Socket client = new Socket(listener.getInetAddress(), listener.getLocalPort());
                Socket server = listener.accept()) {
            client.setTcpNoDelay(true);
            client.setSoTimeout(ECHO_MILLIS_MAX);
            server.setTcpNoDelay(true);
            new Thread(() -> echo(server), "echo").start();
            byte[] record = new byte[RECORD_BYTES];
            return medianMillis(() -> {
                client.getOutputStream().write(record);
                client.getInputStream().readNBytes(record, 0, record.length);
            });
        }
    }

    private static void echo(Socket socket) {
        try {
            socket.getInputStream().transferTo(socket.getOutputStream());
        } catch (IOException closed) {
            // The measurement ends by closing the socket.
        }
    }

    private static double medianMillis(Step step) throws IOException {
        List<Double> millis = new ArrayList<>();
        for (int i = 0; i < SAMPLES; i++) {
            long start = System.nanoTime();
            step.run();
            millis.add((System.nanoTime() - start) / 1e6);
        }
        return Statistics.median(millis);
    }

    private interface Step {
        void run() throws IOException;
    }
}
