package io.fluxkeeper.testing;

import io.fluxkeeper.server.config.HostPort;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.Connection;
import reactor.netty.DisposableServer;
import reactor.netty.NettyInbound;
import reactor.netty.NettyOutbound;
import reactor.netty.tcp.TcpClient;
import reactor.netty.tcp.TcpServer;

/**
 * A TCP proxy that can simulate a partition between one client and the peers. It opens one port on 127.0.0.1 for each
 * peer that exists when it is created. After a membership change, those ports forward to the current members.
 */
final class ClientProxy {
    private static final String LOOPBACK = "127.0.0.1";

    private final List<DisposableServer> listeners;
    private final Set<Connection> open = ConcurrentHashMap.newKeySet();
    private final AtomicInteger turns = new AtomicInteger();
    private volatile boolean cut;

    ClientProxy(Supplier<List<HostPort>> peers, Duration timeout) {
        int count = peers.get().size();
        listeners = IntStream.range(0, count)
                .mapToObj(listener -> TcpServer.create()
                        .host(LOOPBACK)
                        .port(0)
                        .doOnConnection(this::opened)
                        .handle((in, out) -> forward(targetOf(listener, count, peers.get()), in, out))
                        .bindNow(timeout))
                .toList();
    }

    /** Chooses the peer for a proxy port. With more peers than ports, connections are distributed round-robin. */
    private HostPort targetOf(int listener, int portCount, List<HostPort> peers) {
        boolean hasOwn = peers.size() <= portCount;
        return peers.get((hasOwn ? listener : turns.getAndIncrement() & Integer.MAX_VALUE) % peers.size());
    }

    String[] addresses() {
        return listeners.stream()
                .map(listener -> LOOPBACK + ":" + listener.port())
                .toArray(String[]::new);
    }

    private void opened(Connection connection) {
        open.add(connection);
        connection.onDispose(() -> open.remove(connection));
        if (cut) {
            connection.dispose();
        }
    }

    /**
     * Forwards a connection to the peer. During a partition it forwards nothing, because even one request that got
     * through would keep the client's session alive.
     */
    private Publisher<Void> forward(HostPort peer, NettyInbound in, NettyOutbound out) {
        if (cut) {
            return Mono.empty();
        }
        return TcpClient.newConnection()
                .host(peer.host())
                .port(peer.port())
                .doOnConnected(this::opened)
                .connect()
                .flatMapMany(upstream -> {
                    in.withConnection(downstream -> downstream.onDispose(upstream));
                    return Flux.merge(
                            upstream.outbound().send(in.receive().retain(), each -> true),
                            out.send(upstream.inbound().receive().retain(), each -> true));
                });
    }

    /** Closes the open connections and rejects new ones. */
    void cut() {
        cut = true;
        open.forEach(Connection::dispose);
    }

    void heal() {
        cut = false;
    }

    void close() {
        cut();
        listeners.forEach(DisposableServer::disposeNow);
    }
}
