package io.fluxkeeper.server.client;

import io.fluxkeeper.core.protocol.ApiCodec;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.server.audit.AuditTrail;
import io.fluxkeeper.server.front.Admission;
import io.fluxkeeper.server.front.FrontPort;
import io.fluxkeeper.server.front.Identities;
import io.fluxkeeper.server.front.Outbox;
import io.fluxkeeper.server.front.ReplicaLane;
import io.fluxkeeper.server.tls.PortTls;
import io.netty.channel.Channel;
import io.rsocket.Payload;
import io.rsocket.exceptions.ConnectionCloseException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the parts of a client's connection share: who the client is, the ways to the replica and to the client, and the
 * connection's end. Used on its event loop.
 *
 * <p>Whatever the replica must be told even when its mailbox is full waits in the {@link ReplicaLane}, at most two
 * inputs per watch; requests are refused meanwhile.
 */
final class ConnectionServices {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionServices.class);

    /** Identifies the connection to the replica. */
    final long number;

    final Identities identities;
    final long sinceMillis = System.currentTimeMillis();

    /** Null if there is no audit log. */
    final @Nullable AuditTrail trail;

    final ClientServices listener;
    final Channel channel;
    final UnsentBytes unsent;
    final Admission.Ticket ticket;
    final Outbox outbox;
    final SentItemsReporter sentItems;
    final ReplicaLane lane;
    final MessageEncoder encoder;
    final ApiCodec codec;

    private final FrameGate gate;
    private Runnable flushPipeline = () -> {};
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
        identities.certified(PortTls.subject(channel));
        this.trail = listener.front()
                .oversight()
                .audit()
                .trail("fluxkeeper", (InetSocketAddress) channel.remoteAddress(), identities::known);
        this.unsent = unsent;
        this.outbox = listener.port().outboxOf(channel.eventLoop());
        this.sentItems = new SentItemsReporter(
                channel, unsent, outbox, bytes -> tellAtOnce(new ReplicaInput.ItemsSent(number, bytes)));
        unsent.reportTo(sentItems);
        this.lane = new ReplicaLane(channel.eventLoop(), listener.front().mailbox(), () -> {});
        this.encoder = listener.encoders().of(channel.eventLoop());
        this.codec = codec;
        this.gate = gate;
    }

    /** Why the client may do nothing here but prove who it is; null when it may. The connection ends behind that. */
    ServerReply.@Nullable Refused whyTurnedAway() {
        if (listener.front().access().letsIn(identities.known())) {
            return null;
        }
        String why = "this peer lets in only who has proved one of these schemes (access.required): "
                + new TreeSet<>(listener.front().access().required());
        channel.eventLoop().execute(() -> close(why));
        return Refusal.because(ErrorCode.NO_AUTH, why);
    }

    /** @return false if the replica has no room for it, or the connection is closing */
    boolean offer(ReplicaInput input) {
        return !closing && lane.offer(input);
    }

    /** Not in the client lane: it must reach the replica while that is full, and overtaking does no harm. Any thread. */
    void tellAtOnce(ReplicaInput input) {
        listener.front().mailbox().internal(input);
    }

    /** The receiver releases it. */
    Payload encode(Object message) {
        return encoder.encode(message, codec, channel.alloc());
    }

    /** As {@link #encode}, of something that may go to many connections as one object. */
    Payload encodeShared(WatchItem item) {
        return encoder.encodeShared(item, codec, channel.alloc());
    }

    /** @param flush sends the answers that the pipeline has gathered */
    void pipelineOpen(Runnable flush) {
        gate.channelOpen();
        flushPipeline = flush; // the gate lets in one at a time
    }

    void pipelineOver() {
        flushPipeline = () -> {};
        gate.channelOver();
    }

    /** The answers that the pipeline has gathered go out before what is sent next beside it. */
    void flush() {
        flushPipeline.run();
    }

    /** RSocket may cancel on the thread of its keep-alives. */
    void onLoop(Runnable task) {
        if (channel.eventLoop().inEventLoop()) {
            task.run();
        } else {
            channel.eventLoop().execute(task);
        }
    }

    /**
     * The client would wait for it until it times out, or a watcher would miss it. So the connection is closed instead.
     */
    void cannotSend(Throwable defect) {
        LOG.error("a message from the replica could not be sent", defect);
        close("a message to this client could not be sent; see this peer's log");
    }

    /** Closes it with the reason. */
    void close(String reason) {
        if (!closing) {
            closing = true;
            flush();
            gate.sendErrorAndClose(new ConnectionCloseException(reason));
            // A client that is not reading will not read the reason, and others may be waiting for its buffers.
            FrontPort.cutOffLater(channel, sentItems.isStalled() ? Duration.ZERO : FrontPort.GOODBYE);
        }
    }

    /** The channel is closed. @param dropped run when the replica has dropped the requests of this connection */
    void closed(Runnable dropped) {
        closing = true;
        lane.close(number, dropped);
    }

    boolean isClosing() {
        return closing;
    }
}
