package io.fluxkeeper.samples.benchmark;

import io.fluxkeeper.samples.benchmark.LoadProcess.Client;
import java.io.BufferedReader;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The {@link LoadChild} of {@link Zones}. Its input line is {@code ADDRESSES DELAY_MILLIS SAMPLES}. */
public final class ZoneLoad {
    /** What the figures of the result line are, in order. */
    static final List<String> FIGURES = List.of(
            "write at the leader",
            "write at a follower",
            "linearizable read at a follower",
            "write at one follower until the event at the other",
            "lock and unlock at a follower",
            "lock and unlock on a new path",
            "clients that use their own zone's server");

    static final String SEPARATOR = ";";

    private static final String PATH = Keys.ROOT;
    private static final byte[] VALUE = new byte[100];
    private static final int CLIENTS = 18;

    /** How long new clients get to choose a server, besides {@link #CHOICE_DELAYS} message delays. */
    private static final Duration CHOICE_TIME = Duration.ofSeconds(6);

    private static final int CHOICE_DELAYS = 80;

    private static final int WARM_UP_SLOTS = 60;
    private static final Duration WARM_UP_TIME = Duration.ofSeconds(10);
    private static final Duration COMPILE_TIME = Duration.ofSeconds(4);

    private interface Step {
        void run() throws InterruptedException;
    }

    private final Client library;
    private final List<String> addresses;
    private final Duration delay;
    private final int samples;

    private ZoneLoad(Client library, List<String> addresses, Duration delay, int samples) {
        this.library = library;
        this.addresses = addresses;
        this.delay = delay;
        this.samples = samples;
    }

    /** Runs the load generator; the one argument names a {@link Client}. */
    public static void main(String[] args) {
        LoadChild.run(args, ZoneLoad::serve);
    }

    private static void serve(Client client, BufferedReader input) throws IOException, InterruptedException {
        String[] words = input.readLine().split(" ", -1);
        ZoneLoad load = new ZoneLoad(
                client,
                List.of(words[0].split(",", -1)),
                Duration.ofMillis(Long.parseLong(words[1])),
                Integer.parseInt(words[2]));
        LoadChild.answer(String.join(SEPARATOR, load.measure()));
    }

    private ZoneConnection connect(String address) {
        return library == Client.ZOOKEEPER ? new ZooKeeperConnection(address) : new FluxkeeperConnection(address, null);
    }

    private List<String> measure() throws IOException, InterruptedException {
        List<ZoneConnection> byRole = addresses.stream()
                .map(this::connect)
                .sorted(Comparator.comparing(ZoneConnection::isAtLeader))
                .toList();
        ZoneConnection follower = byRole.get(0);
        ZoneConnection leader = byRole.get(2);
        await(leader.create(PATH, VALUE));
        await(byRole.get(1).linearizableGet(PATH));
        Semaphore events = new Semaphore(0);
        byRole.get(1).watch(PATH, events::release);
        AtomicInteger paths = new AtomicInteger();

        warmUp(byRole, () -> PATH + "/warm-" + paths.incrementAndGet());

        List<String> figures = new ArrayList<>();
        figures.add(delays(() -> await(leader.set(PATH, VALUE))));
        figures.add(delays(() -> await(follower.set(PATH, VALUE))));
        figures.add(delays(() -> await(follower.linearizableGet(PATH))));
        figures.add(delays(() -> {
            events.drainPermits();
            follower.set(PATH, VALUE).subscribe();
            if (!events.tryAcquire(LoadConnection.SETUP_TIME.toSeconds(), TimeUnit.SECONDS)) {
                throw new Load.LoadFailedException("a write caused no event");
            }
        }));
        figures.add(locks(follower, () -> PATH + "/lock"));
        figures.add(locks(follower, () -> PATH + "/lock-" + paths.incrementAndGet()));
        figures.add(clientsInOwnZone() + " of " + CLIENTS);
        return figures;
    }

    /** A few operations a second would leave all the code to the interpreter. */
    private static void warmUp(List<ZoneConnection> clients, Supplier<String> lockPaths) throws InterruptedException {
        long endNanos = System.nanoTime() + WARM_UP_TIME.toNanos();
        await(Flux.range(0, WARM_UP_SLOTS)
                .flatMap(slot -> {
                    ZoneConnection client = clients.get(slot % clients.size());
                    OperationSource locks = client.locks(lockPaths);
                    return Mono.defer(() ->
                                    Mono.when(client.set(PATH, VALUE), client.linearizableGet(PATH), locks.next()))
                            .repeat(() -> System.nanoTime() - endNanos < 0);
                })
                .then());
        Thread.sleep(COMPILE_TIME.toMillis());
    }

    /** A library may not wait for the release. The read that follows does, since it comes after the session's writes. */
    private String locks(ZoneConnection client, Supplier<String> paths) throws InterruptedException {
        OperationSource locks = client.locks(paths);
        return delays(() -> await(locks.next().then(client.get(PATH))));
    }

    /** Gives each client all addresses, and tells from the time of a local read which server it uses. */
    private int clientsInOwnZone() throws IOException, InterruptedException {
        try (DelayProxies proxies = new DelayProxies(delay)) {
            List<String> distant = addresses.stream()
                    .map(address -> "127.0.0.1:" + proxies.to(Integer.parseInt(address.split(":", -1)[1])))
                    .toList();
            List<ZoneConnection> clients = IntStream.range(0, CLIENTS)
                    .mapToObj(client -> IntStream.range(0, addresses.size())
                            .mapToObj(zone -> (zone == client % addresses.size() ? addresses : distant).get(zone))
                            .collect(Collectors.joining(",")))
                    .map(this::connect)
                    .toList();
            Thread.sleep(CHOICE_TIME.plus(delay.multipliedBy(CHOICE_DELAYS)).toMillis());
            int near = 0;
            for (ZoneConnection client : clients) {
                near += medianDelays(3, () -> await(client.get(PATH))) < 2 ? 1 : 0;
            }
            return near;
        }
    }

    private String delays(Step step) throws InterruptedException {
        return String.format(Locale.ROOT, "%.1f", medianDelays(samples, step));
    }

    private double medianDelays(int count, Step step) throws InterruptedException {
        List<Double> delays = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Thread.sleep(delay.multipliedBy(3).toMillis()); // the previous step still has messages in flight
            long began = System.nanoTime();
            step.run();
            delays.add((double) (System.nanoTime() - began) / delay.toNanos());
        }
        return Statistics.median(delays);
    }

    private static void await(Mono<?> call) {
        call.block(LoadConnection.SETUP_TIME);
    }
}
