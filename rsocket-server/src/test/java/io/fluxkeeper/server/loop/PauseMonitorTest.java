package io.fluxkeeper.server.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PauseMonitorTest {

    private final RecordingMailbox mailbox = new RecordingMailbox();
    private long nanos;
    private final PauseMonitor monitor = new PauseMonitor(mailbox, () -> nanos);

    private void wakeEvery(int millis, int seconds) {
        for (int i = 0; i < seconds * 1_000 / millis; i++) {
            nanos += TimeUnit.MILLISECONDS.toNanos(millis);
            monitor.turn();
        }
    }

    private List<Integer> reports() {
        return mailbox.inputs().stream()
                .map(input -> ((Input.ProcessPaused) ((ReplicaInput.Consensus) input).input()).percent())
                .toList();
    }

    @Test
    void schedulingDelaysOfABusyMachineAreNoPauses() {
        wakeEvery(35, 10);

        assertThat(reports()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {50, 100, 1_000})
    void pulsesOfAnyPeriodAreReportedAndSoIsTheirEnd(int periodMillis) {
        wakeEvery(periodMillis, 3);
        assertThat(reports()).hasSize(3).allMatch(percent -> percent >= 80);

        wakeEvery(20, 3);
        assertThat(reports()).hasSize(4).endsWith(0);
    }
}
