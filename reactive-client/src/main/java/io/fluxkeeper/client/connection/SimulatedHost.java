package io.fluxkeeper.client.connection;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.link.KeepAlive;
import io.fluxkeeper.link.LiveConnection;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoop;
import io.rsocket.transport.ClientTransport;
import java.net.InetAddress;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/**
 * The thread, clock, network and randomness that a simulation provides to its clients. Clients that connect on the
 * simulation's thread pick it up automatically, so application code builds them as usual. Internal API.
 */
public abstract class SimulatedHost implements Timer {
    private static final ThreadLocal<Supplier<SimulatedHost>> OF_THREAD = new ThreadLocal<>();

    /**
     * Makes clients that connect on this thread run on the supplied {@code SimulatedHost}, until the result is
     * disposed.
     */
    public static Disposable use(Supplier<SimulatedHost> hosts) {
        OF_THREAD.set(hosts);
        return OF_THREAD::remove;
    }

    /** Returns the simulated host for the calling thread; null outside a simulation. */
    static @Nullable SimulatedHost current() {
        Supplier<SimulatedHost> hosts = OF_THREAD.get();
        return hosts == null ? null : hosts.get();
    }

    /** Whether this thread runs a simulation. */
    public static boolean isInUse() {
        return OF_THREAD.get() != null;
    }

    /** Returns a random generator for a new client, seeded by the simulation if there is one. */
    public static Random newRandom() {
        SimulatedHost host = current();
        return host == null ? new Random() : new Random(host.nextSeed());
    }

    /** Wraps the call so that its request and outcome are recorded in the simulation's history. */
    public abstract <R> Mono<R> recorded(Routes.Route<?, R> route, Supplier<ClientRequest> request, Mono<R> call);

    protected abstract long nextSeed();

    /** Looks up a host name. By default no name is known, so {@link #transport} gets it as it was given. */
    protected Mono<List<InetAddress>> ipsOf(String name) {
        return Mono.just(List.of());
    }

    protected abstract EventLoop events();

    /** Allocates buffers that need no release, because a simulated process may be killed at any moment. */
    protected abstract ByteBufAllocator buffers();

    protected abstract ClientTransport transport(
            Address address, KeepAlive keepAlive, LiveConnection.Listener listener);
}
