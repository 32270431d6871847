package io.fluxkeeper.testing.simulated;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NotReachableException;
import io.fluxkeeper.client.SessionEvent;
import io.fluxkeeper.core.SessionId;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/**
 * An instance of your application: a program with its client, on a machine of its own. Its timers, and any other
 * clients that it creates, pause and die with it. Only {@link #client} and {@link #expireSession} let time pass.
 */
public final class SimulatedProcess {
    /** More than a leader needs to notice that it has lost its majority, or that a session's time is up. */
    private static final Duration EXPIRY_MARGIN = Duration.ofSeconds(2);

    private final World world;
    private final Peers peers;
    private final Mono<FluxkeeperClient> connect;
    private final Function<FluxkeeperClient, ? extends Publisher<?>> program;
    private VirtualLoop loop;
    private @Nullable FluxkeeperClient client;
    private @Nullable SessionId session;
    private boolean done;

    SimulatedProcess(
            World world,
            Peers peers,
            String name,
            Mono<FluxkeeperClient> connect,
            Function<FluxkeeperClient, ? extends Publisher<?>> program) {
        this.world = world;
        this.peers = peers;
        this.connect = connect;
        this.program = program;
        this.loop = new VirtualLoop(world.timeline(), name);
        loop.execute(this::run);
    }

    private void run() {
        connect.retryWhen(Retry.indefinitely().filter(NotReachableException.class::isInstance))
                .doOnNext(this::connected)
                .flatMapMany(program)
                .subscribe(
                        null,
                        why -> world.timeline().fail("the program of " + name() + " has failed", why),
                        () -> done = true);
    }

    private void connected(FluxkeeperClient connected) {
        client = connected;
        connected.sessionEvents().subscribe(event -> {
            session = event instanceof SessionEvent.Opened ? event.session() : null;
            world.timeline().note(name() + (session == null ? " has lost " : " has ") + event.session());
        });
    }

    public String name() {
        return loop.machine();
    }

    /** The program's client, as soon as it is connected. After a restart it is another one. */
    public FluxkeeperClient client() {
        if (loop.isTerminated()) {
            throw new IllegalStateException(name() + " is killed: call restart() first");
        }
        if (client == null) {
            world.runUntil(name() + " to connect", () -> client != null);
        }
        return Objects.requireNonNull(client);
    }

    /** Whether the program has completed since its last start. Its client stays open. */
    public boolean isDone() {
        return done;
    }

    /** Like {@code kill -9}: none of its code runs any more, not even {@code doFinally}, and its session expires. */
    public void kill() {
        world.network().kill(loop);
    }

    /** Kills it, if it lives, and runs its program anew with a new client. */
    public void restart() {
        kill();
        world.timeline().note(name() + " starts again");
        client = null;
        session = null;
        done = false;
        loop = new VirtualLoop(world.timeline(), name());
        loop.execute(this::run);
    }

    /** It stands still from now on for that long, as in a garbage collection, while its clock goes on. */
    public void pause(Duration length) {
        loop.pause(length);
    }

    /** It reaches no peer until {@link #reconnect}. Nobody is told: there is only silence. */
    public void cutOff() {
        world.network().cutOff(name());
    }

    /** Ends {@link #cutOff}. */
    public void reconnect() {
        world.network().reconnect(name());
    }

    /** Breaks its connections; requests and answers on their way may be lost. It can connect again at once. */
    public void breakConnections() {
        world.timeline().note("the connections of " + name() + " break");
        world.network().reset(loop);
    }

    /** Cuts it off until its session has expired, and reconnects it. Returns when its client has the next session. */
    public void expireSession() {
        if (client().sessionTimeout().isZero()) {
            throw new IllegalStateException("the client of " + name() + " has no session");
        }
        world.runUntil("a session of " + name(), () -> session != null);
        SessionId doomed = session;
        cutOff();
        runUnderOneLeader(sessionTimeout().plus(EXPIRY_MARGIN));
        reconnect();
        world.runUntil("the next session of " + name(), () -> session != null && !session.equals(doomed));
    }

    /** Each new leader gives all sessions their whole timeout again. */
    private void runUnderOneLeader(Duration length) {
        long giveUpNanos = world.timeline().nanos() + World.PATIENCE.toNanos();
        while (world.timeline().nanos() < giveUpNanos) {
            ReplicaHost leader = peers.awaitLeader();
            if (!world.timeline().runUntil(() -> !leader.leads(), length.toNanos())) {
                return;
            }
        }
        throw new AssertionError("no peer has led for long enough to end the session of " + name());
    }

    VirtualLoop loop() {
        return loop;
    }

    Duration sessionTimeout() {
        return client == null || client.sessionTimeout().isZero()
                ? SimulatedEnsemble.SESSION_TIMEOUT
                : client.sessionTimeout();
    }

    @Override
    public String toString() {
        return name();
    }
}
