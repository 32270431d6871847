package io.fluxkeeper.server.peer;

import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.rsocket.Payload;
import io.rsocket.RSocket;
import io.rsocket.util.DefaultPayload;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Carries one kind of request between peers, each on a separate RSocket stream of their link. A
 * response may be larger than a frame, so it is sent in parts.
 */
final class LinkRequests {

    private static final int PARTS_IN_FLIGHT = 8;
    /**
     * The maximum number of repair responses that this peer serves at once, to all peers together. Further requests are
     * rejected, and the requesting peers retry.
     */
    private static final int REPAIRS_MAX = 4;

    /** The same limit for relayed administrative requests. */
    private static final int RELAYS_MAX = 32;

    private static final Duration SILENCE_MAX = Duration.ofSeconds(30);
    private static final Duration RESPONSE_TIME_MAX = Duration.ofMinutes(5);

    private final Function<byte[], Mono<byte[]>> responder;
    private final AtomicInteger responses = new AtomicInteger();

    private final byte[] mark;
    private final String kind;
    private final int responsesMax;

    private LinkRequests(char mark, String kind, int responsesMax, Function<byte[], Mono<byte[]>> responder) {
        this.mark = new byte[] {(byte) mark};
        this.kind = kind;
        this.responsesMax = responsesMax;
        this.responder = responder;
    }

    /** The requests of {@code core.repair}. */
    static LinkRequests repairs(Function<byte[], Mono<byte[]>> responder) {
        return new LinkRequests('R', "repair", REPAIRS_MAX, responder);
    }

    /** The requests that a peer relays for its clients. */
    static LinkRequests relays(Function<byte[], Mono<byte[]>> responder) {
        return new LinkRequests('A', "administrative", RELAYS_MAX, responder);
    }

    boolean isRequest(Payload payload) {
        return payload.hasMetadata() && payload.getMetadata().equals(ByteBuffer.wrap(mark));
    }

    Flux<Payload> respond(BinaryReader request) {
        return Flux.using(
                responses::incrementAndGet,
                open -> open > responsesMax
                        ? Flux.<Payload>error(new TransferException(
                                "too busy serving " + kind + " requests from other peers; try again later"))
                        : responder
                                .apply(request.readRaw(request.remaining()))
                                .flatMapMany(LinkRequests::parts)
                                .timeout(RESPONSE_TIME_MAX),
                open -> responses.decrementAndGet());
    }

    private static Flux<Payload> parts(byte[] response) {
        int size = ChunkParts.PART_BYTES_MAX;
        return Flux.range(0, (response.length + size - 1) / size)
                .map(part -> DefaultPayload.create(
                        Arrays.copyOfRange(response, part * size, Math.min(response.length, (part + 1) * size))));
    }

    Mono<byte[]> request(PeerLink link, byte[] request) {
        return Mono.<byte[]>create(sink -> link.onLoop(() -> {
                    RSocket requester = link.requester();
                    if (requester == null || link.isClosed()) {
                        sink.error(new TransferException("cannot send the " + kind + " request: the link is down"));
                    } else {
                        sink.onCancel(response(requester, request)
                                .subscribe(
                                        sink::success,
                                        failure -> sink.error(new TransferException(PeerLink.reasonOf(failure)))));
                    }
                }))
                .timeout(RESPONSE_TIME_MAX);
    }

    private Mono<byte[]> response(RSocket requester, byte[] request) {
        return requester
                .requestStream(DefaultPayload.create(request, mark))
                .map(PeerLink::copyAndRelease)
                .limitRate(PARTS_IN_FLIGHT)
                .timeout(SILENCE_MAX)
                .collect(BinaryWriter::new, LinkRequests::append)
                .map(BinaryWriter::toByteArray);
    }

    private static void append(BinaryWriter response, BinaryReader part) {
        int length = part.remaining();
        if (length > ChunkParts.CHUNK_BYTES_MAX - response.size()) {
            throw new MalformedBytesException(
                    "a peer's response is larger than " + ChunkParts.CHUNK_BYTES_MAX + " bytes");
        }
        response.writeRaw(part.readRaw(length), 0, length);
    }
}
