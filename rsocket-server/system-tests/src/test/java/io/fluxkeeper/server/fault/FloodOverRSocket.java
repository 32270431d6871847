package io.fluxkeeper.server.fault;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fluxkeeper.core.protocol.ApiCodec;
import io.fluxkeeper.core.protocol.CompactCodec;
import io.fluxkeeper.core.protocol.MalformedRequestException;
import io.fluxkeeper.core.protocol.PipelineFormat;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.rsocket.frame.FrameType;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.Arrays;

/** RSocket over TCP or WebSocket, with a stream per request or with the pipeline. */
final class FloodOverRSocket implements FloodProtocol {
    /** Row kinds that stand for frame types rather than routes. */
    static final String KEEPALIVE = "(keep-alive)";

    static final String PING = "(WebSocket ping)";

    static final String UNFINISHED = "(unfinished frame)";

    enum Transport {
        TCP,
        WEBSOCKET,
        PIPELINE,
        COMPACT_PIPELINE
    }

    private static final ApiCodec JSON = ApiCodec.of(ApiCodec.Format.JSON);
    private static final int METADATA = 0x100;
    private static final int RESPOND = 0x80;
    private static final int NEXT = 0x20;
    private static final int BINARY = 0x82;
    private static final int WEBSOCKET_PING = 0x89;
    private static final int WEBSOCKET_PONG = 0x8a;

    private final Transport transport;
    private int number;
    private int channel;
    private byte[] lastReply = {};

    FloodOverRSocket(Transport transport) {
        this.transport = transport;
    }

    private boolean isPipeline() {
        return transport == Transport.PIPELINE || transport == Transport.COMPACT_PIPELINE;
    }

    @Override
    public int bytesMax() {
        return isPipeline() ? 60_000 : 1_500_000;
    }

    @Override
    public boolean open(FloodConnection connection) throws IOException {
        if (transport == Transport.WEBSOCKET) {
            connection.write(("GET / HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
                            + "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n")
                    .getBytes(UTF_8));
            FloodOverHttp.readHead(connection.in());
        }
        ByteBuf setup = header(0, FrameType.SETUP, 0)
                .writeShort(1)
                .writeShort(0)
                .writeInt(60_000)
                .writeInt(120_000);
        connection.write(
                framed(setup.writeBytes(tag("message/x.rsocket.routing.v0")).writeBytes(tag("application/json"))));
        connection.write(frame(Routes.SESSION_OPEN.name(), "{\"timeoutMillis\":20000}".getBytes(UTF_8)));
        if (!readAccepted(connection.in())) {
            return false;
        }
        connection.sender.session = Long.toString(
                JSON.readReply(ServerReply.SessionOpened.class, lastReply, 0, lastReply.length)
                        .session()
                        .value());
        return true;
    }

    @Override
    public byte[] frame(String kind, byte[] body) {
        int id = 2 * number++ + 1;
        if (kind.equals(PING) && transport == Transport.WEBSOCKET) {
            return bytes(Unpooled.buffer()
                    .writeByte(WEBSOCKET_PING)
                    .writeByte(0x80 | body.length)
                    .writeInt(0)
                    .writeBytes(body));
        } else if (kind.equals(KEEPALIVE) || kind.equals(PING)) {
            return framed(header(0, FrameType.KEEPALIVE, RESPOND).writeLong(0).writeBytes(body));
        } else if (kind.equals(UNFINISHED)) {
            byte[] whole = framed(header(id, FrameType.REQUEST_RESPONSE, 0).writeBytes(body));
            return Arrays.copyOf(whole, whole.length - 1);
        }
        Routes.Route<?, ?> route = Routes.named(kind);
        if (isPipeline() && body.length < PipelineFormat.PAYLOAD_BYTES_MAX - 100) {
            return framed(inPipeline(id, route, body));
        }
        ByteBuf frame = route.stream()
                ? header(id, FrameType.REQUEST_STREAM, METADATA).writeInt(Integer.MAX_VALUE)
                : header(id, FrameType.REQUEST_RESPONSE, METADATA);
        return framed(routed(frame, kind).writeBytes(body));
    }

