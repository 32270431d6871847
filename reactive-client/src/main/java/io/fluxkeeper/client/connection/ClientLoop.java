package io.fluxkeeper.client.connection;

import io.fluxkeeper.link.HostResolver;
import io.fluxkeeper.link.HostsFile;
import io.fluxkeeper.link.Loops;
import io.fluxkeeper.link.SingleLoopResources;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.Future;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.netty.resources.LoopResources;

/**
 * The Netty event loop that owns all state of one client. The client's connections run on the same loop, so responses
 * need no thread hand-off. Clients share Reactor Netty's loops; this class starts and stops no threads.
 */
public final class ClientLoop implements Executor {
    private final LoopResources shared;
    private final EventLoopGroup group;
    private final EventLoop events;
    private final @Nullable Timer givenTimer;
    private final Timer timer;
    private final @Nullable SimulatedHost simulated;

    /** Listeners for linkage errors, added on any thread. There are few: one per client or status request. */
    private final List<Consumer<LinkageError>> linkageListeners = new CopyOnWriteArrayList<>();

    private ClientLoop(LoopResources shared, EventLoopGroup group, EventLoop events, @Nullable Timer timer) {
        this.simulated = timer instanceof SimulatedHost host ? host : null;
        this.shared = shared;
        this.group = group;
        this.events = events;
        this.givenTimer = timer;
        this.timer = timer == null ? new EventLoopTimer(events) : timer;
    }

    /**
     * Picks one of the shared event loops.
     *
     * @param timer null for the system clock
     */
    public static ClientLoop next(@Nullable Timer timer) {
        SimulatedHost host = SimulatedHost.current();
        if (host != null) {
            return new ClientLoop(useNative -> host.events(), host.events(), host.events(), host);
        }
        LoopResources shared = Loops.shared();
        EventLoopGroup group = shared.onClient(LoopResources.DEFAULT_NATIVE);
        return new ClientLoop(shared, group, group.next(), timer);
    }

    /**
     * Picks another loop with the same clock, for work that must not queue behind this client's calls. A different
     * thread is not guaranteed: when called on an event loop thread, Reactor Netty always picks that thread.
     */
    @SuppressWarnings("ReferenceEquality")
    public ClientLoop another() {
        EventLoop next = group.next();
        return new ClientLoop(shared, group, next == events ? group.next() : next, givenTimer);
    }

    @Override
    public void execute(Runnable task) {
        events.execute(() -> run(task));
    }

    /**
     * Registers a listener for linkage errors, which incompatible libraries cause and retries cannot fix. The listener
     * runs on this loop. Without a listener, the error would only be logged while callers wait for their timeouts.
     */
    public void onLinkageError(Consumer<LinkageError> owner) {
        linkageListeners.add(owner);
    }

    /** Removes a listener that ends before the loop's client does. */
    public void removeLinkageListener(Consumer<LinkageError> owner) {
        linkageListeners.remove(owner);
    }

    void reportLinkageError(LinkageError why) {
        events.execute(() -> linkageListeners.forEach(owner -> owner.accept(why)));
    }

    private void run(Runnable task) {
        try {
            task.run();
        } catch (LinkageError linkageError) {
            reportLinkageError(linkageError);
        }
    }

    /**
     * Starts a watchdog that logs any code that blocks this loop. Dispose of the result to stop the watchdog. Does
     * nothing with a test clock. Must be called on this loop.
     */
    public Disposable watchForBlocking() {
        return givenTimer == null ? EventLoopWatchdog.watch(events) : Disposables.disposed();
    }

    public boolean inEventLoop() {
        return events.inEventLoop();
    }

    public long nanos() {
        return timer.nanos();
    }

    /** Runs the task on this loop after the delay. */
    public Disposable after(Duration delay, Runnable task) {
        return timer.schedule(delay, () -> {
            if (inEventLoop()) {
                run(task);
            } else {
                execute(task);
            }
        });
    }

    EventLoop events() {
        return events;
    }

    /** Returns the simulated host that runs this loop; null outside a simulation. */
    public @Nullable SimulatedHost simulated() {
        return simulated;
    }

    ByteBufAllocator buffers() {
        return simulated == null ? ByteBufAllocator.DEFAULT : simulated.buffers();
    }

    /** Returns the host name resolver. */
    Function<InetSocketAddress, Mono<List<InetSocketAddress>>> names() {
        HostResolver names = SharedNames.of(shared);
        return host -> names.addressesOf(host, events);
    }

    /** Looks up all IP addresses of a host name, without blocking. */
    Mono<List<InetAddress>> ipsOf(Address name) {
        if (simulated != null) {
            return simulated.ipsOf(name.host());
        }
        return Mono.defer(() -> SharedNames.of(shared)
                        .allAddressesOf(InetSocketAddress.createUnresolved(name.host(), name.port()), events))
                .map(all -> all.stream().map(InetSocketAddress::getAddress).toList());
    }

    /** The resolver shared by all clients. It is recreated if the application replaces the shared event loops. */
    private record SharedNames(LoopResources loops, HostResolver names) {
        private static @Nullable SharedNames last;

        @SuppressWarnings("ReferenceEquality")
        static synchronized HostResolver of(LoopResources loops) {
            SharedNames known = last;
            if (known == null || known.loops != loops) {
                known = new SharedNames(loops, HostResolver.of(HostsFile.ofSystem(), loops));
                last = known;
            }
            return known.names;
        }
    }

    /**
     * Wraps this loop for {@code TcpClient.runOn}, so that a connection runs on this loop. The shared loops still
     * choose the channel class (native or NIO).
     */
    LoopResources resources() {
        return new SingleLoopResources(shared, events);
    }

    private record EventLoopTimer(EventLoop events) implements Timer {
        @Override
        public long nanos() {
            return System.nanoTime();
        }

        @Override
        public Disposable schedule(Duration delay, Runnable task) {
            Future<?> scheduled = events.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
            return () -> scheduled.cancel(false);
        }
    }
}
