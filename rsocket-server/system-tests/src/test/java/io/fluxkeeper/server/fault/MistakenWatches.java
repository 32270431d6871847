package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static io.fluxkeeper.server.fault.Machines.line;
import static io.fluxkeeper.server.fault.Machines.server;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperException;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.WatchSpec;
import io.fluxkeeper.core.protocol.ChangePosition;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A single peer is rolled back to a copy and takes new writes, and a client then resumes a watch from its old position.
 * The client must be told that the events it saw are no longer valid. Run by {@code .ci/long operators}.
 */
class MistakenWatches {
    private static final int LOST = 20;
    private static final String LAST = "/last";
    private static final String ALONE = server(1, line(1));

    @TempDir
    private Path directory;

    /**
     * A position without a history number is rejected only while the service has not reached it. Under Zab this depends
     * on chance, because a single peer skips a random number of epochs at each start.
     */
    private static Stream<Arguments> cases() {
        return Machines.algorithms()
                .flatMap(consensus -> Stream.concat(
                        Stream.of(Arguments.of(consensus, true, LOST / 2), Arguments.of(consensus, true, 2 * LOST)),
                        consensus.equals("zab") ? Stream.empty() : Stream.of(Arguments.of(consensus, false, 0))));
    }

    @ParameterizedTest(name = "{0}, its position says which history: {1}, {2} writes since")
    @MethodSource("cases")
    void watchIsNotifiedThatItsPeerWasRolledBack(String consensus, boolean history, int writesSince) {
        try (Machines machines = new Machines(directory, consensus, 1)) {
            Machine peer = machines.get(1);
            Path copy = directory.resolve("copy");
            peer.run(ALONE);
            peer.awaitServing();
            create(peer, "kept", 5);
            peer.stop();
            peer.copyData(copy);
            peer.run(ALONE);
            peer.awaitServing();
            ChangePosition seen = seen(peer, history);

            peer.stop();
            peer.setBackTo(copy);
            peer.run(ALONE);
            peer.awaitServing();
            create(peer, "new", writesSince);

            assertThat(isTold(peer, seen)).as("a reset, or an error").isTrue();
        }
    }

    /** Returns the position of a watch that has seen changes which will be lost. */
    private static ChangePosition seen(Machine peer, boolean history) {
        AtomicReference<@Nullable ChangePosition> seen = new AtomicReference<>();
        FluxkeeperClient client = peer.peer().connect();
        client.watch(WatchSpec.subtree("/"))
                .filter(event -> event.toString().contains(LAST))
                .subscribe(event -> seen.set(event.position()));
        create(peer, "lost", LOST);
        Awaitility.await("the watch sees the last change").until(() -> {
            client.raw().create(LAST + System.nanoTime(), null).block(SOON); // the watch may begin late
            return seen.get() != null;
        });
        client.close().block(SOON);
        ChangePosition position = seen.get();
        assertThat(position).isNotNull();
        return history ? position : ChangePosition.after(position.zxid());
    }

    /** Resumes the watch from the position, until it is told of the rollback or sees a new write. */
    private static boolean isTold(Machine peer, ChangePosition from) {
        List<TreeEvent> events = new CopyOnWriteArrayList<>();
        AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        FluxkeeperClient client = peer.peer().connect();
        client.watch(WatchSpec.subtree("/").from(from)).subscribe(events::add, failure::set);
        Awaitility.await("it goes on, or is told why not").until(() -> {
            client.raw().create(LAST + System.nanoTime(), null).block(SOON);
            return failure.get() != null
                    || events.stream().anyMatch(event -> event.toString().contains(LAST));
        });
        client.close().block(SOON);
        System.out.printf("from %s: %s, %s%n", from, events.isEmpty() ? "nothing" : events.get(0), failure.get());
        return failure.get() instanceof FluxkeeperException
                || !events.isEmpty() && events.get(0) instanceof TreeEvent.Reset;
    }

    private static void create(Machine peer, String name, int count) {
        FluxkeeperClient client = peer.peer().connect();
        for (int i = 0; i < count; i++) {
            client.raw().create("/" + name + "-" + i, null).block(SOON);
        }
        client.close().block(SOON);
    }
}
