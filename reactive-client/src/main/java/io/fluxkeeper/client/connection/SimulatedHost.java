package io.fluxkeeper.client.connection;

import io.fluxkeeper.link.KeepAlive;
import io.fluxkeeper.link.LiveConnection;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoop;
import io.rsocket.transport.ClientTransport;
import java.util.Random;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;

/**
 * What a simulation gives its clients in place of the machine: thread, clock, network and chance. Clients that connect
 * on the simulation's thread find it by themselves, so applications build them as they always do. Not for applications.
 */
public abstract class SimulatedHost implements Timer {
    private static final ThreadLocal<Supplier<SimulatedHost>> OF_THREAD = new ThreadLocal<>();

    /** Until the result is disposed of, clients that connect on this thread run on the host that is supplied then. */
    public static Disposable use(Supplier<SimulatedHost> hosts) {
        OF_THREAD.set(hosts);
        return OF_THREAD::remove;
    }

    /** Null outside a simulation. */
    static @Nullable SimulatedHost current() {
        Supplier<SimulatedHost> hosts = OF_THREAD.get();
        return hosts == null ? null : hosts.get();
    }

    /** Whether this thread runs a simulation. */
    public static boolean isInUse() {
        return OF_THREAD.get() != null;
    }

    /** For a new client: from the simulation's seed, if there is one. */
    public static Random newRandom() {
        SimulatedHost host = current();
        return host == null ? new Random() : new Random(host.nextSeed());
    }

    protected abstract long nextSeed();

    protected abstract EventLoop events();

    /** Of buffers that nobody has to release: a simulated process may end at any moment. */
    protected abstract ByteBufAllocator buffers();

    protected abstract ClientTransport transport(
            Address address, KeepAlive keepAlive, LiveConnection.Listener listener);
}
