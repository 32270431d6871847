package io.fluxkeeper.client;

import io.fluxkeeper.client.session.ClientSession;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.PastEntry;
import io.fluxkeeper.core.protocol.PastZnode;
import io.fluxkeeper.core.protocol.PointInTime;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.ZnodePath;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Reads the pages of {@code subtree.past} for an absolute path. */
record PastPages(ClientSession session, ZnodePath path) {
    Mono<ServerReply.Reach> reach() {
        return read(
                        Freshness.linearizable(),
                        stamp -> new ClientRequest.GetPast(path, null, null, false, null, 0, 0, stamp))
                .map(ServerReply.Past::reach);
    }

    /**
     * Streams the pages, with whole values if {@code data} is set. The first read is linearizable, because a lagging peer would
     * reject a recent zxid, or miss the changes just before a recent time.
     *
     * @throws IllegalArgumentException if the depth is negative
     */
    Flux<ServerReply.Past> all(PointInTime at, @Nullable Integer depth, boolean changed, boolean data) {
        Integer length = data ? null : 0;
        new ClientRequest.GetPast(path, at, depth, changed, null, 0, length, ReadStamp.NONE); // validates the arguments
        return read(
                        Freshness.linearizable(),
                        stamp -> new ClientRequest.GetPast(path, at, depth, changed, null, 0, length, stamp))
                .expand(page -> page.next() == null
                        ? Mono.empty()
                        : readAfter(
                                page,
                                stamp -> new ClientRequest.GetPast(
                                        path, page.at(), depth, changed, page.next(), 0, length, stamp)))
                .concatMap(page -> data ? withWholeValues(page) : Mono.just(page), 0);
    }

    private Mono<ServerReply.Past> withWholeValues(ServerReply.Past page) {
        return Flux.fromIterable(page.entries())
                .concatMap(entry -> whole(page, entry), 0)
                .collectList()
                .map(entries -> new ServerReply.Past(
                        page.zxid(), page.at(), entries, page.next(), page.reach(), page.missing()));
    }

    private Mono<PastEntry> whole(ServerReply.Past page, PastEntry entry) {
        PastZnode then = entry.then();
        byte[] first = then == null ? null : then.data();
        if (then == null || first == null || first.length == then.stat().dataLength()) {
            return Mono.just(entry);
        }
        return Mono.defer(() -> {
            ByteBuffer value = ByteBuffer.allocate(then.stat().dataLength());
            return Mono.just(first)
                    .expand(part ->
                            value.put(part).hasRemaining() ? part(page, entry.path(), value.position()) : Mono.empty())
                    .then(Mono.fromSupplier(() -> entry.with(entry.path(), then.withData(value.array()))));
        });
    }

    private Mono<byte[]> part(ServerReply.Past page, ZnodePath znode, int offset) {
        return readAfter(
                        page, stamp -> new ClientRequest.GetPast(znode, page.at(), 0, false, null, offset, null, stamp))
                .map(part -> {
                    PastZnode then = part.entries().isEmpty()
                            ? null
                            : part.entries().get(0).then();
                    byte[] data = then == null ? null : then.data();
                    if (data == null || data.length == 0) {
                        throw incomplete(part, "the value of " + znode + " was lost while it was being read");
                    }
                    return data;
                });
    }

    /** Reads more of the state that an earlier page showed. */
    private Mono<ServerReply.Past> readAfter(
            ServerReply.Past earlier, Function<ReadStamp, ClientRequest.GetPast> request) {
        return read(Freshness.local(), request).map(page -> {
            if (!page.at().equals(earlier.at())) {
                throw incomplete(
                        page, "the leader's clock went back during the read; name the point in time by a zxid");
            }
            return page;
        });
    }

    private RefusedException incomplete(ServerReply.Past page, String message) {
        return new RefusedException(
                ServerReply.Refused.at(page.zxid(), ErrorCode.PAST_INCOMPLETE, path.value(), message));
    }

    private Mono<ServerReply.Past> read(Freshness freshness, Function<ReadStamp, ClientRequest.GetPast> request) {
        return session.read(Routes.SUBTREE_PAST, freshness, request).onErrorMap(PastPages::explained);
    }

    private static Throwable explained(Throwable failure) {
        if (failure instanceof BadRequestException rejected && rejected.code() == ErrorCode.UNKNOWN_ROUTE) {
            return new BadRequestException(
                    ErrorCode.UNIMPLEMENTED,
                    "the connected peer runs an older release, which keeps no past; upgrade the ensemble",
                    rejected);
        }
        if (failure instanceof RefusedException rejected && rejected.code() == ErrorCode.PAST_INCOMPLETE) {
            ServerReply.Refused refused = rejected.refused();
            Long earliest = refused.expected();
            return earliest == null
                    ? failure
                    : new RefusedException(new ServerReply.Refused(
                            refused.zxid(),
                            refused.code(),
                            refused.path(),
                            refused.message() + "; the earliest time is " + Instant.ofEpochMilli(earliest),
                            null,
                            earliest,
                            null,
                            null));
        }
        return failure;
    }
}
