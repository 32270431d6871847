package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ChangePosition;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.protocol.WatchScope;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.replica.contract.ReplyHandle;
import io.fluxkeeper.core.simulation.check.Call;
import io.fluxkeeper.core.simulation.check.Violation;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A client that writes, reads and watches in sessions. It moves between peers, resends unanswered requests after
 * reconnecting, goes silent, and closes and reopens its session.
 */
final class SimulatedClient {
    /**
     * Routes a reply to its client.
     *
     * @param readNext whether to read a register after the reply, which makes that read linearizable
     * @param elsewhere whether the request went to another peer, outside the session
     */
    private record Handle(SimulatedClient client, long connection, Call call, boolean readNext, boolean elsewhere)
            implements ReplyHandle {
        /** Drops the reply if its connection is closed. */
        @Override
        public void deliver(ServerReply reply, Zxid applied) {
            if (client.owns(connection)) {
                client.replied(this, reply);
            }
        }
    }

    /** How long the client waits after its last request; longer than a slow session expiry takes. */
    private static final int LISTENS_TICKS = 40;

    private final Simulation simulation;
    private final SplittableRandom random;
    private final SimulationOptions.Clients habits;
    private final int number;
    private int writes;
    /** Ticks without a response after which the client tries another peer. */
    private final int patienceTicks;

    private final OperationMix mix;
    private final RecipeMix recipes;
    private final List<ClientWatch> watches;

    /**
     * Whether the client, like a gateway, abandons the writes that an attach reports as not executed and reuses their
     * cxids. A late write from the previous attachment must then not consume a cxid.
     */
    private final boolean renumbers;

    private byte[] password = new byte[ClientRequest.OpenSession.PASSWORD_BYTES];
    private @Nullable SessionId session;
    private @Nullable PeerId peer;
    private long connection;
    private boolean attached;
    private boolean congested;
    private boolean closing;
    /** Whether the next attachment starts with a lost write followed by one that arrives. */
    private boolean losesOne;

    /** The session's unanswered writes, by cxid. */
    private final TreeMap<Long, Call> pending = new TreeMap<>();

    /** Answered cxids above {@link #acked}. */
    private final TreeSet<Long> answered = new TreeSet<>();

    private long sent;
    private long acked;
    private Zxid seen = Zxid.ZERO;
    private int done;
    private long lastProgress;
    private long silentUntil;
    private long resendAt;
    private long heartbeatAt;

    SimulatedClient(Simulation simulation, int number, int writes, SplittableRandom random) {
        this.simulation = simulation;
        this.habits = simulation.options().clientHabits();
        this.number = number;
        this.writes = writes;
        this.random = random;
        this.patienceTicks = 100 + random.nextInt(300);
        this.renumbers = random.nextInt(3) == 0;
        this.mix = new OperationMix(
                number,
                simulation.operator().isAtWork(),
                simulation.isRich(),
                simulation.hasLargeValues(),
                random.split());
        this.recipes = new RecipeMix(simulation, mix::value, random);
        WatchScope scope = WatchScope.values()[random.nextInt(3)];
        String path = scope == WatchScope.ZNODE ? OperationMix.REGISTER + "0" : random.nextBoolean() ? "/e" : "/c1";
        this.watches = List.of(
                new ClientWatch(simulation.model(), "/", WatchScope.SUBTREE, false, ChangePosition.after(Zxid.ZERO)),
                new ClientWatch(simulation.model(), path, scope, false, null),
                new ClientWatch(simulation.model(), path, WatchScope.SUBTREE, true, null));
    }

    /** Whether the client has finished its work and received all events for its watches. */
    boolean isDone() {
        return done >= writes
                && pending.isEmpty()
                && watches.stream().allMatch(ClientWatch::isComplete)
                && streams().stream().allMatch(ClientRecipeStream::isComplete);
    }

    @Override
    public String toString() {
        return "client " + number + " at " + peer + " attached " + attached + " by " + connection + " of " + session
                + ": sent " + sent + " acknowledged " + acked + ", " + done + " of " + writes + " done, watches "
                + watches + ", streams " + streams() + (renumbers ? ", renumbers" : "");
    }

    boolean owns(long aConnection) {
        return peer != null && aConnection == connection;
    }

    List<ClientWatch> watches() {
        return watches;
    }

    List<ClientRecipeStream> streams() {
        return recipes.streams();
    }

    boolean isAt(PeerId id) {
        return id.equals(peer);
    }

    boolean isCongested() {
        return congested;
    }

    // ---- client actions

