package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A client under load whose connection settings can be changed. It repeatedly sets its own znode from a dedicated
 * thread, expecting the version of its last write, so a lost or duplicated write causes a visible rejection.
 */
abstract class ReconfigurableClient implements AutoCloseable {

    /** The pause between writes, which leaves the peers CPU time for TLS handshakes. */
    private static final long PAUSE_NANOS = 20_000_000;

    /**
     * @param own the client's certificate and key, in one file; null if the client has a token
     * @param token the file with the client's token; null if the client has a certificate
     */
    record TlsFilesOfUser(
            Path ca, @Nullable Path own, @Nullable Path token) {}

    final String path;
    private final Thread thread;

    // Shared between the client's thread and the test.
    private volatile int written;
    private volatile @Nullable Throwable failure;
    private volatile boolean stopped;
    private volatile @Nullable TlsFilesOfUser wanted;
    private volatile @Nullable TlsFilesOfUser used;

    ReconfigurableClient(String name) {
        path = "/load/" + name;
        thread = new Thread(this::work, "user-" + name);
    }

    /** @param tls null for a plain connection */
    abstract void connect(@Nullable TlsFilesOfUser tls) throws Exception;

    abstract void create() throws Exception;

    /**
     * Sets the znode, starting from the given version.
     *
     * @return the new version
     */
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

    /** Makes the client reconnect with TLS. */
    void change(TlsFilesOfUser files) {
        wanted = files;
    }

    boolean hasChanged() {
        return Objects.equals(used, wanted);
    }

    /** Returns the number of acknowledged writes, which must equal the znode's final version and data. */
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
        thread.join(SOON);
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
