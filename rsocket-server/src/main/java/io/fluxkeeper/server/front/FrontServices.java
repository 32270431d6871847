package io.fluxkeeper.server.front;

import io.fluxkeeper.server.audit.RequestObservers;
import io.fluxkeeper.server.loop.Mailbox;
import io.fluxkeeper.server.tls.PortTls;

/**
 * The services that all client connections of a peer share, in every protocol.
 *
 * @param mailbox carries requests to the replica
 * @param port carries the replica's output back to clients
 */
public record FrontServices(
        Mailbox mailbox,
        FrontPort port,
        ClientLimits limits,
        Admission admission,
        UnansweredBytes unanswered,
        UnfinishedBytes unfinished,
        UnreadResponses unread,
        Passwords passwords,
        Operators operators,
        PortTls tls,
        AccessSettings access,
        UserProofs users,
        RequestObservers oversight) {
    /** Creates services without TLS and with the default access settings. */
    public static FrontServices of(Mailbox mailbox, FrontPort port, ClientLimits limits, Operators operators) {
        return of(mailbox, port, limits, operators, AccessSettings.DEFAULT, PortTls.OFF, RequestObservers.NONE);
    }

    public static FrontServices of(
            Mailbox mailbox,
            FrontPort port,
            ClientLimits limits,
            Operators operators,
            AccessSettings access,
            PortTls tls,
            RequestObservers oversight) {
        return new FrontServices(
                mailbox,
                port,
                limits,
                new Admission(limits),
                new UnansweredBytes(limits.unansweredBytesMax()),
                new UnfinishedBytes(limits.unfinishedBytesMax()),
                UnreadResponses.ofThisJvm(),
                new Passwords(),
                operators,
                tls,
                access,
                new UserProofs(mailbox, port, access.plain()),
                oversight);
    }
}
