package io.fluxkeeper.client.session;

import io.fluxkeeper.client.connection.Address;
import io.fluxkeeper.client.connection.Addresses;
import io.fluxkeeper.client.connection.ClientLoop;
import io.fluxkeeper.client.connection.Link;
import io.fluxkeeper.client.connection.ReplyHandler;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Referral;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;

/**
 * Learns the members' addresses, by polling and from the {@link Referral} of a removed peer, so that the client can find
 * the ensemble even after all its configured peers have been replaced. Also tells the {@link EnsemblePin} what the
 * connected peer says about its ensemble. Confined to the client's event loop.
 */
final class PeerDiscovery implements ReplyHandler<ServerReply.Members> {
    /** The delay between connecting and the first poll, which spares short-lived programs that request. */
    static final Duration INITIAL_DELAY = Duration.ofSeconds(2);

    static final Duration POLL_INTERVAL = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(PeerDiscovery.class);

    private final ClientLoop loop;
    private final Addresses addresses;
    private final EnsemblePin pin;
    private final boolean enabled;
    private @Nullable Link link;
    private @Nullable Disposable next;

    /** Whether the client's first peer could not name its ensemble, because it did not serve yet. */
    private boolean awaitsService;

    PeerDiscovery(ClientLoop loop, Addresses addresses, EnsemblePin pin, boolean enabled) {
        this.pin = pin;
        this.enabled = enabled;
        this.loop = loop;
        this.addresses = addresses;
    }

    void attached(Link attached) {
        stop();
        link = attached;
        if (pin.pinned().id() == null || pin.pinned().members().isEmpty()) {
            // This request precedes the application's, so that the client knows its ensemble before it relies on it.
            request();
        }
        if (enabled) {
            next = loop.after(INITIAL_DELAY, this::poll);
        }
    }

    /** Reports that the peer has answered a call, and so lists the members now. */
    void onServed() {
        if (awaitsService) {
            awaitsService = false;
            request();
        }
    }

    /** Stops polling until the next {@link #attached} call. */
    void stop() {
        awaitsService = false;
        link = null;
        if (next != null) {
            next.dispose();
            next = null;
        }
    }

    /** Adds the addresses of a referral. It replaces none, because its sender may have missed later membership changes. */
    void learnFrom(String message) {
        if (enabled) {
            try {
                addresses.addDiscovered(Referral.addressesIn(message).stream()
                        .map(Address::parse)
                        .toList());
            } catch (IllegalArgumentException malformed) {
                LOG.debug("ignoring a malformed referral: {}", message);
            }
        }
    }

    private void poll() {
        if (link != null) {
            request();
            next = loop.after(POLL_INTERVAL, this::poll);
        }
    }

    private void request() {
        if (link != null) {
            link.request(Routes.ENSEMBLE_MEMBERS, new ClientRequest.ListMembers(), 0, this);
        }
    }

    @Override
    public void onReply(ServerReply.Members members, int any) {
        pin.learn(EnsemblePin.Identity.of(members));
        if (!enabled) {
            return;
        }
        List<Address> discovered = new ArrayList<>();
        boolean written = members.version() != null; // null if the membership has never changed
        for (ServerReply.Member member : members.members()) {
            String memberAddress = member.address();
            if (written && memberAddress != null && !member.wanted().equals("none")) {
                discovered.add(clientAddress(memberAddress));
            }
        }
        if (written && discovered.size() < members.members().size()) {
            // Departing voters are listed without an address, and may still be the only peers that serve.
            addresses.addDiscovered(discovered);
        } else {
            addresses.setDiscovered(discovered);
        }
    }

    /** Drops the peer port from {@code HOST:PEERPORT:CLIENTPORT}. */
    static Address clientAddress(String member) {
        int last = member.lastIndexOf(':');
        return Address.parse(member.substring(0, member.lastIndexOf(':', last - 1)) + member.substring(last));
    }

    @Override
    public void onRefused(ServerReply.Refused refused, int any) {
        learnFrom(refused.message());
        awaitsService = !pin.isSet();
    }

    @Override
    public void onLost(Throwable cause, int any) {
        // polling restarts on the next connection
    }
}
