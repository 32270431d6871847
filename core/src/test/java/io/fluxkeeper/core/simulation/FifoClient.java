package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.replica.contract.FifoRequest;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.replica.contract.ReplyHandle;
import io.fluxkeeper.core.simulation.check.Call;
import io.fluxkeeper.core.simulation.check.OneShotWatches;
import io.fluxkeeper.core.simulation.check.Violation;
import io.fluxkeeper.core.simulation.check.WriteOutcomes;
import io.fluxkeeper.core.watch.WatchedEvent;
import io.fluxkeeper.core.watch.ZooKeeperWatches.WatchKind;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayDeque;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * A ZooKeeper-style client. It does not number its requests but relies on FIFO order, with reads, writes, syncs and
 * watches in one pipeline. When the connection drops, it loses its in-flight requests, resumes its session at another
 * peer and restores its watches there.
 */
final class FifoClient {
    /** An in-flight request. */
    private static final class Sent implements ReplyHandle {
        private final FifoClient client;
        private final long connection;
        private final FifoRequest request;

        /** The call as reported to the checkers; null if none of them needs it. */
        private final @Nullable Call call;

        private Sent(FifoClient client, FifoRequest request, @Nullable Call call) {
            this.client = client;
            this.connection = client.connection;
            this.request = request;
            this.call = call;
        }

        @Override
        public void deliver(ServerReply reply, Zxid applied) {
            if (client.owns(connection)) {
                client.answered(this, reply, applied);
            }
        }

        @Override
        public String toString() {
            return request + " by " + connection;
        }
    }

    /** A write that changes nothing, which is how ZooKeeper's sync is implemented. */
    private static final List<Operation> SYNC = List.of(new Operation.Check(ZnodePath.ROOT, Operation.ANY_VERSION));

    private final Simulation simulation;
    private final SplittableRandom random;
    private final SimulationOptions.Clients habits;
    private final int number;
    private final int wanted;
    private final int pipeline;
    private final boolean watching;

    /** Ticks without a response after which the client tries another peer. */
    private final int patienceTicks;

    private final OperationMix mix;
    private final OneShotWatches watches;
    private final ArrayDeque<Sent> underWay = new ArrayDeque<>();

    private byte[] password = new byte[ClientRequest.OpenSession.PASSWORD_BYTES];
    private @Nullable SessionId session;
    private @Nullable PeerId peer;
    private long connection;
    private boolean connected;
    private boolean closing;

    /** The cxid that the session must have assigned to the last write. */
    private long lastWrite;

    /** When the last sync was sent on this connection; -1 if none was. */
    private long syncedAt;

    /** The zxid of the last reply. */
    private Zxid seen = Zxid.ZERO;

    private int done;
    private long lastProgress;
    private long silentUntil;
    private long heartbeatAt;

    FifoClient(Simulation simulation, int number, SplittableRandom random) {
        this.simulation = simulation;
        this.habits = simulation.options().clientHabits();
        this.number = number;
        this.random = random;
        this.wanted = 30 + random.nextInt(120);
        this.pipeline = 1 + random.nextInt(20);
        this.watching = random.nextInt(3) > 0;
        this.patienceTicks = 100 + random.nextInt(300);
        this.mix = new OperationMix(
                number, simulation.operator().isAtWork(), false, simulation.hasLargeValues(), random.split());
        this.watches = new OneShotWatches(simulation.model());
    }

    /** Whether the client has finished its work and received all events for its watches. */
    boolean isDone() {
        return done >= wanted && connected && underWay.isEmpty() && watches.isComplete();
    }

    boolean owns(long aConnection) {
        return peer != null && aConnection == connection;
    }

    boolean isAt(PeerId id) {
        return id.equals(peer);
    }

    @Override
    public String toString() {
        return "client " + number + " in line at " + peer + " by " + connection + " of " + session + ": " + done
                + " of " + wanted + " done, " + underWay.size() + " under way from " + underWay.peek() + ", watches "
                + watches;
    }

    // ---- client actions

    void tick() {
        long tick = simulation.tick();
        boolean calm = simulation.isHealing();
        if (!calm && random.nextInt(1000) < habits.silences()) {
            silentUntil = tick + random.nextInt(habits.sessionMillis() * 2 / Simulation.TICK);
        }
        if (!calm && tick < silentUntil) {
            return;
        }
        boolean stuck = tick - lastProgress > patienceTicks;
        boolean moves = connected && !calm && random.nextInt(1000) < habits.moves();
        if (peer == null || stuck || moves) {
            connect();
        } else if (connected) {
            if (heartbeatAt <= tick) {
                heartbeatAt = tick + habits.sessionMillis() / (4 * Simulation.TICK);
                heartbeat();
            }
            while (done + underWay.size() < wanted && underWay.size() < pipeline && !closing && wants(calm)) {
                sendSomething();
            }
        }
    }

    private boolean wants(boolean calm) {
        return calm || random.nextInt(100) < 20 + habits.pacePercent();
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
        peer = up.get(random.nextInt(up.size())).id;
        connection = simulation.nextConnection();
        lastProgress = simulation.tick();
        if (session == null) {
            random.nextBytes(password);
        }
        byte[] known = session == null ? null : password;
        int timeout = habits.sessionMillis();
        send(
                new FifoRequest.Connect(seen, timeout, session, password.clone()),
                call(new ClientRequest.OpenSession(timeout, session, known, seen), simulation.now(), false));
    }

