package io.fluxkeeper.server.recipe;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.partition.Worker;
import io.fluxkeeper.client.recipe.queue.SharedQueue;
import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.core.process.Launcher;
import io.fluxkeeper.server.SinglePeerEnsemble;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** With {@code closeOnExit()}, the JVM ends only after the jobs' grace period and the close of the session. */
@Tag("slow")
class GraceAtExitIT {
    private static final SharedQueue<String> QUEUE = SharedQueue.of("/queue", String.class);
    private static final DistributedLock LOCK = DistributedLock.of("/lock");

    /** Longer than any other wait at exit. */
    private static final Duration JOB = Duration.ofSeconds(6);

    @AutoClose
    private static final SinglePeerEnsemble SCENE = new SinglePeerEnsemble();

    /** Exits while it holds a lock and runs a job. */
    public static final class Application {
        private Application() {}

        public static void main(String[] args) {
            FluxkeeperClient client = FluxkeeperClient.builder()
                    .addresses(args[0])
                    .sessionTimeout(Duration.ofMinutes(1))
                    .closeOnExit()
                    .connect()
                    .block();
            CompletableFuture<Void> held = new CompletableFuture<>();
            LOCK.using(client, _ -> Mono.never().doFirst(() -> held.complete(null)))
                    .onErrorComplete()
                    .subscribe();
            held.join();
            CompletableFuture<Void> begun = new CompletableFuture<>();
            QUEUE.process(
                            client,
                            Worker.named("a").grace(SOON),
                            taken -> Mono.delay(JOB).doFirst(() -> begun.complete(null)))
                    .onErrorComplete()
                    .subscribe();
            begun.join();
            System.exit(0);
        }
    }

    @Test
    void aLongJobIsCommittedAndTheLockIsFree() {
        FluxkeeperClient client = SCENE.lastingClient(Duration.ofSeconds(20));
        QUEUE.put(client, "job").block();

        ChildProcess.Result result = Launcher.java()
                .main(Application.class, SCENE.server().clientAddress())
                .run(SOON);

        assertThat(result.code()).as(result.output()).isZero();
        assertThat(QUEUE.size(client).block()).isZero();
        assertThat(LOCK.line(client).blockFirst()).isEmpty();
    }
}
