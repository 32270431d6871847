package io.fluxkeeper.client.call;

import io.fluxkeeper.client.ChildrenSpec;
import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.client.session.ClientSession;
import io.fluxkeeper.client.session.StaleReads;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ListedChild;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply.Listed;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Lists children with their stats and data, requesting each page once the previous one has been consumed. */
public final class ChildStatsListing {
    private final ClientSession session;
    private final ChildrenSpec spec;
    private final boolean data;

    /** @throws IllegalArgumentException if the spec requests a point-in-time listing, which supports only names */
    public ChildStatsListing(ClientSession session, ChildrenSpec spec, boolean data) {
        if (spec.pinned()) {
            throw new IllegalArgumentException("a point-in-time listing (asOfOneMoment) returns only child names, not"
                    + " stats or data; use childNames()");
        }
        this.session = session;
        this.spec = spec;
        this.data = data;
    }

    public Flux<ListedChild> all() {
        return first().expand(this::next).concatMapIterable(Listed::children, 1);
    }

    public Mono<Listed> first() {
        return page(spec.after(), spec.freshness());
    }

    private Mono<Listed> next(Listed page) {
        boolean isLast = !page.more() || page.children().isEmpty();
        return isLast
                ? Mono.empty()
                : page(
                        page.children().get(page.children().size() - 1).name(),
                        StaleReads.afterFirstPart(spec.freshness()));
    }

    private Mono<Listed> page(@Nullable String after, Freshness freshness) {
        return session.read(
                Routes.ZNODE_LIST,
                freshness,
                stamp -> new ClientRequest.ListChildren(spec.path(), after, spec.pageSize(), data, stamp));
    }
}
