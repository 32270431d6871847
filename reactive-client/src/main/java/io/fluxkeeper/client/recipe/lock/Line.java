package io.fluxkeeper.client.recipe.lock;

import io.fluxkeeper.client.ChildrenSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.WatchSpec;
import io.fluxkeeper.client.recipe.lock.Ticket.Kind;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * The line that a place is in. A place waits for one znode: the last one before it that stands in its way. When that one
 * goes it looks again, since that one may have given up without ever having had its turn. Whoever was before a place was so
 * when it was taken, so what is read may be old: who has nobody before it never will have.
 *
 * <p>Permits are given in the order of the places too. Whoever got its permits changes the data of its last znode. By that
 * the next one learns that it is the first of those who wait, and it alone watches for permits that come back.
 */
final class Line {
    private final FluxkeeperClient client;
    private final Place place;
    private final String path;

    /** When the place was seen last. */
    private volatile Zxid seen;

    /** Whether all who are before the place are known to be so by name too, so that the first name tells its turn. */
    private volatile boolean namesInOrder;

    Line(FluxkeeperClient client, Place place) {
        this.client = client;
        this.place = place;
        this.path = place.part().path().value();
        this.seen = place.directory();
    }

    Place place() {
        return place;
    }

    /** The place was there then, by the last look. */
    Zxid seen() {
        return seen;
    }

    /** The place, or its whole line, was deleted by somebody. */
    static final class PlaceGoneException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        PlaceGoneException(String path) {
            super("the place in the line of " + path + " was deleted", null, true, false);
        }
    }

    /** The place has to be taken again, with twins; see {@link CuratorNames}. */
    static final class BehindCuratorException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        final transient ZnodePath path;

        BehindCuratorException(ZnodePath path) {
            super("a recipe of Curator is in the line of " + path, null, true, false);
            this.path = path;
        }
    }

    /**
     * Completes when it is the place's turn. May be cancelled at any moment.
     *
     * @param busy what to do instead of waiting, for somebody who does not want to; null to wait
     */
    Mono<Void> turn(@Nullable Mono<Void> busy) {
        return Mono.defer(this::obstacle)
                .flatMap(change -> (busy == null ? happens(change) : busy).thenReturn(true))
                .defaultIfEmpty(false)
                .repeat()
                .takeWhile(waited -> waited)
                .then();
    }

    /** One change of what is watched; what was shown of a state counts as one, since nobody knows what lies before it. */
    private Mono<Void> happens(WatchSpec change) {
        return client.watch(change)
                .filter(event -> event instanceof TreeEvent.Changed || event instanceof TreeEvent.Exact)
                .next()
                .then();
    }

    /** What has to happen before it can be the place's turn; empty if it is. */
    private Mono<WatchSpec> obstacle() {
        Mono<WatchSpec> thorough = Mono.defer(this::lookAtAll);
        Mono<WatchSpec> obstacle = place.part().kind() == Kind.EXCLUSIVE
                ? isFirstOfAll().flatMap(first -> first ? Mono.empty() : thorough)
                : thorough;
        return obstacle.onErrorMap(NoNodeException.class, gone -> new PlaceGoneException(path));
    }

    /** The usual case when a lock is free or handed over: told by one name, however many wait. */
    private Mono<Boolean> isFirstOfAll() {
        return client.children(path, null, 1).map(page -> {
            requireSameLine(page);
            seen = page.zxid();
            return page.names().contains(place.first().name()) && (namesInOrder || !page.more());
        });
    }

    private Mono<WatchSpec> lookAtAll() {
        return client.childPages(ChildrenSpec.of(path))
                .doOnNext(this::requireSameLine)
                .takeUntil(page -> place.part().kind() == Kind.PERMIT
                        && page.names().contains(place.last().name())) // those behind do not count
                .collect(() -> new Look(place), Look::add)
                .flatMap(this::verdict);
    }

    /** Names from another life of the directory say nothing about the order. */
    private void requireSameLine(ServerReply.ChildNames page) {
        if (!page.stat().czxid().equals(place.directory())) {
            throw new PlaceGoneException(path);
        }
    }

    private Mono<WatchSpec> verdict(Look look) {
        if (look.own < place.tickets().size()) {
            return Mono.error(new PlaceGoneException(path));
        }
        seen = look.zxid;
        Ticket nearest = look.nearest;
        if (nearest == null || look.hasPermits()) {
            return Mono.empty();
        }
        if (look.behindCurator && place.sortsFirstForCurator()) {
            return Mono.error(new BehindCuratorException(place.part().path()));
        }
        namesInOrder = look.namesInOrder;
        String before = place.pathOf(nearest).value();
        return place.part().kind() == Kind.PERMIT
                ? permitObstacle(before, look.zxid)
                : Mono.just(WatchSpec.znode(before).only(EventType.DELETED).after(look.zxid));
    }

    /** Whoever is behind somebody with permits waits for any permit, all others for the one before them. */
    private Mono<WatchSpec> permitObstacle(String before, Zxid looked) {
        return client.existence(before, Freshness.local()).map(there -> {
            Stat stat = there.stat();
            if (stat == null) {
                return WatchSpec.znode(before).after(looked); // it was there then, so this tells its end at once
            }
            return stat.version() > 0
                    ? WatchSpec.children(path).only(EventType.DELETED).after(looked)
                    : WatchSpec.znode(before).after(there.zxid());
        });
    }

    /** What the names say. */
    private static final class Look {
        private final Place place;
        private Zxid zxid = Zxid.ZERO;

        /** The last one before the place that stands in its way. */
        private @Nullable Ticket nearest;

        private int before;
        private int own;
        private boolean behindCurator;
        private boolean namesInOrder = true;

        Look(Place place) {
            this.place = place;
        }

        /** Changes are asked for from the first page on; those that later pages show already do no harm. */
        void add(ServerReply.ChildNames page) {
            zxid = zxid.equals(Zxid.ZERO) ? page.zxid() : zxid;
            for (String name : page.names()) {
                Ticket ticket = Ticket.of(name);
                if (ticket != null) {
                    add(ticket);
                }
            }
        }

        private void add(Ticket ticket) {
            if (place.tickets().contains(ticket)) {
                own++;
            } else if (ticket.isBefore(place.first())) {
                before++;
                behindCurator |= ticket.needsTwins();
                namesInOrder &= ticket.name().compareTo(place.first().name()) < 0;
                boolean bothShare = ticket.kind() == Kind.SHARED && place.part().kind() == Kind.SHARED;
                if (!bothShare && (nearest == null || nearest.isBefore(ticket))) {
                    nearest = ticket;
                }
            }
        }

        boolean hasPermits() {
            LockSpec.Part part = place.part();
            return part.kind() == Kind.PERMIT && before + part.permits() <= part.permitsMax();
        }
    }
}
