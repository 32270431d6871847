package io.fluxkeeper.server;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.config.ConfigText;
import io.fluxkeeper.server.config.HostPort;
import io.fluxkeeper.server.config.ServerConfig;
import io.fluxkeeper.server.runtime.PeerAssembly;
import io.fluxkeeper.server.runtime.PeerComponents;
import io.fluxkeeper.server.runtime.PeerSupervisor;
import io.fluxkeeper.server.runtime.PortSecurity;
import io.fluxkeeper.server.runtime.RunningPeer;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;

/**
 * An embedded peer. It runs the same code as a standalone server. Its data is deleted when it stops, unless you set a
 * {@linkplain Builder#dataDirectory data directory}.
 *
 * <pre>{@code
 * FluxkeeperServer server = FluxkeeperServer.builder().start().block();
 * HostPort clients = server.clientAddress();
 * …
 * server.stop().block();
 * }</pre>
 *
 * <p>Thread-safe. The {@code Mono}s complete on the peer's threads, which must not be blocked.
 */
public final class FluxkeeperServer {
    private final PeerSupervisor supervisor;
    private final Mono<Void> terminated;

    private FluxkeeperServer(PeerSupervisor supervisor, @Nullable TemporaryDirectory temporary) {
        this.supervisor = supervisor;
        this.terminated = Mono.fromFuture(
                supervisor.terminated().whenComplete((done, failed) -> {
                    if (temporary != null) {
                        temporary.delete();
                    }
                }),
                true);
    }

    /** Returns a builder for a single peer, by default with a free port and a temporary data directory. */
    public static Builder builder() {
        return new Builder();
    }

    public PeerId id() {
        return supervisor.current().config().id();
    }

    /** The address for clients, with the actual port. */
    public HostPort clientAddress() {
        return supervisor.current().addresses().clients();
    }

    /** The address for ZooKeeper's clients, with the actual port; empty if disabled. */
    public Optional<HostPort> zooKeeperAddress() {
        return Optional.ofNullable(supervisor.current().addresses().zooKeeper());
    }

    /** The address of {@code zookeeper.secureClientPort}, with the actual port; empty if disabled. */
    public Optional<HostPort> zooKeeperSecureAddress() {
        return Optional.ofNullable(supervisor.current().addresses().zooKeeperSecure());
    }

    /** The address for WebSocket clients, with the actual port; empty if disabled. */
    public Optional<HostPort> webSocketAddress() {
        return Optional.ofNullable(supervisor.current().addresses().webSocket());
    }

    /** The address for other peers; empty if this peer has no peer port. */
    public Optional<HostPort> peerAddress() {
        return Optional.ofNullable(supervisor.current().addresses().peers());
    }

    /** The address for probes, monitoring and operators; empty if disabled. */
    public Optional<HostPort> adminAddress() {
        return Optional.ofNullable(supervisor.current().addresses().admin());
    }

    public Path dataDirectory() {
        return supervisor.current().config().data();
    }

    ServerConfig config() {
        return supervisor.current().config();
    }

    public PeerStatus status() {
        return supervisor.current().status();
    }

    /**
     * Completes when the peer first serves requests, or immediately if it already has. Fails like {@link #terminated}
     * if the peer stops before that.
     */
    public Mono<Void> ready() {
        return Mono.fromFuture(supervisor.serving(), true);
    }

    /**
     * Stops gracefully: TLS clients are sent to other peers, new requests are rejected with {@code SHUTTING_DOWN}, a leader transfers leadership, and files
     * are closed. Starts on the first subscription, and completes when everything is closed.
     */
    public Mono<Void> stop() {
        return Mono.defer(() -> {
            supervisor.end(RunningPeer::stop);
            return terminated.onErrorComplete();
        });
    }

    /** Begins a {@link #stop}, and completes when the part that {@code shutdownTimeout} limits begins. */
    Mono<Void> beginStop() {
        return Mono.create(sink -> supervisor.end(peer -> {
            peer.stop();
            CompletableFuture<Void> _ = peer.dispersed().thenRun(sink::success);
        }));
    }

    /**
     * Simulates a crash: there is no leader transfer, pending requests get no response, and only durable data remains.
     * Starts on subscription, and completes when the data directory can be opened again.
     */
    public Mono<Void> kill() {
        return Mono.defer(() -> {
            supervisor.end(RunningPeer::kill);
            return terminated.onErrorComplete();
        });
    }

    /**
     * Completes when the peer has stopped. Fails with {@link PeerFailedException} if it stopped because of a failure,
     * or with {@link StartException} if its data directory turned out to belong to another ensemble.
     */
    public Mono<Void> terminated() {
        return terminated;
    }

    /** The settings of a peer; {@link ConfigKey} lists them. Not thread-safe. */
    public static final class Builder {
        private final ConfigText text = new ConfigText();
        private @Nullable ServerConfig config;
        private @Nullable MeterRegistry meters;
        private @Nullable ObservationRegistry observations;
        private Supplier<PeerComponents> parts = PeerAssembly::new;
        private Runnable onHeapExhausted = () -> {};
        private boolean waitsForSpace;

        private Builder() {}

        /** Uses a complete configuration instead of individual settings. */
        public Builder config(ServerConfig wholeConfig) {
            config = wholeConfig;
            return this;
        }

