package io.fluxkeeper.testing.simulated;

import io.fluxkeeper.client.connection.Address;
import io.fluxkeeper.client.connection.SimulatedHost;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.link.KeepAlive;
import io.fluxkeeper.link.LiveConnection;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoop;
import io.netty.util.NetUtil;
import io.rsocket.transport.ClientTransport;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/** Gives the clients of a simulation a name service, and lets a test decide where each address leads. */
final class Routing {
    private record Target(Peers ensemble, PeerId peer) {}

    private final SimulatedEnsemble ensemble;
    private final Map<String, Mono<List<InetAddress>>> names = new HashMap<>();
    private final Map<String, Target> targets = new HashMap<>();

    /** Applies to the clients that connect from now on, until the run ends. The peers keep their usual addresses too. */
    Routing(SimulatedEnsemble ensemble) {
        this.ensemble = ensemble;
        ensemble.peers().forEach(peer -> route(Operator.addressOf(ensemble, peer), ensemble.hosts(), peer));
        Disposable _ = SimulatedHost.use(Host::new);
    }

    void name(String name, String... ips) {
        names.put(
                name,
                Mono.just(Stream.of(ips)
                        .map(NetUtil::createInetAddressFromIpAddressString)
                        .toList()));
    }

    void neverResolve(String name) {
        names.put(name, Mono.never());
    }

    /** Makes new connections to {@code IP:PORT} lead to this peer. An address without a route is silent. */
    void route(String address, Peers to, PeerId peer) {
        targets.put(address, new Target(to, peer));
    }

    private final class Host extends SimulatedHost {
        private final ClientHost usual = new ClientHost(ensemble.world(), ensemble.hosts());
        private final Map<Peers, ClientHost> hosts = new HashMap<>();

        @Override
        protected Mono<List<InetAddress>> ipsOf(String name) {
            return names.get(name);
        }

        /** Dials the first IP address only, as a real connection does if that address accepts it. */
        @Override
        protected ClientTransport transport(Address address, KeepAlive keepAlive, LiveConnection.Listener listener) {
            String host = address.ips().isEmpty()
                    ? address.host()
                    : NetUtil.toAddressString(address.ips().get(0));
            Target target = targets.get(new Address(host, address.port()).toString());
            if (target == null) {
                return Mono::never;
            }
            return hosts.computeIfAbsent(target.ensemble(), peers -> new ClientHost(ensemble.world(), peers))
                    .transport(new Address("127.0.0.1", target.peer().value()), keepAlive, listener);
        }

        @Override
        public <R> Mono<R> recorded(Routes.Route<?, R> route, Supplier<ClientRequest> request, Mono<R> call) {
            return usual.recorded(route, request, call);
        }

        @Override
        protected long nextSeed() {
            return usual.nextSeed();
        }

        @Override
        protected EventLoop events() {
            return usual.events();
        }

        @Override
        protected ByteBufAllocator buffers() {
            return usual.buffers();
        }

        @Override
        public long nanos() {
            return usual.nanos();
        }

        @Override
        public Disposable schedule(Duration delay, Runnable task) {
            return usual.schedule(delay, task);
        }
    }
}
