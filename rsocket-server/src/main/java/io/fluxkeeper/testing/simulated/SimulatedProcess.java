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
 * An instance of your application: a program and its client, on a separate simulated machine. Pausing or killing the
 * process also pauses or kills its timers and any other clients that it has created. Of the methods here, only
 * {@link #client} and {@link #expireSession} advance virtual time.
 */
public final class SimulatedProcess {
    /**
     * Extra time to wait beyond the session timeout. It is enough for a leader to detect an expired session or the loss
     * of its quorum.
     */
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

    /** Waits until the program's client is connected, and returns it. Each restart creates a new client. */
    public FluxkeeperClient client() {
        if (loop.isTerminated()) {
            throw new IllegalStateException(name() + " has been killed; call restart() first");
        }
        if (client == null) {
            world.runUntil(name() + " to connect", () -> client != null);
        }
        return Objects.requireNonNull(client);
    }

    /**
     * Whether the program has completed since it was last started. The client stays open after the program completes.
     */
    public boolean isDone() {
        return done;
    }

    /**
     * Kills the process like {@code kill -9}: none of its code runs any more, not even {@code doFinally}, and its
     * session expires.
     */
    public void kill() {
        world.network().kill(loop);
    }

    /** Kills the process if it is alive, and runs its program again with a new client. */
    public void restart() {
        kill();
        world.timeline().note(name() + " starts again");
        client = null;
        session = null;
        done = false;
        loop = new VirtualLoop(world.timeline(), name());
        loop.execute(this::run);
    }

    /** Pauses the process for the given duration, like a garbage collection. Its clock keeps running. */
    public void pause(Duration length) {
        loop.pause(length);
    }

    /** Partitions the process from all peers until {@link #reconnect}. Connections hang instead of closing. */
    public void cutOff() {
        world.network().cutOff(name());
    }

    /** Ends the partition that {@link #cutOff} started. */
    public void reconnect() {
        world.network().reconnect(name());
    }

    /** Resets the process's connections. Messages in flight may be lost, but the process can reconnect immediately. */
    public void breakConnections() {
        world.timeline().note("the connections of " + name() + " break");
        world.network().reset(loop);
    }

    /** Partitions the process until its session expires, then reconnects it and waits for its new session. */
    public void expireSession() {
        if (client().sessionTimeout().isZero()) {
            throw new IllegalStateException("the client of " + name() + " has no session");
        }
        world.runUntil("a session of " + name(), () -> session != null);
        SessionId oldSession = session;
        cutOff();
        runUnderOneLeader(sessionTimeout().plus(EXPIRY_MARGIN));
        reconnect();
        world.runUntil("the next session of " + name(), () -> session != null && !session.equals(oldSession));
    }

    /** Waits until one leader has led for the whole duration, because each new leader resets all session timeouts. */
    private void runUnderOneLeader(Duration length) {
        long giveUpNanos = world.timeline().nanos() + World.DEFAULT_TIMEOUT.toNanos();
        while (world.timeline().nanos() < giveUpNanos) {
            ReplicaHost leader = peers.awaitLeader();
            if (!world.timeline().runUntil(() -> !leader.leads(), length.toNanos())) {
                return;
            }
        }
        throw new AssertionError("no peer stayed leader long enough to expire the session of " + name());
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
