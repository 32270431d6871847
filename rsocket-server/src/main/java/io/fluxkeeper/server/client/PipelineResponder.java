package io.fluxkeeper.server.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fluxkeeper.core.protocol.ApiCodec;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.MalformedRequestException;
import io.fluxkeeper.core.protocol.PipelineFormat;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WatchItem;
import io.netty.buffer.ByteBuf;
import io.rsocket.Payload;
import io.rsocket.util.ByteBufPayload;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;

/**
 * Many requests and many answers per payload ({@link PipelineFormat}). The answers of a drain are sent together. The
 * client's demand is unlimited, as the gate ensures; the limit on requests limits the answers. Everything happens on
 * the connection's event loop.
 */
final class PipelineResponder extends Flux<Payload> implements Subscription, PendingRequest.Asker {
    /** Of the buffer that answers are gathered in; it grows when needed. */
    private static final int BYTES_TYPICAL = 4 << 10;

    private static final int ENTRY_BYTES_MIN = PipelineFormat.NUMBER_BYTES + 1;

    private final ConnectionServices connection;
    private final RequestReader connectionForm;
    private final RequestDesk requests;
    private final Publisher<Payload> payloads;
    private final SharedStreamsResponder streams;
    private final boolean compositeMetadata;
    private @Nullable CoreSubscriber<? super Payload> subscriber;

    /** Answers that have not gone out. */
    private @Nullable ByteBuf gathered;

    private int unanswered;

    /** Null before the first payload has said which form the data have. */
    private @Nullable RequestReader form;

    /** Whether a payload is being read, at whose end there is a flush anyway. */
    private boolean reading;

    private boolean complete;
    private boolean over;

    /** @param reader for the connection's own form, which streams have in any case */
    PipelineResponder(
            ConnectionServices connection,
            RequestReader reader,
            RequestDesk requests,
            StreamDesk streams,
            Publisher<Payload> payloads,
            boolean compositeMetadata) {
        this.connection = connection;
        this.connectionForm = reader;
        this.requests = requests;
        this.payloads = payloads;
        this.compositeMetadata = compositeMetadata;
        this.streams = new SharedStreamsResponder(connection.listener, reader, streams, this);
    }

    /** RSocket subscribes once, at once; its first payload comes before this method returns. */
    @Override
    public void subscribe(CoreSubscriber<? super Payload> actual) {
        subscriber = actual;
        actual.onSubscribe(this);
        payloads.subscribe(new Requests());
    }

    /** What comes in. */
    private final class Requests implements CoreSubscriber<Payload> {
        @Override
        public void onSubscribe(Subscription subscription) {
            subscription.request(Long.MAX_VALUE);
        }

        @Override
        public void onNext(Payload payload) {
            long start = System.nanoTime();
            reading = true;
            try {
                take(payload, start);
            } catch (MalformedRequestException wrong) {
                fail(connection.listener.refuse(null, wrong, start));
            } finally {
                reading = false;
                payload.release();
            }
            flush();
        }

        /** The client's error, or the end of the channel or the connection: RSocket also cancels the answers. */
        @Override
        public void onError(Throwable error) {
            // that cancel says it
        }

        /** No more requests; the channel ends with the last answer. */
        @Override
        public void onComplete() {
            complete = true;
            flush();
        }
    }

    private void take(Payload payload, long startNanos) throws MalformedRequestException {
        RequestReader reader = form == null ? connectionForm.ofPipeline(payload) : form;
        form = reader;
        ByteBuf entries = payload.sliceData();
        requireWhole(entries);
        ByteBuf traces = compositeMetadata ? TraceMetadata.ofPipeline(payload) : null;
        while (entries.isReadable()) {
            int length = entries.readUnsignedMedium();
            int number = entries.readInt();
            ByteBuf entry = entries.readSlice(length - PipelineFormat.NUMBER_BYTES);
            if (SharedStreamsResponder.concerns(entry)) {
                streams.take(number, entry, length, startNanos);
            } else {
                streams.tell(); // a write behind a watch is seen by it
                String trace = traces == null ? null : TraceMetadata.next(traces, number);
                ask(reader, number, entry, length, startNanos, trace);
            }
        }
        streams.tell();
    }

