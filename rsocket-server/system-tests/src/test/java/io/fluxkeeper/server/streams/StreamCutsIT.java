package io.fluxkeeper.server.streams;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.WatchSpec;
import io.fluxkeeper.client.ZnodeCache;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.server.EmbeddedEnsemble;
import io.fluxkeeper.server.config.HostPort;
import io.fluxkeeper.server.fault.FaultyProxy;
import io.fluxkeeper.server.streams.TreeWriter.Write;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;

/**
 * Repeatedly cuts a client's connections to three peers while others write. Its watch must receive every change once
 * and in order, and its observed state must match the tree at every marker. {@code .ci/long streams} runs it at full
 * size.
 */
@Tag("long")
public class StreamCutsIT {
    private static final int WRITERS = 8;
    private static final String TOP = "/watched";

    /** Unchanging znodes that make the initial state take a while to stream. */
    private static final int STANDING_ZNODES = 300;

    private final List<FaultyProxy> wires = new ArrayList<>();
    private final List<TreeWriter> writers = new ArrayList<>();
    private final SplittableRandom random = new SplittableRandom(1);
    private FluxkeeperClient client;
    private Zxid start;

    @Test
    void watchesAndObservationsSurviveCuts() {
        EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(3).block(SOON);
        try {
            ensemble.ready().block(SOON);
            cutStreams(
                    Integer.getInteger("streams.writes", 6_000),
                    Integer.getInteger("streams.cuts", 20),
                    ensemble.addresses());
        } finally {
            ensemble.close().block(SOON);
        }
    }

    /** Makes that many writes and cuts under a watch, and again under an observation. */
    public void cutStreams(int writes, int cuts, List<HostPort> addresses) {
        try {
            connect(addresses);
            checkWatch(writes / WRITERS, cuts);
            checkObservation(writes / WRITERS, cuts);
        } finally {
            disconnect();
        }
    }

    private void connect(List<HostPort> addresses) {
        String[] direct = addresses.stream().map(HostPort::toString).toArray(String[]::new);
        for (HostPort address : addresses) {
            wires.add(FaultyProxy.withSmallBuffers(address.port()));
        }
        client = FluxkeeperClient.builder()
                .singleSession()
                .addresses(wires.stream().map(FaultyProxy::address).toArray(String[]::new))
                .givenAddressesOnly()
                .retryDelay(Duration.ofMillis(5), Duration.ofMillis(50))
                .connect()
                .block(SOON);
        client.raw().create(TOP, null).block(SOON);
        start = Flux.range(0, STANDING_ZNODES)
                .flatMapSequential(i -> client.raw().create(TOP + "/standing-" + i, bytes("standing")), 64)
                .last()
                .block(SOON)
                .zxid();
        for (int i = 0; i < WRITERS; i++) {
            writers.add(new TreeWriter(TOP, i, direct));
        }
    }

    private void disconnect() {
        writers.forEach(TreeWriter::close);
        if (client != null) {
            client.close().block(SOON);
        }
        wires.forEach(FaultyProxy::close);
    }

    /** A watch gets every change once and in order. */
    private void checkWatch(int writesEach, int cuts) {
        List<String> got = Collections.synchronizedList(new ArrayList<>());
        List<Throwable> failures = new CopyOnWriteArrayList<>();
        Disposable watch = client.watch(WatchSpec.subtree(TOP).after(start).includingData())
                .map(StreamCutsIT::told)
                .subscribe(got::add, failures::add);

        writeAndCut(writesEach, cuts);

        List<String> committed = committed().stream()
                .map(write -> told(write.zxid(), write.type(), write.path(), write.data()))
                .toList();
        await().until(() -> got.size() >= committed.size() || !failures.isEmpty());
        assertThat(failures).isEmpty();
        assertThat(got).isEqualTo(committed);
        watch.dispose();
        System.out.printf("stream cuts: cuts=%d changes=%d, all received, in order%n", cuts, committed.size());
    }

