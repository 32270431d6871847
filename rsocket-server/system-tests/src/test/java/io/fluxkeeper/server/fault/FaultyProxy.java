package io.fluxkeeper.server.fault;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A TCP proxy in front of a loopback port, for peers or clients, that can cut, delay or block traffic. Blocked bytes
 * stay in order and are delivered when the link heals, as after a routing outage.
 */
public final class FaultyProxy implements AutoCloseable {
    private static final int CHUNK_BYTES = 8 << 10;
    private static final int SMALL_RECEIVE_BUFFER_BYTES = 64 << 10;

    private final ServerSocket listening;
    private final int target;
    private final boolean smallBuffers;
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();

    /** Notified when a blocked direction may continue: after healing, and after a socket is closed. */
    private final Object unblocked = new Object();

    // Set by the test, read by the forwarding threads.
    private volatile boolean refusing;
    private volatile int delayMillis;
    private volatile boolean holdsToTarget;
    private volatile boolean holdsFromTarget;

    /** @param target the destination port */
    public FaultyProxy(int target) {
        this(target, false);
    }

    private FaultyProxy(int target, boolean smallBuffers) {
        this.target = target;
        this.smallBuffers = smallBuffers;
        try {
            listening = new ServerSocket();
            if (smallBuffers) {
                listening.setReceiveBufferSize(SMALL_RECEIVE_BUFFER_BYTES);
            }
            listening.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        start(this::accept);
    }

    /** Creates a proxy with small receive buffers, so that a blocked direction quickly causes back-pressure. */
    public static FaultyProxy withSmallBuffers(int target) {
        return new FaultyProxy(target, true);
    }

    public int port() {
        return listening.getLocalPort();
    }

    public String address() {
        return "127.0.0.1:" + port();
    }

    /** Closes open connections, and refuses new ones until {@link #heal}. */
    public void cut() {
        refusing = true;
        dropConnections();
    }

    /** Closes open connections, regardless of data in flight. New connections are unaffected. */
    public void dropConnections() {
        disconnect(List.copyOf(open));
    }

    /** Delays each chunk of data by the given time, until {@link #heal}. */
    public void delay(int millis) {
        delayMillis = millis;
    }

    /**
     * Stops reading in one direction, until {@link #heal}.
     *
     * @param toTarget true for the direction from the connecting side to the target
     */
    public void hold(boolean toTarget) {
        if (toTarget) {
            holdsToTarget = true;
        } else {
            holdsFromTarget = true;
        }
    }

    /** Ends all faults. */
    public void heal() {
        refusing = false;
        delayMillis = 0;
        holdsToTarget = false;
        holdsFromTarget = false;
        wakeBlocked();
    }

    private void accept() {
        while (!listening.isClosed()) {
            try {
                connect(listening.accept());
            } catch (IOException notAccepted) {
                // The loop ends if the proxy was closed.
            }
        }
    }

    private void connect(Socket source) {
        Socket destination = new Socket();
        List<Socket> both = List.of(source, destination);
        // Registered before the check, so that a concurrent cut cannot miss this connection.
        open.addAll(both);
        if (refusing) {
            disconnect(both);
            return;
        }
        try {
            if (smallBuffers) {
                destination.setReceiveBufferSize(SMALL_RECEIVE_BUFFER_BYTES);
            }
            destination.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), target));
        } catch (IOException targetIsDown) {
            disconnect(both);
            return;
        }
        start(() -> forward(source, destination, true));
        start(() -> forward(destination, source, false));
    }

    private void forward(Socket from, Socket to, boolean toTarget) {
        byte[] buffer = new byte[CHUNK_BYTES];
        try {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                if (delayMillis > 0) {
                    Thread.sleep(delayMillis);
                }
                synchronized (unblocked) {
                    while ((toTarget ? holdsToTarget : holdsFromTarget) && !from.isClosed()) {
                        unblocked.wait();
                    }
                }
                out.write(buffer, 0, count);
            }
        } catch (IOException broken) {
            // As with a broken cable, the other end finds out through its own socket.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            disconnect(List.of(from, to));
        }
    }

    private void disconnect(List<Socket> sockets) {
        for (Socket socket : sockets) {
            closeQuietly(socket);
            open.remove(socket);
        }
        wakeBlocked();
    }

    private void wakeBlocked() {
        synchronized (unblocked) {
            unblocked.notifyAll();
        }
    }

    private static void start(Runnable work) {
        Thread thread = new Thread(work, "faulty-proxy");
        thread.setDaemon(true);
        thread.start();
    }

    private static void closeQuietly(Closeable socket) {
        try {
            socket.close();
        } catch (IOException alreadyBroken) {
            // The socket counts as closed anyway.
        }
    }

    @Override
    public void close() {
        closeQuietly(listening);
        cut();
    }
}
