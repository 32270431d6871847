package io.fluxkeeper.server.front;

import io.fluxkeeper.server.audit.RequestObservers;
import io.fluxkeeper.server.load.LoadMonitor;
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
        RequestBudget unanswered,
        PartialFrameBudget unfinished,
        UnreadResponses unread,
        SessionPasswords passwords,
        Operators operators,
        PortTls tls,
        AccessSettings access,
        Authenticator users,
        RequestObservers requestObservers,
        LoadMonitor load,
        LimitLog limitLog) {
    /** Creates services without TLS and with the default access settings. */
    public static FrontServices of(Mailbox mailbox, FrontPort port, ClientLimits limits, Operators operators) {
        return of(
                mailbox,
                port,
                limits,
                FileLimit.NONE,
                operators,
                AccessSettings.DEFAULT,
                PortTls.OFF,
                RequestObservers.NONE);
    }

    public static FrontServices of(
            Mailbox mailbox,
            FrontPort port,
            ClientLimits limits,
            FileLimit files,
            Operators operators,
            AccessSettings access,
            PortTls tls,
            RequestObservers requestObservers) {
        return new FrontServices(
                mailbox,
                port,
                limits,
                new Admission(limits, files),
                new RequestBudget(limits.unansweredBytesMax()),
                new PartialFrameBudget(limits.unfinishedBytesMax()),
                UnreadResponses.ofThisJvm(),
                new SessionPasswords(),
                operators,
                tls,
                access,
                new Authenticator(mailbox, port, access.plain()),
                requestObservers,
                new LoadMonitor(),
                new LimitLog());
    }
}
