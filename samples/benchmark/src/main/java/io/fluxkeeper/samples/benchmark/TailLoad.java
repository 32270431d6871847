package io.fluxkeeper.samples.benchmark;

import io.fluxkeeper.samples.benchmark.LoadProcess.Answer;
import io.fluxkeeper.samples.benchmark.LoadProcess.Client;
import java.io.BufferedReader;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.SynchronizedHistogram;
import org.apache.zookeeper.Op;
import reactor.core.publisher.Flux;

/**
 * The {@link LoadChild} of {@link Tail}. The first input line is {@code ADDRESSES KEYS}, and creates the tree. The second
 * is the burst's time limit in seconds, and is answered with the percentage that was sent. Each
 * further line is {@code SETS GETS SECONDS}, and runs the open loop.
 */
public final class TailLoad {
    /** Separates the histograms of the sets and the gets, and then their series. */
    static final String SEPARATOR = ";";

    private static final int MULTIS_IN_FLIGHT = 6;
    private static final Duration CREATE_TIME_MAX = Duration.ofMinutes(30);

    private final List<ZooKeeperConnection> clients;
    private final TailTree tree;
    private final SplittableRandom random = new SplittableRandom(Keys.SEED);

    private TailLoad(List<ZooKeeperConnection> clients, int keys) {
        this.clients = clients;
        tree = new TailTree(keys);
    }

    /** Runs the load generator; the one argument names a {@link Client}. */
    public static void main(String[] args) {
        LoadChild.run(args, TailLoad::serve);
    }

    private static void serve(Client client, BufferedReader input) throws IOException, InterruptedException {
        String[] tree = input.readLine().split(" ", -1);
        TailLoad load = new TailLoad(
                Stream.of(tree[0].split(",", -1))
                        .map(address -> (ZooKeeperConnection) client.connect(address, null))
                        .toList(),
                Integer.parseInt(tree[1]));
        long began = System.nanoTime();
        load.createTree();
        LoadChild.answer(System.nanoTime() - began);
        LoadChild.answer(load.burst(Duration.ofSeconds(Long.parseLong(input.readLine()))));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            int[] numbers =
                    Stream.of(line.split(" ", -1)).mapToInt(Integer::parseInt).toArray();
            LoadChild.answer(load.run(numbers[0], numbers[1], numbers[2]));
        }
    }

    private ZooKeeperConnection client(long turn) {
        return clients.get((int) (turn % clients.size()));
    }

    private void createTree() {
        client(0).create(Keys.ROOT, TailTree.value(0)).block(LoadConnection.SETUP_TIME);
        send(tree.parents(), CREATE_TIME_MAX);
        send(tree.leaves(), CREATE_TIME_MAX);
    }

    private long burst(Duration limit) {
        long end = System.nanoTime() + limit.toNanos();
        AtomicLong sent = new AtomicLong();
        send(
                tree.burst()
                        .takeWhile(multi -> System.nanoTime() - end < 0)
                        .doOnNext(multi -> sent.addAndGet(multi.size())),
                limit.plus(LoadConnection.SETUP_TIME));
        return 100 * sent.get() / tree.burstOperations();
    }

    private void send(Flux<List<Op>> multis, Duration timeout) {
        multis.index()
                .flatMap(multi -> client(multi.getT1()).multi(multi.getT2()), MULTIS_IN_FLIGHT)
                // Write once through each connection, to ensure that its server has applied all the multis.
                .thenMany(Flux.fromIterable(clients).flatMap(client -> client.set(Keys.ROOT, TailTree.value(0))))
                .blockLast(timeout);
    }

    private String run(int setsPerSecond, int getsPerSecond, int seconds) throws InterruptedException {
        Histogram sets = new SynchronizedHistogram(3);
        Histogram gets = new SynchronizedHistogram(3);
        int rate = setsPerSecond + getsPerSecond;
        LatencySeries setSeries = new LatencySeries(System.currentTimeMillis(), new AtomicLongArray(seconds));
        LatencySeries getSeries = new LatencySeries(setSeries.startMillis(), new AtomicLongArray(seconds));
        long began = System.nanoTime();
        OpenLoop.run(rate, (long) rate * seconds, number -> {
            int key = random.nextInt(tree.keys());
            String path = LargeTree.path(key);
            int second = (int) (number / rate);
            return random.nextInt(rate) < setsPerSecond
                    ? new OpenLoop.Request(
                            client(number).set(path, TailTree.value(key)), recorder(sets, setSeries, second))
                    : new OpenLoop.Request(client(number).get(path), recorder(gets, getSeries, second));
        });
        long nanos = System.nanoTime() - began;
        return new Answer(nanos, sets)
                + SEPARATOR
                + new Answer(nanos, gets)
                + SEPARATOR
                + setSeries
                + SEPARATOR
                + getSeries;
    }

    private static LongConsumer recorder(Histogram all, LatencySeries series, int second) {
        return nanos -> {
            all.recordValue(nanos);
            series.add(second, nanos);
        };
    }
}
