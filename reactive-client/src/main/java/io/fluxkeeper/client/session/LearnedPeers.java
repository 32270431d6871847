package io.fluxkeeper.client.session;

import io.fluxkeeper.client.connection.Address;
import io.fluxkeeper.client.connection.Addresses;
import io.fluxkeeper.client.connection.ClientLoop;
import io.fluxkeeper.client.connection.Link;
import io.fluxkeeper.client.connection.ReplyHandler;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;

/**
 * Periodically fetches the members' addresses, so that the client can find the ensemble even after all its configured
 * peers have been replaced. Confined to the client's event loop.
 */
final class LearnedPeers implements ReplyHandler<ServerReply.Members> {
    /** Delay of the first request after connecting, so that short-lived programs never send it. */
    static final Duration FIRST = Duration.ofSeconds(2);

    static final Duration AGAIN = Duration.ofSeconds(10);

    private final ClientLoop loop;
    private final Addresses addresses;
    private final boolean asks;
    private @Nullable Link link;
    private @Nullable Disposable next;

    /** @param asks whether peer discovery is enabled */
    LearnedPeers(ClientLoop loop, Addresses addresses, boolean asks) {
        this.asks = asks;
        this.loop = loop;
        this.addresses = addresses;
    }

    void attached(Link attached) {
        stop();
        addresses.reached();
        if (asks) {
            link = attached;
            next = loop.after(FIRST, this::ask);
        }
    }

    /** Stops polling until the next {@link #attached} call. */
    void stop() {
        link = null;
        if (next != null) {
            next.dispose();
            next = null;
        }
    }

    private void ask() {
        if (link != null) {
            link.request(Routes.ENSEMBLE_MEMBERS, new ClientRequest.ListMembers(), 0, this);
            next = loop.after(AGAIN, this::ask);
        }
    }

    @Override
    public void onReply(ServerReply.Members members, int any) {
        List<Address> told = new ArrayList<>();
        boolean written = members.version() != null; // otherwise the membership has never changed
        for (ServerReply.Member member : members.members()) {
            String place = member.address();
            if (written && place != null && !member.wanted().equals("none")) {
                int last = place.lastIndexOf(':');
                told.add(Address.parse(place.substring(0, place.lastIndexOf(':', last - 1)) + place.substring(last)));
            }
        }
        addresses.setDiscovered(told);
    }

    /** Older servers lack this route. Stop polling and keep the known addresses. */
    @Override
    public void onRefused(ServerReply.Refused refused, int any) {
        if (refused.code().next() == ErrorCode.Next.BAD_REQUEST) {
            stop();
        }
    }

    @Override
    public void onLost(Throwable cause, int any) {
        // polling restarts on the next connection
    }
}