    /** The observed state matches the tree at every marker. */
    private void checkObservation(int writesEach, int cuts) {
        Map<Zxid, TreeMap<String, String>> atMarkers = new ConcurrentSkipListMap<>();
        List<Throwable> failures = new CopyOnWriteArrayList<>();
        AtomicBoolean over = new AtomicBoolean();
        // Restart the observation repeatedly, to get many markers between the cuts.
        Flux<TreeEvent> states = Flux.defer(() -> {
                    TreeMap<String, String> copy = new TreeMap<>();
                    return client.observe(ObserveSpec.subtree(TOP).includingData())
                            .limitRate(512) // downstream requests small batches
                            .doOnNext(event -> apply(event, copy, atMarkers))
                            .skipUntil(TreeEvent.Exact.class::isInstance)
                            .take(50);
                })
                .repeat(() -> !over.get());
        states.subscribe(event -> {}, failures::add);
        ZnodeCache cache = client.cache(ObserveSpec.subtree(TOP).includingData());

        // Each round lasts until the next marker, so that even a slow machine produces enough markers.
        int rounds = cuts / 10 + 1;
        for (int round = 1; round <= rounds; round++) {
            int markers = round;
            writeAndCut(share(writesEach, round, rounds), share(cuts, round, rounds));
            await().until(() -> atMarkers.size() >= markers || !failures.isEmpty());
        }
        over.set(true);

        List<Write> committed = committed();
        Zxid last = committed.get(committed.size() - 1).zxid();
        await().until(() -> cache.zxid().equals(last) || !failures.isEmpty());
        assertThat(failures).isEmpty();
        TreeMap<String, String> tree = standing();
        TreeMap<String, String> cached = new TreeMap<>();
        int next = 0;
        assertThat(atMarkers).hasSizeGreaterThan(cuts / 10);
        for (Map.Entry<Zxid, TreeMap<String, String>> marker : atMarkers.entrySet()) {
            while (next < committed.size() && !committed.get(next).zxid().isAfter(marker.getKey())) {
                apply(committed.get(next++), tree);
            }
            assertThat(marker.getValue()).as("at %s", marker.getKey()).isEqualTo(tree);
        }
        while (next < committed.size()) {
            apply(committed.get(next++), tree);
        }
        cache.znodes().forEach((path, znode) -> cached.put(path.value(), text(znode.data())));
        assertThat(cached).isEqualTo(tree);
        System.out.printf(
                "stream cuts: cuts=%d changes=%d markers=%d, exact at each%n",
                cuts, committed.size(), atMarkers.size());
    }

    /** Returns one round's share of a total. */
    private static int share(int whole, int round, int rounds) {
        return whole * round / rounds - whole * (round - 1) / rounds;
    }

    private void writeAndCut(int writesEach, int cuts) {
        List<Throwable> failures = new CopyOnWriteArrayList<>();
        AtomicBoolean done = new AtomicBoolean();
        Flux.fromIterable(writers)
                .flatMap(writer -> writer.write(writesEach), WRITERS)
                .subscribe(nothing -> {}, failures::add, () -> done.set(true));
        int before = confirmedCount();
        for (int cut = 1; cut <= cuts; cut++) {
            int confirmed = before + (int) ((long) writesEach * WRITERS * cut / (cuts + 1) * 9 / 10);
            await().pollInterval(Duration.ofMillis(1 + random.nextInt(10)))
                    .until(() -> confirmedCount() >= confirmed || !failures.isEmpty());
            wires.forEach(FaultyProxy::dropConnections);
        }
        await().until(() -> done.get() || !failures.isEmpty());
        assertThat(failures).isEmpty();
    }

    private int confirmedCount() {
        return writers.stream().mapToInt(TreeWriter::confirmedCount).sum();
    }

    private List<Write> committed() {
        return writers.stream()
                .flatMap(writer -> writer.confirmed().stream())
                .sorted(Comparator.comparing(Write::zxid))
                .toList();
    }

    private static TreeMap<String, String> standing() {
        TreeMap<String, String> tree = new TreeMap<>();
        tree.put(TOP, "null");
        for (int i = 0; i < STANDING_ZNODES; i++) {
            tree.put(TOP + "/standing-" + i, "standing");
        }
        return tree;
    }

    private static void apply(Write write, TreeMap<String, String> tree) {
        if (write.type() == EventType.DELETED) {
            tree.remove(write.path());
        } else {
            tree.put(write.path(), write.data());
        }
    }

    private static void apply(
            TreeEvent event, TreeMap<String, String> copy, Map<Zxid, TreeMap<String, String>> atMarkers) {
        if (event instanceof TreeEvent.Reset) {
            copy.clear();
        } else if (event instanceof TreeEvent.Present present) {
            copy.put(present.path().value(), text(present.data()));
        } else if (event instanceof TreeEvent.Changed changed) {
            ZnodePath path = changed.path();
            if (changed.type() == EventType.DELETED) {
                copy.remove(path.value());
            } else {
                copy.put(path.value(), text(changed.data()));
            }
        } else {
            atMarkers.put(event.zxid(), new TreeMap<>(copy));
        }
    }

    private static String told(TreeEvent event) {
        if (event instanceof TreeEvent.Changed changed) {
            byte[] data = changed.data();
            return told(changed.zxid(), changed.type(), changed.path().value(), data == null ? null : text(data));
        }
        return event.toString();
    }

    private static String told(Zxid zxid, EventType type, String path, String data) {
        return zxid + " " + type + " " + path + " " + data;
    }

    private static String text(byte[] data) {
        return data == null ? "null" : new String(data, StandardCharsets.UTF_8);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
