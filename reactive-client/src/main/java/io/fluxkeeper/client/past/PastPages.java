package io.fluxkeeper.client.past;

import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.session.ClientSession;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.PastEntry;
import io.fluxkeeper.core.protocol.PastEvent;
import io.fluxkeeper.core.protocol.PastReach;
import io.fluxkeeper.core.protocol.PastTimeline;
import io.fluxkeeper.core.protocol.PastZnode;
import io.fluxkeeper.core.protocol.PointInTime;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.TimelineQuery;
import io.fluxkeeper.core.znode.ZnodePath;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Reads the pages of {@code subtree.past} for an absolute path. The last two fields are those of {@link ClientRequest.GetPast}. */
public record PastPages(
        Source source,
        ZnodePath path,
        boolean partial,
        @Nullable Zxid deletedUpTo) {
    public PastPages(Source source, ZnodePath path) {
        this(source, path, false, null);
    }

    /** Sends a read to a peer, and signals a rejection as a {@link RefusedException}. */
    @FunctionalInterface
    public interface Source {
        Mono<ServerReply.Past> read(boolean linearizable, Function<ReadStamp, ClientRequest.GetPast> request);
    }

    /** Reads through a client's session. */
    public static PastPages of(ClientSession session, ZnodePath path) {
        return new PastPages(
                (linearizable, request) -> session.read(
                        Routes.SUBTREE_PAST, linearizable ? Freshness.linearizable() : Freshness.local(), request),
                path);
    }

    public Mono<PastReach> reach() {
        return overview().map(ServerReply.Past::reach);
    }

    /** Reads the reach and the limits. */
    Mono<ServerReply.Past> overview() {
        return one(new ClientRequest.GetPast(path, null, null, false, null, 0, 0, ReadStamp.NONE));
    }

    /** Reads the subtree's deletions and changes, newest first, without folding any. */
    public Mono<List<PastEvent>> timeline() {
        return readTimeline(null).map(page -> withPaths(Objects.requireNonNull(page.timeline())));
    }

    /** Reads the summary of the events that match the query. */
    public Mono<PastTimeline> timeline(TimelineQuery query) {
        return readTimeline(query)
                .map(page -> Objects.requireNonNull(page.summary()))
                .map(summary -> summary.withEvents(withPaths(summary.events())));
    }

    private List<PastEvent> withPaths(List<PastEvent> events) {
        return events.stream()
                .map(event -> event.path() == null ? event.withPath(path) : event)
                .toList();
    }

    private Mono<ServerReply.Past> readTimeline(@Nullable TimelineQuery query) {
        return read(
                false,
                stamp -> new ClientRequest.GetPast(
                        path, null, null, false, null, 0, 0, stamp, false, null, true, query));
    }

    /** Reads a page of the changes since a point, whose values may be cut. */
    Mono<ServerReply.Past> changes(PointInTime at, @Nullable String after, boolean data) {
        return read(
                        false,
                        stamp -> new ClientRequest.GetPast(
                                path, at, null, true, after, 0, data ? null : 0, stamp, partial, deletedUpTo, false))
                .map(page -> after == null ? page : requirePoint(page, at));
    }

    /** Reads one znode, whose value may be cut. */
    Mono<ServerReply.Past> znode(PointInTime at, ZnodePath znode, int offset) {
        return read(
                        false,
                        stamp -> new ClientRequest.GetPast(
                                znode, at, 0, false, null, offset, null, stamp, partial, deletedUpTo, false))
                .map(page -> requirePoint(page, at));
    }

    /**
     * Reads a single page, whose values may be cut. The read is linearizable, because a lagging peer would reject a recent zxid, or
     * miss the changes just before a recent time.
     */
    public Mono<ServerReply.Past> one(ClientRequest.GetPast page) {
        return read(
                true,
                stamp -> new ClientRequest.GetPast(
                        page.path(),
                        page.at(),
                        page.depth(),
                        page.changed(),
                        page.after(),
                        page.offset(),
                        page.length(),
                        stamp));
    }

    /**
     * Streams the pages, with whole values if {@code data} is set.
     *
     * @throws IllegalArgumentException if the depth is negative
     */
    public Flux<ServerReply.Past> all(PointInTime at, @Nullable Integer depth, boolean changed, boolean data) {
        return data
                ? pages(at, depth, changed, null).concatMap(this::withWholeValues, 0)
                : pages(at, depth, changed, 0);
    }

    private Flux<ServerReply.Past> pages(
            PointInTime at, @Nullable Integer depth, boolean changed, @Nullable Integer length) {
        return one(new ClientRequest.GetPast(path, at, depth, changed, null, 0, length, ReadStamp.NONE))
                .expand(page -> page.next() == null
                        ? Mono.empty()
                        : readAfter(
                                page,
                                stamp -> new ClientRequest.GetPast(
                                        path, page.at(), depth, changed, page.next(), 0, length, stamp)));
    }

    private Mono<ServerReply.Past> withWholeValues(ServerReply.Past page) {
        return Flux.fromIterable(page.entries())
                .concatMap(entry -> whole(page, entry), 0)
                .collectList()
                .map(page::withEntries);
    }

    Mono<PastEntry> whole(ServerReply.Past page, PastEntry entry) {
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
        return znode(page.at(), znode, offset).map(part -> {
            PastZnode then =
                    part.entries().isEmpty() ? null : part.entries().get(0).then();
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
        return read(false, request).map(page -> requirePoint(page, earlier.at()));
    }

    private ServerReply.Past requirePoint(ServerReply.Past page, PointInTime at) {
        if (!page.at().equals(at)) {
            throw incomplete(page, "the leader's clock went back during the read; name the point in time by a zxid");
        }
        return page;
    }

    RefusedException incomplete(ServerReply.Past page, String message) {
        return new RefusedException(
                ServerReply.Refused.at(page.zxid(), ErrorCode.PAST_INCOMPLETE, path.value(), message));
    }

    private Mono<ServerReply.Past> read(boolean linearizable, Function<ReadStamp, ClientRequest.GetPast> request) {
        return source.read(linearizable, request).onErrorMap(PastPages::explained);
    }

    private static Throwable explained(Throwable failure) {
        if (failure instanceof RefusedException rejected && rejected.code() == ErrorCode.PAST_INCOMPLETE) {
            ServerReply.Refused refused = rejected.refused();
            Long earliest = refused.expected();
            Long whole = refused.actual();
            return earliest == null
                    ? failure
                    : new RefusedException(new ServerReply.Refused(
                            refused.zxid(),
                            refused.code(),
                            refused.path(),
                            refused.message() + "; the earliest time is " + Instant.ofEpochMilli(earliest)
                                    + (whole == null
                                            ? ""
                                            : "; it is whole at the restore point " + Instant.ofEpochMilli(whole)),
                            null,
                            earliest,
                            whole,
                            null));
        }
        return failure;
    }
}
