package io.fluxkeeper.server.zookeeper;

import io.fluxkeeper.core.watch.EventBatch;
import io.fluxkeeper.core.watch.WatchedEvent;
import io.fluxkeeper.server.front.OutputMeter;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * Queues one connection's watch events and streamed responses, and the responses that must be sent after them. The
 * queue holds events unencoded, and encodes them only as fast as the socket accepts them. A burst of events therefore
 * does not have to be buffered in encoded form for every connection. Confined to the connection's event loop.
 */
final class EventQueue implements UnsentEvents.Backlog {
    /**
     * The limit on the bytes of encoded events in flight. More events are encoded once the socket has accepted some.
     */
    private static final int CHUNK_BYTES = 8 << 10;

    /** After writing this many bytes, yield to the event loop's other connections. */
    private static final int TURN_BYTES = 256 << 10;

    /** The object overhead of a queued buffer. */
    private static final int BUFFER_OVERHEAD_BYTES = 256;

    private sealed interface QueueItem {}

    private record Response(ByteBuf frame, ChannelPromise promise) implements QueueItem {}

    private record Streamed(StreamedResponse response, ChannelPromise promise) implements QueueItem {}

    private static final class Events implements QueueItem {
        final EventBatch.Selection selection;
        final Iterator<WatchedEvent> rest;

        /**
         * The sequence number that {@link UnsentEvents#add} assigned to these events, or 0 if they have not been
         * charged to the memory limit for unsent events.
         */
        long number;

        Events(EventBatch.Selection selection) {
            this.selection = selection;
            this.rest = selection.iterator();
        }
    }

    private final Channel channel;
    private final UnsentEvents unsent;
    private final Runnable responsesWritten;
    private final OutputMeter meter;
    private final ArrayDeque<QueueItem> entries = new ArrayDeque<>(1);

    /** The queued events that have been charged to the memory limit of {@link UnsentEvents}, oldest first. */
    private final ArrayDeque<Events> counted = new ArrayDeque<>(1);

    /** Events added since the last {@link #drain}. */
    private final List<Events> added = new ArrayList<>(0);

    private volatile long oldest = Long.MAX_VALUE;
    private long responseBytes;
    private long bytesInFlight;
    private boolean awaitsSocket;
    private boolean drainScheduled;
    private boolean draining;

    /**
     * Creates the queue of one connection.
     *
     * @param responsesWritten called when queued responses have been passed to the channel
     */
    EventQueue(Channel channel, UnsentEvents unsent, Runnable responsesWritten, OutputMeter meter) {
        this.channel = channel;
        this.unsent = unsent;
        this.responsesWritten = responsesWritten;
        this.meter = meter;
        ChannelFuture _ = channel.closeFuture().addListener(closed -> drainLater());
    }

    boolean isEmpty() {
        return entries.isEmpty();
    }

    /** The memory of the queued responses. */
    long responseBytes() {
        return responseBytes;
    }

    /** Queues events. The caller must call {@link #drain} afterwards. */
    void add(EventBatch.Selection selection) {
        Events events = new Events(selection);
        entries.add(events);
        added.add(events);
    }

    /** Queues a response after the pending events. The caller must call {@link #drain} afterwards. */
    ChannelFuture addResponse(ByteBuf frame) {
        ChannelPromise promise = channel.newPromise();
        entries.add(new Response(frame, promise));
        responseBytes += frame.capacity() + BUFFER_OVERHEAD_BYTES;
        return promise;
    }

    /** Like {@link #addResponse}, for a response that is encoded as fast as the socket accepts it. */
    ChannelFuture addStreamed(StreamedResponse response) {
        ChannelPromise promise = channel.newPromise();
        entries.add(new Streamed(response, promise));
        return promise;
    }

    /** Writes and flushes as much as the socket accepts. */
    void drain() {
        if (draining) { // re-entered from a write callback
            drainLater();
            return;
        }
        long responsesBefore = responseBytes;
        draining = true;
        try {
            write();
        } finally {
            draining = false;
        }
        if (responseBytes < responsesBefore) {
            responsesWritten.run();
        }
    }

