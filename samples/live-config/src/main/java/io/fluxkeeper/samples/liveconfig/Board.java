package io.fluxkeeper.samples.liveconfig;

import static io.fluxkeeper.core.znode.CreateMode.PERSISTENT;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NodeExistsException;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.SessionState;
import io.fluxkeeper.client.ZnodeCache;
import io.fluxkeeper.client.recipe.config.Setting;
import io.fluxkeeper.client.recipe.member.Group;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink.OverflowStrategy;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.util.retry.Retry;
import tools.jackson.databind.ObjectMapper;

/**
 * The state that all open browser pages show. The pages share one set of watches. Each page calls {@link #after} when
 * it is ready for a newer state, so a slow page skips states and needs no buffer.
 */
final class Board implements AutoCloseable {
    /** The parent of all of this sample's znodes. */
    static final String ROOT = "/live-config";

    static final String MEMBERS = ROOT + "/members";

    private static final Logger LOG = LoggerFactory.getLogger(Board.class);

    /**
     * The minimum interval between published states. Even during a burst of changes, a page gets at most twenty updates
     * per second.
     */
    private static final Duration PAUSE = Duration.ofMillis(50);

    private static final Duration RETRY = Duration.ofSeconds(1);

    /** A state as JSON, with a sequence number that increases with every new state. */
    record Numbered(long number, byte[] json) {}

    private final Ensemble ensemble;
    private final ObjectMapper mapper;
    private final AtomicLong numbers = new AtomicLong();
    private final Sinks.Many<Numbered> latest = Sinks.many().replay().latest();
    private final Disposable observing;

    Board(Ensemble ensemble, ObjectMapper mapper) {
        this.ensemble = ensemble;
        this.mapper = mapper;
        observing = changes()
                .scan(State.EMPTY, (state, change) -> change.apply(state))
                .onBackpressureLatest()
                .concatMap(state -> publish(state).then(Mono.delay(PAUSE)), 0)
                .subscribe();
    }

    /**
     * Waits for a state whose sequence number is greater than {@code number}, and emits the latest one. Fails when the
     * application stops.
     */
    Mono<Numbered> after(long number) {
        return latest.asFlux().filter(state -> state.number() > number).next().single();
    }

    private Mono<Void> publish(State state) {
        return Mono.fromRunnable(() -> latest.emitNext(
                new Numbered(numbers.incrementAndGet(), mapper.writeValueAsBytes(state)),
                Sinks.EmitFailureHandler.FAIL_FAST));
    }

    private Flux<UnaryOperator<State>> changes() {
        FluxkeeperClient client = ensemble.client();
        return Flux.merge(
                        stored(client),
                        applied(client),
                        Group.of(MEMBERS).members(client).map(members -> state -> state.withMembers(members)),
                        ensemble.peers().map(peers -> state -> state.withPeers(peers)),
                        client.sessionStates().map(session -> state -> state.withConnected(isConnected(session))))
                .doOnError(failed -> LOG.warn("watching the ensemble failed; retrying: {}", failed.toString()))
                .retryWhen(Retry.fixedDelay(Long.MAX_VALUE, RETRY));
    }

    private static boolean isConnected(SessionState session) {
        return session instanceof SessionState.Connected || session instanceof SessionState.ReAttached;
    }

    /** Observes the raw configuration znodes, which the page offers for editing. */
    private static Flux<UnaryOperator<State>> stored(FluxkeeperClient client) {
        ObserveSpec spec = ObserveSpec.subtree(Settings.PATH).includingData();
        return Flux.using(
                () -> client.cache(spec),
                cache -> Flux.merge(cache.ready(), cache.changes())
                        .onBackpressureLatest()
                        .map(changed -> List.copyOf(cache.znodes().values())) // fails here, where it is retried
                        .map(znodes -> state -> state.withEntries(znodes)),
                ZnodeCache::close);
    }

    /** Observes the configuration as a typed object, which is how an application normally uses it. */
    private static Flux<UnaryOperator<State>> applied(FluxkeeperClient client) {
        return Flux.create(
                sink -> {
                    AtomicReference<@Nullable Settings> good = new AtomicReference<>();
                    sink.onDispose(Setting.of(Settings.PATH, Settings.class)
                            .whenInvalid(invalid -> {
                                Settings last = good.get();
                                sink.next(state -> state.withApplied(last, invalid.getMessage()));
                            })
                            .treeValues(client)
                            .doOnNext(good::set)
                            .subscribe(settings -> sink.next(state -> state.withApplied(settings, null)), sink::error));
                },
                OverflowStrategy.LATEST);
    }

    /** Stores the initial configuration, unless one exists. */
    static Mono<Void> prepare(FluxkeeperClient client) {
        return client.multi()
                .create(ROOT, null, PERSISTENT)
                .create(Settings.PATH, null, PERSISTENT)
                .create(Settings.PATH + "/greeting", text("Hello, world"), PERSISTENT)
                .create(Settings.PATH + "/limits", null, PERSISTENT)
                .create(Settings.PATH + "/limits/connections", text("20"), PERSISTENT)
                .create(Settings.PATH + "/limits/requests", text("100"), PERSISTENT)
                .create(Settings.PATH + "/maintenance", text("false"), PERSISTENT)
                .run()
                .then()
                .onErrorComplete(NodeExistsException.class);
    }

    private static byte[] text(String value) {
        return value.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        observing.dispose();
        latest.tryEmitComplete();
    }
}
