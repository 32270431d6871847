package io.fluxkeeper.client;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ApiCodec;
import io.fluxkeeper.core.protocol.CompactCodec;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.MalformedRequestException;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.rsocket.Payload;
import io.rsocket.exceptions.CustomRSocketException;
import io.rsocket.util.ByteBufPayload;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The server side of the compact pipeline, for tests. Each entry is handled as a separate request, and each response is
 * sent in a separate payload. Handlers receive and return CBOR, as for a request outside the pipeline.
 */
public final class PipelineScript {
    private static final ApiCodec CBOR = ApiCodec.of(ApiCodec.Format.CBOR);

    private static final String UNKNOWN_ROUTE = ApiCodec.writeError(
            ServerReply.Refused.of(Zxid.ZERO, ErrorCode.UNKNOWN_ROUTE, "the script has no shared streams"));

    /** @param route null for an entry of a shared stream */
    private record Entry(int number, Routes.@Nullable Route<?, ?> route, byte[] data) {}

    private PipelineScript() {}

    /** @param handler handles one request of a route, as a request-response interaction */
    public static Flux<Payload> serve(
            Publisher<Payload> payloads, BiFunction<String, byte[], ? extends Mono<Payload>> handler) {
        return Flux.from(payloads)
                .concatMapIterable(PipelineScript::entries, Integer.MAX_VALUE)
                .flatMap(
                        entry -> entry.route == null
                                ? Mono.just(answer(
                                        entry.number,
                                        ErrorCode.UNKNOWN_ROUTE.wireCode(),
                                        Unpooled.copiedBuffer(UNKNOWN_ROUTE, StandardCharsets.UTF_8)))
                                : handler.apply(entry.route.name(), entry.data)
                                        .map(reply -> answer(entry.number, 0, compact(entry.route, reply.sliceData())))
                                        .onErrorResume(
                                                CustomRSocketException.class,
                                                error -> Mono.just(answer(
                                                        entry.number,
                                                        error.errorCode(),
                                                        Unpooled.copiedBuffer(
                                                                error.getMessage(), StandardCharsets.UTF_8)))),
                        Integer.MAX_VALUE);
    }

    private static List<Entry> entries(Payload payload) {
        try {
            List<Entry> entries = new ArrayList<>();
            ByteBuf data = payload.sliceData();
            while (data.isReadable()) {
                ByteBuf entry = data.readSlice(data.readUnsignedMedium());
                int number = entry.readInt();
                Routes.Route<?, ?> route = Routes.named(entry.readCharSequence(entry.readUnsignedByte(), US_ASCII)
                        .toString());
                byte[] request = ByteBufUtil.getBytes(entry);
                if (route == null) {
                    entries.add(new Entry(number, null, request));
                    continue;
                }
                entries.add(new Entry(
                        number,
                        route,
                        CBOR.write(CompactCodec.INSTANCE.readRequest(route.request(), request, 0, request.length))));
            }
            return entries;
        } catch (MalformedRequestException wrong) {
            throw new AssertionError(wrong);
        } finally {
            payload.release();
        }
    }

    /** Passes bytes that are not a valid reply through unchanged, since some tests send them on purpose. */
    private static ByteBuf compact(Routes.Route<?, ?> route, ByteBuf cbor) {
        byte[] bytes = ByteBufUtil.getBytes(cbor);
        try {
            Object reply = CBOR.readReply(route.reply(), bytes, 0, bytes.length);
            return Unpooled.wrappedBuffer(CompactCodec.INSTANCE.write(reply));
        } catch (IllegalArgumentException noReply) {
            return Unpooled.wrappedBuffer(bytes);
        }
    }

    private static Payload answer(int number, int code, ByteBuf data) {
        return ByteBufPayload.create(Unpooled.buffer()
                .writeMedium(8 + data.readableBytes())
                .writeInt(number)
                .writeInt(code)
                .writeBytes(data));
    }
}
