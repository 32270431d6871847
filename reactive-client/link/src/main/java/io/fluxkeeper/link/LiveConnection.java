package io.fluxkeeper.link;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.util.concurrent.Future;
import io.rsocket.DuplexConnection;
import io.rsocket.RSocketErrorException;
import io.rsocket.frame.FrameType;
import io.rsocket.frame.KeepAliveFrameCodec;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/**
 * A connection with dead-peer detection. Any received byte counts as a sign of life, because a KEEPALIVE can queue
 * behind other data for a long time on a slow link. Time is counted in timer ticks on the event loop rather than by the
 * clock, so a pause of this process counts as only one tick.
 *
 * <p>RSocket-Java's own keep-alive counts only KEEPALIVE frames and uses the wall clock. Both ends disable it by giving
 * RSocket an interval of 0. The SETUP frame on the wire carries the real values, and this class handles the KEEPALIVE
 * frames.
 */
public final class LiveConnection extends ForwardingConnection {
    /**
     * The keep-alive interval that disables RSocket's built-in keep-alive. RSocket disables it for an interval of 0 ms,
     * but {@code RSocketConnector.keepAlive} rejects a zero duration. One nanosecond passes that check and is then
     * truncated to 0 ms.
     */
    public static final Duration OFF = Duration.ofNanos(1);

    /** Receives liveness events, on the connection's event loop. */
    public interface Listener {
        /**
         * The first bytes have arrived, so the remote process is alive. A successful TCP connect does not show that,
         * because the kernel also accepts connections for a hung process.
         */
        default void onFirstBytes() {}

        /** The remote end sent something other than RSocket frames. The connection is closed next. */
        default void onInvalidFrame(DecoderException why) {}

        /** Nothing was received for too long. The connection is closed next. */
        default void onTimeout(String why) {}

        /** Whether this end has stopped reading. Silence then says nothing about the remote end. */
        default boolean isReadingPaused() {
            return false;
        }
    }

    // Frame layout (RSocket protocol 1.0).
    private static final int TYPE_AT = 4;
    private static final int FLAG_BITS = 10;
    private static final int SETUP_INTERVAL_AT = 10;
    private static final int SETUP_LIFETIME_AT = 14;
    private static final int SETUP_BYTES_MIN = 18;
    private static final int KEEPALIVE_BYTES_MIN = 14;

    private final Channel channel;
    private final boolean dialled;
    private final UnaryOperator<KeepAlive> localKeepAlive;
    private final Listener listener;

    /** The keep-alive parameters that the connecting end requested in its SETUP frame. */
    private volatile KeepAlive requested;

    // Confined to the event loop.
    private boolean receivedSinceTick;
    private boolean receivedAnything;
    private long silentIntervals;
    private @Nullable Future<?> next;

    private LiveConnection(
            DuplexConnection source,
            Channel channel,
            boolean dialled,
            KeepAlive requested,
            UnaryOperator<KeepAlive> localKeepAlive,
            Listener listener) {
        super(source);
        this.channel = channel;
        this.dialled = dialled;
        this.requested = requested;
        this.localKeepAlive = localKeepAlive;
        this.listener = listener;
        channel.pipeline().addFirst(new ActivityHandler());
        ChannelHandlerContext codec = channel.pipeline().context(FrameSplitter.class);
        if (codec != null) { // null on the server's client port, which uses other frame decoders
            channel.pipeline().addAfter(codec.name(), null, new DecodeErrorHandler());
        }
        channel.closeFuture().addListener(closed -> endTicks());
    }

    /**
     * Wraps an outbound connection. Pass {@link #OFF} to RSocket's connector.
     *
     * @param keepAlive the values to send in the SETUP frame
     */
    public static LiveConnection dialled(
            DuplexConnection source, Channel channel, KeepAlive keepAlive, Listener listener) {
        return new LiveConnection(source, channel, true, keepAlive, same -> same, listener);
    }

    /**
     * Wraps an inbound connection.
     *
     * @param localKeepAlive maps the keep-alive parameters that the remote end requested in its SETUP frame to the
     *     parameters that this end uses
     */
    public static LiveConnection accepted(
            DuplexConnection source, Channel channel, UnaryOperator<KeepAlive> localKeepAlive, Listener listener) {
        return new LiveConnection(
                source, channel, false, new KeepAlive(Duration.ZERO, Duration.ZERO), localKeepAlive, listener);
    }

    /**
     * Returns the keep-alive parameters of the SETUP frame. On an inbound connection, they are zero until that frame
     * arrives.
     */
    public KeepAlive requested() {
        return requested;
    }

