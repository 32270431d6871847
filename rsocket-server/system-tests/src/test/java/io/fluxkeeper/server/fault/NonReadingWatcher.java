package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.rsocket.frame.RequestStreamFrameCodec;
import io.rsocket.frame.SetupFrameCodec;
import io.rsocket.metadata.CompositeMetadataCodec;
import io.rsocket.metadata.TaggingMetadataCodec;
import io.rsocket.metadata.WellKnownMimeType;
import io.rsocket.util.EmptyPayload;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;

/** A connection to the native API that opens streams with unlimited demand, and never reads their items. */
final class NonReadingWatcher implements AutoCloseable {
    private static final ByteBufAllocator BUFFERS = UnpooledByteBufAllocator.DEFAULT;
    private static final int WEB_SOCKET_SHORT_FRAME_MAX = 125;

    private final Socket socket = new Socket();
    private final boolean webSocket;
    private int nextStream = 1;

    NonReadingWatcher(int port, boolean webSocket) throws IOException {
        this.webSocket = webSocket;
        socket.setReceiveBufferSize(4_096);
        socket.setSoTimeout((int) SOON.toMillis());
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        if (webSocket) {
            upgrade();
        }
        send(SetupFrameCodec.encode(
                BUFFERS,
                false,
                60_000,
                120_000,
                WellKnownMimeType.MESSAGE_RSOCKET_COMPOSITE_METADATA.getString(),
                "application/json",
                EmptyPayload.INSTANCE));
    }

    private void upgrade() throws IOException {
        String request = "GET / HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
                + "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n";
        socket.getOutputStream().write(request.getBytes(UTF_8));
        StringBuilder response = new StringBuilder();
        while (response.indexOf("\r\n\r\n") < 0) {
            int next = socket.getInputStream().read();
            if (next < 0) {
                throw new EOFException(response.toString());
            }
            response.append((char) next);
        }
    }

    /** @param route {@code watch} or {@code observe} */
    void open(String route, String path) throws IOException {
        CompositeByteBuf metadata = BUFFERS.compositeBuffer();
        CompositeMetadataCodec.encodeAndAddMetadata(
                metadata,
                BUFFERS,
                WellKnownMimeType.MESSAGE_RSOCKET_ROUTING,
                TaggingMetadataCodec.createTaggingContent(BUFFERS, List.of(route)));
        ByteBuf request = Unpooled.copiedBuffer("{\"path\":\"" + path + "\",\"data\":true}", UTF_8);
        send(RequestStreamFrameCodec.encode(BUFFERS, nextStream, false, Integer.MAX_VALUE, metadata, request));
        nextStream += 2;
    }

    private void send(ByteBuf frame) throws IOException {
        int length = frame.readableBytes();
        ByteBuf out = Unpooled.buffer();
        if (!webSocket) {
            out.writeMedium(length);
        } else if (length <= WEB_SOCKET_SHORT_FRAME_MAX) {
            out.writeByte(0x82).writeByte(0x80 | length).writeInt(0); // binary, with a mask of zeros
        } else {
            throw new IllegalArgumentException("frame too long for this client: " + length);
        }
        socket.getOutputStream().write(ByteBufUtil.getBytes(out.writeBytes(frame)));
        frame.release();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
