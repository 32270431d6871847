package io.fluxkeeper.server.client;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.rsocket.frame.FrameLengthCodec;
import io.rsocket.frame.KeepAliveFrameCodec;
import io.rsocket.frame.RequestResponseFrameCodec;
import io.rsocket.frame.RequestStreamFrameCodec;
import io.rsocket.frame.SetupFrameCodec;
import io.rsocket.metadata.WellKnownMimeType;
import io.rsocket.util.DefaultPayload;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** A socket-level client that reads only on demand, for behaviour that no RSocket library would produce. */
final class RawClient implements AutoCloseable {
    private static final ByteBufAllocator HEAP = UnpooledByteBufAllocator.DEFAULT;
    private final Socket socket = new Socket();
    private boolean webSocket;

    RawClient(InetSocketAddress server) throws IOException {
        socket.setReceiveBufferSize(4_096); // unread data must queue up in the server
        socket.setSoTimeout((int) SOON.toMillis());
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), server.getPort()));
    }

    RawClient send(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
        return this;
    }

    RawClient setup() throws IOException {
        return frame(SetupFrameCodec.encode(
                HEAP,
                false,
                20_000,
                90_000,
                WellKnownMimeType.MESSAGE_RSOCKET_COMPOSITE_METADATA.getString(),
                "application/json",
                DefaultPayload.create(new byte[0])));
    }

    /** Upgrades from HTTP to WebSocket. All later data is sent in WebSocket frames. */
    RawClient upgrade() throws IOException {
        send(
                ("GET / HTTP/1.1\r\nHost: here\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
                                + "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n")
                        .getBytes(UTF_8));
        StringBuilder answer = new StringBuilder();
        while (answer.indexOf("\r\n\r\n") < 0) {
            answer.append((char) socket.getInputStream().read());
        }
        webSocket = true;
        return this;
    }

    /**
     * Sends a WebSocket frame, or the start of one.
     *
     * @param payloadBytes the declared length: at most 125, or at least 65,536
     */
    RawClient webSocketFrame(int flagsAndKind, int payloadBytes, byte[] payload) throws IOException {
        ByteBuffer frame = ByteBuffer.allocate(14 + payload.length).put((byte) flagsAndKind);
        if (payloadBytes <= 125) {
            frame.put((byte) (0x80 | payloadBytes)); // masked
        } else {
            frame.put((byte) (0x80 | 127)).putLong(payloadBytes);
        }
        frame.putInt(0).put(payload); // an all-zero mask
        return send(Arrays.copyOf(frame.array(), frame.position()));
    }

    /** Sends a message in fragments of at most one byte, with a ping in between. */
    private RawClient inPieces(byte[] message) throws IOException {
        webSocketFrame(0x02, 0, new byte[0]);
        for (byte piece : message) {
            webSocketFrame(0x89, 0, new byte[0]).webSocketFrame(0x00, 1, new byte[] {piece});
        }
        return webSocketFrame(0x80, 0, new byte[0]);
    }

    RawClient watch(long demand) throws IOException {
        return frame(RequestStreamFrameCodec.encode(
                HEAP, 1, false, demand, ApiServer.routing("watch"), Unpooled.copiedBuffer("{\"path\":\"/a\"}", UTF_8)));
    }

    RawClient request(int streamId, String route) throws IOException {
        return frame(RequestResponseFrameCodec.encode(
                HEAP, streamId, false, ApiServer.routing(route), Unpooled.copiedBuffer("{}", UTF_8)));
    }

    RawClient keepAlive(int dataBytes) throws IOException {
        return frame(KeepAliveFrameCodec.encode(HEAP, true, 0, Unpooled.wrappedBuffer(new byte[dataBytes])));
    }

    RawClient frame(ByteBuf frame) throws IOException {
        ByteBuf framed = webSocket ? frame : FrameLengthCodec.encode(HEAP, frame.readableBytes(), frame);
        byte[] bytes = new byte[framed.readableBytes()];
        framed.readBytes(bytes);
        framed.release();
        return webSocket ? inPieces(bytes) : send(bytes);
    }

    /** Reads until the given number of bytes has arrived. */
    void read(long bytes) throws IOException {
        byte[] buffer = new byte[64 << 10];
        for (long left = bytes; left > 0; ) {
            int read = socket.getInputStream().read(buffer, 0, (int) Math.min(left, buffer.length));
            if (read < 0) {
                throw new EOFException(left + " bytes did not come");
            }
            left -= read;
        }
    }

    /** Reads exactly one HTTP line. */
    String readLine() throws IOException {
        StringBuilder line = new StringBuilder();
        while (line.indexOf("\r\n") < 0) {
            int next = socket.getInputStream().read();
            if (next < 0) {
                throw new EOFException("closed after: " + line);
            }
            line.append((char) next);
        }
        return line.substring(0, line.length() - 2);
    }

    /**
     * Reads until the server closes the connection.
     *
     * @return the data received
     */
    String readToTheEnd() throws IOException {
        ByteArrayOutputStream received = new ByteArrayOutputStream();
        try {
            socket.getInputStream().transferTo(received);
        } catch (SocketException reset) {
            // The server closed with our data unread. What it sent before that still counts.
        }
        return received.toString(UTF_8);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
