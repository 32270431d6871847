package io.fluxkeeper.server.client;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.MalformedRequestException;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.AnswerSize;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.znode.Users;
import io.fluxkeeper.server.audit.Oversight;
import io.fluxkeeper.server.audit.SlowRequests;
import io.fluxkeeper.server.front.FrontConnection;
import io.fluxkeeper.server.front.RequestCost;
import io.fluxkeeper.server.front.UnansweredBytes;
import io.netty.buffer.ByteBuf;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The requests of a connection, whichever way they came: passes them to the replica within the limits, and counts them
 * until they are answered. Used on the connection's event loop.
 */
final class RequestDesk {
    private static final byte[] NO_PASSWORD = {};

    final ConnectionServices connection;
    private final FrontConnection client;
    private final ClientServices listener;
    private final UnansweredBytes.OfConnection unansweredBytes;
    private final @Nullable RequestAudit audit;
    private final SlowRequests slow;
    private final @Nullable RequestObservations observations;

    private int unanswered;

    /** The one heartbeat that is not charged: a session must not expire because its own requests fill the budget. */
    private @Nullable PendingRequest freeHeartbeat;

    /** Written on the event loop alone, read by anyone. */
    private final AtomicLong asked = new AtomicLong();

    /** Whether the client is proving to be a user. */
    private boolean provesUser;

    /** Of answers that were sent since the replica was told of any, as {@link AnswerSize} counts them. */
    private long sentBytes;

    /** @param client whose connection it is */
    RequestDesk(ConnectionServices connection, FrontConnection client) {
        this.client = client;
        this.connection = connection;
        this.listener = connection.listener;
        this.unansweredBytes = listener.unanswered().open(connection.channel, connection::close);
        Oversight oversight = listener.front().oversight();
        this.slow = oversight.slow();
        this.observations = oversight.observations() == null ? null : new RequestObservations(oversight.observations());
        this.audit = connection.trail == null ? null : new RequestAudit(connection.trail);
    }

    /**
     * Decodes a request and passes it to the replica; the asker gets the result in any case.
     *
     * @param form how its data is encoded
     * @param size bytes of everything that belongs to the request
     * @param traceParent null if it belongs to no trace
     * @param number of the request, for the asker
     */
    void ask(
            RequestReader form,
            RouteTable.Entry route,
            int size,
            ByteBuf data,
            long startNanos,
            @Nullable String traceParent,
            PendingRequest.Asker asker,
            int number) {
        asked.lazySet(asked.getPlain() + 1);
        ServerReply.Refused throttled = audit == null ? null : audit.throttle(route);
        if (throttled != null) {
            listener.metrics().answered(route, throttled, startNanos);
            asker.answered(number, throttled);
            return;
        }
        int begin = data.readerIndex();
        PendingRequest pending;
        try {
            route.requireResponse();
            pending = new PendingRequest(
                    this, route, form.read(route, size, data), size, startNanos, traceParent, asker, number);
        } catch (MalformedRequestException wrong) {
            PendingRequest.Invalid numbered = form.numbered(route, data.readerIndex(begin), wrong);
            if (numbered == null) {
                ServerReply.Refused unread = listener.refuse(route, wrong, startNanos);
                if (audit != null) {
                    audit.unread(route, unread);
                }
                asker.answered(number, unread);
                return;
            }
            pending = new PendingRequest(this, route, numbered, size, startNanos, traceParent, asker, number);
        }
        if (observations != null) {
            observations.begin(pending);
        }
        ServerReply.Refused refused = submit(pending);
        if (refused != null) {
            over(pending, refused);
            asker.answered(number, refused);
        }
    }

    /** Requests since the connection was opened. */
    long count() {
        return asked.get();
    }

    /** @return the refusal; null if the replica's answer will follow */
    private ServerReply.@Nullable Refused submit(PendingRequest pending) {
        if (unanswered >= listener.limits().requestsMax()) {
            return Refusal.because(
                    ErrorCode.TOO_BUSY,
                    "this connection has reached its limit of "
                            + listener.limits().requestsMax() + " unanswered requests");
        }
        if (connection.unsent.isFull() && !(pending.request instanceof ClientRequest.Heartbeat)) {
            return Refusal.because(ErrorCode.TOO_BUSY, "this connection does not read what was sent to it");
        }
        String noMemory = connection.ticket.chargeIdentities(connection.identities.known());
        if (noMemory != null) {
            connection.channel.eventLoop().execute(() -> connection.close(noMemory));
            return Refusal.because(ErrorCode.TOO_BUSY, noMemory);
        }
        if (pending.request instanceof ClientRequest.Authenticate proof) {
            if (proof.scheme().equals(Users.SCHEME)) {
                return proveUser(pending, proof);
            }
            if (!connection.identities.prove(proof.scheme(), proof.proof())) {
                return refuseProof(
                        "this proves nothing for the scheme " + proof.scheme()
                                + "; there are user and digest, with NAME:PASSWORD, and super, with this peer's operator token");
            }
        }
        ServerReply.Refused turnedAway = connection.whyTurnedAway();
        if (turnedAway != null) {
            return turnedAway;
        }
        return pass(pending);
    }

