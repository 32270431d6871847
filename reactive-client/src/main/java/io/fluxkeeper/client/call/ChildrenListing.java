package io.fluxkeeper.client.call;

import io.fluxkeeper.client.ChildrenSpec;
import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.client.ListingEndedException;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.session.ClientSession;
import io.fluxkeeper.client.session.StaleReads;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply.ChildNames;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Lists children for one subscriber, requesting each page once the previous one has been consumed. */
public final class ChildrenListing {
    private final ClientSession session;
    private final ChildrenSpec spec;

    /**
     * The id of the point-in-time view that the peer keeps for this listing, as given in the latest page; null if the
     * peer keeps none. The client's event loop writes this field, and the thread that cancels the listing reads it.
     */
    private volatile @Nullable Long pin;

    private ChildrenListing(ClientSession session, ChildrenSpec spec) {
        this.session = session;
        this.spec = spec;
    }

    public static Flux<ChildNames> pages(ClientSession session, ChildrenSpec spec) {
        return Flux.defer(() -> {
            ChildrenListing listing = new ChildrenListing(session, spec);
            Flux<ChildNames> pages = listing.first().expand(listing::next).doOnCancel(listing::unpin);
            return spec.pinned() ? Flux.using(session::pinToPeer, pinned -> pages, Disposable::dispose) : pages;
        });
    }

    private Mono<ChildNames> first() {
        return page(spec.after(), spec.pinned() ? ClientRequest.Children.NEW_PIN : null, spec.freshness());
    }

    private Mono<ChildNames> next(ChildNames page) {
        boolean isLast = !page.more() || page.names().isEmpty();
        return isLast
                ? Mono.empty()
                : page(
                        page.names().get(page.names().size() - 1),
                        page.pin(),
                        StaleReads.afterFirstPart(spec.freshness()));
    }

    private Mono<ChildNames> page(@Nullable String after, @Nullable Long wanted, Freshness freshness) {
        return session.read(
                        Routes.ZNODE_CHILDREN,
                        freshness,
                        stamp -> new ClientRequest.Children(spec.path(), after, spec.pageSize(), wanted, stamp))
                .doOnNext(page -> pin = page.pin())
                .onErrorMap(RefusedException.class, refused -> {
                    boolean ended = refused.code() == ErrorCode.PIN_ENDED;
                    return ended ? new ListingEndedException(refused.refused(), after) : refused;
                });
    }

    /**
     * Releases the peer's point-in-time view of the children after the listing is cancelled. Best effort: the peer also
     * times out unused views.
     */
    private void unpin() {
        Long held = pin;
        if (held != null) {
            session.read(Routes.ZNODE_UNPIN, stamp -> new ClientRequest.Unpin(held))
                    .subscribe(unpinned -> {}, failed -> {});
        }
    }
}
