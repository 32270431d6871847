package io.fluxkeeper.server.zookeeper;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.FifoRequest;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.session.ZooKeeperSessions;
import io.fluxkeeper.core.watch.EventBatch;
import io.fluxkeeper.server.audit.AuditTrail;
import io.fluxkeeper.server.front.Admission;
import io.fluxkeeper.server.front.FrontConnection;
import io.fluxkeeper.server.front.Identities;
import io.fluxkeeper.server.front.Outbox;
import io.fluxkeeper.server.front.OutputMeter;
import io.fluxkeeper.server.front.PausedSessions;
import io.fluxkeeper.server.front.PortKind;
import io.fluxkeeper.server.front.ReplicaInputQueue;
import io.fluxkeeper.server.front.RequestBudget;
import io.fluxkeeper.server.front.RequestCost;
import io.fluxkeeper.server.front.RequestOutcomes;
import io.fluxkeeper.server.load.LoadRecorder;
import io.fluxkeeper.server.tls.PortTls;
import io.fluxkeeper.server.zookeeper.sasl.SaslService;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One ZooKeeper client connection, confined to its event loop. The connection reads a frame only when its FIFO queue,
 * the replica's mailbox and the request budget all have capacity. As with ZooKeeper, a client that sends too much is
 * therefore slowed down and never rejected. Large responses that the client has not read yet do not pause reading,
 * because the client's pings must still arrive to keep the session alive.
 */