    void tick() {
        long tick = simulation.tick();
        boolean calm = simulation.isHealing();
        if (!calm && random.nextInt(1000) < habits.silences()) {
            fallSilent();
            if (random.nextBoolean()) {
                disconnect();
            }
        }
        if (tick < silentUntil) {
            return;
        }
        boolean stuck = tick - lastProgress > patienceTicks;
        boolean moves = attached && !calm && random.nextInt(1000) < habits.moves();
        if (moves) {
            writeMore(); // so that the next attachment races with writes of this one
        }
        if (peer == null || stuck || moves) {
            connect();
        } else if (attached) {
            act(calm);
        }
    }

    /** Goes silent for up to twice the session timeout. */
    void fallSilent() {
        fallSilent(random.nextInt(habits.sessionMillis() * 2 / Simulation.TICK));
    }

    void fallSilent(int ticks) {
        silentUntil = simulation.tick() + ticks;
    }

    /** Sends a heartbeat and a sync, then goes silent for that many ticks. */
    void speakOnceMore(int silentTicks) {
        if (attached) {
            heartbeat();
            request(call(new ClientRequest.Sync(new ReadStamp(session, 0, seen)), simulation.now(), false), true);
            fallSilent(silentTicks);
        }
    }

    /** Goes silent, sends one more request and waits for a while; then resumes with one extra write. */
    void speakTooLate(int silentTicks) {
        writes++;
        speakOnceMore(silentTicks + 1);
        simulation.events().in((long) Simulation.TICK * silentTicks, () -> speakOnceMore(LISTENS_TICKS));
    }

    private void heartbeat() {
        request(call(new ClientRequest.Heartbeat(session), simulation.now(), false), false);
    }

    private void act(boolean calm) {
        long tick = simulation.tick();
        if (resendAt != 0 && resendAt <= tick) {
            resendAt = 0;
            pending.values().forEach(this::send);
        }
        if (heartbeatAt <= tick) {
            heartbeatAt = tick + habits.sessionMillis() / (4 * Simulation.TICK);
            heartbeat();
        }
        if (calm || random.nextInt(100) < habits.pacePercent()) {
            writeMore();
            readSome();
        }
        for (ClientRecipeStream stream : streams()) {
            if (random.nextBoolean()) {
                stream.subscribeIfNeeded(at(), connection);
            }
        }
        for (ClientWatch watch : watches) {
            if (!watch.isSubscribed() && random.nextInt(4) == 0) {
                subscribe(watch);
            } else if (watch.isSubscribed() && watch.due() == 0 && (calm || random.nextInt(3) == 0)) {
                ask(watch, 1 + random.nextInt(5));
            } else if (watch.isSubscribed() && !calm && random.nextInt(300) == 0) {
                at().take(new ReplicaInput.Cancelled(watch.subscription()));
                watch.lost();
            }
        }
        if (!calm && random.nextInt(200) == 0 || congested && calm) {
            congested = !congested;
            watches.forEach(ClientWatch::fellBehind);
            at().take(new ReplicaInput.ConnectionCongested(connection, congested));
        } else if (congested) {
            at().take(new ReplicaInput.ConnectionPaused(connection));
        }
    }

    private SimulatedPeer at() {
        return simulation.peer(peer);
    }

    private void writeMore() {
        while (done + pending.size() < writes && pending.size() < habits.pipeline() && !closing) {
            send(numbered());
        }
        if (done < writes && random.nextInt(30) == 0) {
            request(call(mix.write(null), simulation.now(), false), false);
        }
    }

    private Call numbered() {
        long cxid = ++sent;
        WriteStamp stamp = new WriteStamp(session, cxid, Math.min(acked, cxid - 1));
        boolean closes = !simulation.isHealing() && random.nextInt(60) == 0;
        closing = closes;
        Call call = call(closes ? new ClientRequest.CloseSession(stamp) : nextWrite(stamp), simulation.now(), false);
        pending.put(cxid, call);
        return call;
    }

    private ClientRequest nextWrite(WriteStamp stamp) {
        return simulation.hasRecipes() && random.nextInt(3) > 0 ? recipes.write(stamp) : mix.write(stamp);
    }

    private void readSome() {
        if (simulation.hasRecipes() && random.nextInt(10) == 0) {
            request(call(recipes.readPast(readStamp(), seen), simulation.now(), false), false);
        }
        if (random.nextInt(3) == 0) {
            ReadStamp stamp = readStamp();
            ClientRequest.ReadRequest read =
                    stamp.linearizable() && random.nextBoolean() ? mix.readRegister(stamp) : mix.read(stamp);
            request(call(read, simulation.now(), stamp.linearizable()), false);
        }
        if (random.nextInt(10) == 0) {
            readElsewhere();
        }
        if (random.nextInt(8) == 0) {
            ReadStamp stamp = new ReadStamp(session, 0, seen);
            request(call(new ClientRequest.Sync(stamp), simulation.now(), false), random.nextBoolean());
        }
    }

