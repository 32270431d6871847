package io.fluxkeeper.server.fault;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A TCP proxy between two peers that can delay or block traffic. Blocked bytes stay in order and are delivered when the
 * link heals, as after a routing outage.
 */
public final class FaultyProxy implements AutoCloseable {
    private static final int BUFFER_BYTES = 8 << 10;
    /** The polling interval of a blocked direction. */
    private static final int LOOK_MILLIS = 5;

    private final ServerSocket listening;
    private final int target;
    private final List<Socket> open = new CopyOnWriteArrayList<>();

    // Set by the test, read by the forwarding threads.
    private volatile boolean refusing;
    private volatile int delayMillis;
    private volatile boolean holdsThere;
    private volatile boolean holdsBack;
    private volatile boolean closed;

    /** @param target the port of the destination peer */
    public FaultyProxy(int target) {
        this.target = target;
        try {
            listening = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        start(this::accept);
    }

    public int port() {
        return listening.getLocalPort();
    }

    /** Closes open connections and refuses new ones. */
    public void cut() {
        refusing = true;
        open.forEach(FaultyProxy::close);
        open.clear();
    }

    /** Delays each chunk of data by the given time. */
    void delay(int millis) {
        delayMillis = millis;
    }

    /**
     * Blocks one direction.
     *
     * @param there true for the direction from the dialling peer to its destination
     */
    void hold(boolean there) {
        holdsThere |= there;
        holdsBack |= !there;
    }

    public void heal() {
        refusing = false;
        delayMillis = 0;
        holdsThere = false;
        holdsBack = false;
    }

    private void accept() {
        while (!closed) {
            try {
                Socket dialling = listening.accept();
                if (refusing) {
                    close(dialling);
                    continue;
                }
                Socket dialled = new Socket(InetAddress.getLoopbackAddress(), target);
                open.add(dialling);
                open.add(dialled);
                start(() -> forward(dialling, dialled, true));
                start(() -> forward(dialled, dialling, false));
            } catch (IOException notThere) {
                // The peer is down or this proxy is closed. The dialling peer will retry.
            }
        }
    }

    private void forward(Socket from, Socket to, boolean there) {
        byte[] buffer = new byte[BUFFER_BYTES];
        try (from;
                to) {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                Thread.sleep(delayMillis);
                while ((there ? holdsThere : holdsBack) && !from.isClosed()) {
                    Thread.sleep(LOOK_MILLIS);
                }
                out.write(buffer, 0, count);
            }
        } catch (IOException broken) {
            // As with a broken cable, the other end finds out through its own socket.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void start(Runnable work) {
        Thread thread = new Thread(work, "faulty-proxy");
        thread.setDaemon(true);
        thread.start();
    }

    private static void close(AutoCloseable each) {
        try {
            each.close();
        } catch (Exception alreadyBroken) {
            // The socket counts as closed anyway.
        }
    }

    @Override
    public void close() {
        closed = true;
        cut();
        close(listening);
    }
}
