package io.fluxkeeper.samples.benchmark;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs thousands of ZooKeeper clients on one thread, where the official client would need two threads each. As in the
 * official client, a disconnected client tries the next server immediately, then waits up to a second before each
 * further attempt.
 */
final class Herd implements AutoCloseable {
    /** The maximum number of clients. Each needs one of the ephemeral ports of a single IP address. */
    static final int CLIENTS_MAX = 25_000;

    /** The maximum number of clients that open their sessions at the same time. Reconnects are not limited. */
    private static final int OPENING_MAX = 500;

    private static final long RETRY_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);
    private static final long SELECT_MILLIS = 5;

    private record Retry(long atNanos, HerdClient client) {}

    private final List<InetSocketAddress> servers = new ArrayList<>();
    private final Selector selector = Selector.open();
    private final Deque<HerdClient> unopened = new ArrayDeque<>();
    private final PriorityQueue<Retry> retries = new PriorityQueue<>(Comparator.comparingLong(Retry::atNanos));
    private final int count;
    private final int home;
    private final Thread thread = new Thread(this::run, "herd");

    // Guarded by this.
    private final List<Long> served = new ArrayList<>();
    private @Nullable String failure;
    private int tries;

    private volatile int lostServer = -1;
    private volatile boolean closed;

    /** @param home the index of the server on which all clients open their sessions */
    Herd(List<String> addresses, int home, int count) throws IOException {
        for (String address : addresses) {
            String[] parts = address.split(":");
            servers.add(new InetSocketAddress(parts[0], Integer.parseInt(parts[1])));
        }
        this.home = home;
        this.count = count;
        for (int i = 0; i < count; i++) {
            unopened.add(new HerdClient(i));
        }
        thread.setDaemon(true);
        thread.start();
    }

    /**
     * Waits until every client has received a response, and returns the arrival times in order.
     *
     * @throws IOException if a client fails or the wait times out
     */
    synchronized List<Long> awaitAll(Duration atMost) throws IOException, InterruptedException {
        long end = System.nanoTime() + atMost.toNanos();
        while (served.size() < count && failure == null) {
            long millis = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
            if (millis <= 0) {
                throw new IOException(
                        served.size() + " of " + count + " clients were served within " + atMost.toSeconds() + " s");
            }
            wait(millis);
        }
        if (failure != null) {
            throw new IOException(failure);
        }
        List<Long> all = new ArrayList<>(served);
        Collections.sort(all);
        return all;
    }

    /**
     * Records which server is about to be killed, and resets the response times and the count of connection attempts.
     */
    synchronized void leave(int server) {
        served.clear();
        tries = 0;
        lostServer = server;
    }

    synchronized int tries() {
        return tries;
    }

    private void run() {
        try {
            for (int i = 0; i < OPENING_MAX; i++) {
                openNext();
            }
            while (!closed) {
                selector.select(SELECT_MILLIS);
                for (SelectionKey key : selector.selectedKeys()) {
                    ready((HerdClient) key.attachment(), key);
                }
                selector.selectedKeys().clear();
                long now = System.nanoTime();
                for (Retry next = retries.peek(); next != null && next.atNanos <= now; next = retries.peek()) {
                    retries.remove();
                    connect(next.client);
                }
            }
        } catch (IOException | RuntimeException broken) {
            fail("the client event loop failed: " + broken);
        }
    }

    private void openNext() throws IOException {
        HerdClient next = unopened.poll();
        if (next != null) {
            connect(next);
        }
    }

    private void ready(HerdClient client, SelectionKey key) throws IOException {
        boolean answered;
        try {
            answered = client.ready(key);
        } catch (HerdClient.SessionLostException lost) {
            fail(lost.getMessage());
            return;
        } catch (IOException disconnected) {
            boolean first = client.disconnected();
            long wait = first ? 0 : ThreadLocalRandom.current().nextLong(RETRY_NANOS_MAX);
            retries.add(new Retry(System.nanoTime() + wait, client));
            return;
        }
        if (answered) {
            synchronized (this) {
                served.add(System.nanoTime());
                notifyAll();
            }
            openNext();
        }
    }

    private void connect(HerdClient client) throws IOException {
        synchronized (this) {
            tries++;
        }
        int lost = lostServer;
        int next = lost < 0 ? home : (client.number() + client.tries()) % servers.size();
        client.connect(selector, servers.get(next == lost ? (next + 1) % servers.size() : next));
    }

    private synchronized void fail(@Nullable String why) {
        failure = why;
        notifyAll();
    }

    @Override
    public void close() throws IOException, InterruptedException {
        closed = true;
        thread.join();
        for (SelectionKey key : selector.keys()) {
            key.channel().close();
        }
        selector.close();
    }
}
