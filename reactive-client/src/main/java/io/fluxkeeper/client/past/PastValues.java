package io.fluxkeeper.client.past;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.PastEntry;
import io.fluxkeeper.core.protocol.PastZnode;
import io.fluxkeeper.core.protocol.PointInTime;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.revert.RevertWrite;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Supplies the values of a revert's writes. It reads those that did not fit into the plan, a page at a time. One call may be in flight. */
final class PastValues {
    private final PastPages pages;
    private final PointInTime at;
    private final Map<ZnodePath, PastEntry> entries = new HashMap<>();
    private ServerReply.@Nullable Past page;

    PastValues(PastPages pages, PointInTime at) {
        this.pages = pages;
        this.at = at;
    }

    Mono<RevertWrite> fill(RevertWrite write) {
        RevertWrite.Value value = write.value();
        if (value == null || value.held()) {
            return Mono.just(value == null ? write : write.withData(value.data()));
        }
        ZnodePath path = write.path();
        Mono<PastZnode> cached = Mono.defer(() -> cached(path, value.mzxid()));
        return cached.switchIfEmpty(Mono.defer(() -> pages.changes(at, value.after(), true))
                        .doOnNext(this::keep)
                        .then(cached))
                .switchIfEmpty(Mono.defer(() -> pages.znode(at, path, 0))
                        .doOnNext(this::keep)
                        .then(cached))
                .switchIfEmpty(Mono.error(() -> pages.incomplete(
                        Objects.requireNonNull(page), "the past value of " + path + " was dropped after the preview")))
                .map(znode -> write.withData(znode.data()));
    }

    private void keep(ServerReply.Past next) {
        page = next;
        entries.clear();
        next.entries().forEach(entry -> entries.put(entry.path(), entry));
    }

    private Mono<PastZnode> cached(ZnodePath path, Zxid mzxid) {
        PastEntry entry = entries.get(path);
        return entry == null || page == null
                ? Mono.empty()
                : pages.whole(page, entry)
                        .mapNotNull(PastEntry::then)
                        .filter(then -> then.stat().mzxid().equals(mzxid));
    }
}
