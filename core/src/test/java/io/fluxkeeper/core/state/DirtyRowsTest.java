package io.fluxkeeper.core.state;

import static io.fluxkeeper.core.state.StateHarness.create;
import static io.fluxkeeper.core.state.StateHarness.delete;
import static io.fluxkeeper.core.state.StateHarness.set;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.znode.CreateMode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Changed rows are flushed to the store periodically; rows created and deleted between flushes never reach it. */
class DirtyRowsTest {
    private final StateHarness harness = new StateHarness();

    @Test
    void repliesAcknowledgedBetweenFlushesAreNeverStored() {
        SessionId session = harness.open();
        harness.write(session, 1, 0, create("/a"));
        assertThat(harness.table(StateTable.REPLIES)).hasSize(1);
        harness.tellsEach = false;
        for (int cxid = 2; cxid <= 10; cxid++) {
            harness.write(session, cxid, cxid - 2, set("/a", "" + cxid, -1));
        }
        harness.tellStore();

        assertThat(harness.stored)
                .filteredOn(change -> change.table() == StateTable.REPLIES)
                .extracting(change -> change.value() == null)
                .as("the first went, 9 and 10 came, and those between were never there")
                .containsExactly(true, false, false);
        assertThat(harness.stored)
                .filteredOn(change -> change.table() == StateTable.CHANGES)
                .hasSize(1);
    }

    /** Random writes from sessions that open and close, with occasional flushes and reloads. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void storeMatchesTheStateHoweverRarelyRowsAreFlushed(long seed) throws IOException {
        SplittableRandom random = new SplittableRandom(seed);
        harness.tellsEach = false;
        List<Writer> writers = new ArrayList<>();
        for (int i = 0; i < 2_000; i++) {
            if (writers.size() < 4) {
                writers.add(new Writer(harness.open()));
            }
            Writer writer = writers.get(random.nextInt(writers.size()));
            if (random.nextInt(50) == 0) {
                writers.remove(writer);
                harness.apply(new Transaction.CloseSession(writer.stamp(random), writer.session.value()));
            } else {
                harness.apply(stamped(writer, operation(random), random));
            }
            if (random.nextInt(40) == 0) {
                harness.tellStore();
                assertThat(harness.reloaded().digest()).isEqualTo(harness.state.digest());
            }
        }
        assertThat(harness.table(StateTable.ENDED)).isNotEmpty();
    }

    private static Transaction.Write stamped(Writer writer, Operation operation, SplittableRandom random) {
        WriteStamp stamp = writer.stamp(random);
        return StateHarness.stamped(writer.session, writer.session.value(), stamp.cxid(), stamp.acked(), operation);
    }

    private static Operation operation(SplittableRandom random) {
        String path = "/" + random.nextInt(20);
        return switch (random.nextInt(4)) {
            case 0 -> create(path, random.nextBoolean() ? CreateMode.EPHEMERAL : CreateMode.PERSISTENT);
            case 1 -> delete(path, -1);
            default -> set(path, "x".repeat(random.nextInt(200)), -1);
        };
    }

    /** A session whose client acknowledges replies at a varying pace. */
    private static final class Writer {
        final SessionId session;
        private long cxid;
        private long acked;

        Writer(SessionId session) {
            this.session = session;
        }

        WriteStamp stamp(SplittableRandom random) {
            cxid++;
            acked = Math.max(acked, cxid - 1 - random.nextInt(10));
            return new WriteStamp(session, cxid, Math.max(0, acked));
        }
    }
}
