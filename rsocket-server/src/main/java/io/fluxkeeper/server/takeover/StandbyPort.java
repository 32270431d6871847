package io.fluxkeeper.server.takeover;

import io.fluxkeeper.link.Loops;
import io.fluxkeeper.server.config.HostPort;
import io.fluxkeeper.server.config.ServerConfig;
import io.fluxkeeper.server.runtime.Listening;
import io.netty.channel.Channel;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import reactor.core.publisher.Mono;
import reactor.netty.Connection;
import reactor.netty.DisposableServer;
import reactor.netty.resources.LoopResources;
import reactor.netty.tcp.TcpServer;

/** A listening port with its own event loop, for the time before the peer starts. */
final class StandbyPort implements AutoCloseable {
    private static final int CONNECTIONS_MAX = 512;
    private static final Duration CLOSE_TIME_MAX = Duration.ofSeconds(30);

    private final LoopResources loops = Loops.create("fluxkeeper-standby", 1);
    private final AtomicInteger connections = new AtomicInteger();
    private final DisposableServer server;

    /** @param serve handles a connection, which is closed when the result ends */
    StandbyPort(
            ServerConfig config,
            String who,
            HostPort address,
            Consumer<Channel> beginTls,
            Function<Connection, Mono<Void>> serve) {
        server = Listening.listen(
                config,
                who,
                address,
                TcpServer.create()
                        .runOn(loops)
                        .doOnChannelInit((observer, channel, remote) -> beginTls.accept(channel))
                        .doOnConnection(connection -> {
                            Mono<Void> served = connections.incrementAndGet() > CONNECTIONS_MAX
                                    ? Mono.empty()
                                    : serve.apply(connection);
                            connection.onDispose(connections::decrementAndGet);
                            connection.onDispose(served.onErrorComplete()
                                    .doFinally(ended -> connection.dispose())
                                    .subscribe());
                        }));
    }

    LoopResources loops() {
        return loops;
    }

    /** Blocks until the port is free. A timeout must not end a take-over behind the fence, and the peer retries a port that is taken. */
    @Override
    public void close() {
        server.dispose();
        server.onDispose().timeout(CLOSE_TIME_MAX, Mono.empty()).block();
        loops.disposeLater(Duration.ZERO, Duration.ofSeconds(1)).block();
    }
}
