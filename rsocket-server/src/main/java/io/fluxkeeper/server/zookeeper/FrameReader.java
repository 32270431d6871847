package io.fluxkeeper.server.zookeeper;

import io.fluxkeeper.server.front.UnfinishedBytes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.ChannelInputShutdownReadComplete;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Cuts what comes in into frames: a length, which is looked at before anything is kept for it, and so many bytes. A
 * connection may begin with a word of four letters instead; that is passed on as a string. Frames for which there is no
 * room wait here, and count as unfinished.
 */
final class FrameReader extends ByteToMessageDecoder {

    private static final int LENGTH_BYTES = 4;

    /** Where frames go. */
    interface Gate {
        /**
         * Whether the next frame may come now; if not, {@link #readOn} is called when it may.
         *
         * @param in holds the frame behind its length, and must stay as it is
         */
        boolean admits(ByteBuf in, int offset, int bytes);

        /** The client sends nothing more, and all that it sent has come. */
        void inputOver();
    }

    private final int bytesMax;
    private final Gate gate;
    private final UnfinishedBytes.OfConnection unfinished;
    private @Nullable ChannelHandlerContext context;
    private boolean begun;
    private boolean reading;

    /** Whether a whole frame waits for room. */
    private boolean waits;

    /** Whether the last bytes are coming: the reading goes on to their end, since Netty cannot take it up again. */
    private boolean ends;

    /** Whether the client has closed its side, and all has been read. */
    private boolean shut;

    /** What {@link #unfinished} was told last. */
    private int held;

    FrameReader(int bytesMax, Gate gate, UnfinishedBytes.OfConnection unfinished) {
        this.bytesMax = bytesMax;
        this.gate = gate;
        this.unfinished = unfinished;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        context = added;
    }

    @Override
    public void channelRead(ChannelHandlerContext at, Object message) throws Exception {
        if (message != Unpooled.EMPTY_BUFFER && !at.channel().config().isAutoRead()) {
            ends = true; // Netty reads then only when the client has closed its side
            at.channel().config().setAutoRead(true);
        }
        reading = true;
        waits = false;
        try {
            super.channelRead(at, message);
        } finally {
            reading = false;
            holds(internalBuffer().capacity());
        }
        tellIfOver();
    }

    private void holds(int bytes) {
        if (bytes != held) {
            held = bytes;
            unfinished.holds(bytes);
        }
    }

    private void tellIfOver() {
        if (shut && !waits) {
            gate.inputOver();
        }
    }

    /** Whether the client is read from. */
    void autoRead(boolean wanted) {
        ChannelHandlerContext at = context;
        if (!ends && at != null) {
            at.channel().config().setAutoRead(wanted);
        }
    }

    /** There is room again, perhaps: whoever waits comes through. */
    void readOn() {
        ChannelHandlerContext at = context;
        if (waits && !reading && at != null) {
            at.pipeline().fireChannelRead(Unpooled.EMPTY_BUFFER);
        }
    }

    @Override
    protected void decode(ChannelHandlerContext at, ByteBuf in, List<Object> out) {
        if (unfinished.isOver()) {
            in.skipBytes(in.readableBytes());
            return;
        }
        if (in.readableBytes() < LENGTH_BYTES) {
            return;
        }
        int length = in.getInt(in.readerIndex());
        if (!begun && isWord(length)) {
            out.add(in.readCharSequence(LENGTH_BYTES, StandardCharsets.US_ASCII).toString());
            in.skipBytes(in.readableBytes());
            return;
        }
        if (length < 0 || length > bytesMax) {
            in.skipBytes(in.readableBytes());
            throw new MalformedFrameException("a frame has 0 to " + bytesMax
                    + " bytes (zookeeper.requestBytesMax, which is jute.maxbuffer here), not " + length);
        }
        if (in.readableBytes() - LENGTH_BYTES >= length) {
            waits = !gate.admits(in, in.readerIndex() + LENGTH_BYTES, length);
            if (!waits) {
                begun = true;
                in.skipBytes(LENGTH_BYTES);
                out.add(in.readRetainedSlice(length));
                unfinished.finished();
            }
        }
    }

    private static boolean isWord(int length) {
        for (int shift = 24; shift >= 0; shift -= 8) {
            int letter = length >> shift & 0xff;
            if (letter < 'a' || letter > 'z') {
                return false;
            }
        }
        return true;
    }

    /** Others close their side before they have their answers: health checks do. What has come is still to be read. */
    @Override
    public void userEventTriggered(ChannelHandlerContext at, Object event) {
        if (event == ChannelInputShutdownEvent.INSTANCE) {
            ends = true;
            shut = true;
            tellIfOver();
        } else if (event != ChannelInputShutdownReadComplete.INSTANCE) {
            at.fireUserEventTriggered(event);
        }
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext at) {
        holds(0);
    }
}