    /** Reads from any peer outside the session; the result must still not be older than what the client has seen. */
    private void readElsewhere() {
        List<SimulatedPeer> up = simulation.peersUp();
        ReadStamp stamp = new ReadStamp(null, 0, seen, random.nextInt(4) == 0);
        Call call = call(mix.read(stamp), simulation.now(), stamp.linearizable());
        Handle handle = new Handle(this, connection, call, false, true);
        up.get(random.nextInt(up.size()))
                .take(new ReplicaInput.Requested(0, handle, call.request(), new byte[0], List.of()));
    }

    private ReadStamp readStamp() {
        return new ReadStamp(session, random.nextBoolean() ? sent : 0, seen, random.nextInt(4) == 0);
    }

    private Call call(ClientRequest request, long invokedAt, boolean linearizable) {
        Call call = new Call(number, session, request, invokedAt, seen, linearizable);
        simulation.checkers().invoked(call);
        return call;
    }

    private void send(Call call) {
        if (call.request() instanceof ClientRequest.SetData set && set.path().equals(OperationMix.INVALID)) {
            Handle handle = new Handle(this, connection, call, false, false);
            at().take(new ReplicaInput.InvalidWrite(
                    connection, handle, set.stamp(), ErrorCode.BAD_ARGUMENTS, "it makes no sense"));
        } else {
            request(call, false);
        }
    }

    private void request(Call call, boolean readNext) {
        Handle handle = new Handle(this, connection, call, readNext, false);
        at().take(new ReplicaInput.Requested(connection, handle, call.request(), password.clone(), List.of()));
    }

    private void connect() {
        if (peer != null && random.nextBoolean()) { // otherwise the peer does not notice the broken connection
            at().take(new ReplicaInput.ConnectionClosed(connection));
        }
        gone();
        List<SimulatedPeer> up = simulation.peersUp();
        if (up.isEmpty()) {
            return;
        }
        connect(up.get(random.nextInt(up.size())).id);
    }

    private void connect(PeerId to) {
        lastProgress = simulation.tick();
        connection = simulation.nextConnection();
        peer = to;
        if (session == null) {
            random.nextBytes(password);
        }
        byte[] known = session == null ? null : password;
        request(
                call(
                        new ClientRequest.OpenSession(habits.sessionMillis(), session, known, seen),
                        simulation.now(),
                        false),
                false);
    }

    /**
     * Reconnects to that peer and issues two writes. The first is withheld, as if back-pressure had rejected it, until
     * the second has been rejected for the cxid gap.
     */
    void loseOneAt(PeerId to) {
        writes += 2;
        losesOne = true;
        disconnect();
        connect(to);
    }

    private void disconnect() {
        if (peer != null) {
            at().take(new ReplicaInput.ConnectionClosed(connection));
            gone();
        }
    }

    /** Drops the connection. */
    void gone() {
        peer = null;
        attached = false;
        congested = false;
        resendAt = 0;
        watches.forEach(ClientWatch::lost);
        streams().forEach(ClientRecipeStream::disconnected);
    }

    private void sessionOver() {
        simulation.trace().event("client " + number, seen.value(), () -> session + " is over");
        session = null;
        pending.clear();
        streams().clear();
        answered.clear();
        sent = 0;
        acked = 0;
        closing = false;
        disconnect();
    }

    // ---- replies and events

    private void replied(Handle handle, ServerReply reply) {
        Call call = handle.call;
        simulation
                .trace()
                .event("client " + number, reply.zxid().value() + call.invokedAt(), () -> call + " -> " + reply);
        if (!handle.elsewhere) {
            watches.forEach(watch -> watch.shown(reply.zxid()));
        }
        boolean refused = reply instanceof ServerReply.Refused;
        if (refused && isNoOutcome(call, (ServerReply.Refused) reply)) {
            seen = Zxid.max(seen, reply.zxid());
            if (!handle.elsewhere) {
                refused(call, ((ServerReply.Refused) reply).code());
            }
            return;
        }
        if (call.answeredAt() < 0) {
            call.answered(simulation.now(), reply);
            simulation.checkers().answered(call);
        }
        seen = Zxid.max(seen, reply.zxid());
        lastProgress = simulation.tick();
        if (reply instanceof ServerReply.SessionOpened opened) {
            opened(opened);
        } else if (call.stamp() != null) {
            written(call.stamp(), reply);
        } else if (reply instanceof ServerReply.Data data && call.request() instanceof ClientRequest.GetData get) {
            mix.saw(get.path().value(), data.stat().version());
        } else if (reply instanceof ServerReply.ChildNames names && names.pin() != null && !handle.elsewhere) {
            String path = ((ClientRequest.Children) call.request()).path().value();
            request(call(OperationMix.nextPage(path, names, session), simulation.now(), false), false);
        } else if (reply instanceof ServerReply.Synced && handle.readNext) {
            request(call(mix.readRegister(new ReadStamp(session, 0, seen)), call.invokedAt(), true), false);
        }
    }

