package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.client.WatchSpec;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.core.process.Launcher;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.Disposable;

/**
 * Processes contend continuously for every kind of lock and write under it, even after losing it. Each round suspends a
 * lock holder with SIGSTOP for twice its session timeout. Every other round also kills the leader. Use
 * {@code -Dlocks.rounds=100} for a long run.
 */
@Tag("long")
class LockRoundsIT {
    private static final Duration SESSION = Duration.ofSeconds(1);
    private static final List<String> LOCKS = List.of("mutex", "shared", "permits", "office");

    private final LockHistory history = new LockHistory();
    private final List<ChildProcess> workers = new ArrayList<>();

    @Test
    void noWriteOfAStaleHolderIsAppliedAndNoLockIsHeldByTwo(@TempDir Path directory) throws Exception {
        try (ProcessEnsemble ensemble = new ProcessEnsemble(directory)) {
            ensemble.awaitServing();
            suspendHolders(ensemble, Integer.getInteger("locks.rounds", 1), directory);
        }
    }

    /** @param logs the directory for the workers' output */
    void suspendHolders(ProcessEnsemble ensemble, int rounds, Path logs) throws InterruptedException {
        try {
            FluxkeeperClient client = FluxkeeperClient.builder()
                    .singleSession()
                    .addresses(ensemble.addresses())
                    .requestTimeout(SOON)
                    .connect()
                    .block(SOON);
            Disposable judging = client.watch(
                            WatchSpec.subtree("/recipes").includingData().after(prepare(client)))
                    .subscribe(history::take, failure -> history.violations.add("the watch failed: " + failure));
            for (int i = 0; i < (rounds == 1 ? 2 : 3); i++) {
                workers.add(start("worker-" + i, ensemble, logs));
            }
            for (int round = 0; round < rounds && history.violations.isEmpty(); round++) {
                pauseHolder(LOCKS.get(round % LOCKS.size()), round % 2 == 0 ? ensemble : null);
            }
            for (ChildProcess worker : workers) {
                worker.closeInput();
                worker.awaitExit(SOON);
            }
            check(client, rounds);
            judging.dispose();
            client.close().block(SOON);
        } finally {
            workers.forEach(ChildProcess::close);
        }
    }

    private static Zxid prepare(FluxkeeperClient client) {
        Zxid last = Zxid.ZERO;
        for (String path :
                List.of("", "/locks", "/work", "/work/mutex", "/work/shared", "/work/permits", "/work/office")) {
            last = client.raw().create("/recipes" + path, null).block(SOON).zxid();
        }
        return last;
    }

    private static ChildProcess start(String name, ProcessEnsemble ensemble, Path logs) {
        return Launcher.java("-Xmx128m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC")
                .main(LockWorker.class, name, SESSION.toMillis(), String.join(",", ensemble.addresses()))
                .outputTo(logs.resolve(name + ".log"))
                .start();
    }

    /** @param ensemble the ensemble whose leader is killed during the pause, or null to kill none */
    private void pauseHolder(String lock, ProcessEnsemble ensemble) throws InterruptedException {
        int before = history.writes.get();
        await("somebody holds " + lock + said()).until(() -> holder(lock) >= 0 && history.writes.get() > before);
        ChildProcess holder = workers.get(Math.max(0, holder(lock)));
        holder.signal("STOP");
        long stopped = System.nanoTime();
        if (ensemble != null) {
            ServerProcess leader = ensemble.awaitLeader();
            leader.kill();
            leader.start();
            ensemble.awaitServing(leader);
        }
        long left = 2 * SESSION.toNanos() - (System.nanoTime() - stopped);
        TimeUnit.NANOSECONDS.sleep(Math.max(0, left));
        holder.signal("CONT");
    }

    private int holder(String lock) {
        String data = history.holderOf(lock);
        int at = data.indexOf("worker-");
        return at < 0 ? -1 : data.charAt(at + "worker-".length()) - '0';
    }

    private void check(FluxkeeperClient client, int rounds) {
        for (String lock : LOCKS) {
            String path = LockWorker.LOCKS + lock;
            await("nothing is left at " + path)
                    .untilAsserted(() -> assertThat(client.at(path)
                                    .freshness(Freshness.linearizable())
                                    .childNames()
                                    .collectList()
                                    .block(SOON))
                            .isEmpty());
        }
        long refused = said().lines().filter(LockWorker.REFUSED::equals).count();
        System.out.printf(
                "lock rounds: consensus=%s rounds=%d holders=%d writes applied=%d, of stale holders=%d, refused=%d;"
                        + " znodes left=0%n",
                ProcessEnsemble.CONSENSUS,
                rounds,
                history.holders.size(),
                history.writes.get(),
                history.violations.size(),
                refused);
        assertThat(history.violations).isEmpty();
        assertThat(refused).as("writes that had to be refused").isPositive();
    }

    private String said() {
        StringBuilder said = new StringBuilder("\n");
        workers.forEach(worker -> said.append(worker.output()));
        return said.toString();
    }
}