    private ServerReply.@Nullable Refused pass(PendingRequest pending) {
        boolean free = freeHeartbeat == null && pending.request instanceof ClientRequest.Heartbeat;
        int identityBytes = connection.ticket.identityBytes();
        pending.cost = free
                ? 0
                : (long) RequestCost.base(pending.bytes, identityBytes)
                        + RequestCost.decoded(pending.request, identityBytes);
        if (!unansweredBytes.take(pending.cost, pending.isNumbered())) {
            return Refusal.because(
                    ErrorCode.TOO_BUSY,
                    "this peer has " + listener.unanswered().counted()
                            + " bytes of unanswered requests; try again later");
        }
        boolean opens = pending.request instanceof ClientRequest.OpenSession open && open.session() == null;
        byte[] password = opens ? listener.front().passwords().next() : NO_PASSWORD;
        if (!connection.offer(pending.input(password))) {
            unansweredBytes.giveBack(pending.cost, pending.isNumbered());
            return Refusal.mailboxFull();
        }
        if (free) {
            freeHeartbeat = pending;
        }
        unanswered++;
        if (audit != null) {
            audit.passed(pending);
        }
        return null;
    }

    /** It takes a while, in which other requests count as those of whoever the client was before. */
    private ServerReply.@Nullable Refused proveUser(PendingRequest pending, ClientRequest.Authenticate proof) {
        if (provesUser) {
            return Refusal.because(
                    ErrorCode.TOO_BUSY, "this connection proves another user at the moment; wait for the answer");
        }
        provesUser = true;
        unanswered++;
        listener.front().users().judge(client, proof.proof(), why -> {
            provesUser = false;
            unanswered--;
            ServerReply.Refused refused =
                    why == null ? pass(pending) : why.code() == ErrorCode.NO_AUTH ? refuseProof(why.message()) : why;
            if (refused != null) {
                pending.refused(refused);
            }
        });
        return null;
    }

    /** The connection ends behind the refusal, so that trying many proofs is slow. */
    private ServerReply.Refused refuseProof(String why) {
        connection.channel.eventLoop().execute(() -> connection.close(why));
        return Refusal.because(ErrorCode.NO_AUTH, why);
    }

    /** The answer to an accepted request, which no longer counts, whether it is wanted or not. */
    void answered(PendingRequest pending, ServerReply answer) {
        if (pending == freeHeartbeat) {
            freeHeartbeat = null;
        }
        unanswered--;
        unansweredBytes.giveBack(pending.cost, pending.isNumbered());
        over(pending, answer);
    }

    /** A request is over; its asker is told elsewhere. */
    void over(PendingRequest pending, ServerReply answer) {
        long took = listener.metrics().answered(pending.route, answer, pending.startNanos);
        if (slow.isSlow(took)) {
            logSlow(pending, took);
        }
        if (audit != null) {
            audit.answered(pending, answer);
        }
        if (observations != null) {
            observations.answered(pending, answer);
        }
    }

    private void logSlow(PendingRequest pending, long took) {
        InetSocketAddress address = (InetSocketAddress) connection.channel.remoteAddress();
        slow.log(
                new SlowRequests.Asker(client.protocol(), address, connection.identities.known()),
                new SlowRequests.Request(
                        pending.route.route().name(), pending.path(), pending.isWrite(), pending.traceParent),
                pending.startNanos,
                took);
    }

    /** Nobody is waiting for the answer, so a pin that came with it is released. */
    void unwanted(ServerReply answer) {
        if (answer instanceof ServerReply.ChildNames names && names.pin() != null) {
            ClientRequest unpin = new ClientRequest.Unpin(names.pin());
            connection.lane.tell(new ReplicaInput.Requested(
                    connection.number, (unpinned, applied) -> {}, unpin, NO_PASSWORD, connection.identities.known()));
        }
    }

    /** The answer is on its way, or not wanted: when the client has taken enough, the replica makes further ones. */
    void sent(ServerReply answer) {
        long bytes = AnswerSize.counted(answer);
        if (bytes > 0) {
            sentBytes += bytes;
            connection.outbox.flushLater(this::tellTaken); // behind what the pipeline gathers
        }
    }

    void tellTaken() {
        if (sentBytes > 0 && !connection.unsent.isCongested()) {
            connection.tellAtOnce(new ReplicaInput.AnswersTaken(connection.number, sentBytes));
            sentBytes = 0;
        }
    }

    /** @return releases the memory of the requests, once the replica has dropped them */
    Runnable close() {
        if (audit != null) {
            audit.closed();
        }
        if (observations != null) {
            observations.closed();
        }
        return unansweredBytes.close();
    }
}
