package io.fluxkeeper.samples.benchmark;

import io.fluxkeeper.samples.benchmark.LoadProcess.Answer;
import io.fluxkeeper.samples.benchmark.LoadProcess.Client;
import java.io.BufferedReader;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.SynchronizedHistogram;
import reactor.core.publisher.Flux;

/**
 * The {@link LoadChild} of {@link Tail}. The first input line is {@code ADDRESSES KEYS}, and creates the tree. Each
 * further line is {@code SETS GETS SECONDS}, and runs the open loop.
 */
public final class TailLoad {
    /** Separates the results of the sets from those of the gets. */
    static final String SEPARATOR = ";";

    static final int VALUE_BYTES = 100;

    private static final int CHILDREN_PER_PARENT = 1_000;
    private static final int CREATES_IN_FLIGHT = 240;
    private static final Duration CREATE_TIME_MAX = Duration.ofMinutes(30);

    private final List<LoadConnection> clients;
    private final int keys;
    private final byte[] value = new byte[VALUE_BYTES];
    private final SplittableRandom random = new SplittableRandom(Keys.SEED);

    private TailLoad(List<LoadConnection> clients, int keys) {
        this.clients = clients;
        this.keys = keys;
    }

    /** Runs the load generator; the one argument names a {@link Client}. */
    public static void main(String[] args) {
        LoadChild.run(args, TailLoad::serve);
    }

    private static void serve(Client client, BufferedReader input) throws IOException, InterruptedException {
        String[] tree = input.readLine().split(" ", -1);
        TailLoad load = new TailLoad(
                Stream.of(tree[0].split(",", -1))
                        .map(address -> client.connect(address, null))
                        .toList(),
                Integer.parseInt(tree[1]));
        long began = System.nanoTime();
        load.createTree();
        LoadChild.answer(System.nanoTime() - began);
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            int[] numbers =
                    Stream.of(line.split(" ", -1)).mapToInt(Integer::parseInt).toArray();
            LoadChild.answer(load.run(numbers[0], numbers[1], numbers[2]));
        }
    }

    private static String parent(int number) {
        return Keys.ROOT + "/" + number;
    }

    private static String path(int key) {
        return parent(key / CHILDREN_PER_PARENT) + "/key-" + key % CHILDREN_PER_PARENT;
    }

    private LoadConnection client(long turn) {
        return clients.get((int) (turn % clients.size()));
    }

    private void createTree() {
        client(0)
                .create(Keys.ROOT, value)
                .thenMany(Flux.range(0, (keys - 1) / CHILDREN_PER_PARENT + 1)
                        .flatMap(number -> client(0).create(parent(number), value), CREATES_IN_FLIGHT))
                .thenMany(Flux.range(0, keys).flatMap(key -> client(key).create(path(key), value), CREATES_IN_FLIGHT))
                // Write once through each connection, to ensure that its server has applied all the creates.
                .thenMany(Flux.fromIterable(clients).flatMap(client -> client.set(Keys.ROOT, value)))
                .blockLast(CREATE_TIME_MAX);
    }

    private String run(int setsPerSecond, int getsPerSecond, int seconds) throws InterruptedException {
        Histogram sets = new SynchronizedHistogram(3);
        Histogram gets = new SynchronizedHistogram(3);
        int rate = setsPerSecond + getsPerSecond;
        long began = System.nanoTime();
        OpenLoop.run(rate, (long) rate * seconds, number -> {
            String path = path(random.nextInt(keys));
            return random.nextInt(rate) < setsPerSecond
                    ? new OpenLoop.Request(client(number).set(path, value), sets)
                    : new OpenLoop.Request(client(number).get(path), gets);
        });
        long nanos = System.nanoTime() - began;
        return new Answer(nanos, sets) + SEPARATOR + new Answer(nanos, gets);
    }
}