    /** Before the first request of a payload is carried out: it is whole, or none of it is. */
    private static void requireWhole(ByteBuf entries) throws MalformedRequestException {
        int size = entries.readableBytes();
        if (size > PipelineFormat.PAYLOAD_BYTES_MAX) {
            throw new MalformedRequestException(
                    ErrorCode.TOO_LARGE,
                    "a payload of the pipeline has at most " + PipelineFormat.PAYLOAD_BYTES_MAX + " bytes, not "
                            + size);
        }
        int end = entries.writerIndex();
        for (int at = entries.readerIndex(); at < end; ) {
            int length = end - at < PipelineFormat.LENGTH_BYTES ? -1 : entries.getUnsignedMedium(at);
            at += PipelineFormat.LENGTH_BYTES + length;
            if (length < ENTRY_BYTES_MIN || at > end) {
                throw new MalformedRequestException(
                        ErrorCode.MALFORMED,
                        "a payload of the pipeline is a list of entries: length (3 bytes), number (4), tag, data");
            }
        }
    }

    private void ask(
            RequestReader reader, int number, ByteBuf request, int size, long startNanos, @Nullable String trace) {
        unanswered++;
        try {
            requests.ask(reader, RouteTable.readTag(request), size, request, startNanos, trace, this, number);
        } catch (MalformedRequestException wrong) {
            answered(number, connection.listener.refuse(null, wrong, startNanos));
        }
    }

    @Override
    public boolean isGone() {
        return over;
    }

    @Override
    public void answered(int number, ServerReply answer) {
        if (over) {
            return;
        }
        unanswered--;
        append(number, answer);
    }

    /** One more item of a stream. */
    void item(int number, WatchItem item) {
        if (!over) {
            append(number, item);
        }
    }

    /** Nothing more comes under the number of a stream. @param why null when its client wanted no more */
    void ended(int number, ServerReply.@Nullable Refused why) {
        if (!over) {
            append(number, why);
        }
    }

    private void append(int number, @Nullable Object message) {
        ByteBuf out = gathered == null ? begin() : gathered;
        int start = out.writerIndex();
        boolean written = false;
        try {
            out.writeMedium(0).writeInt(number);
            write(message, out);
            written = true;
        } finally {
            if (!written) {
                out.writerIndex(start); // the others are whole
            }
        }
        out.setMedium(start, out.writerIndex() - start - PipelineFormat.LENGTH_BYTES);
        if (out.readableBytes() > PipelineFormat.PAYLOAD_BYTES_MAX) {
            cutAt(start, out);
        }
    }

    private ByteBuf begin() {
        ByteBuf begun = connection.channel.alloc().ioBuffer(BYTES_TYPICAL);
        gathered = begun;
        if (!reading) {
            connection.outbox.flushLater(this::flush);
        }
        return begun;
    }

    /** @param message null for an answer without data */
    private void write(@Nullable Object message, ByteBuf out) {
        if (message instanceof ServerReply.Refused refused) {
            out.writeInt(refused.code().wireCode());
            out.writeCharSequence(ApiCodec.writeError(refused), UTF_8);
            return;
        }
        out.writeInt(PipelineFormat.ANSWERED);
        if (message instanceof WatchItem item) {
            connection.encoder.encodeSharedTo(out, item, connection.codec);
        } else if (message != null) {
            connection.encoder.encodeTo(
                    out, message, Objects.requireNonNull(form).codec());
        }
    }

    /** The last answer does not fit behind the others: it goes in a payload of its own. */
    private void cutAt(int start, ByteBuf out) {
        gathered = null;
        if (start > 0) {
            emit(out.readRetainedSlice(start));
        }
        emit(out);
    }

    /** Sends what was gathered. */
    void flush() {
        ByteBuf out = gathered;
        gathered = null;
        if (out != null) {
            emit(out);
        }
        CoreSubscriber<? super Payload> actual = subscriber;
        if (complete && unanswered == 0 && !over && actual != null) {
            end();
            actual.onComplete();
        }
    }

    private void emit(ByteBuf answers) {
        CoreSubscriber<? super Payload> actual = subscriber;
        if (actual == null) {
            answers.release();
        } else {
            actual.onNext(ByteBufPayload.create(answers));
        }
    }

    /** An invalid payload ends the channel, since nobody can say which requests it contained. */
    private void fail(ServerReply.Refused why) {
        CoreSubscriber<? super Payload> actual = subscriber;
        if (!over && actual != null) {
            end();
            actual.onError(Refusal.of(why));
        }
    }

    private void end() {
        over = true;
        streams.cancelAll();
        if (gathered != null) {
            gathered.release();
            gathered = null;
        }
        connection.pipelineOver();
    }

    @Override
    public void request(long n) {
        // without bound from the beginning
    }

    /** Drops the answers; the requests are still executed, and count until answered. */
    @Override
    public void cancel() {
        connection.onLoop(() -> {
            if (!over) {
                end();
            }
        });
    }
}
