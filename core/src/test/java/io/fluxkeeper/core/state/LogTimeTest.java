package io.fluxkeeper.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.rules.Rule;
import io.fluxkeeper.core.znode.Identity;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A znode's timestamps when the leaders' clocks differ. */
class LogTimeTest {
    private static final long NOW = 1_800_000_000_000L;
    private static final long TEN_YEARS = 3_652L * 86_400_000;

    private final StateHarness harness = new StateHarness();

    private long timeOfWriteAt(long clock) {
        String path = "/at-" + harness.zxid.counter();
        Operation create = StateHarness.create(path);
        apply(clock, new Transaction.Write(null, 0, false, List.of(create), List.of(Identity.ANYONE)));
        return Objects.requireNonNull(harness.stat(path)).ctime();
    }

    private void apply(long clock, Transaction.Body body) {
        harness.applyBytes(TransactionCodec.encode(StateHarness.transaction(clock, body)));
    }

    private void raise(int version) {
        apply(NOW, new Transaction.ChangeSettings(new TreeMap<>(Map.of(SemanticsVersion.SETTING, (long) version))));
    }

    @Test
    void logTimeHoldsStillIfTheClockIsSlightlyBehind() {
        raise(Rule.TIME_FOLLOWS_CLOCK.since());
        assertThat(timeOfWriteAt(NOW)).isEqualTo(NOW);
        assertThat(timeOfWriteAt(NOW - LogTime.BEHIND_MILLIS_MAX)).isEqualTo(NOW);
        assertThat(timeOfWriteAt(NOW + 5)).isEqualTo(NOW + 5);
    }

    @Test
    void logTimeRecoversAfterAClockThatWasFarAhead() {
        raise(Rule.TIME_FOLLOWS_CLOCK.since());
        assertThat(timeOfWriteAt(NOW + TEN_YEARS)).isEqualTo(NOW + TEN_YEARS);
        assertThat(timeOfWriteAt(NOW)).isEqualTo(NOW);
    }

    @Test
    void logTimeNeverGoesBackUnderOlderSemanticsVersions() {
        raise(Rule.CONTAINERS.since());
        timeOfWriteAt(NOW + TEN_YEARS);
        assertThat(timeOfWriteAt(NOW)).isEqualTo(NOW + TEN_YEARS);
    }
}
