package io.fluxkeeper.server.front;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.util.NetUtil;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FairExecutorTest {
    private static final int ROOM = 100;

    private final FairExecutor executor = new FairExecutor("test", ROOM * FairExecutor.TASK_OVERHEAD_BYTES);
    private final Semaphore busy = new Semaphore(0);
    private final List<String> ran = new CopyOnWriteArrayList<>();
    private final List<String> rejected = new CopyOnWriteArrayList<>();

    @BeforeEach
    void occupyTheThread() {
        executor.execute(NetUtil.LOCALHOST4, "", 0, busy::acquireUninterruptibly, () -> {});
        await().until(busy::hasQueuedThreads);
    }

    private void submit(String address, String user, int bytes, String label) {
        executor.execute(
                NetUtil.createInetAddressFromIpAddressString(address),
                user,
                bytes,
                () -> ran.add(label),
                () -> rejected.add(label));
    }

    private void runAll(int submitted) {
        busy.release();
        await().until(() -> ran.size() + rejected.size() == submitted);
    }

    /**
     * In the first two columns, # is replaced by the number of a password guess. The last column counts later guesses.
     */
    @ParameterizedTest
    @CsvSource({
        "10.0.0.1, anna, 0",
        "10.0.0.1, name#, 0",
        "10.0.0.1, bert, 200",
        "10.0.0.2, name#, 200",
        "2001:db8::#, anna, 200"
    })
    void loginIsNotQueuedBehindPasswordGuesses(String address, String user, int later) {
        for (int i = 0; i < 200 + later; i++) {
            submit(address.replace("#", "" + i), user.replace("#", "" + i), 0, "guess");
            if (i == 199) {
                submit("10.0.0.1", "anna", 0, "login");
            }
        }

        runAll(201 + later);

        assertThat(ran).hasSize(ROOM);
        assertThat(ran.subList(0, 2)).contains("login");
    }

    @Test
    void theBoundIsInBytes() {
        submit("10.0.0.1", "anna", 0, "small");
        submit("10.0.0.2", "anna", ROOM * FairExecutor.TASK_OVERHEAD_BYTES, "large");

        runAll(2);

        assertThat(rejected).containsExactly("large");
    }
}
