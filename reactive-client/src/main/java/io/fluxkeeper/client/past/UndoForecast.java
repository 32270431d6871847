package io.fluxkeeper.client.past;

import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.protocol.PastEntry;
import io.fluxkeeper.core.protocol.PastZnode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.UndoLimits;
import io.fluxkeeper.core.znode.Acl;
import java.util.List;
import java.util.Objects;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Tells before a delete whether the undo log will keep it. */
public final class UndoForecast {

    /** An upper bound on the size of an undo record or an ACL entry, without its text and data. */
    private static final int RECORD_BYTES = 136;

    /** Stands for an unreadable subtree. It exceeds any undo log, and the sum for a page does not overflow. */
    private static final long UNKNOWN_BYTES = 1L << 48;

    private UndoForecast() {}

    static UndoLimits limitsOf(ServerReply.Past overview) {
        return Objects.requireNonNull(overview.limits());
    }

    public static Mono<UndoLimits> limits(PastPages pages) {
        return pages.overview().map(UndoForecast::limitsOf);
    }

    /** Whether the undo log is known to have free room for the delete of these znodes, so that it drops nothing now. */
    public static Mono<Boolean> fitsNow(UndoLimits limits, Flux<PastEntry> deleted) {
        UndoLimits.Usage usage = limits.usage();
        return usage == null || limits.diskFull()
                ? Mono.just(false)
                : deleted.map(UndoForecast::bytesOf)
                        .scan(usage.bytes(), Long::sum)
                        .all(bytes -> bytes <= usage.roomBytes());
    }

    /** Emits why a delete of the subtree may be permanent; empty if it can be undone. Fails if the past cannot be read at all. */
    public static Mono<String> obstacle(PastPages pages) {
        return pages.overview().flatMap(overview -> {
            UndoLimits limits = limitsOf(overview);
            Long bytesMax = limits.undoableBytes();
            if (limits.diskFull()) {
                return Mono.just("the disk is full, so the undo log gives up its room");
            }
            if (bytesMax == null) {
                return Mono.empty();
            }
            return pages.all(overview.at(), null, false, false)
                    .map(page -> page.entries().stream()
                            .mapToLong(UndoForecast::bytesOf)
                            .sum())
                    .scan(Long::sum)
                    .filter(bytes -> bytes > bytesMax)
                    .next()
                    .map(bytes -> bytes >= UNKNOWN_BYTES
                            ? "the subtree has znodes that you may not read, so its size is unknown"
                            : "the subtree is too large for the setting undoBytesMax, or for the free disk space");
        });
    }

    private static long bytesOf(PastEntry entry) {
        if (entry.status() == PastEntry.Status.DENIED) {
            return UNKNOWN_BYTES;
        }
        PastZnode znode = entry.then();
        List<Acl> acl = znode == null ? null : znode.acl();
        return (long) RECORD_BYTES
                + BinaryWriter.utf8Length(entry.path().value())
                + (znode == null ? 0 : znode.stat().dataLength())
                + (acl == null
                        ? 0
                        : acl.stream()
                                .mapToLong(each ->
                                        RECORD_BYTES + each.identity().id().length())
                                .sum());
    }
}
