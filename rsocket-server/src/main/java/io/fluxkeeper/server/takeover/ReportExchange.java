package io.fluxkeeper.server.takeover;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.link.tls.ClientTls;
import io.fluxkeeper.server.config.ConfigException;
import io.fluxkeeper.server.config.HostPort;
import io.fluxkeeper.server.config.PeerAddress;
import io.fluxkeeper.server.config.ServerConfig;
import io.fluxkeeper.server.runtime.TlsPorts;
import io.fluxkeeper.server.takeover.Report.Phase;
import io.fluxkeeper.server.tls.PeerTls;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.LineBasedFrameDecoder;
import io.netty.resolver.NoopAddressResolverGroup;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.netty.Connection;
import reactor.netty.resources.LoopResources;
import reactor.netty.tcp.TcpClient;

/**
 * Streams this peer's {@link Report} to the others, and receives theirs. It needs a port of its own, because ZooKeeper
 * still uses the peer port. A peer believes only the addresses that it dials, so a caller cannot influence it.
 */
final class ReportExchange implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReportExchange.class);
    private static final int FIRST_PORT = 7700;
    private static final Duration SEND_INTERVAL = Duration.ofMillis(25);
    private static final Duration REDIAL_DELAY = Duration.ofMillis(250);
    private static final Duration SILENCE_MAX = Duration.ofSeconds(10);
    private static final int LINE_BYTES_MAX = 2 << 10;

    /** A busy or frozen peer does not notice that its server has restarted, so {@link Phase#STOPPED} expires. */
    private static final Duration STOPPED_AGE_MAX = Duration.ofMillis(500);

    private record DatedReport(Report report, long nanos) {
        DatedReport(Report report) {
            this(report, System.nanoTime());
        }

        Report current() {
            return report.phase() == Phase.STOPPED && System.nanoTime() - nanos > STOPPED_AGE_MAX.toNanos()
                    ? report.in(Phase.BUSY)
                    : report;
        }
    }

    private final ServerConfig config;
    private final PeerTls tls;
    private final Disposable.Composite resources = Disposables.composite();
    private final Map<PeerId, DatedReport> received = new ConcurrentHashMap<>();
    private final Map<PeerId, String> loggedFailures = new ConcurrentHashMap<>();
    private volatile DatedReport own;

    /** @param ports one port for each peer in the order of their ids, or none for the defaults */
    ReportExchange(ServerConfig config, List<Integer> ports, Phase phase) {
        Map<PeerId, HostPort> addresses = addresses(config, ports);
        this.config = config;
        this.own = new DatedReport(Report.of(config.id(), phase));
        this.tls = TlsPorts.ofPeers(config);
        int port = Objects.requireNonNull(addresses.remove(config.id())).port();
        if (!addresses.isEmpty()) {
            StandbyPort listener = new StandbyPort(
                    config,
                    "take-over reports",
                    new HostPort(config.peers().host(), port),
                    channel -> tls.begin(channel, SILENCE_MAX),
                    this::serve);
            resources.add(listener::close);
            if (needsReports()) {
                addresses.forEach((peer, address) -> resources.add(follow(peer, address, listener.loops())));
            }
        }
    }

    private boolean needsReports() {
        return own.report().phase() != Phase.INSTALLED && own.report().phase() != Phase.COMPLETE;
    }

    private static Map<PeerId, HostPort> addresses(ServerConfig config, List<Integer> ports) {
        if ((!ports.isEmpty() && ports.size() != config.ensemble().size())
                || ports.stream().anyMatch(port -> port < 1 || port > 0xffff)) {
            throw new ConfigException("--take-over-ports must list one port, 1 to 65535, for each of the peers "
                    + config.ensemble().keySet());
        }
        Map<PeerId, HostPort> addresses = new TreeMap<>();
        config.ensemble()
                .forEach((id, peer) -> addresses.put(
                        id,
                        new HostPort(
                                peer.host(), ports.isEmpty() ? FIRST_PORT + id.value() : ports.get(addresses.size()))));
        return addresses;
    }

    /** Publishes this peer's report, and returns it together with the latest ones of the others. */
    Agreement publish(Report report) {
        own = new DatedReport(report);
        return new Agreement(
                report,
                config.ensemble().keySet().stream()
                        .map(peer -> peer.equals(config.id()) ? report : latestOf(peer))
                        .toList());
    }

    private Report latestOf(PeerId peer) {
        DatedReport latest = received.get(peer);
        return latest == null ? Report.of(peer, Phase.UNREACHABLE) : latest.current();
    }

    /** Starts each line, so that peers that could not form an ensemble notice it while ZooKeeper still runs. */
    private String prefixOf(PeerId peer) {
        List<Integer> peerPorts =
                config.ensemble().values().stream().map(PeerAddress::peerPort).toList();
        String ensemble = SemanticsVersion.known() + " " + config.consensus()
                + config.ensemble().keySet() + peerPorts;
        return peer + " " + Integer.toHexString(ensemble.hashCode()) + " ";
    }

    private Mono<Void> serve(Connection caller) {
        String prefix = prefixOf(config.id());
        Flux<String> lines = Flux.interval(SEND_INTERVAL)
                .onBackpressureDrop()
                .map(tick -> prefix + own.current().encode() + "\n");
        // The caller's first bytes show whether it uses TLS.
        return caller.inbound()
                .receive()
                .map(ByteBuf::readableBytes)
                .timeout(Mono.delay(SILENCE_MAX))
                .takeWhile(bytes -> tls.verifyCaller(caller.channel()) == null)
                .index()
                .filter(read -> read.getT1() == 0)
                .flatMap(first -> caller.outbound().sendString(lines).then())
                .then();
    }

    private Disposable follow(PeerId peer, HostPort address, LoopResources loops) {
        String prefix = prefixOf(peer);
        AtomicLong attempts = new AtomicLong();
        return Mono.defer(() -> dial(address, tls.forAttempt(attempts.getAndIncrement()), loops))
                .subscribeOn(Schedulers.boundedElastic()) // resolving the host blocks
                .flatMapMany(ReportExchange::linesOf)
                .timeout(SILENCE_MAX)
                .takeWhile(line -> needsReports())
                .doOnNext(line -> {
                    if (!line.startsWith(prefix)) {
                        throw new IllegalArgumentException("it has another id, ensemble, consensus or release");
                    }
                    received.put(peer, new DatedReport(Report.decode(peer, line.substring(prefix.length()))));
                })
                .doOnError(failure -> logOnce(
                        peer,
                        address + ": " + Objects.requireNonNullElse(failure.getMessage(), "the connection was closed")))
                .onErrorComplete()
                .doOnComplete(() -> received.remove(peer))
                .then(Mono.delay(REDIAL_DELAY))
                .repeat(this::needsReports)
                .subscribe();
    }

    private static Mono<? extends Connection> dial(HostPort address, @Nullable ClientTls tls, LoopResources loops) {
        InetSocketAddress resolved = new InetSocketAddress(address.host(), address.port());
        if (resolved.isUnresolved()) {
            return Mono.error(new UnknownHostException("the host name cannot be resolved"));
        }
        return TcpClient.newConnection()
                .runOn(loops)
                .resolver(NoopAddressResolverGroup.INSTANCE)
                .remoteAddress(() -> resolved)
                .doOnChannelInit((observer, channel, remote) -> {
                    if (tls != null) {
                        tls.install(channel, address.unresolved(), SILENCE_MAX);
                    }
                })
                .connect();
    }

    private static Flux<String> linesOf(Connection connection) {
        connection.addHandlerLast(new LineBasedFrameDecoder(LINE_BYTES_MAX));
        return Flux.merge(
                        connection.inbound().receive().asString(),
                        connection.outbound().sendString(Mono.just("\n")).then().cast(String.class))
                .doFinally(ended -> connection.dispose());
    }

    private void logOnce(PeerId peer, String failure) {
        if (needsReports() && !failure.equals(loggedFailures.put(peer, failure))) {
            LOG.info("No take-over report from peer {} at {}", peer, failure);
        }
    }

    @Override
    public void close() {
        resources.dispose();
        tls.close();
    }
}
