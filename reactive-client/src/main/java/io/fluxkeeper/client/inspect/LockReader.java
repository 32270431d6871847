package io.fluxkeeper.client.inspect;

import io.fluxkeeper.core.layout.LockDirectory;
import io.fluxkeeper.core.protocol.ServerReply.Listed;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Reads the holders and waiters of one lock, election or semaphore. */
public final class LockReader {
    /** The child under which Curator's semaphore keeps one znode per granted permit. */
    static final String LEASES = "leases";

    /** The child under which Curator's semaphore queues its waiters. */
    static final String LOCKS = "locks";

    private final Listings listings;
    private final int max;

    /**
     * The front of a lock's queue.
     *
     * @param size the number of holders and waiters, including those that are not listed; 0 if the path is not a lock
     */
    public record Contenders(List<Participant> first, long size) {}

    /** @param max how many holders and waiters to list */
    public LockReader(ZnodeLister lister, int max) {
        this.listings = new Listings(lister);
        this.max = max;
    }

    /** Describes an election that consists of one ephemeral znode, whose owner leads. */
    public static Contenders ofEphemeral(Stat stat, byte @Nullable [] data) {
        return new Contenders(
                List.of(new Participant(Participant.State.HOLDS, stat, LockQueueView.holderName(data), "")), 1);
    }

    /** Returns the nearest ancestor that remains when a lock is free and the znodes that it created are deleted. */
    public static ZnodePath lastingAncestor(ZnodePath lock) {
        ZnodePath ancestor = lock;
        while (LockDirectory.startsTemporary(ancestor.value(), lock)) {
            ancestor = Objects.requireNonNull(ancestor.parent());
        }
        return ancestor;
    }

    /** Reads all children, because they are listed by name and the holder's name need not come first. Stops at the elements of a queue, of which there may be very many. */
    public Mono<Contenders> read(ZnodePath path) {
        return view(listings.pages(path).takeWhile(page -> !QueueReader.isCuratorQueue(page)))
                .flatMap(queue -> queue.size() > 0
                        ? Mono.just(new Contenders(queue.participants(), queue.size()))
                        : readSemaphore(path));
    }

    /** Reads Curator's semaphore, which keeps its znodes one level deeper than a lock does. */
    Mono<Contenders> readSemaphore(ZnodePath path) {
        return view(listings.pagesIfReadable(path.child(LEASES)).takeWhile(Listings::hasEphemerals))
                .flatMap(leases -> leases.isLeases()
                        ? view(listings.pagesIfReadable(path.child(LOCKS))).map(leases::withWaiters)
                        : Mono.just(new Contenders(List.of(), 0)));
    }

    private Mono<LockQueueView> view(Flux<Listed> pages) {
        return pages.collect(
                () -> new LockQueueView(max),
                (view, page) -> page.children().stream()
                        .filter(child -> LockQueueView.isLockZnode(child, page.stat()))
                        .forEach(view::add));
    }
}