    private ByteBuf inPipeline(int id, Routes.Route<?, ?> route, byte[] body) {
        boolean compact = transport == Transport.COMPACT_PIPELINE;
        ByteBuf entry = Unpooled.buffer().writeInt(id);
        if (route.stream()) {
            entry.writeBytes(tag(PipelineFormat.STREAM)).writeInt(Integer.MAX_VALUE);
        }
        entry.writeBytes(tag(route.name())).writeBytes(compact && !route.stream() ? compact(route, body) : body);
        ByteBuf frame;
        if (channel == 0) {
            channel = id;
            frame = routed(
                    header(id, FrameType.REQUEST_CHANNEL, METADATA).writeInt(Integer.MAX_VALUE),
                    compact ? PipelineFormat.COMPACT_ROUTE : PipelineFormat.ROUTE);
        } else {
            frame = header(channel, FrameType.PAYLOAD, NEXT);
        }
        return frame.writeMedium(entry.readableBytes()).writeBytes(entry);
    }

    private static byte[] compact(Routes.Route<?, ?> route, byte[] json) {
        try {
            return CompactCodec.INSTANCE.write(JSON.readRequest(route.request(), json, 0, json.length));
        } catch (MalformedRequestException intended) {
            return json; // malformed in the compact form too
        }
    }

    private static ByteBuf header(int stream, FrameType type, int flags) {
        return Unpooled.buffer().writeInt(stream).writeShort(type.getEncodedType() << 10 | flags);
    }

    private static ByteBuf routed(ByteBuf frame, String route) {
        return frame.writeMedium(1 + route.length()).writeBytes(tag(route));
    }

    private static byte[] tag(String text) {
        return ((char) text.length() + text).getBytes(UTF_8);
    }

    private byte[] framed(ByteBuf frame) {
        int length = frame.readableBytes();
        ByteBuf head = Unpooled.buffer();
        if (transport != Transport.WEBSOCKET) {
            head.writeMedium(length);
        } else if (length < 126) {
            head.writeByte(BINARY).writeByte(0x80 | length).writeInt(0); // a mask of zeros changes nothing
        } else if (length < 1 << 16) {
            head.writeByte(BINARY).writeByte(0x80 | 126).writeShort(length).writeInt(0);
        } else {
            head.writeByte(BINARY).writeByte(0x80 | 127).writeLong(length).writeInt(0);
        }
        return bytes(Unpooled.wrappedBuffer(head, frame));
    }

    private static byte[] bytes(ByteBuf buffer) {
        try {
            return ByteBufUtil.getBytes(buffer);
        } finally {
            buffer.release();
        }
    }

    @Override
    public boolean readAccepted(DataInputStream in) throws IOException {
        boolean pong = transport == Transport.WEBSOCKET && in.readUnsignedByte() == WEBSOCKET_PONG;
        ByteBuf frame = Unpooled.wrappedBuffer(in.readNBytes(readLength(in)));
        if (pong) {
            return true;
        }
        int stream = frame.readInt();
        int type = frame.readUnsignedShort() >>> 10;
        if (type == FrameType.REQUEST_N.getEncodedType()) {
            return readAccepted(in);
        } else if (type == FrameType.ERROR.getEncodedType()) {
            return false;
        }
        boolean accepted = channel == 0
                || stream != channel
                || frame.skipBytes(PipelineFormat.LENGTH_BYTES + PipelineFormat.NUMBER_BYTES)
                                .readInt()
                        == PipelineFormat.ANSWERED;
        lastReply = bytes(frame);
        return accepted;
    }

    private int readLength(DataInputStream in) throws IOException {
        int first = in.readUnsignedByte();
        if (transport != Transport.WEBSOCKET) {
            return first << 16 | in.readUnsignedShort();
        }
        return first < 126 ? first : first == 126 ? in.readUnsignedShort() : (int) in.readLong();
    }
}
