package io.fluxkeeper.server.client;

import io.fluxkeeper.server.front.PartialFrameBudget;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Assembles WebSocket frames into messages, each of which is one RSocket frame, and reports the bytes buffered for an
 * incomplete message. The sender or a proxy may split a message into several frames (RFC 6455, 5.4). Netty passes these
 * on separately, and RSocket would treat each as a complete message.
 */
final class MessageDecoder extends WebSocket13FrameDecoder {
    private final PartialFrameBudget.FrameAccount unfinished;

    /** The frames that Netty has decoded; empty between calls. */
    private final List<Object> decoded = new ArrayList<>(1);

    /** The received part of a fragmented message, or null. */
    private @Nullable ByteBuf partial;

    /** A message does not announce its length, so a large one counts as having at least this many bytes. */
    private final int requestBytesMax;

    MessageDecoder(PartialFrameBudget.FrameAccount unfinished, int requestBytesMax) {
        super(true, true, FrameGate.FRAME_BYTES_MAX);
        this.unfinished = unfinished;
        this.requestBytesMax = requestBytesMax;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
        super.channelRead(context, message);
        ByteBuf compacted = unfinished.compact(internalBuffer());
        if (compacted != null) {
            super.channelRead(context, compacted);
        }
        if (unfinished.isClosed()) {
            dropPartial();
        }
        int received = internalBuffer().readableBytes() + (partial == null ? 0 : partial.readableBytes());
        unfinished.setBuffered(
                internalBuffer().capacity() + (partial == null ? 0L : partial.capacity()),
                received <= PartialFrameBudget.SMALL_FRAME_BYTES ? 0 : Math.max(received + 1, requestBytesMax),
                received);
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) throws Exception {
        if (unfinished.isClosed()) {
            in.skipBytes(in.readableBytes());
            return;
        }
        super.decode(context, in, decoded);
        if (!decoded.isEmpty()) {
            WebSocketFrame whole = assemble(context, (WebSocketFrame) decoded.remove(0));
            if (whole instanceof PingWebSocketFrame ping) {
                sendPong(context, ping);
            } else if (whole != null) {
                out.add(whole);
            }
        }
    }

    /**
     * Answers a ping, unless the client is not reading. Reactor Netty would queue a pong for every ping, outside all
     * memory accounting. RFC 6455, 5.5.3 allows skipping pongs while earlier ones are unsent.
     */
    private static void sendPong(ChannelHandlerContext context, PingWebSocketFrame ping) {
        if (context.channel().isWritable()) {
            ChannelFuture _ = context.writeAndFlush(new PongWebSocketFrame(ping.content()));
        } else {
            ping.release();
        }
    }

    /** Returns the complete frame or message, or null if more fragments are expected. */
    private @Nullable WebSocketFrame assemble(ChannelHandlerContext context, WebSocketFrame frame) {
        boolean inOne = frame.isFinalFragment() && !(frame instanceof ContinuationWebSocketFrame);
        if (!inOne && !append(context, frame)) {
            return null;
        }
        ByteBuf message = partial;
        if (inOne && message != null) {
            return frame; // a control frame, which may arrive between the fragments of a message
        }
        unfinished.finished();
        partial = null;
        return message == null ? frame : new BinaryWebSocketFrame(message);
    }

    /** Adds a fragment to the partial message, and returns whether the message is now complete. */
    private boolean append(ChannelHandlerContext context, WebSocketFrame frame) {
        try {
            ByteBuf content = frame.content();
            ByteBuf message = partial == null ? context.alloc().buffer(content.readableBytes()) : partial;
            partial = message;
            if (message.readableBytes() + content.readableBytes() > FrameGate.FRAME_BYTES_MAX) {
                unfinished.close("a WebSocket message must have at most " + FrameGate.FRAME_BYTES_MAX + " bytes");
                return false;
            }
            message.writeBytes(content);
            return frame.isFinalFragment();
        } finally {
            frame.release();
        }
    }

    private void dropPartial() {
        if (partial != null) {
            partial.release();
            partial = null;
        }
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext context) throws Exception {
        super.handlerRemoved0(context);
        dropPartial();
        unfinished.setBuffered(0, 0, 0);
    }
}
