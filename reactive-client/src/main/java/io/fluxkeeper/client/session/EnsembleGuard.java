package io.fluxkeeper.client.session;

import io.fluxkeeper.client.ClientOptions;
import io.fluxkeeper.client.NotReachableException;
import io.fluxkeeper.client.connection.Address;
import io.fluxkeeper.client.connection.Addresses;
import io.fluxkeeper.client.connection.ClientLoop;
import io.fluxkeeper.client.connection.Link;
import io.fluxkeeper.client.session.EnsemblePin.Match;
import io.fluxkeeper.client.session.EnsemblePin.Verdict;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ServerReply;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Keeps a client with its ensemble when an address comes to lead to another one. A restored or emptied service is another
 * ensemble too, so the client must be able to follow. It does, with a warning, if no address leads to its own ensemble: at
 * once if all of them answer, and otherwise after a session timeout without contact. Confined to the client's event loop.
 */
final class EnsembleGuard {
    private static final Logger LOG = LoggerFactory.getLogger(EnsembleGuard.class);

    /** The part of the session that the guard uses. */
    interface Host {
        boolean isReadOnly();

        /** The session timeout, which a client without a session has among its options too. */
        Duration sessionTimeout();

        Duration leaseLeft();

        /** Forgets the zxids of the previous ensemble. */
        void onOtherEnsemble();
    }

    /** The reason why a peer that answers is passed over. */
    static final class OtherEnsembleException extends Exception {
        private static final long serialVersionUID = 1L;

        OtherEnsembleException(String message) {
            super(message, null, false, false);
        }
    }

    /** What is behind an address. */
    private enum Finding {
        /** A peer that belongs to the client's ensemble, or may. */
        OWN,
        OTHER,
        SILENT
    }

    private final EnsemblePin pin;
    private final ClientLoop loop;
    private final ClientOptions options;
    private final Addresses addresses;
    private final Host host;

    /** The peers that have called the session expired while its lease lasted. */
    private final Set<Address> doubted = new HashSet<>();

    /** Whether a peer of another ensemble has been logged since the client was last connected. */
    private boolean logged;

    EnsembleGuard(EnsemblePin pin, ClientLoop loop, ClientOptions options, Addresses addresses, Host host) {
        this.pin = pin;
        this.loop = loop;
        this.options = options;
        this.addresses = addresses;
        this.host = host;
    }

    /** Whether the client has been served by an ensemble before, so that there is something to check. */
    boolean isPinned() {
        return pin.isSet();
    }

    void attached() {
        doubted.clear();
        logged = false;
        contact();
    }

    void contact() {
        if (!host.isReadOnly()) {
            pin.contact(loop.nanos());
        }
    }

    Verdict check(ServerReply.Status status) {
        return pin.check(status);
    }

    /**
     * Decides on a peer that is not known to belong to another ensemble. One that cannot be identified because it does not
     * serve is rejected, since it could begin to serve in any ensemble. A read-only connection has no other peers to choose.
     */
    boolean accept(Verdict verdict) {
        if (host.isReadOnly()) {
            return true;
        }
        if (verdict.status().serving()) {
            pin.learn(verdict.theirs());
            return true;
        }
        return verdict.match() == Match.SAME || !pin.isSet();
    }

    /**
     * Decides on a peer of another ensemble. Completes if the client now belongs to that ensemble, and otherwise fails with
     * the reason. Signals on the event loop.
     */
    Mono<Void> leaveFor(Address peer, Verdict verdict) {
        if (host.isReadOnly() || !verdict.status().serving()) {
            return Mono.error(otherEnsemble(peer, verdict));
        }
        return survey(Set.of()).flatMap(findings -> {
            if (!isGone(findings)) {
                return Mono.error(otherEnsemble(peer, verdict));
            }
            moveTo(peer, verdict);
            return Mono.empty();
        });
    }

    /** Asks the known addresses in parallel, until one leads to the client's ensemble. */
    private Mono<List<Finding>> survey(Set<Address> except) {
        if (options.learnsPeers()) {
            addresses.addDiscovered(pin.memberAddresses());
        }
        return Flux.fromIterable(addresses.all())
                .filter(address -> !except.contains(address))
                .flatMap(this::find, Integer.MAX_VALUE)
                .takeUntil(Finding.OWN::equals)
                .collectList();
    }

    private Mono<Finding> find(Address address) {
        return Mono.defer(() -> {
            AtomicReference<Finding> finding = new AtomicReference<>(Finding.SILENT);
            StatusRequest.FollowUp check = new StatusRequest.FollowUp() {
                @Override
                public void onStatus(Link link, ServerReply.Status status, Runnable done) {
                    finding.set(findingOf(pin.check(status)));
                    done.run();
                }

                @Override
                public void onLoginUndecided() {
                    finding.set(Finding.OWN);
                }
            };
            return StatusRequest.query(options, options.connectTimeout(), loop, address, check)
                    .map(peer -> finding.get());
        });
    }

    /** A peer that cannot be identified gets the benefit of the doubt, unless it has no data at all. */
    private static Finding findingOf(Verdict verdict) {
        return switch (verdict.match()) {
            case SAME -> Finding.OWN;
            case OTHER -> Finding.OTHER;
            case UNKNOWN -> verdict.status().lastLogged().equals(Zxid.ZERO) ? Finding.OTHER : Finding.OWN;
        };
    }

    private boolean isGone(List<Finding> findings) {
        if (findings.contains(Finding.OWN)) {
            contact();
            return false;
        }
        return !findings.contains(Finding.SILENT)
                || loop.nanos() - pin.lastContactNanos()
                        >= host.sessionTimeout().toNanos();
    }

    private void moveTo(Address peer, Verdict verdict) {
        String warning = "continuing with " + verdict.theirs() + " at " + peer + ", because no peer of " + pin.pinned()
                + " can be reached. Unless the service was emptied or restored from a backup, check the addresses:"
                + " locks do not exclude the clients of another ensemble";
        LOG.warn("{}", warning);
        pin.warn(warning);
        pin.moveTo(verdict.theirs());
        addresses.setDiscovered(List.of());
        host.onOtherEnsemble();
    }

    private Throwable otherEnsemble(Address peer, Verdict verdict) {
        String why = peer + " leads to " + verdict.theirs() + ", but this client belongs to " + pin.pinned();
        if (!logged && !host.isReadOnly()) {
            LOG.warn("{}; trying the other peers", why);
        }
        logged = true;
        return new OtherEnsembleException(why);
    }

    /**
     * Completes if the client is to believe a peer without a comparable id that calls the session expired, and otherwise fails
     * with the reason. The client's own ensemble does not expire a session while its lease lasts, so the other peers that
     * answer are asked first. Signals on the event loop.
     */
    Mono<Void> confirmExpiry(Address peer) {
        doubted.add(peer);
        if (host.leaseLeft().isZero()) {
            return Mono.empty();
        }
        return survey(doubted)
                .filter(findings -> findings.contains(Finding.OWN))
                .flatMap(findings -> Mono.error(new NotReachableException(
                        peer + " does not know the session, although its lease lasts", null)));
    }

    /** Skips the follow-up at a peer of another ensemble. The result may run on any event loop. */
    StatusRequest.FollowUp ifOwn(StatusRequest.FollowUp then) {
        return (link, status, done) -> {
            if (pin.check(status).match() == Match.OTHER) {
                done.run();
            } else {
                then.onStatus(link, status, done);
            }
        };
    }
}
