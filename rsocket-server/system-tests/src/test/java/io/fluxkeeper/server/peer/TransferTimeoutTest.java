package io.fluxkeeper.server.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.consensus.Input;
import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class TransferTimeoutTest {
    private final EmbeddedChannel clock = new EmbeddedChannel();

    @Test
    void onlyTimeWithoutProgressCounts() {
        clock.freezeTime();
        TestMailbox mailbox = new TestMailbox();
        List<String> reasons = new ArrayList<>();
        TransferTimeout timeout = new TransferTimeout(clock.eventLoop(), Duration.ofMinutes(10), mailbox, reasons::add);
        for (int i = 0; i < 5; i++) {
            timeout.progressed();
            passMinutes(9);
        }
        assertThat(reasons).isEmpty();
        assertThat(mailbox.of(Input.SnapshotProgress.class)).hasSize(5);

        passMinutes(2);
        assertThat(reasons).containsExactly("the snapshot transfer made no progress for PT10M");
    }

    private void passMinutes(int minutes) {
        for (int i = 0; i < minutes; i++) {
            clock.advanceTimeBy(1, TimeUnit.MINUTES);
            clock.runPendingTasks();
        }
    }
}
