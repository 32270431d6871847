package io.fluxkeeper.server.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PauseMonitorTest {

    private final RecordingMailbox mailbox = new RecordingMailbox();
    private long nanos;
    private final PauseMonitor monitor = new PauseMonitor(mailbox, () -> nanos);

    private int wakeUps;

    /** @param wakeUpAt maps the requested wake-up time to the actual one, in milliseconds */
    private void run(int seconds, LongUnaryOperator wakeUpAt) {
        for (long end = nanos + TimeUnit.SECONDS.toNanos(seconds); nanos < end; wakeUps++) {
            long wanted = TimeUnit.NANOSECONDS.toMillis(nanos + monitor.runOnce());
            nanos = TimeUnit.MILLISECONDS.toNanos(wakeUpAt.applyAsLong(wanted));
        }
    }

    private List<Integer> reports() {
        return mailbox.inputs().stream()
                .map(input -> ((Input.ProcessPaused) ((ReplicaInput.Consensus) input).input()).percent())
                .toList();
    }

    @Test
    void schedulingDelaysOfABusyMachineAreNoPauses() {
        run(10, wanted -> wanted + 15);

        assertThat(reports()).isEmpty();
        assertThat(wakeUps).isLessThan(40);
    }

    @ParameterizedTest
    @ValueSource(ints = {50, 100, 1_000})
    void periodicPausesAndTheirEndAreReported(int periodMillis) {
        run(6, wanted -> (wanted + periodMillis - 1) / periodMillis * periodMillis);
        assertThat(reports()).hasSizeGreaterThanOrEqualTo(5);
        assertThat(reports().subList(1, reports().size())).allMatch(percent -> percent >= 80);

        run(4, wanted -> wanted);
        assertThat(reports()).endsWith(0).containsOnlyOnce(0);
    }
}
