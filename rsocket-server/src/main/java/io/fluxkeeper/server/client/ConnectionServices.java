package io.fluxkeeper.server.client;

import io.fluxkeeper.core.protocol.ApiCodec;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.MalformedRequestException;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.server.audit.AuditTrail;
import io.fluxkeeper.server.front.Admission;
import io.fluxkeeper.server.front.FrontPort;
import io.fluxkeeper.server.front.Identities;
import io.fluxkeeper.server.front.Outbox;
import io.fluxkeeper.server.front.PortKind;
import io.fluxkeeper.server.front.ReplicaInputQueue;
import io.fluxkeeper.server.load.LoadRecorder;
import io.fluxkeeper.server.load.LoadRequest;
import io.fluxkeeper.server.tls.PortTls;
import io.netty.channel.Channel;
import io.rsocket.Payload;
import io.rsocket.exceptions.ConnectionCloseException;
import java.net.InetSocketAddress;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state that the parts of a client connection share: the client's identities, the queues to the replica and to the
 * client, and whether the connection is closing. Confined to the connection's event loop.
 *
 * <p>Some inputs, such as a watch's demand or cancellation, must reach the replica even when its mailbox is full. They
 * wait in the {@link ReplicaInputQueue}, at most two per watch. New requests are rejected while any input waits there.
 */
final class ConnectionServices {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionServices.class);

    /** Identifies the connection to the replica. */
    final long number;

    final Identities identities;
    final long sinceMillis = System.currentTimeMillis();

    /** The client's audit trail; null if the audit log is disabled. */
    final @Nullable AuditTrail trail;

    final ClientServices listener;
    final LoadRecorder load;
    final Channel channel;
    final UnsentBytes unsent;
    final Admission.Ticket ticket;
    final Outbox outbox;
    final SentItemsReporter sentItems;
    final ReplicaInputQueue lane;
    final MessageEncoder encoder;
    final ApiCodec codec;

    private final FrameGate gate;

    /** The owner of the connection's partly filled frame; null if there is none. */
    private @Nullable FrameFiller filler;

    private boolean closing;

    ConnectionServices(
            ClientServices listener,
            Channel channel,
            FrameGate gate,
            UnsentBytes unsent,
            ApiCodec codec,
            Admission.Ticket ticket) {
        this.ticket = ticket;
        this.number = listener.port().nextNumber();
        this.listener = listener;
        this.channel = channel;
        this.identities = new Identities(
                ((InetSocketAddress) channel.remoteAddress()).getAddress(),
                listener.front().operators());
        identities.addCertificateSubject(PortTls.subject(channel));
        this.trail = listener.front()
                .requestObservers()
                .audit()
                .trail("fluxkeeper", (InetSocketAddress) channel.remoteAddress(), identities::known);
        this.load = listener.front()
                .load()
                .connected("fluxkeeper", (InetSocketAddress) channel.remoteAddress(), identities::known);
        this.unsent = unsent;
        this.outbox = listener.port().outboxOf(channel.eventLoop());
        this.sentItems = new SentItemsReporter(
                unsent.meter, outbox, bytes -> sendUrgent(new ReplicaInput.ItemsSent(number, bytes)));
        unsent.reportTo(sentItems);
        unsent.meter.setListener(sentItems);
        this.lane = new ReplicaInputQueue(channel.eventLoop(), listener.front().mailbox(), () -> {});
        this.encoder = listener.encoders().of(channel.eventLoop());
        this.codec = codec;
        this.gate = gate;
    }

    /**
     * Checks that the client has authenticated as the secret or {@code access.required} demands, and returns null if it has.
     * Otherwise returns an error and schedules the connection to be closed.
     */
    ServerReply.@Nullable Refused checkRequiredAuthentication() {
        if (listener.front().access().admits(PortKind.CLIENTS, identities.known())) {
            return null;
        }
        Set<String> schemes = listener.front().access().required();
        String why = schemes.isEmpty()
                ? "clients must authenticate, because this ensemble has a secret; connect with a token (--token-file, or token(...) in Java), as a user, or with --secret"
                : "clients must authenticate with one of these schemes (access.required): " + new TreeSet<>(schemes)
                        + ", or as an operator (--secret or --token-file)";
        channel.eventLoop().execute(() -> close(why));
        return RequestRejectedException.reply(ErrorCode.NO_AUTH, why);
    }

    /**
     * Counts a malformed request.
     *
     * @param route null if the request names no valid route
     * @return the error for the client
     */
    ServerReply.Refused refuse(
            RouteTable.@Nullable RouteEntry route, MalformedRequestException malformed, int bytes, long startNanos) {
        listener.metrics()
                .refused(
                        route == null ? -1 : route.index(),
                        malformed.code(),
                        malformed.getMessage(),
                        System.nanoTime() - startNanos);
        load.record(LoadRequest.UNDECODED, bytes, true, startNanos);
        return RequestRejectedException.reply(malformed.code(), malformed.getMessage());
    }

    /** Sends an input to the replica. Returns false if the mailbox is full or the connection is closing. */
    boolean offer(ReplicaInput input) {
        return !closing && lane.offer(input);
    }

    /**
     * Sends an input through the mailbox's unbounded internal queue. Use this for inputs that must arrive even when the
     * mailbox is full, and that may safely overtake requests. Thread-safe.
     */
    void sendUrgent(ReplicaInput input) {
        listener.front().mailbox().internal(input);
    }

    /** Encodes a message. The caller must release the payload. */
    Payload encode(Object message) {
        return encoder.encode(message, codec, channel.alloc());
    }

    /** Like {@link #encode}, for an item instance that may be sent to many connections. */
    Payload encodeShared(WatchItem item) {
        return encoder.encodeShared(item, codec, channel.alloc());
    }

    void onPipelineOpened() {
        gate.onChannelOpened();
    }

    void pipelineClosed() {
        gate.channelClosed();
    }

    /**
     * Call this before collecting the first message of a frame. A connection has at most one partly filled frame, so its messages leave
     * in the order in which they were produced, whichever streams they belong to.
     */
    void beginFrame(FrameFiller next) {
        flush();
        filler = next;
    }

    /** Sends the partly filled frame, so that its messages precede the next one. */
    void flush() {
        FrameFiller last = filler;
        filler = null;
        if (last != null) {
            last.flush();
        }
    }

    /**
     * Runs the task on the event loop. RSocket may cancel a stream from its keep-alive thread, which must not touch the
     * connection's state.
     */
    void onLoop(Runnable task) {
        if (channel.eventLoop().inEventLoop()) {
            task.run();
        } else {
            channel.eventLoop().execute(task);
        }
    }

    /**
     * Closes the connection after a send failure. Otherwise the client would wait until its timeout, or miss a watch
     * event.
     */
    void onSendFailure(Throwable defect) {
        LOG.error("could not send a response or watch event to a client; closing its connection", defect);
        close("a message to this client could not be sent; see this peer's log");
    }

    /** Sends the reason to the client and closes the connection. */
    void close(String reason) {
        if (!closing) {
            closing = true;
            flush();
            gate.sendErrorAndClose(new ConnectionCloseException(reason));
            FrontPort.abortAfter(channel, FrontPort.CLOSE_GRACE);
            unsent.meter.evictIfDeaf(reason);
        }
    }

    /**
     * Called when the channel has closed.
     *
     * @param dropped runs when the replica has dropped this connection's requests
     */
    void closed(Runnable dropped) {
        closing = true;
        load.closed();
        lane.close(number, dropped);
    }

    boolean isClosing() {
        return closing;
    }
}
