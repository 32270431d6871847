package io.fluxkeeper.core.loopback;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;

/**
 * An address that never responds, as if the route were lost: a socket with a full backlog, so that the kernel drops new
 * connections.
 */
public final class SilentAddress implements AutoCloseable {
    private static final int FILLED_AFTER_MILLIS = 100;
    private static final int CONNECTIONS_MAX = 16;

    private final ServerSocket listening;
    private final List<Socket> queued = new ArrayList<>();

    /** At 127.0.0.1, on a free port. */
    public SilentAddress() {
        this("127.0.0.1", 0);
    }

    /** @param host a loopback address */
    public SilentAddress(String host, int port) {
        try {
            listening = new ServerSocket(port, 1, InetAddress.getByName(host));
            fill();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void fill() throws IOException {
        for (int i = 0; i < CONNECTIONS_MAX; i++) {
            Socket next = new Socket();
            queued.add(next);
            try {
                next.connect(
                        new InetSocketAddress(listening.getInetAddress(), listening.getLocalPort()),
                        FILLED_AFTER_MILLIS);
            } catch (SocketTimeoutException full) {
                return;
            }
        }
        throw new AssertionError("the queue of " + this + " does not fill");
    }

    public int port() {
        return listening.getLocalPort();
    }

    @Override
    public String toString() {
        return listening.getInetAddress().getHostAddress() + ":" + port();
    }

    @Override
    public void close() {
        try {
            for (Socket each : queued) {
                each.close();
            }
            listening.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