    private void sendSomething() {
        int luck = random.nextInt(100);
        if (luck < 45) {
            write(mix.write(nextStamp()));
        } else if (luck < 88) {
            read();
        } else if (luck < 96) {
            syncedAt = simulation.now();
            write(new ClientRequest.Multi(SYNC, nextStamp()));
        } else if (luck < 99 || simulation.isHealing()) {
            send(new FifoRequest.Refuse(ErrorCode.NODE_EXISTS, "/"), null);
        } else {
            closing = true;
            ClientRequest close = new ClientRequest.CloseSession(nextStamp());
            send(new FifoRequest.Close(), call(close, simulation.now(), false));
        }
    }

    /** Sends writes in addition to the client's planned workload. */
    void writeAtOnce(int count) {
        for (int i = 0; i < count && connected && !closing; i++) {
            write(mix.write(nextStamp()));
        }
    }

    private WriteStamp nextStamp() {
        return new WriteStamp(session, ++lastWrite, 0);
    }

    private void write(ClientRequest.WriteRequest request) {
        boolean multi = request instanceof ClientRequest.Multi;
        send(new FifoRequest.Write(WriteOutcomes.operationsOf(request), multi), call(request, simulation.now(), false));
    }

    /** A read that follows a sync is linearizable. */
    private void read() {
        ReadStamp stamp = new ReadStamp(session, lastWrite, null);
        ClientRequest.ReadRequest read = mix.readWhole(stamp);
        WatchKind subject = read instanceof ClientRequest.Children ? WatchKind.CHILDREN : WatchKind.DATA;
        boolean watches = watching && random.nextBoolean();
        boolean synced = syncedAt >= 0;
        send(
                new FifoRequest.Read(
                        pathOf(read), read, watches ? subject : null, read instanceof ClientRequest.Exists),
                call(read, synced ? syncedAt : simulation.now(), synced));
    }

    private static String pathOf(ClientRequest.ReadRequest read) {
        ZnodePath path = read instanceof ClientRequest.GetData get
                ? get.path()
                : read instanceof ClientRequest.Exists exists ? exists.path() : ((ClientRequest.Children) read).path();
        return path.value();
    }

    private void heartbeat() {
        send(new FifoRequest.Heartbeat(), call(new ClientRequest.Heartbeat(session), simulation.now(), false));
    }

    private Call call(ClientRequest request, long invokedAt, boolean linearizable) {
        Call call = new Call(number, session, request, invokedAt, seen, linearizable);
        simulation.checkers().invoked(call);
        return call;
    }

    private void send(FifoRequest request, @Nullable Call call) {
        Sent sent = new Sent(this, request, call);
        if (!(request instanceof FifoRequest.Heartbeat)) {
            underWay.add(sent);
        }
        at().take(new ReplicaInput.FifoRequested(connection, sent, request, List.of()));
    }

    private SimulatedPeer at() {
        return simulation.peer(peer);
    }

    /** Drops the connection; the outcome of in-flight requests is unknown. */
    void gone() {
        peer = null;
        connected = false;
        closing = false;
        syncedAt = -1;
        underWay.clear();
        watches.disconnected();
    }

    private void sessionOver() {
        simulation.trace().event("client " + number, seen.value(), () -> session + " is over");
        if (peer != null) {
            at().take(new ReplicaInput.ConnectionClosed(connection));
        }
        gone();
        session = null;
        watches.forget();
    }

    // ---- replies and events

    void told(WatchedEvent event) {
        simulation.trace().event("client " + number, event.zxid(), event::toString);
        watches.event(event);
    }

    private void answered(Sent sent, ServerReply reply, Zxid applied) {
        simulation.trace().event("client " + number, applied.value(), () -> sent + " -> " + reply + " at " + applied);
        lastProgress = simulation.tick();
        boolean expired = reply instanceof ServerReply.Refused refused && refused.code() == ErrorCode.SESSION_EXPIRED;
        if (!(sent.request instanceof FifoRequest.Heartbeat)) {
            inTurn(sent, applied);
        }
        if (expired) {
            simulation.checkers().sessionOver(sent.call);
            sessionOver();
            return;
        }
        if (sent.call != null) {
            sent.call.answered(simulation.now(), reply);
            simulation.checkers().answered(sent.call);
        }
        if (reply instanceof ServerReply.SessionOpened opened) {
            opened(opened, applied);
        } else if (reply instanceof ServerReply.SessionClosed) {
            done++;
            sessionOver();
        } else if (sent.request instanceof FifoRequest.Restore) {
            watches.restored(applied);
        } else if (!(sent.request instanceof FifoRequest.Heartbeat)) {
            done++;
            if (sent.request instanceof FifoRequest.Read read && read.watched() != null) {
                watches.set(read.watched(), read.path(), read.watchAbsent(), applied);
            }
        }
    }

    private void inTurn(Sent sent, Zxid applied) {
        Sent first = underWay.poll();
        if (first != sent) {
            throw new Violation("replies in order", "%s is answered, and %s was sent before", sent, first);
        }
        if (seen.isAfter(applied)) {
            throw new Violation("replies never go back", "%s is answered at %s, behind %s", sent, applied, seen);
        }
        watches.shown(applied);
        if (!(sent.request instanceof FifoRequest.Connect)) { // ZooKeeper's connect response has no zxid
            seen = applied;
        }
    }

    private void opened(ServerReply.SessionOpened opened, Zxid applied) {
        session = opened.session();
        password = opened.password().clone();
        connected = true;
        lastWrite = opened.lastCxid();
        heartbeatAt = 0;
        if (watches.isEmpty()) {
            watches.begin(applied);
        } else {
            send(new FifoRequest.Restore(watches.restore(seen)), null);
        }
    }
}
