package io.fluxkeeper.server.client;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ItemSize;
import io.fluxkeeper.core.protocol.MalformedRequestException;
import io.fluxkeeper.core.protocol.PipelineFormat;
import io.fluxkeeper.core.protocol.RecipeRequest;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.znode.Users;
import io.fluxkeeper.server.audit.AuditTrail;
import io.fluxkeeper.server.front.FrontConnection;
import io.fluxkeeper.server.front.Identities;
import io.fluxkeeper.server.front.Outbox;
import io.fluxkeeper.server.front.PartialFrameBudget;
import io.fluxkeeper.server.front.PausedSessions;
import io.netty.channel.Channel;
import io.rsocket.Payload;
import io.rsocket.RSocket;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A client's connection after its SETUP. Requests and watches arrive either on separate RSocket streams or multiplexed
 * on a {@link PipelineResponder}. In both cases, requests go to the {@link ClientRequestProcessor} and watches to the
 * {@link WatchStreamProcessor}. Confined to the connection's event loop.
 */
final class ClientConnection implements RSocket, FrontConnection {
    /** A quarter of the shortest usual session timeout. Only the replica knows this connection's sessions. */
    private static final Duration RENEWAL_INTERVAL = Duration.ofMillis(250);

    private final ConnectionServices connection;
    private final RSocketRequestReader reader;
    private final ClientRequestProcessor requests;
    private final WatchStreamProcessor streams;
    private final boolean compositeMetadata;

    ClientConnection(ConnectionServices connection, boolean compositeMetadata) {
        this.connection = connection;
        this.compositeMetadata = compositeMetadata;
        this.reader = new RSocketRequestReader(
                connection.codec,
                compositeMetadata,
                connection.listener.limits().requestBytesMax());
        this.requests = new ClientRequestProcessor(connection, this);
        this.streams = new WatchStreamProcessor(connection, requests);
    }

    @Override
    public long number() {
        return connection.number;
    }

    @Override
    public String protocol() {
        return "fluxkeeper";
    }

    @Override
    public long sinceMillis() {
        return connection.sinceMillis;
    }

    @Override
    public long requests() {
        return requests.count();
    }

    @Override
    public Channel channel() {
        return connection.channel;
    }

    @Override
    public Identities identities() {
        return connection.identities;
    }

    @Override
    public boolean isReadOnly() {
        return requests.isReadOnly();
    }

    @Override
    public Outbox outbox() {
        return connection.outbox;
    }

    @Override
    public Mono<Payload> requestResponse(Payload payload) {
        long start = System.nanoTime();
        SingleReply reply = new SingleReply(connection);
        String trace = compositeMetadata ? TraceMetadata.of(payload) : null;
        try {
            RouteTable.RouteEntry route = reader.route(payload);
            requests.handle(
                    reader, route, FrameGate.requestBytes(payload), payload.sliceData(), start, trace, reply, 0);
        } catch (MalformedRequestException malformed) {
            reply.answered(0, connection.refuse(null, malformed, FrameGate.requestBytes(payload), start));
        } finally {
            payload.release();
        }
        return reply;
    }

    /**
     * Opens a pipeline. Its route is not checked here, because RSocket delivers the first payload only after the
     * pipeline has subscribed to {@code payloads}.
     */
    @Override
    public Flux<Payload> requestChannel(Publisher<Payload> payloads) {
        connection.onPipelineOpened();
        return new PipelineResponder(connection, reader, requests, streams, payloads, compositeMetadata);
    }

    @Override
    public Flux<Payload> requestStream(Payload payload) {
        long start = System.nanoTime();
        RouteTable.@Nullable RouteEntry route = null;
        try {
            route = reader.route(payload);
            route.requireStream("request-stream");
            // FrameGate has already checked the size.
            ClientRequest.StreamRequest request = streams.read(reader, route, 0, payload.sliceData(), start);
            boolean batched = compositeMetadata
                    && !(request instanceof RecipeRequest)
                    && CompositeMetadata.entry(payload, PipelineFormat.ITEM_BATCHES) != null;
            return new DedicatedStreamResponder(connection, streams, route, request, batched, start);
        } catch (MalformedRequestException malformed) {
            return Flux.error(RequestRejectedException.of(
                    connection.refuse(route, malformed, FrameGate.requestBytes(payload), start)));
        } finally {
            payload.release();
        }
    }

    @Override
    public void dropped(List<WatchItem> items) {
        connection.sentItems.track(ItemSize.of(items), () -> {});
    }

    /** A client's heartbeats are behind its frame, so they cannot be read while that frame waits for memory. */
    void renewSessionsWhileWaiting(PartialFrameBudget.FrameAccount unfinished) {
        PausedSessions.Reading reading = new PausedSessions.Reading() {
            @Override
            public boolean isPaused() {
                return unfinished.isWaiting() && !connection.isClosing();
            }

            @Override
            public Duration renewalInterval() {
                return RENEWAL_INTERVAL;
            }

            @Override
            public void renewSessions() {
                // If the mailbox is full, the next renewal follows in time.
                boolean _ = connection.offer(new ReplicaInput.ConnectionPaused(connection.number));
            }
        };
        unfinished.onPause(
                new PausedSessions(this, reading, connection.listener.front().limitLog())::onPause);
    }

    void congested(boolean congested) {
        if (!connection.isClosing()) {
            connection.sendUrgent(new ReplicaInput.ConnectionCongested(connection.number, congested));
        }
        // Calling the request processor is safe here, because the end of congestion is always reported on the event
        // loop.
        if (!congested) {
            requests.returnResponseCredit();
        }
    }

    void overflow(long unsentBytes) {
        if (!connection.isClosing()) {
            connection.listener.metrics().closedForUnsentBytes();
            String reason = "the client reads too slowly: this connection has " + unsentBytes
                    + " unsent bytes, more than " + connection.listener.limits().unsentBytesMax() + " (unsentBytesMax)";
            close(reason);
            connection.unsent.meter.evict(reason);
        }
    }

    /**
     * Audits the authentication in the SETUP. Later authentications are audited as ordinary requests.
     *
     * @param why the error, or null on success
     */
    void auditSetupAuthentication(ServerReply.@Nullable Refused why) {
        AuditTrail trail = connection.trail;
        if (trail != null) {
            trail.done(
                    Routes.AUTHENTICATE.name(),
                    Users.SCHEME,
                    why == null ? "OK" : why.code().name());
        }
    }

    @Override
    public void close(String reason) {
        connection.close(reason);
    }

    /** Called when the channel has closed. RSocket cancels the open streams either before or after this call. */
    void closed() {
        Runnable release = requests.close();
        connection.listener.port().remove(this);
        connection.closed(release);
    }
}
