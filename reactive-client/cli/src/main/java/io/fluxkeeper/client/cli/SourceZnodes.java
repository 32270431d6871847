package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.protocol.PointInTime;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Streams the events of a subtree up to its first consistent snapshot, each with the znode's ACL and kind. Those take a second read, which
 * comes too late for a znode that has just been deleted. Its event is held back until the deletion arrives, or else until the snapshot is
 * complete, and the past is then asked.
 */
final class SourceZnodes {
    /** The number is small, because each waiting event carries a znode's data. */
    private static final int READS_AT_ONCE = 16;

    /** @param traits null unless the event is about an existing znode that is not ephemeral */
    record Seen(TreeEvent event, @Nullable ZnodeTraits traits) {}

    private final FluxkeeperClient client;
    private final SortedMap<ZnodePath, TreeEvent.OfZnode> heldBack = new TreeMap<>();

    private SourceZnodes(FluxkeeperClient client) {
        this.client = client;
    }

    /** @param depth how many levels to include; null for all */
    static Flux<Seen> read(FluxkeeperClient client, ZnodePath top, @Nullable Integer depth) {
        return Flux.defer(() -> {
            SourceZnodes source = new SourceZnodes(client);
            return client.observe(new ObserveSpec(top, depth, true))
                    .takeUntil(TreeEvent.Exact.class::isInstance)
                    .filter(event -> !(event instanceof TreeEvent.OfZnode znode
                            && ReservedZnodes.contain(client.root(), znode.path())))
                    .flatMapSequential(source::withTraits, READS_AT_ONCE)
                    .concatMap(source::complete, 0);
        });
    }

    /** Whether the event shows a znode for the first time since it was created. */
    static boolean isNew(TreeEvent.OfZnode event) {
        return !(event instanceof TreeEvent.Changed changed) || changed.type() == EventType.CREATED;
    }

    private static boolean isCopied(TreeEvent.OfZnode znode) {
        return znode.stat() != null && OutputFormat.owner(znode.stat()) == null;
    }

    private Mono<Seen> withTraits(TreeEvent event) {
        if (!(event instanceof TreeEvent.OfZnode znode) || !isCopied(znode)) {
            return Mono.just(new Seen(event, null));
        }
        return client.raw()
                .acl(znode.path().value())
                .filter(now -> now.stat()
                        .czxid()
                        .equals(Objects.requireNonNull(znode.stat()).czxid()))
                .map(now -> new Seen(event, ZnodeTraits.of(now)))
                .onErrorComplete(failure -> failure instanceof NoNodeException || Failures.isDenial(failure))
                .defaultIfEmpty(new Seen(event, null));
    }

    private Flux<Seen> complete(Seen seen) {
        if (seen.event instanceof TreeEvent.Exact exact) {
            return Flux.fromIterable(heldBack.values())
                    .concatMap(znode -> fromThePast(znode, exact.zxid()))
                    .concatWithValues(seen);
        }
        if (!(seen.event instanceof TreeEvent.OfZnode znode)) {
            heldBack.clear();
            return Flux.just(seen);
        }
        TreeEvent.OfZnode earlier = heldBack.remove(znode.path());
        boolean neverEmitted = earlier != null && isNew(earlier);
        ZnodePath parent = znode.path().parent();
        if (isCopied(znode)
                && (seen.traits == null || neverEmitted || parent != null && heldBack.containsKey(parent))) {
            heldBack.put(
                    znode.path(),
                    neverEmitted
                            ? new TreeEvent.Present(znode.zxid(), znode.path(), znode.stat(), znode.data())
                            : znode);
            return Flux.empty();
        }
        return neverEmitted ? Flux.empty() : Flux.just(seen);
    }

    private Mono<Seen> fromThePast(TreeEvent.OfZnode znode, Zxid snapshot) {
        return client.asOf(PointInTime.of(snapshot))
                .entries(znode.path().value(), 0, false)
                .single()
                .map(entry -> new Seen(znode, ZnodeTraits.of(PastEntries.znode(entry))))
                .onErrorMap(
                        RefusedException.class,
                        unknown -> Failures.refused(
                                ErrorCode.TOO_BUSY,
                                znode.path(),
                                znode.path() + " was deleted or closed before its ACL could be read; try again"));
    }
}
