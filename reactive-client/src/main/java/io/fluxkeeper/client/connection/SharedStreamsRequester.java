package io.fluxkeeper.client.connection;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fluxkeeper.core.protocol.ApiCodec;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.PipelineFormat;
import io.fluxkeeper.core.protocol.RecipeRequest;
import io.fluxkeeper.core.protocol.Routes;
import io.netty.buffer.ByteBuf;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Multiplexes response streams, such as watches, over the pipeline once all dedicated RSocket streams are in use.
 * Confined to the client's event loop. Streams are not notified when the pipeline ends, because the whole connection
 * then closes.
 */
final class SharedStreamsRequester {
    private static final byte[] OPEN = RouteMetadata.tag(PipelineFormat.STREAM);
    private static final byte[] REQUEST = RouteMetadata.tag(PipelineFormat.STREAM_REQUEST);
    private static final byte[] CANCEL = RouteMetadata.tag(PipelineFormat.STREAM_CANCEL);
    private static final int ITEMS_BYTES = 4;

    private final Link link;
    private final PipelineRequester pipeline;
    private final IntObjectMap<Shared<?>> streams = new IntObjectHashMap<>();

    /** Resuming streams that wait until the pipeline is ready. The watch registry and the session's ephemeral znodes limit their number. */
    private final Queue<Shared<?>> waiting = new ArrayDeque<>();

    private int lastNumber;

    SharedStreamsRequester(Link link, PipelineRequester pipeline) {
        this.link = link;
        this.pipeline = pipeline;
    }

    /**
     * Whether a pipeline entry's number identifies a stream. Streams have negative numbers, and single requests never
     * do.
     */
    static boolean isStream(int number) {
        return number < 0;
    }

    /**
     * Opens a stream on the pipeline.
     *
     * @return null if the request is too large, or if the stream is new and the pipeline is not ready
     */
    <R> @Nullable ItemStream<R> open(
            Routes.Route<?, R> route,
            ClientRequest.StreamRequest request,
            ByteBuf data,
            int demand,
            StreamHandler<? super R> handler) {
        boolean waits = request.from() != null || request instanceof RecipeRequest recipe && recipe.token() != null;
        if (data.readableBytes() > PipelineFormat.PAYLOAD_BYTES_MAX / 2 || !waits && !pipeline.isReady()) {
            return null;
        }
        byte[] bytes = new byte[data.readableBytes()];
        data.readBytes(bytes);
        Shared<R> stream = new Shared<>(route, bytes, demand, handler);
        if (waits) {
            waiting.add(stream);
            sendWaiting();
        } else {
            stream.send();
        }
        return stream;
    }

    /** Opens waiting streams if the pipeline is ready. */
    void sendWaiting() {
        if (!pipeline.isReady()) {
            return; // the pipeline calls this again when it is ready
        }
        while (!waiting.isEmpty()) {
            Shared<?> next = waiting.remove();
            if (!next.isOver()) {
                next.send();
            }
        }
    }

    /**
     * Dispatches a response to its stream.
     *
     * @return false if there is no stream with that number
     */
    boolean dispatch(int number, int code, byte[] bytes, int offset, int length) {
        Shared<?> stream = streams.get(number);
        if (stream == null) {
            return false;
        }
        stream.answered = true;
        stream.onResponse(code, bytes, offset, length);
        return true;
    }

    private final class Shared<R> extends ItemStream<R> {
        /** The encoded request that opens the stream; null once sent. */
        private byte @Nullable [] data;

        private int number;

        /**
         * Whether the first response has arrived. Until then the peer may not know the stream, so no credit or
         * cancellation may be sent.
         */
        private boolean answered;

        private int pendingCredit;
        private boolean cancelSent;

        Shared(Routes.Route<?, R> route, byte[] data, int demand, StreamHandler<? super R> handler) {
            super(SharedStreamsRequester.this.link, route, handler);
            this.data = data;
            this.pendingCredit = demand;
        }

        void send() {
            byte[] name = RouteMetadata.tag(route().name());
            byte[] bytes = data == null ? new byte[0] : data;
            do {
                number = --lastNumber | Integer.MIN_VALUE;
            } while (streams.containsKey(number));
            streams.put(number, this);
            pipeline.begin(number, OPEN, ITEMS_BYTES + name.length + bytes.length)
                    .writeInt(pendingCredit)
                    .writeBytes(name)
                    .writeBytes(bytes);
            pendingCredit = 0;
            data = null;
        }

        void onResponse(int code, byte[] bytes, int offset, int length) {
            boolean last = code != PipelineFormat.ANSWERED || length == 0;
            if (last) {
                streams.remove(number);
            }
            if (isOver()) {
                sendCancel(last);
            } else if (code != PipelineFormat.ANSWERED) {
                refused(ApiCodec.readError(new String(bytes, offset, length, UTF_8)));
            } else if (last) {
                completed();
            } else {
                sendPendingCredit();
                arrived(bytes, offset, length);
            }
        }

        private void sendPendingCredit() {
            int items = pendingCredit;
            pendingCredit = 0;
            if (items > 0) {
                request(items);
            }
        }

        @Override
        public void request(int items) {
            if (!answered) {
                pendingCredit += items;
            } else if (!isOver() && !link.isClosed()) {
                pipeline.begin(number, REQUEST, ITEMS_BYTES).writeInt(items);
            }
        }

        @Override
        public void cancel() {
            if (end() && answered) {
                sendCancel(false);
            }
        }

        /** Sends the cancellation at most once; the peer then confirms the end of the stream. */
        private void sendCancel(boolean ended) {
            if (!ended && !cancelSent && !link.isClosed()) {
                cancelSent = true;
                pipeline.begin(number, CANCEL, 0);
            }
        }
    }
}
