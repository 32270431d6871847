package io.fluxkeeper.server.zookeeper;

import io.fluxkeeper.server.front.PartialFrameBudget;
import io.fluxkeeper.server.tls.PortTls;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.ChannelInputShutdownReadComplete;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Splits the input into length-prefixed frames, and checks each length before buffering its frame. A connection may
 * start with a four-letter word instead, which is passed on as a string. A complete frame stays in this decoder's
 * buffer until the {@link Gate} admits it. Until then, its memory is charged to the budget for partial frames.
 */
final class FrameReader extends ByteToMessageDecoder implements PartialFrameBudget.Input {

    private static final int LENGTH_BYTES = 4;

    /** Applies back-pressure by deciding when each frame may be passed on to the connection's handler. */
    interface Gate {
        /**
         * Whether the next frame may be passed on now. After returning false, the implementation must call {@link
         * FrameReader#resume} when it is ready.
         *
         * @param in holds the frame at {@code offset}, after its length prefix; must not be modified
         */
        boolean admits(ByteBuf in, int offset, int bytes);

        /** Called when the client has closed its side and all of its frames have been passed on. */
        void onEndOfInput();

        /** Whether the client has left responses unread, which may be why its frames are not admitted. */
        default boolean hasUnreadResponses() {
            return false;
        }
    }

    private final int bytesMax;
    private final Gate gate;
    private final PartialFrameBudget.FrameAccount unfinished;
    private final SocketReads socket = new SocketReads();
    private @Nullable ChannelHandlerContext context;
    private Runnable onPause = () -> {};
    private boolean firstFrameRead;
    private boolean reading;

    /** Whether a complete frame is buffered because the {@link Gate} has not admitted it yet. */
    private boolean frameWaiting;

    /** Whether the client has closed its side and all input has been read. */
    private boolean inputShutdown;

    /** Whether the connection wants more input. Reading also pauses while a frame waits for memory. */
    private boolean inputWanted = true;

    FrameReader(int bytesMax, Gate gate, PartialFrameBudget.FrameAccount unfinished) {
        this.bytesMax = bytesMax;
        this.gate = gate;
        this.unfinished = unfinished;
        // Discard consumed bytes after every read. Otherwise, consecutive large frames would make the buffer too large
        // for Netty's pool.
        setDiscardAfterReads(1);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        context = added;
        added.pipeline().addFirst(socket);
        unfinished.readBy(this);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) throws Exception {
        reading = true;
        frameWaiting = false;
        try {
            super.channelRead(ctx, message);
            ByteBuf compacted = unfinished.compact(internalBuffer());
            if (compacted != null) {
                frameWaiting = false;
                super.channelRead(ctx, compacted);
            }
        } finally {
            reading = false;
            reportBuffered(internalBuffer());
        }
        reportEndOfInput();
    }

    private void reportBuffered(ByteBuf buffer) {
        int announced = buffer.readableBytes() < LENGTH_BYTES ? -1 : buffer.getInt(buffer.readerIndex());
        int length = announced < 0 || announced > bytesMax ? 0 : LENGTH_BYTES + announced;
        unfinished.setBuffered(buffer.capacity(), length, buffer.readableBytes());
    }

    private void reportEndOfInput() {
        if (inputShutdown && !frameWaiting) {
            gate.onEndOfInput();
        }
    }

    /** Pauses or resumes reading from the socket. */
    void autoRead(boolean wanted) {
        inputWanted = wanted;
        setPaused(unfinished.isWaiting());
    }

    @Override
    public void setPaused(boolean paused) {
        ChannelHandlerContext ctx = context;
        if (ctx != null) {
            socket.setAutoRead(ctx.channel(), inputWanted && !paused);
        }
        if (paused || !inputWanted) {
            onPause.run();
        }
    }

    /** Sets the action that runs when reading is paused, for any reason. */
    void onPause(Runnable action) {
        onPause = action;
    }

    boolean isPaused() {
        return unfinished.isWaiting() || !inputWanted;
    }

    /** Whether reading is paused for a reason that the client cannot help. */
    boolean isPausedByPeer() {
        return unfinished.isWaiting() || isHeldByPeer();
    }

    @Override
    public boolean isHeldByPeer() {
        return (frameWaiting || !inputWanted) && !gate.hasUnreadResponses();
    }

    /** Asks the {@link Gate} again whether the waiting frame may be passed on. */
    void resume() {
        if (frameWaiting && !reading) {
            unfinished.runDecoder();
        }
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (unfinished.isClosed()) {
            in.skipBytes(in.readableBytes());
            return;
        }
        if (in.readableBytes() < LENGTH_BYTES) {
            return;
        }
        int length = in.getInt(in.readerIndex());
        if (!firstFrameRead && isFourLetterWord(length)) {
            out.add(in.readCharSequence(LENGTH_BYTES, StandardCharsets.US_ASCII).toString());
            in.skipBytes(in.readableBytes());
            return;
        }
        if (length < 0 || length > bytesMax) {
            in.skipBytes(in.readableBytes());
            if (!firstFrameRead && length >>> 24 == PortTls.HANDSHAKE) {
                throw new MalformedFrameException("the client uses TLS, but this port does not;"
                        + " connect to zookeeper.secureClientPort, or set tls.clients and zookeeper.clientPortTls");
            }
            throw new MalformedFrameException("a frame must have 0 to " + bytesMax
                    + " bytes (zookeeper.requestBytesMax, the equivalent of jute.maxbuffer), not " + length);
        }
        if (in.readableBytes() - LENGTH_BYTES >= length) {
            frameWaiting = !gate.admits(in, in.readerIndex() + LENGTH_BYTES, length);
            if (!frameWaiting) {
                firstFrameRead = true;
                in.skipBytes(LENGTH_BYTES);
                out.add(in.readRetainedSlice(length));
                unfinished.finished();
            }
        }
    }

    private static boolean isFourLetterWord(int length) {
        for (int shift = 24; shift >= 0; shift -= 8) {
            int letter = length >> shift & 0xff;
            if (letter < 'a' || letter > 'z') {
                return false;
            }
        }
        return true;
    }

    /**
     * Keeps the buffered input when the client half-closes the connection. Some clients, such as health checks,
     * half-close right after sending a request, and still expect the response.
     */
    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event == ChannelInputShutdownEvent.INSTANCE) {
            inputShutdown = true;
            reportEndOfInput();
        } else if (event != ChannelInputShutdownReadComplete.INSTANCE) {
            ctx.fireUserEventTriggered(event);
        }
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext ctx) {
        unfinished.setBuffered(0, 0, 0);
    }
}
