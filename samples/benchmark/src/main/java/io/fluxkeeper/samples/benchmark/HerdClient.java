package io.fluxkeeper.samples.benchmark;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import org.jspecify.annotations.Nullable;

/** A minimal ZooKeeper client that can open a session, resume it, and query one znode. */
final class HerdClient {
    /** The server no longer knows this client's session. */
    static final class SessionLostException extends IOException {
        private static final long serialVersionUID = 1;

        SessionLostException(int number) {
            super("client " + number + " lost its session");
        }
    }

    private static final int TIMEOUT_MILLIS = 40_000;
    private static final int PASSWORD_BYTES = 16;
    private static final int ANSWER_BYTES_MAX = 256;
    private static final int EXISTS = 3;

    private final int number;
    private final byte[] password = new byte[PASSWORD_BYTES];
    private final ByteBuffer answer = ByteBuffer.allocate(ANSWER_BYTES_MAX);
    private @Nullable SocketChannel channel;
    private long session;
    private long seen;
    private int tries;

    /** Whether the session is established on the current connection. */
    private boolean attached;

    HerdClient(int number) {
        this.number = number;
    }

    int number() {
        return number;
    }

    /** The number of connection attempts since the last response. */
    int tries() {
        return tries;
    }

    void connect(Selector selector, InetSocketAddress server) throws IOException {
        tries++;
        attached = false;
        answer.clear();
        channel = SocketChannel.open();
        channel.configureBlocking(false);
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        channel.register(selector, SelectionKey.OP_CONNECT, this);
        channel.connect(server);
    }

    /**
     * Closes the socket after a connection failure. Returns true if this is the first failure since the client last
     * received a response.
     */
    boolean disconnected() throws IOException {
        if (channel != null) {
            channel.close();
        }
        return tries == 0;
    }

    /**
     * Performs as much I/O as is possible without blocking.
     *
     * @return whether the response to the {@code exists} request has just arrived, which shows that the session works
     * @throws IOException if the connection is lost
     */
    boolean ready(SelectionKey key) throws IOException {
        SocketChannel connection = (SocketChannel) key.channel();
        if (key.isConnectable()) {
            connection.finishConnect();
            key.interestOps(SelectionKey.OP_READ);
            send(connection, connectRequest());
            return false;
        }
        if (connection.read(answer) < 0) {
            throw new EOFException("the server closed the connection");
        }
        if (answer.position() < Integer.BYTES || answer.position() < Integer.BYTES + answer.getInt(0)) {
            return false;
        }
        answer.flip().position(Integer.BYTES);
        boolean served = attached;
        if (attached) {
            answer.getInt(); // xid
            seen = answer.getLong();
            tries = 0;
        } else {
            attach();
            send(connection, existsRequest());
        }
        answer.clear();
        return served;
    }

    private void attach() throws SessionLostException {
        answer.getInt(); // protocol version
        int timeout = answer.getInt();
        long given = answer.getLong();
        if (timeout == 0 || session != 0 && given != session) {
            throw new SessionLostException(number);
        }
        session = given;
        answer.getInt(); // password length
        answer.get(password);
        attached = true;
    }

    private ByteBuffer connectRequest() {
        ByteBuffer request = ByteBuffer.allocate(64);
        request.putInt(0).putInt(0).putLong(seen).putInt(TIMEOUT_MILLIS).putLong(session);
        request.putInt(PASSWORD_BYTES).put(password).put((byte) 0);
        return request;
    }

    private static ByteBuffer existsRequest() {
        ByteBuffer request = ByteBuffer.allocate(64);
        request.putInt(0).putInt(1).putInt(EXISTS);
        request.putInt(1).put((byte) '/').put((byte) 0);
        return request;
    }

    /** Sends a request. One write is enough, because a request always fits in the send buffer of a new connection. */
    private static void send(SocketChannel connection, ByteBuffer request) throws IOException {
        request.putInt(0, request.position() - Integer.BYTES).flip();
        connection.write(request);
        if (request.hasRemaining()) {
            throw new IOException(
                    "the socket's send buffer is full; " + request.remaining() + " bytes of the request were not sent");
        }
    }
}