final class ZooKeeperConnection extends SimpleChannelInboundHandler<Object>
        implements FrontConnection, FrameReader.Gate {
    private static final Logger LOG = LoggerFactory.getLogger(ZooKeeperConnection.class);

    /**
     * The maximum number of pending requests per connection. This is lower than a session's limit on writes in flight,
     * so a connection cannot exceed the session's limit even if it sends only writes.
     */
    static final int REQUESTS_MAX = 1_000;

    /** The memory that a queued frame needs besides its content: its objects, and the smallest pooled buffer. */
    private static final int FRAME_OVERHEAD_BYTES = 512;

    /** The initial delay before checking again whether there is memory for a request. */
    private static final long CAPACITY_RETRY_MILLIS = 5;

    /**
     * The maximum delay between checks for free memory. The delay doubles after each failed check, so that thousands of
     * waiting connections do not keep the event loops busy.
     */
    private static final long CAPACITY_RETRY_MILLIS_MAX = 80;

    private final long number;
    private final long sinceMillis = System.currentTimeMillis();
    private final Channel channel;
    private final ZooKeeperServices services;
    private final Identities identities;
    private final @Nullable SaslHandshake sasl;
    private final TrafficStats traffic = new TrafficStats();

    /** The traffic that {@code srst} has removed from the server's totals. */
    private final TrafficStats earlierTraffic = new TrafficStats();

    private final LoadRecorder load;
    private final RequestOutcomes<PendingZooKeeperRequest> outcomes;
    private final ZooKeeperRequestReader reader;
    private final ReplyEncoder writer;
    private final Outbox outbox;
    private final OutputMeter meter;
    private final ResponseWriter out;
    private final ReplicaInputQueue lane;
    private final RequestBudget.ConnectionShare budget;
    private final Admission.Ticket ticket;
    private final FrameReader frames;
    private final @Nullable AuditTrail trail;
    private final @Nullable ZooKeeperAudit audit;
    private final Future<?> deadline;

    private boolean connecting;
    private boolean connected;
    private boolean withReadOnly;
    private boolean inputEnded;
    private boolean closing;
    private boolean awaitsCapacity;
    private boolean retryScheduled;
    private long retryMillis = CAPACITY_RETRY_MILLIS;
    private boolean authenticating;

    /** The base memory cost ({@link RequestCost#base}) of the current frame. */
    private int baseCost;

    /** The bytes to charge to the request budget for the waiting frame, or 0 if not computed yet. */
    private long cost;

    /**
     * The current frame's request, if it was already decoded to compute its memory cost; otherwise null. Keeping it
     * avoids decoding the frame twice.
     */
    private @Nullable PendingZooKeeperRequest decoded;

    /**
     * The request that was rejected because the client had not authenticated, or null. Once this field is set, the
     * connection reads no more requests.
     */
    private @Nullable PendingZooKeeperRequest unauthenticatedRequest;

    /**
     * The provisional session, if the client connected without having authenticated as {@code access.required} demands;
     * otherwise null.
     */
    private @Nullable ProvisionalSession provisional;

    /** Null until the connection has a session. */
    private @Nullable SubstitutePings pings;

    // Written by the event loop, and read by threads that list the connections.
    private volatile int unanswered;
    private volatile ServerReply.@Nullable SessionOpened session;

    ZooKeeperConnection(Channel channel, ZooKeeperServices services, Admission.Ticket ticket) {
        super(Object.class);
        this.ticket = ticket;
        this.number = services.front().port().nextNumber();
        this.channel = channel;
        this.services = services;
        this.identities = new Identities(
                ((InetSocketAddress) channel.remoteAddress()).getAddress(),
                services.front().operators());
        this.load = services.front()
                .load()
                .connected("zookeeper", (InetSocketAddress) channel.remoteAddress(), identities::known);
        SaslService saslService = services.settings().sasl();
        this.sasl = saslService == null
                ? null
                : new SaslHandshake(channel.eventLoop(), identities, saslService.begin((InetSocketAddress)
                        channel.remoteAddress()));
        this.reader = new ZooKeeperRequestReader(this, identities);
        this.writer = new ReplyEncoder(channel::alloc);
        this.outbox = services.front().port().outboxOf(channel.eventLoop());
        this.meter = OutputMeter.install(
                channel, FRAME_OVERHEAD_BYTES, services.front().unread());
        this.out = new ResponseWriter(number, channel, meter, services, outbox, this::resumeReading);
        this.lane = new ReplicaInputQueue(channel.eventLoop(), services.front().mailbox(), this::resumeReading);
        this.budget = services.front().unanswered().open(meter);
        this.frames = new FrameReader(
                services.settings().requestBytesMax(),
                this,
                services.front().unfinished().new FrameAccount(channel, this::abort));
        this.trail = services.front()
                .requestObservers()
                .audit()
                .trail("zookeeper", (InetSocketAddress) channel.remoteAddress(), identities::known);
        this.audit = trail == null ? null : new ZooKeeperAudit(this, trail);
        this.outcomes = new RequestOutcomes<>(
                this,
                services.timers(),
                load,
                services.front().requestObservers().slow(),
                services.front().limitLog(),
                audit);
        this.deadline = channel.eventLoop()
                .schedule(
                        () -> close("the client did not request a session in time"),
                        services.front().limits().setupTimeout().toNanos(),
                        TimeUnit.NANOSECONDS);
    }

    @Override
    public long number() {
        return number;
    }

    @Override
    public long requests() {
        return traffic.receivedCount() + earlierTraffic.receivedCount();
    }

    @Override
    public Channel channel() {
        return channel;
    }

    @Override
    public Outbox outbox() {
        return outbox;
    }

    /** The frame decoder, which must precede this handler in the pipeline. */
    FrameReader frames() {
        return frames;
    }

    @Override
    public Identities identities() {
        return identities;
    }

    @Override
    public boolean isReadOnly() {
        ServerReply.SessionOpened opened = session;
        return opened != null && opened.windowMax() == 0;
    }

    /** The traffic since the last {@code crst}. */
    TrafficStats traffic() {
        return traffic.plus(earlierTraffic);
    }

    /** This connection's share of the server's totals. */
    TrafficStats serverTraffic() {
        return traffic;
    }

    /** Resets either the server's statistics or the connection's, and keeps the others. Call on the event loop. */
    void resetTraffic(boolean ofServer) {
        if (ofServer) {
            earlierTraffic.add(traffic);
        } else if (services.connections().contains(this)) {
            services.ended().add(traffic);
            earlierTraffic.clear();
        }
        traffic.clear();
    }

    boolean isClosing() {
        return closing;
    }

    int unanswered() {
        return unanswered;
    }

    @Override
    public String protocol() {
        return "zookeeper";
    }

    @Override
    public long sinceMillis() {
        return sinceMillis;
    }

    /** Returns this connection's session, or null if it has none yet. */
    ServerReply.@Nullable SessionOpened session() {
        return session;
    }

    // ---- input

    @Override
    protected void channelRead0(ChannelHandlerContext context, Object message) {
        if (PortTls.isMissing(channel)) {
            rejectPlaintext(message);
            return;
        }
        if (message instanceof ByteBuf frame) {
            traffic.received();
            if (connecting) {
                JuteReader in = new JuteReader(frame);
                PendingZooKeeperRequest pending = decoded == null ? reader.read(in, baseCost) : decoded;
                decoded = null;
                byte[] userCredential = reader.pollUserCredential();
                if (!OpCode.isAllowedBeforeAuthentication(pending.operation()) && !isAdmitted()) {
                    rejectUnauthenticated(pending);
                } else if (userCredential != null) {
                    authenticateUser(pending, userCredential);
                } else if (pending.operation() == OpCode.SASL && sasl != null) {
                    authenticateSasl(sasl, pending, in.readBytes());
                } else {
                    submit(pending, pending.request());
                }
            } else {
                connect(new JuteReader(frame));
            }
        } else {
            handleFourLetterWord(String.valueOf(message));
        }
        resumeReading();
    }

    /**
     * Rejects a client that did not use TLS. The reason is sent only in reply to a four-letter word, because
     * ZooKeeper's connect response has no field for it.
     */
    private void rejectPlaintext(Object message) {
        PortTls.logMissing(channel);
        if (message instanceof ByteBuf) {
            close("this port requires TLS");
        } else {
            rejectFourLetterWord(message, "this port requires TLS");
        }
    }

    private void connect(JuteReader frame) {
        connecting = true;
        identities.addCertificateSubject(PortTls.subject(channel));
        String noMemory = channel.pipeline().get(SslHandler.class) == null ? null : ticket.chargeTls();
        if (noMemory != null) {
            abortAtLimit(noMemory);
            return;
        }
        frame.readInt(); // the protocol version, always 0
        Zxid seen = new Zxid(Math.max(0, frame.readLong()));
        int timeout = Math.max(1, frame.readInt());
        long wanted = frame.readLong();
        byte[] password = frame.readBytes();
        withReadOnly = frame.remaining() > 0;
        boolean opens = wanted == 0 || password == null;
        FifoRequest.Connect connect = new FifoRequest.Connect(
                seen,
                timeout,
                opens ? null : ZooKeeperSessions.fromWire(wanted),
                opens || password == null ? services.front().passwords().next() : password,
                withReadOnly && frame.readBoolean());
        PendingZooKeeperRequest pending = new PendingZooKeeperRequest(
                this, 0, 0, connect, "", List.of(), List.of(), -1, baseCost, System.nanoTime());
        if (opens && !isAdmitted()) {
            setUnanswered(unanswered + 1);
            provisional = new ProvisionalSession(this, services, trail);
            provisional.open(lane, () -> sendToReplica(pending, connect));
        } else {
            submit(pending, connect);
        }
    }

    /** Evaluates a SASL token asynchronously. The response is sent in request order, like any other response. */
    private void authenticateSasl(SaslHandshake handshake, PendingZooKeeperRequest pending, byte @Nullable [] token) {
        beginAuthentication();
        handshake.evaluate(
                token,
                accepted -> {
                    // Send nothing if the channel has closed: the replica has already been notified of the disconnect.
                    if (channel.isActive()) {
                        sendToReplica(pending, accepted ? new FifoRequest.Pass() : pending.request());
                    }
                },
                () -> {
                    String why = "too many clients are authenticating; spread them over more peers";
                    services.front().limitLog().closedConnection(channel.remoteAddress(), why);
                    close(why);
                });
    }

    /** Whether the client has authenticated, or need not. */
    boolean isAdmitted() {
        return services.front().access().admits(PortKind.ZOOKEEPER, identities.known());
    }

    private void beginAuthentication() {
        setUnanswered(unanswered + 1);
        if (provisional != null) {
            provisional.authenticating();
        }
    }

    /** Rejects an unauthenticated request in order, after earlier requests have been answered. */
    private void rejectUnauthenticated(PendingZooKeeperRequest pending) {
        unauthenticatedRequest = pending;
        submit(pending, new FifoRequest.Refuse(ErrorCode.NO_AUTH, ""));
    }

    /**
     * Verifies a user's credential asynchronously. Reading is paused meanwhile, so that later requests run as the
     * authenticated user.
     */
    private void authenticateUser(PendingZooKeeperRequest pending, byte[] credential) {
        beginAuthentication();
        authenticating = true;
        services.front().users().authenticate(this, credential, why -> {
            authenticating = false;
            if (!channel.isActive()) {
                return; // the replica has already been notified of the disconnect
            }
            if (why == null || why.code() == ErrorCode.NO_AUTH) {
                sendToReplica(pending, why == null ? new FifoRequest.Pass() : pending.request());
            } else {
                services.front().limitLog().answered(why);
                close(why.message()); // the check could not be done here; the client can try another peer
            }
        });
    }

    byte @Nullable [] saslAnswer() {
        return sasl == null ? null : sasl.pollResponse();
    }

    private void handleFourLetterWord(String word) {
        identities.addCertificateSubject(PortTls.subject(channel));
        deadline.cancel(false);
        connecting = true;
        List<String> answered = services.settings().words();
        if (answered.contains(word) && !mayRun(word)) {
            rejectFourLetterWord(
                    word, "this port requires authentication; use /metrics or /commands at the admin port");
        } else if (answered.contains(word)
                || (word.equals("isro") && services.front().access().readOnlyMode())) {
            FifoRequest status = new FifoRequest.Status();
            submit(
                    new PendingZooKeeperRequest(
                            this, 0, 0, status, word, List.of(), List.of(), -1, 0, System.nanoTime()),
                    status);
        } else {
            rejectFourLetterWord(word, "it is not one of " + answered);
        }
    }

    /**
     * On a closed port, a caller without a certificate may only probe. Plaintext reaches this point only on a port that
     * is on loopback or declared insecure.
     */
    private boolean mayRun(String word) {
        return word.equals("ruok")
                || word.equals("isro")
                || isAdmitted()
                || services.front().access().isInsecure(PortKind.ZOOKEEPER)
                || channel.pipeline().get(SslHandler.class) == null;
    }

    private void answerFourLetterWord(String word, ServerReply.Overview overview) {
        // Keep the connection open while the response is computed, even if the client half-closes it.
        closing = true;
        FourLetterWords.answer(word, overview, services, identities.known())
                .subscribe(answer -> channel.eventLoop().execute(() -> {
                    if (channel.isActive()) {
                        answerFourLetterWord(word, answer);
                    }
                }));
    }

    /**
     * Sends the response to a four-letter word and closes the connection. The response can be large, because it may
     * list all connections, so its memory is charged to the request budget until the connection closes.
     */
    private void answerFourLetterWord(String word, String answer) {
        if (budget.tryAcquire(answer.length(), false)) {
            closing = true;
            out.writeAndClose(answer);
        } else {
            rejectFourLetterWord(word, "this peer's memory limit for requests has been reached; try again later");
        }
    }

    private void rejectFourLetterWord(Object word, String why) {
        closing = true;
        out.writeAndClose(word + " is not executed because " + why + ".\n");
    }

    private void submit(PendingZooKeeperRequest pending, FifoRequest request) {
        setUnanswered(unanswered + 1);
        sendToReplica(pending, request);
    }

    private void sendToReplica(PendingZooKeeperRequest pending, FifoRequest request) {
        if (audit != null) {
            audit.submitted(pending);
        }
        lane.send(new ReplicaInput.FifoRequested(number, pending, request, identities.known()));
    }

    private void setUnanswered(int count) {
        unanswered = count;
    }

    /**
     * Whether another frame may be read. Returns false under back-pressure, while the session is being opened, and
     * while credentials are being checked.
     */
    private boolean mayRead() {
        return !closing
                && !lane.isHeld()
                && !authenticating
                && unauthenticatedRequest == null
                && (sasl == null || !sasl.isBusy())
                && connected == connecting
                && unanswered < REQUESTS_MAX
                && !awaitsCapacity
                && !out.isCongested();
    }

    @Override
    public boolean admits(ByteBuf in, int offset, int bytes) {
        boolean admitted = mayRead() && hasAuditCapacity() && chargeIdentities() && chargeRequest(in, offset, bytes);
        if (!admitted) {
            frames.autoRead(false); // leave further input in the socket
        }
        return admitted;
    }

    @Override
    public boolean hasUnreadResponses() {
        return meter.isSocketFull();
    }

    private boolean hasAuditCapacity() {
        boolean hasCapacity = trail == null || trail.hasCapacity();
        if (!hasCapacity) {
            awaitCapacity();
        }
        return hasCapacity;
    }

    private boolean chargeIdentities() {
        String noMemory = ticket.chargeIdentities(identities.known());
        if (noMemory != null) {
            abortAtLimit(noMemory);
        }
        return noMemory == null;
    }

    /**
     * Charges a frame to the request budget, and returns false if the budget has no room. Computing the cost may
     * require decoding the frame. If there is no room, this method discards the decoded request, so that a waiting
     * frame holds only its raw bytes in memory.
     */
    private boolean chargeRequest(ByteBuf in, int offset, int bytes) {
        PendingZooKeeperRequest request = null;
        if (cost == 0) {
            baseCost = RequestCost.base(bytes, ticket.identityBytes());
            boolean hasList =
                    connected && bytes >= 2 * Integer.BYTES && OpCode.hasList(in.getInt(offset + Integer.BYTES));
            request = hasList ? reader.read(new JuteReader(in.slice(offset, bytes)), baseCost) : null;
            cost = request == null ? baseCost : request.cost();
        }
        if (!budget.tryAcquireLowPriority(cost)) {
            awaitCapacity();
            return false;
        }
        decoded = request;
        cost = 0;
        retryMillis = CAPACITY_RETRY_MILLIS;
        return true;
    }

    private void awaitCapacity() {
        awaitsCapacity = true;
        if (!retryScheduled) {
            retryScheduled = true;
            Future<?> _ = channel.eventLoop()
                    .schedule(
                            () -> {
                                retryScheduled = false;
                                awaitsCapacity = false;
                                resumeReading();
                            },
                            retryMillis,
                            TimeUnit.MILLISECONDS);
            retryMillis = Math.min(CAPACITY_RETRY_MILLIS_MAX, 2 * retryMillis);
        }
    }

    void resumeReading() {
        boolean may = mayRead();
        frames.autoRead(may);
        if (may) {
            frames.resume();
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        resumeReading();
        context.fireChannelWritabilityChanged();
    }

    @Override
    public void onEndOfInput() {
        inputEnded = true;
        closeIfDone();
    }

    /** Closes the connection once the client has half-closed it and all of its requests have been answered. */
    private void closeIfDone() {
        if (inputEnded && unanswered == 0 && !closing) {
            closing = true;
            out.close();
        }
    }

    // ---- output

    void answered(PendingZooKeeperRequest pending, ServerReply reply, Zxid applied) {
        if (pings != null && pings.answered(pending)) {
            // After a refusal, the replica closes the connection.
            if (!closing && !(reply instanceof ServerReply.Refused)) {
                out.answer(writer.answer(pending, reply, applied), reply);
            }
            return;
        }
        setUnanswered(unanswered - 1);
        budget.release(pending.cost(), false);
        awaitsCapacity = false; // this response freed memory, so the next request may fit now
        if (reply instanceof ServerReply.Overview overview) {
            answerFourLetterWord(pending.path(), overview);
            return;
        }
        long took = traffic.answered(pending, applied);
        int wireBytes = Math.max(0, pending.baseCost() - RequestCost.base(0, ticket.identityBytes()));
        outcomes.record(pending, OpRoutes.index(pending), wireBytes, null, reply, pending.startNanos(), took);
        if (provisional != null) {
            provisional.answered(pending, reply);
        }
        if (pending.request() instanceof FifoRequest.Connect) {
            connected(reply);
        } else if (pending.equals(unauthenticatedRequest)) {
            services.warn(
                    "rejected a ZooKeeper client that has not authenticated as the secret or access.required demands: "
                            + channel.remoteAddress());
            out.answer(writer.authenticationRequired(pending, applied), reply);
            closing = true;
            out.close();
        } else if (reply instanceof ServerReply.Streamed streamed) {
            out.stream(StreamedResponse.of(pending.xid(), pending.operation(), streamed, applied), reply);
        } else {
            out.answer(writer.answer(pending, reply, applied), reply);
            if (pending.operation() == OpCode.SASL && reply instanceof ServerReply.Refused) {
                refuseSasl(applied);
            }
            if (isLast(pending, reply)) {
                closing = true;
                out.close();
            }
        }
        closeIfDone();
        resumeReading();
    }

    /** Whether ZooKeeper closes the connection after this response. */
    private static boolean isLast(PendingZooKeeperRequest pending, ServerReply reply) {
        boolean refused = reply instanceof ServerReply.Refused;
        return pending.request() instanceof FifoRequest.Close
                || refused && ((ServerReply.Refused) reply).code() == ErrorCode.SESSION_EXPIRED
                || refused && (pending.operation() == OpCode.AUTH || pending.operation() == OpCode.SASL)
                || !OpCode.isKnown(pending.operation());
    }

    private void refuseSasl(Zxid applied) {
        if (sasl == null) {
            services.warn("the client at " + channel.remoteAddress()
                    + " was rejected: it tried SASL authentication, but this peer has no access.jaas setting."
                    + " Set access.jaas, remove the Client section from the client's JAAS configuration, or"
                    + " run the client with -Dzookeeper.sasl.client=false");
        }
        out.answer(writer.notAuthenticated(applied), new ServerReply.Synced(applied));
    }

    private void connected(ServerReply reply) {
        deadline.cancel(false);
        if (reply instanceof ServerReply.SessionOpened opened) {
            connected = true;
            session = opened;
            pings = new SubstitutePings(this, lane, opened);
            frames.onPause(new PausedSessions(this, pings, services.front().limitLog())::onPause);
            out.answer(writer.connected(opened, withReadOnly, isReadOnly()), reply);
        } else if (reply instanceof ServerReply.Refused refused && refused.code() != ErrorCode.SESSION_EXPIRED) {
            services.warn("disconnected a ZooKeeper client so that it retries. Its connect request failed: "
                    + refused.message());
            // Close without a reply, because ZooKeeper clients treat every connect error as "session expired".
            close(refused.message());
        } else {
            out.answer(writer.notConnected(withReadOnly), reply);
            closing = true;
            out.close();
        }
    }

    @Override
    public void send(EventBatch.Selection events) {
        if (!closing) {
            out.events(events);
        }
    }

    @Override
    public void close(String reason) {
        LOG.debug("closing the connection from {}: {}", channel.remoteAddress(), reason);
        closing = true;
        out.closeSoon();
        meter.evictIfDeaf(reason);
    }

    void abort(String reason) {
        logClosing(reason);
        closing = true;
        out.abort();
    }

    private void abortAtLimit(String reason) {
        services.front().limitLog().closedConnection(channel.remoteAddress(), reason);
        closing = true;
        out.abort();
    }

    private void logClosing(@Nullable String reason) {
        services.closings().log("the connection of " + channel.remoteAddress() + " is closed: " + reason);
    }

    // ---- closing

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        closing = true;
        deadline.cancel(false);
        if (audit != null) {
            audit.closed();
        }
        load.closed();
        services.closed(this);
        ticket.leave();
        Runnable release = budget.close();
        if (provisional == null) {
            lane.close(number, release);
        } else {
            provisional.disconnected(() -> lane.close(number, release));
        }
        context.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        Throwable why = cause instanceof DecoderException && cause.getCause() != null ? cause.getCause() : cause;
        if (why instanceof MalformedFrameException) {
            logClosing(why.getMessage());
            if (audit != null) {
                audit.malformed();
            }
        } else if (why instanceof IOException) {
            LOG.debug("the connection of {} broke: {}", channel.remoteAddress(), why.getMessage());
        } else {
            LOG.error("closing the connection of {} because of a bug", channel.remoteAddress(), why);
        }
        closing = true;
        out.abort();
    }
}
