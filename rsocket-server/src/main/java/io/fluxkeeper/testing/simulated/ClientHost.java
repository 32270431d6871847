package io.fluxkeeper.testing.simulated;

import io.fluxkeeper.client.connection.Address;
import io.fluxkeeper.client.connection.SimulatedHost;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.protocol.ApiCodec;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.link.KeepAlive;
import io.fluxkeeper.link.LiveConnection;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoop;
import io.rsocket.DuplexConnection;
import io.rsocket.transport.ClientTransport;
import java.net.ConnectException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/** Provides the clients in one simulated process with an event loop, the virtual clock and simulated connections. */
final class ClientHost extends SimulatedHost {
    /**
     * The delay between connection attempts, which simulates TCP's SYN retransmission. The attempts stop at the
     * client's {@code connectTimeout}.
     */
    private static final Duration DIAL_AGAIN = Duration.ofSeconds(1);

    private final World world;
    private final Peers peers;
    private final VirtualLoop process;

    /** Creates the {@code ClientHost} for the simulated process that is currently running. */
    ClientHost(World world, Peers peers) {
        this.world = world;
        this.peers = peers;
        this.process = world.timeline().current();
    }

    @Override
    public long nanos() {
        return world.timeline().nanos();
    }

    @Override
    public Disposable schedule(Duration delay, Runnable task) {
        return process.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public <R> Mono<R> recorded(Routes.Route<?, R> route, Supplier<ClientRequest> request, Mono<R> call) {
        return Mono.defer(() -> {
            // Record only the first outcome, because a subscriber may still cancel after it has received the reply.
            AtomicBoolean noted = new AtomicBoolean();
            Consumer<Object> note = outcome -> {
                if (noted.compareAndSet(false, true)) {
                    world.timeline()
                            .noteCall(() -> process.machine() + " " + CallText.of(route, request.get(), outcome));
                }
            };
            return call.doOnNext(note).doOnError(note).doOnCancel(() -> note.accept("cancelled"));
        });
    }

    @Override
    protected long nextSeed() {
        return world.random().nextLong();
    }

    @Override
    protected EventLoop events() {
        return process;
    }

    @Override
    protected ByteBufAllocator buffers() {
        return WireChannel.BUFFERS;
    }

    @Override
    protected ClientTransport transport(Address address, KeepAlive keepAlive, LiveConnection.Listener listener) {
        PeerId peer = peers.at(address);
        return new ClientTransport() {
            @Override
            public int maxFrameLength() {
                return ApiCodec.MESSAGE_BYTES_MAX;
            }

            @Override
            public Mono<DuplexConnection> connect() {
                return dial(peer).map(channel -> LiveConnection.dialled(channel.begin(), channel, keepAlive, listener));
            }
        };
    }

    private Mono<WireChannel> dial(PeerId peer) {
        return Mono.delay(Duration.ofNanos(world.network().latencyNanos()))
                .filter(arrived -> world.network().connects(process.machine(), Peers.machine(peer)))
                .repeatWhenEmpty(unanswered -> unanswered.delayElements(DIAL_AGAIN))
                .flatMap(answered -> connect(peers.host(peer)));
    }

    private Mono<WireChannel> connect(ReplicaHost peer) {
        if (peer.process().isTerminated()) {
            return Mono.error(new ConnectException("Connection refused"));
        }
        WireChannel channel = new WireChannel(world.network(), process, peer.process());
        peer.process().run(() -> peer.accept(channel.otherEnd()));
        return Mono.just(channel);
    }
}