    /**
     * Records that bytes have arrived. This handler runs before the frame decoder, so even an incomplete frame shows
     * that the remote end is alive.
     */
    private final class ActivityHandler extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            receivedSinceTick = true;
            if (!receivedAnything) {
                receivedAnything = true;
                listener.onFirstBytes();
            }
            context.fireChannelRead(bytes);
        }
    }

    /**
     * Reports frame decoding errors to the listener. RSocket would report such an error only as an ordinary disconnect.
     */
    private final class DecodeErrorHandler extends ChannelInboundHandlerAdapter {
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            if (cause instanceof DecoderException noFrame) {
                listener.onInvalidFrame(noFrame);
            }
            context.fireExceptionCaught(cause);
        }
    }

    @Override
    public void sendFrame(int streamId, ByteBuf frame) {
        if (dialled && streamId == 0 && is(FrameType.SETUP, frame)) {
            frame.setInt(frame.readerIndex() + SETUP_INTERVAL_AT, millis(requested.interval()));
            frame.setInt(frame.readerIndex() + SETUP_LIFETIME_AT, millis(requested.lifetime()));
            source.sendFrame(streamId, frame);
            sendKeepAlive();
            beginTicks();
        } else {
            source.sendFrame(streamId, frame);
        }
    }

    /**
     * Returns the inbound frames, except KEEPALIVE frames, which this class handles itself. The dropped frames do not
     * leak, because the transport releases every frame after delivering it.
     */
    @Override
    public Flux<ByteBuf> receive() {
        return source.receive().filter(this::isForRSocket);
    }

    private boolean isForRSocket(ByteBuf frame) {
        int size = frame.readableBytes();
        if (size < KEEPALIVE_BYTES_MIN || frame.getInt(frame.readerIndex()) != 0) {
            return true;
        }
        if (is(FrameType.KEEPALIVE, frame)) {
            if (KeepAliveFrameCodec.respondFlag(frame)) {
                ByteBuf data = KeepAliveFrameCodec.data(frame).retain();
                source.sendFrame(0, KeepAliveFrameCodec.encode(alloc(), false, 0, data));
            }
            return false;
        }
        if (!dialled && size >= SETUP_BYTES_MIN && is(FrameType.SETUP, frame)) {
            requested = new KeepAlive(
                    readAndClearMillis(frame, SETUP_INTERVAL_AT), readAndClearMillis(frame, SETUP_LIFETIME_AT));
            beginTicks();
        }
        return true;
    }

    private static boolean is(FrameType type, ByteBuf frame) {
        return frame.getUnsignedShort(frame.readerIndex() + TYPE_AT) >>> FLAG_BITS == type.getEncodedType();
    }

    private static int millis(Duration duration) {
        return (int) Math.min(Integer.MAX_VALUE, duration.toMillis());
    }

    /** Reads a duration from the SETUP frame and overwrites it with 0, which disables RSocket's own keep-alive. */
    private static Duration readAndClearMillis(ByteBuf frame, int at) {
        int millis = frame.getInt(frame.readerIndex() + at);
        frame.setInt(frame.readerIndex() + at, 0);
        return Duration.ofMillis(millis);
    }

    private void beginTicks() {
        KeepAlive keepAlive = localKeepAlive.apply(requested);
        channel.eventLoop().execute(() -> tickLater(keepAlive));
    }

    private void tickLater(KeepAlive keepAlive) {
        if (channel.isActive()) {
            next = channel.eventLoop()
                    .schedule(() -> tick(keepAlive), keepAlive.interval().toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    private void tick(KeepAlive keepAlive) {
        boolean paused = listener.isReadingPaused();
        silentIntervals = receivedSinceTick || paused ? 0 : silentIntervals + 1;
        receivedSinceTick = false;
        if (silentIntervals >= keepAlive.silentIntervalsMax()) {
            listener.onTimeout(
                    "nothing was received for " + keepAlive.lifetime().toMillis() + " ms");
            dispose();
            return;
        }
        if (silentIntervals > 0 || paused) {
            sendKeepAlive();
        }
        tickLater(keepAlive);
    }

    private void endTicks() {
        if (next != null) {
            next.cancel(false);
        }
    }

    private void sendKeepAlive() {
        source.sendFrame(0, KeepAliveFrameCodec.encode(alloc(), true, 0, Unpooled.EMPTY_BUFFER));
    }

    /**
     * Sends the error frame and closes the connection. If the remote end has stopped reading, the frame may never be
     * written, so a timer closes the connection after the keep-alive lifetime.
     */
    @Override
    public void sendErrorAndClose(RSocketErrorException error) {
        source.sendErrorAndClose(error);
        KeepAlive keepAlive = localKeepAlive.apply(requested);
        channel.eventLoop().execute(() -> {
            Future<?> closeTimeout = channel.eventLoop()
                    .schedule(this::dispose, keepAlive.lifetime().toNanos(), TimeUnit.NANOSECONDS);
            channel.closeFuture().addListener(closed -> closeTimeout.cancel(false));
        });
    }
}
