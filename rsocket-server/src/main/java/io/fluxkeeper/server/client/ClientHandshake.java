package io.fluxkeeper.server.client;

import io.fluxkeeper.core.protocol.ApiCodec;
import io.fluxkeeper.link.KeepAlive;
import io.fluxkeeper.link.LiveConnection;
import io.fluxkeeper.server.front.Admission;
import io.fluxkeeper.server.front.PartialFrameBudget;
import io.fluxkeeper.server.tls.PortTls;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.Future;
import io.rsocket.ConnectionSetupPayload;
import io.rsocket.DuplexConnection;
import io.rsocket.RSocket;
import io.rsocket.core.RSocketServer;
import io.rsocket.exceptions.RejectedSetupException;
import io.rsocket.frame.decoder.PayloadDecoder;
import io.rsocket.metadata.WellKnownMimeType;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;

/**
 * Handles a connection until its SETUP: enforces the deadline, validates the SETUP, and then creates the
 * {@link ClientConnection}. Confined to the connection's event loop.
 */
final class ClientHandshake implements UnsentBytes.Watermarks {
    private static final Logger LOG = LoggerFactory.getLogger(ClientHandshake.class);
    private static final AttributeKey<ClientHandshake> KEY = AttributeKey.valueOf(ClientHandshake.class, "handshake");
    private static final String COMPOSITE = WellKnownMimeType.MESSAGE_RSOCKET_COMPOSITE_METADATA.getString();
    private static final String ROUTING = WellKnownMimeType.MESSAGE_RSOCKET_ROUTING.getString();

    private final Channel channel;
    private final ClientServices services;
    private final Future<?> deadline;
    private boolean handshaking = true;
    private final InetAddress address;
    private final Admission.Ticket ticket;
    /**
     * The established connection; null before the SETUP and after the close. The event loop writes this field. The
     * replica thread reads it to report that watch items have congested the connection.
     */
    private volatile @Nullable ClientConnection connection;

    private ClientHandshake(Channel channel, InetAddress address, ClientServices services) {
        this.address = address;
        this.ticket = services.front().admission().ticket(address);
        this.channel = channel;
        this.services = services;
        this.deadline = channel.eventLoop()
                .schedule(this::onTimeout, services.limits().setupTimeout().toNanos(), TimeUnit.NANOSECONDS);
        channel.closeFuture().addListener(closed -> closed());
    }

    /** Called when a channel is accepted, before anything is read. */
    static void begin(Channel channel, ClientServices services) {
        if (channel.remoteAddress() instanceof InetSocketAddress remote) {
            String refused = services.front().admission().beginHandshake(remote.getAddress());
            if (refused == null) {
                channel.attr(KEY).set(new ClientHandshake(channel, remote.getAddress(), services));
                return;
            }
            services.front().limitLog().refusedConnection(remote, refused);
        }
        closeBeforeSetup(channel, services);
    }

    private static void closeBeforeSetup(Channel channel, ClientServices services) {
        services.metrics().closedBeforeSetup();
        if (channel.remoteAddress() instanceof InetSocketAddress remote) {
            services.front().load().refused("fluxkeeper", remote);
        }
        ChannelFuture _ = channel.close();
    }

    /** Returns the channel's handshake, or null if the channel was rejected. */
    static @Nullable ClientHandshake of(Channel channel) {
        return channel.attr(KEY).get();
    }

    /**
     * Starts the RSocket server on this connection.
     *
     * @param framingBytes the size of the transport's prefix before each frame
     * @param unfinished pauses reading while a frame waits for memory
     */
    Mono<Void> serve(
            DuplexConnection transport,
            reactor.netty.Connection netty,
            int framingBytes,
            PartialFrameBudget.FrameAccount unfinished) {
        UnsentBytes unsent = new UnsentBytes(
                channel, framingBytes, services.limits(), services.front().unread(), this);
        netty.addHandlerLast("fluxkeeper.unsent", unsent);
        FrameGate gate = new FrameGate(transport, unsent, services.limits(), services.metrics());
        LiveConnection monitored =
                LiveConnection.accepted(gate, channel, services.limits()::keepAlive, new LiveConnection.Listener() {
                    @Override
                    public boolean isReadingPaused() {
                        return unfinished.isWaiting();
                    }
                });
        return RSocketServer.create(
                        (setup, requester) -> accept(setup, monitored.requested(), gate, unsent, unfinished))
                .payloadDecoder(PayloadDecoder.ZERO_COPY)
                // RSocket requires this limit to be at least the maximum frame size, which large responses need.
                // Requests never reach it, because FrameGate enforces a much lower limit and rejects fragments.
                .maxInboundPayloadSize(FrameGate.FRAME_BYTES_MAX)
                // Make RSocket's timeout longer than this class's own deadline. That deadline should fire first,
                // because it logs the reason and also covers the WebSocket handshake.
                .maxTimeToFirstFrame(services.limits().setupTimeout().plusSeconds(1))
                .asConnectionAcceptor()
                .apply(monitored);
    }

