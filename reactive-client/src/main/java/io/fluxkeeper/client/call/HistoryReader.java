package io.fluxkeeper.client.call;

import io.fluxkeeper.client.BadRequestException;
import io.fluxkeeper.client.FluxkeeperException;
import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.client.ZnodeHistory;
import io.fluxkeeper.client.session.ClientSession;
import io.fluxkeeper.client.session.StaleReads;
import io.fluxkeeper.client.support.ErrorResponses;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.NullableBytes;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.HistoryEntry;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Assembles a znode's history, or one past value, from the pages of {@code znode.history}. */
public record HistoryReader(ClientSession session, ZnodePath path) {
    /**
     * A read at a caller-supplied zxid is linearizable, which makes the peer catch up first. The zxid may come from
     * another peer, and a lagging peer would reject it as being in the future.
     */
    private static final Freshness FOR_GIVEN_ZXID = Freshness.linearizable();

    /**
     * Lists up to {@code limit} revisions, newest first.
     *
     * @throws IllegalArgumentException if the limit is out of range
     */
    public Mono<ZnodeHistory> list(@Nullable Zxid at, int limit, Freshness freshness) {
        if (limit < 1 || limit > ClientRequest.GetHistory.LIMIT_MAX) {
            throw new IllegalArgumentException(
                    "a history limit must be 1 to " + ClientRequest.GetHistory.LIMIT_MAX + ", not " + limit);
        }
        return collect(at, limit, 0, ZnodeHistory.PREVIEW_BYTES_MAX, at == null ? freshness : FOR_GIVEN_ZXID)
                .map(all -> new ZnodeHistory(
                        all.entries().stream()
                                .map(entry -> new ZnodeHistory.Revision(
                                        entry.zxid(), entry.type(), entry.stat(), entry.data()))
                                .toList(),
                        all.next(),
                        all.keptFrom()));
    }

    public Mono<ServerReply.Data> valueAt(Zxid at) {
        return Mono.defer(() -> {
            AtomicInteger read = new AtomicInteger();
            return part(at, 0, FOR_GIVEN_ZXID)
                    .expand(part -> read.addAndGet(ChunkedRead.length(part))
                                    < part.stat().dataLength()
                            ? part(part.zxid(), read.get(), Freshness.local())
                            : Mono.empty())
                    .collectList()
                    .map(ChunkedRead::joined);
        });
    }

    private Mono<ServerReply.Data> part(Zxid at, int offset, Freshness freshness) {
        return collect(at, 1, offset, ChunkedRead.PART_BYTES, freshness).map(found -> {
            if (found.entries().isEmpty()) {
                throw new BadRequestException(
                        ErrorCode.BAD_ARGUMENTS,
                        "no readable value of " + path + " is known at zxid " + at
                                + ": either the znode did not exist then, or its value was written before zxid "
                                + found.keptFrom()
                                + ", where the history begins",
                        null);
            }
            HistoryEntry entry = found.entries().get(0);
            Stat stat = entry.stat();
            if (stat == null) {
                throw rejection(
                        found,
                        ErrorCode.NO_NODE,
                        " did not exist at zxid " + at + ", or you lack permission to read that revision");
            }
            ServerReply.Data part = new ServerReply.Data(entry.zxid(), NullableBytes.of(entry.data()), stat);
            if (ChunkedRead.length(part) == 0 && stat.dataLength() > 0) {
                throw rejection(
                        found,
                        ErrorCode.SYSTEM_ERROR,
                        " at zxid " + at + " is damaged, and no reachable peer has a copy");
            }
            return part;
        });
    }

    private FluxkeeperException rejection(ServerReply.History page, ErrorCode code, String why) {
        return ErrorResponses.exceptionOf(ServerReply.Refused.at(page.zxid(), code, path.value(), path + why), 0);
    }

    /**
     * Reads history pages and merges them into one response. Stops at {@code limit} entries or at the end of the
     * history.
     */
    private Mono<ServerReply.History> collect(
            @Nullable Zxid at, int limit, int offset, int length, Freshness freshness) {
        return Mono.defer(() -> {
            List<HistoryEntry> entries = new ArrayList<>();
            return page(at, limit, offset, length, freshness)
                    .expand(page -> {
                        entries.addAll(page.entries());
                        return page.next() == null || entries.size() >= limit
                                ? Mono.empty()
                                : page(
                                        page.next(),
                                        limit - entries.size(),
                                        offset,
                                        length,
                                        StaleReads.afterFirstPart(freshness));
                    })
                    .last()
                    .map(last -> new ServerReply.History(last.zxid(), entries, last.next(), last.keptFrom()));
        });
    }

    private Mono<ServerReply.History> page(@Nullable Zxid at, int limit, int offset, int length, Freshness freshness) {
        return session.read(
                Routes.ZNODE_HISTORY,
                freshness,
                stamp -> new ClientRequest.GetHistory(path, at, limit, offset, length, stamp));
    }
}
