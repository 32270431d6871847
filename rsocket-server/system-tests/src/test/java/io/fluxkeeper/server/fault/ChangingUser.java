package io.fluxkeeper.server.fault;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A client under load that can be told to connect in another way. On a thread of its own, it sets its own znode again and
 * again, expecting the version that its last write made: a write lost or applied twice is refused, and seen.
 */
abstract class ChangingUser implements AutoCloseable {
    private static final long PATIENCE_SECONDS = 60;

    /** Between writes: the peers need the processor for their handshakes. */
    private static final long PAUSE_NANOS = 20_000_000;

    /** @param own its certificate and key, in one file */
    record TlsFilesOfUser(Path ca, Path own) {}

    final String path;
    private final Thread thread;

    // Written by the thread, or by the test, and read by the other.
    private volatile int written;
    private volatile @Nullable Throwable failure;
    private volatile boolean stopped;
    private volatile @Nullable TlsFilesOfUser wanted;
    private volatile @Nullable TlsFilesOfUser used;

    ChangingUser(String name) {
        path = "/load/" + name;
        thread = new Thread(this::work, "user-" + name);
    }

    /** @param tls null for a plain connection */
    abstract void connect(@Nullable TlsFilesOfUser tls) throws Exception;

    abstract void create() throws Exception;

    /** Sets the znode, from that version on. @return the version that it has then */
    abstract int write(int version) throws Exception;

    abstract void disconnect() throws Exception;

    void start() {
        thread.start();
    }

    private void work() {
        try {
            connect(null);
            create();
            while (!stopped) {
                TlsFilesOfUser now = wanted;
                if (!Objects.equals(now, used)) {
                    disconnect();
                    connect(now);
                    used = now;
                }
                written = write(written);
                LockSupport.parkNanos(PAUSE_NANOS);
            }
            disconnect();
        } catch (Exception | AssertionError broken) {
            failure = broken;
        }
    }

    /** It connects anew, by TLS. */
    void change(TlsFilesOfUser files) {
        wanted = files;
    }

    boolean hasChanged() {
        return Objects.equals(used, wanted);
    }

    /** How many writes were acknowledged: the version and the data that the znode must have when the load ends. */
    int written() {
        return written;
    }

    void checkUnharmed() {
        Throwable why = failure;
        if (why != null) {
            throw new AssertionError(path + " failed after " + written + " writes", why);
        }
    }

    void stop() throws InterruptedException {
        stopped = true;
        thread.join(TimeUnit.SECONDS.toMillis(PATIENCE_SECONDS));
        if (thread.isAlive()) {
            throw new AssertionError(path + " still waits for an answer");
        }
    }

    @Override
    public void close() {
        stopped = true;
        thread.interrupt();
    }

    static byte[] bytes(int value) {
        return Integer.toString(value).getBytes(StandardCharsets.US_ASCII);
    }
}
