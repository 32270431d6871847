package io.fluxkeeper.server.peer;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.server.loop.Mailbox;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;

/**
 * Holds the link to one peer. At most one link is up: a newer connection takes over only after LinkDown has been
 * reported for the older one. Synchronized, because the two connections may run on different event loops.
 */
final class PeerSlot {
    private static final Logger log = LoggerFactory.getLogger(PeerSlot.class);

    private final PeerId peer;
    private final Mailbox mailbox;
    private final AtomicLong lastLink;
    private final LinkMetrics metrics;
    private final Runnable whenUp;
    private final LongConsumer whenDown;
    /** The link that is up, or null. Read by the replica thread for each frame. */
    private volatile @Nullable PeerLink current;

    private @Nullable PeerLink successor;
    private boolean stopped;

    /**
     * Creates the {@code PeerSlot} for one remote peer, initially without a link.
     *
     * @param lastLink the last link number that this process assigned, shared by all slots
     * @param whenUp called when a link comes up, before the mailbox is notified
     * @param whenDown called with the number of a link that went down, before the mailbox is notified
     */
    PeerSlot(
            PeerId peer,
            Mailbox mailbox,
            AtomicLong lastLink,
            LinkMetrics metrics,
            Runnable whenUp,
            LongConsumer whenDown) {
        this.peer = peer;
        this.mailbox = mailbox;
        this.lastLink = lastLink;
        this.metrics = metrics;
        this.whenUp = whenUp;
        this.whenDown = whenDown;
    }

    PeerId peer() {
        return peer;
    }

    LinkMetrics metrics() {
        return metrics;
    }

    /** The link with that number; null if it is not up. */
    @Nullable PeerLink link(long number) {
        PeerLink link = current;
        return link != null && link.number() == number ? link : null;
    }

    /** The link that is up, if any. */
    @Nullable PeerLink current() {
        return current;
    }

    /** Called when a new connection is fully open. Its link comes up once the previous link is down. */
    synchronized void established(PeerLink link) {
        if (stopped) {
            link.close("links to peer " + peer + " are no longer accepted");
            return;
        }
        if (successor != null) {
            successor.close("this pending connection was replaced by a newer one from the same peer");
        }
        successor = link;
        PeerLink old = current;
        if (old == null) {
            promote();
        } else {
            old.close("replaced by a newer connection from the same peer");
        }
    }

    /**
     * Closes the link and accepts no new one.
     *
     * @return completes when the link is down
     */
    synchronized Mono<Void> stop(String why) {
        stopped = true;
        if (successor != null) {
            successor.close(why);
        }
        PeerLink last = current;
        if (last == null) {
            return Mono.empty();
        }
        last.close(why);
        return last.onClosed();
    }

    /**
     * Tells the replica that the other peer rejected the link as a duplicate: the other peer is already linked with a
     * different process that uses this peer's id.
     */
    void reportDuplicateProcess(String why) {
        mailbox.internal(new ReplicaInput.Consensus(new Input.DuplicateId(peer, why)));
    }

    /** Passes on the notice in a rejection, if it has one. A full mailbox drops it, but the next attempt repeats it. */
    void reportExclusion(String rejection) {
        Input.Excluded excluded = ExclusionNotice.parse(peer, rejection);
        if (excluded != null) {
            boolean _ = mailbox.live(new ReplicaInput.Consensus(excluded));
        }
    }

    /** Reports that the other peer belongs to a different ensemble. */
    void reportForeignEnsemble(long ensembleId) {
        // The mailbox may drop this report when full. The report is repeated on the next connection attempt.
        boolean _ = mailbox.live(new ReplicaInput.ForeignPeer(peer, ensembleId, false));
    }

    /** Called when a connection has closed, whether or not it ever came up. */
    synchronized void onLinkClosed(PeerLink link, String reason) {
        if (successor == link) {
            successor = null;
        }
        if (current != link) {
            return;
        }
        current = null;
        metrics.linkDown();
        log.info("link {} with peer {} is down: {}", link.number(), peer, reason);
        whenDown.accept(link.number());
        mailbox.internal(new ReplicaInput.Consensus(new Input.LinkDown(peer, link.number())));
        promote();
    }

    private void promote() {
        PeerLink next = successor;
        if (next == null) {
            return;
        }
        successor = null;
        // Links to several peers may come up concurrently. The lock ensures that the replica learns of them in
        // link-number order.
        synchronized (lastLink) {
            long number = lastLink.incrementAndGet();
            next.up(number);
            current = next;
            metrics.linkUp();
            whenUp.run();
            log.info("link {} with peer {} is up", number, peer);
            mailbox.internal(new ReplicaInput.Consensus(
                    new Input.LinkUp(peer, number, next.remoteVersions().semanticsMax())));
        }
        next.startReceiving();
    }
}
