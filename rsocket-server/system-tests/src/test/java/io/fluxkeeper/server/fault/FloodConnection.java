package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A socket that sends one {@link Flood}. It blocks during the handshake and prelude, then sends as fast as the peer
 * reads.
 */
final class FloodConnection implements AutoCloseable {
    private static final int BATCH_BYTES = 32 << 10;

    /** A flood ends when the peer has neither read nor sent a byte for this long, which indicates back-pressure. */
    private static final Duration QUIET = Duration.ofMillis(200);

    final Flood.Sender sender;
    private final FloodProtocol protocol;
    private final Flood flood;
    private final boolean reads;
    private final SocketChannel socket = SocketChannel.open();
    private @Nullable DataInputStream in;
    private ByteBuffer unsent = ByteBuffer.allocate(0);
    private long requestsLeft;
    private long bytesLeft;

    FloodConnection(FloodProtocol protocol, Flood flood, boolean reads) throws IOException {
        this.protocol = protocol;
        this.flood = flood;
        this.reads = reads;
        this.sender = new Flood.Sender(protocol.bytesMax());
    }

    /** Connects, opens a session and sends the prelude. @return false if the peer refused or closed the connection */
    boolean open(String from, int port) throws IOException {
        if (!reads) {
            socket.setOption(StandardSocketOptions.SO_RCVBUF, 4_096); // unread data must queue up in the peer
        }
        socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
        socket.bind(new InetSocketAddress(from, 0)).connect(new InetSocketAddress("127.0.0.1", port));
        socket.socket().setSoTimeout((int) SOON.toMillis());
        in = new DataInputStream(new BufferedInputStream(socket.socket().getInputStream(), 512));
        try {
            if (!protocol.open(this)) {
                return false;
            }
            for (Flood.Step step : flood.prelude()) {
                exchange(step.kind(), step.request());
            }
            return true;
        } catch (EOFException | SocketException closedByPeer) {
            return false;
        }
    }

    DataInputStream in() {
        return in;
    }

    void write(byte[] bytes) throws IOException {
        socket.socket().getOutputStream().write(bytes);
    }

    private boolean exchange(String kind, Flood.Request request) throws IOException {
        write(protocol.frame(kind, request.next(sender)));
        return protocol.readAccepted(in);
    }

    /** Sends the request once. A closed connection counts as a rejection. */
    boolean isAccepted() throws IOException {
        try {
            return exchange(flood.kind(), flood.request());
        } catch (EOFException | SocketException closedByPeer) {
            return false;
        }
    }

    /** Sends on all connections concurrently until each has sent its share, is closed or stalls, or the time is up. */
    static void sendAll(List<FloodConnection> connections, long requestsEach, long bytesEach, Duration atMost)
            throws IOException {
        long deadline = System.nanoTime() + atMost.toNanos();
        ByteBuffer sink = ByteBuffer.allocateDirect(256 << 10);
        try (Selector selector = Selector.open()) {
            for (FloodConnection each : connections) {
                each.requestsLeft = requestsEach;
                each.bytesLeft = bytesEach;
                each.socket
                        .configureBlocking(false)
                        .register(selector, SelectionKey.OP_WRITE | each.readInterest(), each);
            }
            while (System.nanoTime() < deadline
                    && selector.keys().stream().anyMatch(FloodConnection::isSending)
                    && selector.select(QUIET.toMillis()) > 0) {
                for (SelectionKey key : selector.selectedKeys()) {
                    ((FloodConnection) key.attachment()).serve(key, sink);
                }
                selector.selectedKeys().clear();
            }
        }
    }

    private static boolean isSending(SelectionKey key) {
        return key.isValid() && (key.interestOps() & SelectionKey.OP_WRITE) != 0;
    }

    private int readInterest() {
        return reads ? SelectionKey.OP_READ : 0;
    }

    private void serve(SelectionKey key, ByteBuffer sink) {
        try {
            if (key.isReadable() && socket.read(sink.clear()) < 0) {
                key.cancel();
            } else if (key.isWritable()) {
                if (!unsent.hasRemaining()) {
                    unsent = nextBatch();
                }
                if (unsent.hasRemaining()) {
                    socket.write(unsent);
                } else {
                    key.interestOps(readInterest());
                }
            }
        } catch (IOException closedByPeer) {
            key.cancel(); // closing the connection is a valid defence
        }
    }

    private ByteBuffer nextBatch() {
        ByteArrayOutputStream batch = new ByteArrayOutputStream();
        for (; batch.size() < BATCH_BYTES && requestsLeft > 0 && bytesLeft > 0; requestsLeft--) {
            byte[] frame = protocol.frame(flood.kind(), flood.request().next(sender));
            batch.writeBytes(frame);
            bytesLeft -= frame.length;
        }
        return ByteBuffer.wrap(batch.toByteArray());
    }

    /** Reads what has arrived, if this is a connection that reads. */
    void readAvailable(ByteBuffer sink) {
        try {
            int read = reads && socket.isOpen() ? socket.read(sink.clear()) : 0;
            if (read < 0) {
                socket.close();
            }
        } catch (IOException closedByPeer) {
            close();
        }
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
