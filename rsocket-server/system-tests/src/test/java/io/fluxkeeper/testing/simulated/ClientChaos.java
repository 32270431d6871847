package io.fluxkeeper.testing.simulated;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.znode.Stat;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/**
 * Checks the guarantees where an application sees them. Clients with and without a session watch a znode that one writer
 * changes. Each episode adds {@link LastingFaults} and short random faults, and then leaves the lasting ones in place, often for
 * longer than the checks allow a client to wait.
 */
public final class ClientChaos {

    static final String ROOT = "/watched";
    static final String SERVES = "a majority with intact current data serves";

    /** The wait for other copies of a damaged block, an election with a snapshot, and the writer's search for a peer. */
    private static final Duration SERVES_BOUND = ofSeconds(30);

    private static final Duration LONG_EPISODE = SERVES_BOUND.plusSeconds(10);
    private static final Duration CHECK_INTERVAL = ofMillis(100);
    private static final int EPISODES = 3;

    private final SimulatedEnsemble ensemble;
    private final Timeline timeline;
    private final Reachability reachability;
    private final LastingFaults faults;
    private final LeaseCheck leases = new LeaseCheck();
    private final ProgressDeadline serves;
    private final Map<SimulatedProcess, WatchCheck> watchers = new LinkedHashMap<>();
    private final Set<SimulatedProcess> withoutSession = new HashSet<>();

    /** The time at which the writer learned of each version. */
    private final NavigableMap<Integer, Long> acknowledged = new TreeMap<>();

    private @Nullable Long writingSinceNanos;
    private boolean idle;

    private ClientChaos(SimulatedEnsemble ensemble) {
        this.ensemble = ensemble;
        this.timeline = ensemble.world().timeline();
        this.reachability = new Reachability(ensemble.world().network(), ensemble.hosts());
        this.serves = new ProgressDeadline(timeline, SERVES, SERVES_BOUND);
        this.faults = new LastingFaults(ensemble, watchers.keySet());
    }

    static void run(int firstSeed, int seeds) {
        Long replayed = Long.getLong(Simulation.SEED_PROPERTY);
        (replayed == null ? LongStream.range(firstSeed, firstSeed + seeds) : LongStream.of(replayed))
                .forEach(ClientChaos::runSeed);
    }

    /** Odd seeds use Zab, and even ones Multi-Paxos. Every third seed starts with peers of an older semantics version. */
    public static void runSeed(long seed) {
        Simulation.peers(3)
                .consensus(seed % 2 == 1 ? Algorithm.ZAB : Algorithm.MULTI_PAXOS)
                .semanticsVersion(seed % 3 == 0 ? SemanticsVersion.known() - 1 : SemanticsVersion.known())
                .seed(seed)
                .run(ensemble -> new ClientChaos(ensemble).play());
    }

    private void play() {

        startWriter();
        for (int seconds : List.of(2, 10)) {
            startWatcher("holder-" + seconds + "s", builder -> builder.sessionTimeout(ofSeconds(seconds)));
        }
        for (String name : List.of("watcher-a", "watcher-b")) {
            withoutSession.add(startWatcher(name, lasting -> builder().withoutSession()));
        }
        verifyPeriodically();
        awaitRecovery();
        for (int i = 0; i < EPISODES; i++) {
            playEpisode();
            awaitRecovery();
        }
    }

    private FluxkeeperClientBuilder builder() {
        return FluxkeeperClient.builder().addresses(ensemble.addresses());
    }

    private void startWriter() {
        FluxkeeperClient writer = ensemble.await(builder().connect());
        ensemble.await(writer.at(ROOT).put(""));
        Mono<Stat> write = Mono.defer(() -> writer.at(ROOT).set(""))
                .retryWhen(Retry.fixedDelay(Long.MAX_VALUE, CHECK_INTERVAL))
                .doFirst(() -> writingSinceNanos = timeline.nanos());
        Mono.delay(ofSeconds(1))
                .filter(due -> !idle)
                .flatMap(due -> write)
                .repeat()
                .subscribe(stat -> {
                    writingSinceNanos = null;
                    acknowledged.put(stat.version(), timeline.nanos());
                });
    }

    private SimulatedProcess startWatcher(String name, UnaryOperator<FluxkeeperClientBuilder> options) {
        WatchCheck check = new WatchCheck(timeline, name);
        SimulatedProcess process = ensemble.start(
                name,
                options,
                client -> Mono.when(
                        leases.hold(client),
                        client.observe(ObserveSpec.subtree(ROOT).includingData())
                                .doOnNext(check::onEvent)
                                .doOnNext(leases::onEvent)));
        watchers.put(process, check);
        return process;
    }

    private void playEpisode() {
        RandomGenerator random = ensemble.random();
        idle = random.nextInt(4) == 0;
        for (int left = 1 + random.nextInt(3); left > 0; left--) {
            faults.injectOne();
            ensemble.runFor(ofMillis(random.nextInt(3_000)));
        }
        if (random.nextBoolean()) {
            ensemble.troubleFor(ofSeconds(6));
        }
        ensemble.runFor(random.nextBoolean() ? LONG_EPISODE : ofSeconds(random.nextInt(15)));
        faults.undoAll();
        if (idle) {
            // Without writes, nothing overwrites what a deposed leader has logged before the next election.
            ensemble.runFor(ofSeconds(random.nextInt(30)));
            ensemble.troubleFor(ofSeconds(6), Fault.KILL_PEER, Fault.CUT_OFF_PROCESS);
            idle = false;
        }
    }

    /** Waits until a new write has reached all watchers. */
    private void awaitRecovery() {
        int before = acknowledged.isEmpty() ? 0 : acknowledged.lastKey();
        ensemble.runUntil(
                () -> watchers.values().stream().allMatch(watcher -> watcher.version() > before + 1),
                SERVES_BOUND.multipliedBy(2));
        faults.forgetCompletedChanges();
    }

    private void verifyPeriodically() {
        leases.verify();
        serves.verify(reachability.hasMajority(faults.voterSets()), writingSinceNanos);
        watchers.forEach((process, check) -> check.verify(mustBeCurrent(process), acknowledged));
        timeline.after(CHECK_INTERVAL.toNanos(), this::verifyPeriodically);
    }

    /** A client without a session stays on a connection for as long as it delivers anything. */
    private boolean mustBeCurrent(SimulatedProcess process) {
        return reachability.reachesServingPeer(process)
                && !(withoutSession.contains(process) && reachability.hasSlowLink(process));
    }
}
