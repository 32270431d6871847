package io.fluxkeeper.core.replica.context;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.replica.ReplicaHarness;
import io.fluxkeeper.core.replica.contract.ReplicaEffect.QuotaReached;
import io.fluxkeeper.core.state.StateHarness;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.QuotaLimits;
import io.fluxkeeper.core.znode.QuotaPaths;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The leader logs a message when a quota is reached, but not for every write. */
class QuotaMonitorTest {
    private static final int REPEAT_TICKS = QuotaMonitor.REPEAT_MILLIS / ReplicaHarness.TICK_MILLIS;
    private static final int LOOK_TICKS = 1_000 / ReplicaHarness.TICK_MILLIS;

    private final ReplicaHarness peer = new ReplicaHarness();

    private void start(QuotaLimits limits) {
        write(StateHarness.create("/app"));
        write(StateHarness.create(QuotaPaths.TOP + "/app"));
        write(new Operation.Create(QuotaPaths.limits("/app"), limits.toBytes(), CreateMode.PERSISTENT, null));
    }

    private void write(Operation operation) {
        apply(new Transaction.Write(null, 0, false, List.of(operation), List.of(Identity.ANYONE)));
    }

    private void apply(Transaction.Body body) {
        peer.deliver(StateHarness.transaction(0, body));
    }

    private List<QuotaReached> logged() {
        return peer.asked(QuotaReached.class);
    }

    @Test
    void exceededSoftLimitIsLoggedPeriodically() {
        peer.leads();
        start(new QuotaLimits(2L, null, null, null));
        write(StateHarness.create("/app/a"));
        peer.ticks(LOOK_TICKS + 1);
        assertThat(logged()).isEmpty();
        for (int i = 0; i < 5; i++) {
            write(StateHarness.create("/app/b" + i));
            peer.ticks(LOOK_TICKS + 1);
        }
        QuotaReached first = new QuotaReached("/app", "is exceeded: 3 of 2 znodes, 3 bytes");
        assertThat(logged()).containsExactly(first);
        peer.ticks(REPEAT_TICKS);
        assertThat(logged()).containsExactly(first, new QuotaReached("/app", "is exceeded: 7 of 2 znodes, 7 bytes"));
    }

    @Test
    void repeatedHardLimitRejectionsAreLoggedOnce() {
        peer.leads();
        start(new QuotaLimits(null, null, 1L, 100L));
        for (int i = 0; i < 5; i++) {
            write(StateHarness.create("/app/a"));
        }
        assertThat(logged()).containsExactly(new QuotaReached("/app", "refuses writes: 1 of 1 znodes, 1 of 100 bytes"));
    }

    @Test
    void onlyTheNestedQuotaThatRejectsIsLogged() {
        peer.leads();
        start(new QuotaLimits(null, null, 2L, null));
        write(StateHarness.create("/app/a"));
        write(StateHarness.create(QuotaPaths.TOP + "/app/a"));
        write(new Operation.Create(
                QuotaPaths.limits("/app/a"), QuotaLimits.NONE.toBytes(), CreateMode.PERSISTENT, null));
        write(StateHarness.create("/app/a/b"));

        assertThat(logged()).containsExactly(new QuotaReached("/app", "refuses writes: 2 of 2 znodes, 2 bytes"));
    }

    @Test
    void onlyTheLeaderLogsQuotaViolations() {
        peer.follows();
        start(new QuotaLimits(1L, null, 2L, null));
        write(StateHarness.create("/app/a"));
        write(StateHarness.create("/app/b"));
        peer.ticks(LOOK_TICKS + 1);
        assertThat(logged()).isEmpty();
        peer.leads().ticks(LOOK_TICKS + 1);
        assertThat(logged()).hasSize(1);
    }
}
