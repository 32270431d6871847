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
 * Asks now and then where the ensemble's peers are: a client must find it even if none of those is left that it was given. Used on
 * the client's loop only.
 */
final class LearnedPeers implements ReplyHandler<ServerReply.Members> {
    /** After a connection was made: programs that end soon need not ask. */
    static final Duration FIRST = Duration.ofSeconds(2);

    static final Duration AGAIN = Duration.ofSeconds(10);

    private final ClientLoop loop;
    private final Addresses addresses;
    private final boolean asks;
    private @Nullable Link link;
    private @Nullable Disposable next;

    /** @param asks whether the application wants it to */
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

    /** Until the next connection, or for good. */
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
        boolean written = members.version() != null; // else peers cannot have moved while this client ran
        for (ServerReply.Member member : members.members()) {
            String place = member.address();
            if (written && place != null && !member.wanted().equals("none")) {
                int last = place.lastIndexOf(':');
                told.add(Address.parse(place.substring(0, place.lastIndexOf(':', last - 1)) + place.substring(last)));
            }
        }
        addresses.learn(told);
    }

    /** An earlier version has no such route, and this client's addresses remain. */
    @Override
    public void onRefused(ServerReply.Refused refused, int any) {
        if (refused.code().next() == ErrorCode.Next.BAD_REQUEST) {
            stop();
        }
    }

    @Override
    public void onLost(Throwable cause, int any) {
        // the next connection asks again
    }
}
