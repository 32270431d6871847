package io.fluxkeeper.core.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.WatchScope;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SendBudgetTest {
    private static final int WATCHERS = 100;
    private static final long READER = WATCHERS + 1;
    private static final String LARGE = "x".repeat(1_000_000);

    private final WatchFixture scene = new WatchFixture(WatchFixture.bounds(1_000, 1_000, 0), 10_000, 1 << 28);

    @BeforeEach
    void create() {
        scene.creates("/large", "/small");
    }

    private void watch(long connection, long id, String path) {
        ClientRequest.Watch request = new ClientRequest.Watch(
                ZnodePath.of(path), WatchScope.ZNODE, null, null, null, null, true, true, null, null);
        scene.watches.subscribe(connection, id, request, List.of(Identity.ANYONE), true);
        scene.demand(id, Long.MAX_VALUE);
        read(connection);
    }

    private void read(long connection) {
        Long bytes = scene.unsent.remove(connection);
        if (bytes != null) {
            scene.watches.itemsSent(connection, bytes);
            scene.catchUp();
        }
    }

    private void set(String path, String data) {
        scene.sets(path, data);
        scene.catchUp();
    }

    private long unsent() {
        return scene.unsent.values().stream().mapToLong(Long::longValue).sum();
    }

    private void closeStalledConnections() {
        scene.ticks(WatchFixture.UNSENT_STALL_TICKS);
        for (long connection : scene.closed) {
            scene.unsent.remove(connection);
            scene.watches.connectionClosed(connection);
        }
        scene.catchUp();
    }

    @Test
    void manyWatchesOfOneConnectionGetALargeValueAsFastAsItReads() {
        LongStream.rangeClosed(1, WATCHERS).forEach(id -> watch(1, id, "/large"));
        set("/large", LARGE);
        scene.ticks(10 * WatchFixture.UNSENT_STALL_TICKS);
        while (unsent() > 0) {
            assertThat(unsent()).isLessThan(SendBudget.CONNECTION_BYTES_MAX + 2L * LARGE.length());
            read(1);
        }
        LongStream.rangeClosed(1, WATCHERS)
                .forEach(id -> assertThat(scene.paths(id)).containsExactly("/large"));
        assertThat(scene.closed).isEmpty();
    }

    @Test
    void manyReadingConnectionsGetAllEventsWithinTheBudget() {
        LongStream.rangeClosed(1, WATCHERS).forEach(id -> watch(id, id, "/large"));
        set("/large", LARGE);
        set("/large", LARGE);
        while (unsent() > 0) {
            assertThat(unsent()).isLessThan(WatchFixture.UNSENT_BYTES_MAX);
            scene.ticks(WatchFixture.UNSENT_STALL_TICKS - 1);
            List.copyOf(scene.unsent.keySet()).forEach(this::read);
        }
        LongStream.rangeClosed(1, WATCHERS)
                .forEach(id -> assertThat(scene.paths(id)).hasSize(2));
        assertThat(scene.closed).isEmpty();
    }

    @Test
    void connectionsThatDoNotReadCannotStarveOneThatDoes() {
        LongStream.rangeClosed(1, READER).forEach(id -> watch(id, id, "/large"));
        set("/large", LARGE);
        assertThat(scene.paths(READER)).isEmpty();

        watch(READER + 1, READER + 1, "/small");
        set("/small", "at once");
        assertThat(scene.paths(READER + 1)).containsExactly("/small");

        for (int round = 0; round < WATCHERS && scene.paths(READER).isEmpty(); round++) {
            assertThat(unsent()).isLessThan(WatchFixture.UNSENT_BYTES_MAX);
            closeStalledConnections();
        }
        assertThat(scene.paths(READER)).containsExactly("/large");
        assertThat(scene.closed).doesNotContain(READER, READER + 1);
    }

    @Test
    void aConnectionThatHasReadALargeValueGoesAheadOfTheOthers() {
        watch(READER, READER, "/small");
        set("/small", LARGE);
        read(READER);
        LongStream.rangeClosed(1, WATCHERS).forEach(id -> watch(id, id, "/large"));
        set("/large", LARGE);
        set("/small", LARGE);
        closeStalledConnections();
        assertThat(scene.paths(READER)).hasSize(2);
    }

    @Test
    void aSlowReaderOfOneLargeValueIsNotClosed() {
        LongStream.rangeClosed(1, WATCHERS).forEach(id -> watch(id, id, "/large"));
        set("/large", LARGE);
        scene.ticks(WatchFixture.UNSENT_STALL_TICKS - 1);
        scene.watches.itemsSent(1, 0);
        scene.ticks(1);
        assertThat(scene.closed).contains(2L).doesNotContain(1L);
    }
}