    private void write() {
        awaitsSocket = false;
        long written = 0;
        while (!entries.isEmpty() && channel.isActive() && written < TURN_BYTES && mayWriteHead()) {
            written += writeHead();
        }
        channel.flush();
        if (!channel.isActive()) {
            discard();
            return;
        }
        countAdded();
        if (!entries.isEmpty()) {
            awaitsSocket = bytesInFlight >= CHUNK_BYTES;
            if (!awaitsSocket) {
                drainLater();
            }
        }
    }

    private boolean mayWriteHead() {
        if (entries.peek() instanceof Response || bytesInFlight < CHUNK_BYTES) {
            return true;
        }
        channel.flush();
        return bytesInFlight < CHUNK_BYTES;
    }

    /**
     * Writes the next response or chunk of events, and returns the number of bytes to count against {@link
     * #TURN_BYTES}.
     */
    private int writeHead() {
        if (entries.element() instanceof Events events) {
            return writeChunk(events);
        } else if (entries.element() instanceof Streamed streamed) {
            writeStep(streamed);
            // Yield after each step of a streamed response, because a step takes time even if it writes nothing.
            return TURN_BYTES;
        }
        Response response = (Response) entries.remove();
        int bytes = response.frame.readableBytes();
        responseBytes -= response.frame.capacity() + BUFFER_OVERHEAD_BYTES;
        ChannelFuture _ = channel.write(response.frame, response.promise);
        return bytes;
    }

    private int writeChunk(Events events) {
        ByteBuf chunk = channel.alloc().ioBuffer();
        while (events.rest.hasNext() && chunk.readableBytes() < CHUNK_BYTES / 2) {
            ReplyEncoder.writeEvent(chunk, events.rest.next());
        }
        if (!events.rest.hasNext()) {
            entries.remove();
            uncount(events);
        }
        return send(chunk, channel.newPromise());
    }

    private void writeStep(Streamed streamed) {
        ByteBuf chunk = channel.alloc().ioBuffer();
        if (streamed.response.step(chunk)) {
            entries.remove();
            send(chunk, streamed.promise);
        } else if (chunk.isReadable()) {
            send(chunk, channel.newPromise());
        } else {
            chunk.release();
        }
    }

    private int send(ByteBuf chunk, ChannelPromise promise) {
        int bytes = chunk.readableBytes();
        long size = (long) chunk.capacity() + BUFFER_OVERHEAD_BYTES;
        bytesInFlight += size;
        ChannelFuture _ = channel.write(chunk, promise).addListener(sent -> {
            bytesInFlight -= size;
            if (awaitsSocket) {
                awaitsSocket = false;
                drainLater();
            }
        });
        return bytes;
    }

    private void drainLater() {
        if (!drainScheduled && !entries.isEmpty()) {
            drainScheduled = true;
            channel.eventLoop().execute(() -> {
                drainScheduled = false;
                drain();
            });
        }
    }

    private void countAdded() {
        for (Events events : added) {
            if (events.rest.hasNext()) {
                events.number = unsent.add(this, events.selection);
                counted.add(events);
            }
        }
        if (!added.isEmpty() && !counted.isEmpty()) {
            oldest = counted.element().number;
            unsent.enforce();
        }
        added.clear();
    }

    private void uncount(Events events) {
        if (events.number != 0) {
            counted.remove();
            oldest = counted.isEmpty() ? Long.MAX_VALUE : counted.element().number;
            unsent.remove(this, events.selection);
        }
    }

    private void discard() {
        added.clear();
        responseBytes = 0;
        for (QueueItem entry = entries.poll(); entry != null; entry = entries.poll()) {
            if (entry instanceof Events events) {
                uncount(events);
            } else if (entry instanceof Response response) {
                response.frame.release();
                response.promise.tryFailure(new ClosedChannelException());
            } else if (entry instanceof Streamed streamed) {
                streamed.promise.tryFailure(new ClosedChannelException());
            }
        }
    }

    @Override
    public long oldest() {
        return oldest;
    }

    @Override
    public void evict() {
        meter.evict(
                "the memory limit for unsent watch events is reached, and this client is the furthest behind in reading watch events");
    }
}
