package io.fluxkeeper.client.call;

import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.client.ValueChangedException;
import io.fluxkeeper.client.session.ClientSession;
import io.fluxkeeper.client.session.StaleReads;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply.Data;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/** Reads a large value in chunks, requesting each chunk once the previous one has been consumed. */
public final class ChunkedRead {
    /**
     * The maximum size of one chunk of a large value. Chunks are kept small so that they do not delay other responses
     * on the connection.
     */
    static final int PART_BYTES = 256 << 10;

    /**
     * The maximum number of times a read starts over because the value was replaced while its chunks were being read.
     */
    private static final int RETRIES_MAX = 4;

    private final ClientSession session;
    private final ZnodePath path;
    private final int bytesMax;

    /** Bytes read so far. Confined to the client's event loop. */
    private int read;

    private ChunkedRead(ClientSession session, ZnodePath path, int bytesMax) {
        this.session = session;
        this.path = path;
        this.bytesMax = bytesMax;
    }

    public static Flux<Data> of(ClientSession session, ZnodePath path, int bytesMax, Freshness freshness) {
        return Flux.defer(() -> {
            ChunkedRead parts = new ChunkedRead(session, path, bytesMax);
            return parts.part(null, freshness).expand(part -> parts.next(part, StaleReads.afterFirstPart(freshness)));
        });
    }

    public static Mono<Data> whole(ClientSession session, ZnodePath path, Freshness freshness) {
        return of(session, path, PART_BYTES, freshness)
                .collectList()
                .map(ChunkedRead::joined)
                .retryWhen(Retry.max(RETRIES_MAX)
                        .filter(ValueChangedException.class::isInstance)
                        .onRetryExhaustedThrow((retries, last) -> last.failure()));
    }

    private Mono<Data> next(Data part, Freshness freshness) {
        read += length(part);
        boolean isLast = read >= part.stat().dataLength() || length(part) == 0;
        return isLast ? Mono.empty() : part(part.stat().mzxid(), freshness);
    }

    private Mono<Data> part(@Nullable Zxid mzxid, Freshness freshness) {
        int offset = read;
        return session.read(
                Routes.ZNODE_GET, freshness, stamp -> new ClientRequest.GetData(path, offset, bytesMax, mzxid, stamp));
    }

    static Data joined(List<Data> parts) {
        Data last = parts.get(parts.size() - 1);
        if (parts.size() == 1) {
            return last;
        }
        byte[] whole = new byte[last.stat().dataLength()];
        int end = 0;
        for (Data part : parts) {
            byte[] bytes = part.data();
            if (bytes != null) {
                System.arraycopy(bytes, 0, whole, end, bytes.length);
                end += bytes.length;
            }
        }
        return new Data(last.zxid(), end == whole.length ? whole : Arrays.copyOf(whole, end), last.stat());
    }

    static int length(Data part) {
        return part.data() == null ? 0 : part.data().length;
    }
}
