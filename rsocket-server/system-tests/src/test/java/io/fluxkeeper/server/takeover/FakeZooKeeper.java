package io.fluxkeeper.server.takeover;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/** A client port that answers {@code srvr} and {@code mntr} as a test tells it to. */
final class FakeZooKeeper implements AutoCloseable {
    static final String NOT_SERVING = "";
    static final String FROZEN = "frozen";

    /** Closes connections without an answer, as ZooKeeper does beyond {@code maxClientCnxns}. */
    static final String FULL = "full";

    final AtomicInteger asked = new AtomicInteger();
    volatile String mode;
    volatile String version = "3.9.7";
    volatile long zxid;
    volatile int connections = 2;

    /** Negative if {@code mntr} is not allowed. */
    volatile int watches;

    private final ServerSocket server;
    private final List<Socket> callers = new CopyOnWriteArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Thread acceptor = new Thread(this::accept, "fake-zookeeper");

    FakeZooKeeper(int port, String mode) throws IOException {
        this.mode = mode;
        server = new ServerSocket(port, 0, InetAddress.getByName("127.0.0.1"));
        acceptor.start();
    }

    private void accept() {
        try {
            while (true) {
                Socket caller = server.accept();
                callers.add(caller);
                threads.execute(() -> answer(caller));
            }
        } catch (IOException closed) {
            // The test has stopped this server.
        }
    }

    private void answer(Socket caller) {
        try (caller) {
            String word = new String(caller.getInputStream().readNBytes(4), US_ASCII);
            if (mode.equals(FROZEN)) {
                caller.getInputStream().readAllBytes();
            }
            caller.getOutputStream().write(answerTo(word).getBytes(US_ASCII));
            asked.addAndGet(word.equals("srvr") ? 1 : 0);
        } catch (IOException closed) {
            // The caller has left.
        }
    }

    private String answerTo(String word) {
        if (mode.equals(FULL)) {
            return "";
        }
        if (mode.equals(NOT_SERVING)) {
            return "This ZooKeeper instance is not currently serving requests\n";
        }
        if (word.equals("mntr")) {
            return watches < 0
                    ? "mntr is not executed because it is not in the whitelist.\n"
                    : "zk_watch_count\t" + watches + "\n";
        }
        return "Zookeeper version: %s-abc, built on 2024\nConnections: %d\nZxid: 0x%x\nMode: %s\n"
                .formatted(version, connections, zxid, mode);
    }

    void stop() throws IOException, InterruptedException {
        server.close();
        acceptor.join();
        for (Socket caller : callers) {
            caller.close();
        }
        threads.shutdownNow();
    }

    @Override
    public void close() {
        assertThatCode(this::stop).doesNotThrowAnyException();
    }
}