        /** Sets one key, in the syntax of the configuration file: {@code set(ConfigKey.TICK_TIME, "20ms")}. */
        public Builder set(ConfigKey<?> key, String value) {
            text.set(key, value);
            return this;
        }

        /**
         * Sets the address on which the peer listens for clients. Port 0 selects any free port, which is the default
         * for a single embedded peer.
         */
        public Builder client(String host, int port) {
            return set(ConfigKey.CLIENT, new HostPort(host, port).toString());
        }

        /**
         * Sets the data directory. By default, the peer uses a temporary directory, which is deleted when the peer
         * stops.
         */
        public Builder dataDirectory(Path directory) {
            return set(ConfigKey.DATA, directory.toString());
        }

        /** Sets the registry for the peer's meters. By default, the peer creates its own registry. */
        public Builder meterRegistry(MeterRegistry registry) {
            meters = registry;
            return this;
        }

        /**
         * Makes the peer record a Micrometer observation for each request, as part of the client's trace. By default,
         * no observations are recorded.
         */
        public Builder observationRegistry(ObservationRegistry registry) {
            observations = registry;
            return this;
        }

        Builder parts(Supplier<PeerComponents> others) {
            parts = others;
            return this;
        }

        /**
         * Sets the action on heap exhaustion. By default an embedded peer only tries to stop, and leaves the JVM
         * running.
         */
        Builder onHeapExhausted(Runnable action) {
            onHeapExhausted = action;
            return this;
        }

        /** Makes {@link #start} wait while the disk is full, instead of failing. */
        Builder waitingForSpace() {
            waitsForSpace = true;
            return this;
        }

        /**
         * Starts a new peer for each subscription. Completes when the peer listens; use {@link FluxkeeperServer#ready}
         * to wait until it serves. Fails with {@link io.fluxkeeper.server.config.ConfigException} or
         * {@link StartException}. If cancelled, the peer is stopped once it has started.
         */
        public Mono<FluxkeeperServer> start() {
            return Mono.create(sink -> {
                CompletableFuture<FluxkeeperServer> started = new CompletableFuture<>();
                Mono<FluxkeeperServer> answer = Mono.fromFuture(started, true);
                answer.subscribe(sink::success, sink::error);
                sink.onCancel(() -> answer.flatMap(FluxkeeperServer::stop).subscribe(done -> {}, notStarted -> {}));
                // Use a dedicated thread: startup blocks on disk I/O, and a Reactor worker could be interrupted.
                Thread starter = new Thread(() -> startInto(started), "fluxkeeper-start");
                starter.setDaemon(true);
                starter.start();
            });
        }

        private void startInto(CompletableFuture<FluxkeeperServer> started) {
            TemporaryDirectory temporary = null;
            try {
                ServerConfig resolvedConfig = config;
                if (resolvedConfig == null && !text.has(ConfigKey.DATA)) {
                    temporary = TemporaryDirectory.create();
                    if (text.has(ConfigKey.ENSEMBLE)) {
                        LoggerFactory.getLogger(FluxkeeperServer.class)
                                .warn("This member of an ensemble has no data directory, so its data is deleted when it"
                                        + " stops. Call dataDirectory() to keep the data");
                    }
                }
                if (resolvedConfig == null) {
                    resolvedConfig = ServerConfig.of(withDefaults(temporary));
                }
                for (String warning : PortSecurity.check(resolvedConfig)) {
                    LoggerFactory.getLogger(FluxkeeperServer.class).warn("peer {}: {}", resolvedConfig.id(), warning);
                }
                started.complete(
                        new FluxkeeperServer(new PeerSupervisor(peersOf(resolvedConfig), waitsForSpace), temporary));
            } catch (Exception | Error failure) {
                try {
                    if (temporary != null) {
                        temporary.delete();
                    }
                } catch (RuntimeException left) {
                    failure.addSuppressed(left);
                }
                started.completeExceptionally(
                        failure instanceof LinkageError linkageError ? classPathMismatch(linkageError) : failure);
            }
        }

        /**
         * Returns a factory that creates the peer at startup and at each restart. The factory copies this builder's
         * settings, so later changes to the builder do not affect it.
         */
        private Supplier<RunningPeer> peersOf(ServerConfig resolvedConfig) {
            Supplier<PeerComponents> partsNow = parts;
            MeterRegistry metersNow = meters;
            ObservationRegistry observationsNow = observations;
            Runnable onHeapExhaustedNow = onHeapExhausted;
            return () ->
                    new RunningPeer(resolvedConfig, partsNow.get(), metersNow, observationsNow, onHeapExhaustedNow);
        }

        /**
         * Wraps a LinkageError in an ordinary exception. Reactor would rethrow a LinkageError instead of passing it to
         * the subscriber, so the caller of {@link #start} would wait forever.
         */
        private static StartException classPathMismatch(LinkageError linkageError) {
            return new StartException(
                    "the class path has incompatible library versions: " + linkageError, linkageError);
        }

        private ConfigText withDefaults(@Nullable TemporaryDirectory temporary) {
            ConfigText all = new ConfigText();
            if (!text.has(ConfigKey.ENSEMBLE)) {
                all.set(ConfigKey.CLIENT, "127.0.0.1:0");
            }
            if (temporary != null) {
                all.set(ConfigKey.DATA, temporary.path().toString());
            }
            return all.overlaidBy(text);
        }
    }
}
