package io.fluxkeeper.server.zookeeper;

import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.replica.contract.ResponseSize;
import io.fluxkeeper.core.watch.EventBatch;
import io.fluxkeeper.server.front.FrontPort;
import io.fluxkeeper.server.front.Outbox;
import io.fluxkeeper.server.front.OutputMeter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/**
 * Writes a connection's output, on its event loop. Large responses are flow-controlled: each time one has been written
 * to the socket, this class tells the replica, which may then produce more. Watch events have no flow control, and wait
 * in an {@link EventQueue}.
 */
final class ResponseWriter {
    /** The maximum total bytes of unsent small responses. Above this limit, the connection stops reading requests. */
    private static final int SMALL_BYTES_MAX = 64 << 10;

    /** How long a closing connection stays open so that the client can read its remaining responses. */
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(30);

    private final long connection;
    private final Channel channel;
    private final ZooKeeperServices services;
    private final OutputMeter meter;
    private final Outbox outbox;
    private final Runnable whenDrained;

    /** Whether something was written since the last flush. */
    private boolean unflushed;

    /**
     * The unsent bytes of large responses. They do not count towards {@link #SMALL_BYTES_MAX}, because the replica's
     * response budget already limits them.
     */
    private long largeResponseBytes;

    private final EventQueue events;

    /**
     * Creates the writer of one connection.
     *
     * @param whenDrained called when pending output has been sent, so that the connection can resume reading requests
     *     if it had paused
     */
    ResponseWriter(
            long connection,
            Channel channel,
            OutputMeter meter,
            ZooKeeperServices services,
            Outbox outbox,
            Runnable whenDrained) {
        this.events = new EventQueue(channel, services.unsentEvents(), whenDrained, meter);
        this.meter = meter;
        this.connection = connection;
        this.channel = channel;
        this.services = services;
        this.outbox = outbox;
        this.whenDrained = whenDrained;
    }

    /** Whether the client has so many unread responses that its requests must be paused. */
    boolean isCongested() {
        return (!channel.isWritable() || !events.isEmpty())
                && meter.pendingBytes() + events.responseBytes() - largeResponseBytes > SMALL_BYTES_MAX;
    }

    void answer(ByteBuf frame, ServerReply reply) {
        long size = ResponseSize.counted(reply);
        if (size == 0) {
            ChannelFuture _ = write(frame);
            return;
        }
        int bytes = frame.readableBytes();
        largeResponseBytes += bytes;
        releaseWhenSent(write(frame), bytes, size);
    }

    void stream(StreamedResponse response, ServerReply reply) {
        flushLater();
        releaseWhenSent(events.addStreamed(response), 0, ResponseSize.counted(reply));
    }

    private void releaseWhenSent(ChannelFuture written, int bytes, long size) {
        ChannelFuture _ = written.addListener(sent -> {
            largeResponseBytes -= bytes;
            services.front().mailbox().internal(new ReplicaInput.ResponsesSent(connection, size));
            whenDrained.run();
        });
    }

    void events(EventBatch.Selection selection) {
        flushLater();
        events.add(selection);
    }

    private ChannelFuture write(ByteBuf frame) {
        flushLater();
        return events.isEmpty() ? channel.write(frame) : events.addResponse(frame);
    }

    /** Schedules a single flush after the current batch of responses and events has been written. */
    private void flushLater() {
        if (!unflushed) {
            unflushed = true;
            outbox.flushLater(this::flush);
        }
    }

    private void flush() {
        unflushed = false;
        flushAll();
    }

    private void flushAll() {
        if (events.isEmpty()) {
            channel.flush();
        } else {
            events.drain();
        }
    }

    void writeAndClose(String text) {
        closeAfter(Unpooled.copiedBuffer(text, StandardCharsets.UTF_8), DRAIN_TIMEOUT);
    }

    /** Closes the connection once the client has read its responses. */
    void close() {
        closeAfter(Unpooled.EMPTY_BUFFER, DRAIN_TIMEOUT);
    }

    /** Closes the connection after a short grace period, even if output remains unread. */
    void closeSoon() {
        closeAfter(Unpooled.EMPTY_BUFFER, FrontPort.CLOSE_GRACE);
    }

    private void closeAfter(ByteBuf last, Duration grace) {
        FrontPort.abortAfter(channel, grace);
        ChannelFuture written = events.isEmpty() ? channel.write(last) : events.addResponse(last);
        ChannelFuture _ = written.addListener(ChannelFutureListener.CLOSE);
        flushAll();
    }

    /** Closes the connection immediately, and discards unsent output. */
    void abort() {
        ChannelFuture _ = channel.close();
    }
}
