package io.fluxkeeper.server.zookeeper;

import static io.fluxkeeper.core.timeout.Waits.SOON;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** A low-level ZooKeeper protocol client that gives a test full control over sending and receiving. */
public final class RawZooKeeper implements AutoCloseable {
    static final int SESSION_MILLIS = 40_000;

    /** A server that is starting may never answer a word, so a wait that polls must get to ask again. */
    private static final Duration BRIEF_WORD = Duration.ofSeconds(20);

    /** Shorter than the session, whose expiry would also close the connection. */
    private static final Duration PROMISED_CLOSE = Duration.ofMillis(SESSION_MILLIS / 2);

    private static final int CONNECT_REPLY_BYTES = 37;

    /** The header of a response. */
    record Header(int xid, long zxid, int error, int bodyBytes) {}

    /** Writes the fields that follow a request's header. */
    interface Fields {
        void write(DataOutputStream out) throws IOException;
    }

    final Socket socket;
    private final DataInputStream in;

    public RawZooKeeper(String address) throws IOException {
        String[] hostAndPort = address.split(":");
        socket = new Socket(hostAndPort[0], Integer.parseInt(hostAndPort[1]));
        socket.setSoTimeout((int) SOON.toMillis());
        in = new DataInputStream(socket.getInputStream());
    }

    /**
     * Requests a session.
     *
     * @return whether the server closed the connection without responding
     */
    boolean isSentAway() throws IOException {
        askForSession(10_000);
        return isOver();
    }

    private void askForSession(int timeoutMillis) throws IOException {
        send(out -> {
            out.writeInt(0);
            out.writeLong(0);
            out.writeInt(timeoutMillis);
            out.writeLong(0);
            out.writeInt(16);
            out.write(new byte[16]);
            out.writeBoolean(false);
        });
    }

    /** @return the session's timeout; 0 for none */
    public int connect(int timeoutMillis) throws IOException {
        askForSession(timeoutMillis);
        if (in.readInt() != CONNECT_REPLY_BYTES) {
            throw new IOException("no answer to a connect request");
        }
        in.readInt();
        int timeout = in.readInt();
        in.skipNBytes(CONNECT_REPLY_BYTES - 8);
        return timeout;
    }

    void send(Fields fields) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        fields.write(out);
        DataOutputStream framed = new DataOutputStream(socket.getOutputStream());
        framed.writeInt(bytes.size());
        framed.write(bytes.toByteArray());
    }

    /** Sends any part of a frame. */
    public void sendBytes(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    void getData(int xid, String path) throws IOException {
        send(out -> {
            out.writeInt(xid);
            out.writeInt(OpCode.GET_DATA);
            string(out, path);
            out.writeBoolean(false);
        });
    }

    void setData(int xid, String path, String data) throws IOException {
        send(out -> {
            out.writeInt(xid);
            out.writeInt(OpCode.SET_DATA);
            string(out, path);
            string(out, data);
            out.writeInt(-1);
        });
    }

    /** Creates an empty persistent znode that is open to all. */
    void create(int xid, String path) throws IOException {
        send(out -> {
            out.writeInt(xid);
            out.writeInt(OpCode.CREATE);
            string(out, path);
            string(out, "");
            out.writeInt(1);
            out.writeInt(31);
            string(out, "world");
            string(out, "anyone");
            out.writeInt(0);
        });
    }

    void watchExistence(int xid, String path) throws IOException {
        send(out -> {
            out.writeInt(xid);
            out.writeInt(OpCode.EXISTS);
            string(out, path);
            out.writeBoolean(true);
        });
    }

    void ping() throws IOException {
        send(out -> {
            out.writeInt(-2);
            out.writeInt(OpCode.PING);
        });
    }

    static void string(DataOutputStream out, String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    /** Reads one response and discards its body. */
    Header take() throws IOException {
        int body = in.readInt() - 16;
        Header header = new Header(in.readInt(), in.readLong(), in.readInt(), body);
        in.skipNBytes(body);
        return header;
    }

    /** Whether the connection is closed and no data remains. */
    public boolean isOver() throws IOException {
        socket.setSoTimeout((int) PROMISED_CLOSE.toMillis());
        return in.read() < 0;
    }

    /**
     * Returns the server's response to a four-letter word.
     *
     * @param closes whether the client half-closes the connection before reading
     */
    public static String word(String address, String word, boolean closes) throws IOException {
        try (RawZooKeeper client = new RawZooKeeper(address)) {
            client.socket.setSoTimeout((int) BRIEF_WORD.toMillis());
            client.socket.getOutputStream().write(word.getBytes(StandardCharsets.US_ASCII));
            if (closes) {
                client.socket.shutdownOutput();
            }
            return new String(client.in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