    private Mono<RSocket> accept(
            ConnectionSetupPayload setup,
            KeepAlive keepAlive,
            FrameGate gate,
            UnsentBytes unsent,
            PartialFrameBudget.FrameAccount unfinished) {
        endHandshake();
        ApiCodec.Format format = ApiCodec.Format.ofMimeType(setup.dataMimeType());
        String problem = validate(setup, keepAlive, format);
        if (problem == null) {
            problem = admit();
        }
        if (problem != null || format == null) {
            ticket.leave();
            services.metrics().rejectedSetup();
            services.front().load().refused("fluxkeeper", (InetSocketAddress) channel.remoteAddress());
            LOG.debug("rejected the RSocket SETUP of the client at {}: {}", channel.remoteAddress(), problem);
            return Mono.error(new RejectedSetupException(String.valueOf(problem)));
        }
        boolean composite = COMPOSITE.equalsIgnoreCase(setup.metadataMimeType());
        ClientConnection accepted = new ClientConnection(
                new ConnectionServices(services, channel, gate, unsent, ApiCodec.of(format), ticket), composite);
        accepted.renewSessionsWhileWaiting(unfinished);
        connection = accepted;
        services.port().add(accepted);
        if (!channel.isActive()) { // the channel closed before this connection was registered, so clean up again
            closed();
        }
        byte[] credential = composite ? SetupCredential.parse(setup) : null;
        return credential == null ? Mono.just(accepted) : authenticate(accepted, credential);
    }

    /** Charges the connection. Returns null on success, or the reason for the rejection. */
    private @Nullable String admit() {
        String refused = ticket.enter(Admission.RSOCKET_CONNECTION_BYTES);
        if (refused == null && channel.pipeline().get(SslHandler.class) != null) {
            refused = ticket.chargeTls();
        }
        if (refused != null) {
            services.front().limitLog().refusedConnection(channel.remoteAddress(), refused);
        }
        return refused;
    }

    /**
     * Authenticates the SETUP's credential. RSocket resumes reading only when the result completes, so later requests
     * run as the authenticated user.
     */
    private Mono<RSocket> authenticate(ClientConnection client, byte[] credential) {
        return Mono.create(accepted -> services.front().users().authenticate(client, credential, why -> {
            client.auditSetupAuthentication(why);
            if (why == null) {
                accepted.success(client);
            } else {
                services.front().limitLog().answered(why);
                services.metrics().rejectedSetup();
                accepted.error(new RejectedSetupException(why.message()));
            }
        }));
    }

    private @Nullable String validate(
            ConnectionSetupPayload setup, KeepAlive keepAlive, ApiCodec.@Nullable Format format) {
        if (PortTls.isMissing(channel)) {
            PortTls.logMissing(channel);
            return PortTls.TLS_REQUIRED;
        }
        if (format == null) {
            return "the data MIME type must be application/json or application/cbor, not "
                    + quoted(setup.dataMimeType());
        }
        String metadata = setup.metadataMimeType();
        if (!COMPOSITE.equalsIgnoreCase(metadata) && !ROUTING.equalsIgnoreCase(metadata)) {
            return "the metadata MIME type must be " + COMPOSITE + " or " + ROUTING + ", not " + quoted(metadata);
        }
        if (keepAlive.interval().toMillis() <= 0 || keepAlive.lifetime().toMillis() <= 0) {
            return "the keep-alive interval and lifetime must be positive, not "
                    + keepAlive.interval().toMillis() + " and "
                    + keepAlive.lifetime().toMillis() + " ms";
        }
        return null;
    }

    private static String quoted(String mimeType) {
        String head = mimeType.length() <= 60 ? mimeType : mimeType.substring(0, 60) + "...";
        return '"' + head.replaceAll("[^\\x20-\\x7e]", "?") + '"';
    }

    private void onTimeout() {
        if (handshaking) {
            LOG.debug(
                    "closing the connection of {}: the client sent no RSocket SETUP frame in time",
                    channel.remoteAddress());
            closeBeforeSetup(channel, services);
        }
    }

    private void endHandshake() {
        if (handshaking) {
            handshaking = false;
            deadline.cancel(false);
            services.front().admission().endHandshake(address);
        }
    }

    private void closed() {
        endHandshake();
        ClientConnection closedConnection = connection;
        if (closedConnection != null) {
            closedConnection.closed();
            connection = null;
        }
        ticket.leave();
    }

    @Override
    public void congested(boolean congested) {
        ClientConnection now = connection;
        if (now != null) {
            now.congested(congested);
        }
    }

    @Override
    public void overflow(long unsentBytes) {
        ClientConnection now = connection;
        if (now != null) {
            now.overflow(unsentBytes);
        }
    }
}
