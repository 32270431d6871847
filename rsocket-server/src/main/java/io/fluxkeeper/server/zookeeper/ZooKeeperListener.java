package io.fluxkeeper.server.zookeeper;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.server.config.HostPort;
import io.fluxkeeper.server.front.Admission;
import io.fluxkeeper.server.front.FrontServices;
import io.fluxkeeper.server.front.RequestTimers;
import io.fluxkeeper.server.front.ThrottledLog;
import io.fluxkeeper.server.front.TimeSlicedReads;
import io.fluxkeeper.server.loop.PeerMeters;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import reactor.core.publisher.Mono;
import reactor.netty.Connection;
import reactor.netty.DisposableServer;
import reactor.netty.resources.LoopResources;
import reactor.netty.tcp.TcpServer;

/** Listens for ZooKeeper clients. */
public final class ZooKeeperListener {
    private static final Logger LOG = LoggerFactory.getLogger(ZooKeeperListener.class);

    private final ZooKeeperServices services;
    private final LoopResources loops;

    /** Logs why connections are refused, because the ZooKeeper protocol cannot send the reason to the client. */
    private final ThrottledLog refusals = new ThrottledLog(LOG, Level.WARN);

    /**
     * Creates the listener without starting it.
     *
     * @param meters the registry for the request timers
     */
    public ZooKeeperListener(FrontServices front, ZooKeeperSettings settings, PeerMeters meters, LoopResources loops) {
        this.services = new ZooKeeperServices(front, settings, new RequestTimers(meters));
        this.loops = loops;
    }

    /**
     * Returns the HTTP commands of ZooKeeper's AdminServer.
     *
     * @param addresses supplies each peer's address
     */
    public HttpCommands commands(Function<PeerId, String> addresses) {
        return new HttpCommands(services, addresses);
    }

    /**
     * Starts listening on one port. All ports of a listener share its limits and statistics.
     *
     * @param address the address to bind; port 0 picks a free port
     * @param beginTls sets up TLS on each new connection, if this port uses TLS
     */
    public Mono<DisposableServer> start(InetSocketAddress address, Consumer<Channel> beginTls) {
        return TcpServer.create()
                .bindAddress(() -> address)
                .runOn(loops)
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .doOnChannelInit((observer, channel, remote) -> {
                    TimeSlicedReads.install(channel);
                    beginTls.accept(channel);
                })
                .doOnConnection(this::serve)
                .bind()
                .cast(DisposableServer.class);
    }

    /**
     * Advertises this peer's address in {@code /zookeeper/config}, until the server is disposed of.
     *
     * @param address the address for ZooKeeper clients, or null to remove this peer's entry
     */
    public void advertise(@Nullable HostPort address, boolean onlyIfListed, DisposableServer server) {
        EventLoop loop = loops.onServer(true).next();
        ConfigZnode config =
                new ConfigZnode(services.front(), loop, services.settings().peer(), address, onlyIfListed);
        server.onDispose(config);
        loop.execute(config::register);
    }

    /** Records a bound port for {@code conf}. */
    public void bound(int port, boolean secure) {
        (secure ? services.securePort() : services.plainPort()).set(port);
    }

    private void serve(Connection connection) {
        Channel channel = connection.channel();
        Admission.Ticket ticket =
                services.front().admission().ticket(((InetSocketAddress) channel.remoteAddress()).getAddress());
        String refused = ticket.enterAsZooKeeperClient();
        if (refused != null) {
            refusals.log("Refused a ZooKeeper client at " + channel.remoteAddress() + ": " + refused);
            services.front().load().refused("zookeeper", (InetSocketAddress) channel.remoteAddress());
            ChannelFuture _ = channel.close();
            return;
        }
        ZooKeeperConnection client = new ZooKeeperConnection(channel, services, ticket);
        services.opened(client);
        connection.addHandlerLast("zookeeper.frames", client.frames()).addHandlerLast("zookeeper.connection", client);
        client.resumeReading();
        Mono.<Void>never().subscribe(connection.disposeSubscriber());
    }
}
