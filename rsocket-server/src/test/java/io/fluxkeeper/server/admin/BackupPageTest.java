package io.fluxkeeper.server.admin;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.server.front.ClientLimits;
import io.fluxkeeper.server.front.FrontPort;
import io.fluxkeeper.server.front.FrontServices;
import io.fluxkeeper.server.front.Operators;
import io.fluxkeeper.server.loop.MailboxBounds;
import io.fluxkeeper.server.loop.ReplicaMailbox;
import io.fluxkeeper.server.loop.StoreTasks;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;

class BackupPageTest {
    @Test
    void backupThatHasEndedBlocksNoOtherWhileTheStoreThreadIsBusy() {
        FrontServices front = FrontServices.of(
                new ReplicaMailbox(MailboxBounds.DEFAULT, () -> {}),
                new FrontPort(),
                ClientLimits.DEFAULT,
                Operators.NONE);
        StoreTasks stuck = new StoreTasks() {
            @Override
            public void execute(StoreTask task) {}

            @Override
            public void install(String fileName, boolean keepOld) {}
        };
        BackupPage page = new BackupPage(new AdminQuery(front, Schedulers.immediate()), stuck, () -> 1, since -> {});
        AdminRequest request = new AdminRequest("/backup", null, null);
        Disposable first = page.answer(request).subscribe();
        assertThat(page.answer(request).toFuture()).as("a refusal").isDone();

        first.dispose();

        assertThat(page.answer(request).toFuture())
                .as("a backup that waits for its peer")
                .isNotDone();
    }

    @Test
    void slowBackupTimesOutAndStopsReading() {
        AtomicBoolean cancelled = new AtomicBoolean();
        Flux<byte[]> slow = Flux.<byte[]>never().doOnCancel(() -> cancelled.set(true));

        assertThatThrownBy(() -> BackupPage.within(Duration.ofMillis(1), slow).blockLast(SOON))
                .hasMessageContaining("was not downloaded within");
        await().untilTrue(cancelled);
    }
}
