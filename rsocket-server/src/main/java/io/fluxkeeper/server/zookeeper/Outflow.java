package io.fluxkeeper.server.zookeeper;

import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.AnswerSize;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.watch.EventBatch;
import io.fluxkeeper.server.front.FrontPort;
import io.fluxkeeper.server.front.Outbox;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelOutboundBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/**
 * What a connection sends, on its event loop. The replica hears when the client has taken a larger answer, and makes the
 * next ones then; events come whether they are taken or not, and wait in an {@link EventQueue}.
 */
final class Outflow {
    /** Small answers that the client has not taken; with more, it is not read from. */
    private static final int SMALL_BYTES_MAX = 64 << 10;

    /** How long a client may take for its last answers. */
    private static final Duration LAST_ANSWERS = Duration.ofSeconds(30);

    private final long connection;
    private final Channel channel;
    private final ZooKeeperServices services;
    private final Outbox outbox;
    private final Runnable taken;

    /** Whether something was written since the last flush. */
    private boolean unflushed;

    /** What Netty counts for larger answers that wait. */
    private long countedElsewhere;

    private final EventQueue events;

    /**
     * @param taken called when the client has taken something that made it wait
     * @param tooSlow closes the connection because of its unread events
     */
    Outflow(
            long connection,
            Channel channel,
            ZooKeeperServices services,
            Outbox outbox,
            Runnable taken,
            Runnable tooSlow) {
        this.events = new EventQueue(channel, services.unsentEvents(), taken, tooSlow);
        this.connection = connection;
        this.channel = channel;
        this.services = services;
        this.outbox = outbox;
        this.taken = taken;
    }

    /** Whether the client has so many answers to take that it is to ask for no more. */
    boolean isCrowded() {
        return (!channel.isWritable() || !events.isEmpty())
                && pending() + events.responseBytes() - countedElsewhere > SMALL_BYTES_MAX;
    }

    private long pending() {
        ChannelOutboundBuffer pending = channel.unsafe().outboundBuffer(); // null once the channel is closed
        return pending == null ? 0 : pending.totalPendingWriteBytes();
    }

    void answer(ByteBuf frame, ServerReply reply) {
        long size = AnswerSize.counted(reply);
        if (size == 0) {
            ChannelFuture unused = write(frame);
            return;
        }
        int bytes = frame.readableBytes();
        countedElsewhere += bytes;
        ChannelFuture unused = write(frame).addListener(sent -> {
            countedElsewhere -= bytes;
            services.front().mailbox().internal(new ReplicaInput.AnswersTaken(connection, size));
            taken.run();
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

    /** Within a drain of the replica; all that it has for this connection is flushed once. */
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

    void sayAndClose(String text) {
        closeBehind(Unpooled.copiedBuffer(text, StandardCharsets.UTF_8), LAST_ANSWERS);
    }

    /** When the client has taken its answers. */
    void close() {
        closeBehind(Unpooled.EMPTY_BUFFER, LAST_ANSWERS);
    }

    /** Whatever the client still has to take. */
    void closeSoon() {
        closeBehind(Unpooled.EMPTY_BUFFER, FrontPort.GOODBYE);
    }

    private void closeBehind(ByteBuf last, Duration grace) {
        FrontPort.cutOffLater(channel, grace);
        ChannelFuture written = events.isEmpty() ? channel.write(last) : events.addResponse(last);
        ChannelFuture unused = written.addListener(ChannelFutureListener.CLOSE);
        flushAll();
    }

    /** At once: it does not read. */
    void abort() {
        ChannelFuture unused = channel.close();
    }
}
