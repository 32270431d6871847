package io.fluxkeeper.server.client;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.MalformedRequestException;
import io.fluxkeeper.core.protocol.PipelineFormat;
import io.fluxkeeper.core.protocol.RecipeRequest;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WatchItem;
import io.netty.buffer.ByteBuf;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The streams that share a pipeline, keyed by the client's stream numbers. Each stream has separate
 * demand, so that a slow stream does not delay the rest. All streams opened by one payload go to the replica as a
 * single input; otherwise a reconnecting client could fill the mailbox. Confined to the connection's event loop.
 */
final class SharedStreamsResponder implements WatchStream.Watcher {
    private static final int ITEMS_BYTES = 4;

    /**
     * The first two letters of every stream command's tag. No route starts with these letters, so they distinguish a
     * stream command from a request.
     */
    private static final int FIRST_LETTERS = PipelineFormat.STREAM.charAt(0) << 8 | PipelineFormat.STREAM.charAt(1);

    private final RSocketRequestReader reader;
    private final WatchStreamProcessor processor;
    private final PipelineResponder pipeline;
    private final IntObjectMap<WatchStream> streams = new IntObjectHashMap<>();

    /** Streams that have been opened but not yet submitted to the replica. */
    private List<WatchStream> opened = new ArrayList<>();

    private List<Long> demands = new ArrayList<>();

    SharedStreamsResponder(RSocketRequestReader reader, WatchStreamProcessor processor, PipelineResponder pipeline) {
        this.reader = reader;
        this.processor = processor;
        this.pipeline = pipeline;
    }

    /** Whether the pipeline entry is a stream command. The entry's reader index must be at its tag. */
    static boolean isStreamEntry(ByteBuf entry) {
        int at = entry.readerIndex() + 1;
        return entry.readableBytes() > 2 && entry.getUnsignedShort(at) == FIRST_LETTERS;
    }

    /** Handles a stream command. A malformed command ends the stream with the given number. */
    void handle(int number, ByteBuf entry, int size, long startNanos) {
        try {
            read(number, entry, size, startNanos);
        } catch (MalformedRequestException malformed) {
            cancel(number);
            pipeline.ended(number, processor.connection.refuse(null, malformed, size, startNanos));
        }
    }

    private void read(int number, ByteBuf entry, int size, long startNanos) throws MalformedRequestException {
        String tag = entry.readCharSequence(Math.min(entry.readUnsignedByte(), entry.readableBytes()), US_ASCII)
                .toString();
        switch (tag) {
            case PipelineFormat.STREAM -> open(number, items(entry), entry, size, startNanos);
            case PipelineFormat.STREAM_REQUEST -> {
                int items = items(entry);
                WatchStream stream = streams.get(number);
                if (stream != null) { // null if the stream has ended in the meantime
                    submitOpened();
                    stream.demand(items);
                }
            }
            case PipelineFormat.STREAM_CANCEL -> {
                if (cancel(number)) {
                    pipeline.ended(number, null);
                }
            }
            default ->
                throw new MalformedRequestException(
                        ErrorCode.UNKNOWN_ROUTE,
                        "unknown pipeline tag; the stream tags are " + PipelineFormat.STREAM + ", "
                                + PipelineFormat.STREAM_REQUEST + " and " + PipelineFormat.STREAM_CANCEL);
        }
    }

    private static int items(ByteBuf entry) throws MalformedRequestException {
        int items = entry.readableBytes() < ITEMS_BYTES ? 0 : entry.readInt();
        if (items < 1) {
            throw new MalformedRequestException(
                    ErrorCode.MALFORMED,
                    "a pipeline stream tag must be followed by the number of items wanted: a 4-byte integer, at least 1");
        }
        return items;
    }

    private void open(int number, int items, ByteBuf entry, int size, long startNanos)
            throws MalformedRequestException {
        if (streams.containsKey(number)) {
            throw new MalformedRequestException(
                    ErrorCode.MALFORMED,
                    "pipeline stream " + number + " is already open; each open stream must have a unique number");
        }
        RouteTable.RouteEntry route = RouteTable.readTag(entry);
        route.requireStream("stream");
        WatchStream stream = new WatchStream(
                processor, route, processor.read(reader, route, size, entry, startNanos), startNanos, this, number);
        ServerReply.Refused refused = processor.reserveMemory(stream);
        if (refused != null) {
            pipeline.ended(number, refused);
            return;
        }
        streams.put(number, stream);
        opened.add(stream);
        demands.add((long) items);
        if (stream.request instanceof RecipeRequest recipe && recipe.stamp() != null) {
            submitOpened(); // earlier watches must see the write
            stream.submitWrite();
        }
    }

    private boolean cancel(int number) {
        WatchStream stream = streams.remove(number);
        if (stream != null) {
            submitOpened();
            stream.cancel();
        }
        return stream != null;
    }

    /** Submits the newly opened streams to the replica. Must be called before any later request is submitted. */
    void submitOpened() {
        if (!opened.isEmpty()) {
            processor.startAll(opened, demands);
            opened = new ArrayList<>();
            demands = new ArrayList<>();
        }
    }

    /** Cancels all streams when the pipeline ends. */
    void cancelAll() {
        submitOpened();
        List.copyOf(streams.values()).forEach(WatchStream::cancel);
        streams.clear();
    }

    @Override
    public void next(int number, WatchItem item) {
        pipeline.item(number, item);
    }

    @Override
    public void ended(int number, ServerReply.@Nullable Refused why) {
        streams.remove(number);
        pipeline.ended(number, why);
    }

    @Override
    public int streamBytes() {
        return 0;
    }

    /** Returns 0: hundreds of items share a frame, so the overhead per item is negligible. */
    @Override
    public int itemBytes() {
        return 0;
    }
}