    /** Whether the error is transient or peer-specific, and so says nothing about the tree. */
    private static boolean isNoOutcome(Call call, ServerReply.Refused refused) {
        return switch (refused.code()) {
            case TREE_FULL -> call.stamp() == null;
            case SYSTEM_ERROR -> !(call.request() instanceof ClientRequest.GetPast); // an undo block may be lost

            case NO_NODE,
                    NODE_EXISTS,
                    BAD_VERSION,
                    NOT_EMPTY,
                    NO_CHILDREN_FOR_EPHEMERALS,
                    TOO_MANY_EPHEMERALS,
                    QUOTA_EXCEEDED,
                    REPLY_TOO_LARGE, // when returning the previous value; the model predicts this
                    UNIMPLEMENTED,
                    PAST_INCOMPLETE,
                    BAD_ARGUMENTS -> false;
            default -> true;
        };
    }

    private void opened(ServerReply.SessionOpened opened) {
        session = opened.session();
        password = opened.password().clone();
        attached = true;
        heartbeatAt = 0;
        if (renumbers && sent > opened.lastCxid()) {
            pending.tailMap(opened.lastCxid(), false).clear();
            streams().removeIf(stream -> stream.request().stamp().cxid() > opened.lastCxid());
            sent = Math.max(opened.lastCxid(), acked);
            closing = false;
        }
        pending.values().forEach(this::send);
        if (losesOne) {
            losesOne = false;
            numbered();
            send(numbered());
        }
        watches.forEach(this::subscribe);
    }

    private void subscribe(ClientWatch watch) {
        watch.subscribed(simulation.nextConnection());
        at().take(new ReplicaInput.Subscribed(
                connection, watch.subscription(), watch.request(session, seen), List.of()));
        ask(watch, 1 + random.nextInt(5));
    }

    private void ask(ClientWatch watch, int items) {
        watch.asks(items);
        at().take(new ReplicaInput.Demanded(watch.subscription(), items));
    }

    private void written(WriteStamp stamp, ServerReply reply) {
        if (pending.remove(stamp.cxid()) == null) {
            return;
        }
        done++;
        streams().forEach(stream -> stream.written(stamp, reply));
        answered.add(stamp.cxid());
        while (answered.remove(acked + 1)) {
            acked++;
        }
        if (reply instanceof ServerReply.SessionClosed) {
            sessionOver();
        }
    }

    private void refused(Call call, ErrorCode code) {
        boolean write = call.stamp() != null || call.request() instanceof ClientRequest.OpenSession;
        switch (code) {
            case SESSION_EXPIRED -> {
                if (session != null && session.equals(call.session())) {
                    simulation.checkers().sessionOver(call);
                    sessionOver();
                }
            }
            case TOO_BUSY, GAP, WINDOW_FULL, DISK_FULL, LIMIT_REACHED -> {
                if (call.request() instanceof ClientRequest.OpenSession) {
                    disconnect();
                } else if (write && resendAt == 0) {
                    resendAt = simulation.tick() + 1 + random.nextInt(10);
                }
            }
            case NOT_SERVING, READ_TIMEOUT, SHUTTING_DOWN, UNKNOWN_SESSION, SESSION_MOVED -> {
                if (write || code != ErrorCode.READ_TIMEOUT) {
                    disconnect();
                }
            }
            case PIN_ENDED -> {} // the peer installed a snapshot
            case TREE_FULL -> {} // the write had no cxid to consume
            case OUTCOME_UNKNOWN -> {
                if (write) {
                    throw new Violation("only expected refusals", "%s: %s", call, code);
                }
            }
            default -> throw new Violation("only expected refusals", "%s: %s", call, code);
        }
    }

    void items(ClientWatch watch, List<WatchItem> items) {
        watch.items(items);
        seen = Zxid.max(seen, items.get(items.size() - 1).zxid());
        lastProgress = simulation.tick();
        if (random.nextInt(4) > 0) {
            ask(watch, items.size());
        }
    }
}
