package io.fluxkeeper.server.front;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class OutboxTest {
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final Outbox outbox = new Outbox(channel.eventLoop(), filled -> {});
    private final List<String> ran = new ArrayList<>();

    @Test
    void aFlushFollowsAllOutputOfItsBatch() {
        outbox.add(() -> outbox.flushLater(() -> ran.add("flush")));
        outbox.add(() -> ran.add("output"));
        outbox.submit();
        channel.runPendingTasks();

        assertThat(ran).containsExactly("output", "flush");
    }

    /** Relayed requests and failed logins are answered outside the replica's batches. */
    @Test
    void aFlushOutsideABatchDoesNotWaitForTheNextOne() {
        outbox.flushLater(() -> ran.add("first"));
        channel.runPendingTasks();
        outbox.flushLater(() -> outbox.flushLater(() -> ran.add("second")));
        channel.runPendingTasks();

        assertThat(ran).containsExactly("first", "second");
    }
}
