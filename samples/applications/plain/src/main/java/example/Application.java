package example;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperConnection;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.WatchSpec;
import io.fluxkeeper.client.Znode;
import io.fluxkeeper.client.ZnodeHandle;
import java.time.Duration;
import reactor.core.publisher.Flux;

/** Writes a znode every tenth of a second, and prints each version as a watcher sees it. */
public final class Application {
    private static final int UPDATES = 50;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private Application() {}

    /** @param args the peers, each as HOST:PORT */
    public static void main(String[] args) {
        try (FluxkeeperConnection connection =
                FluxkeeperClient.builder().addresses(args).open()) {
            run(connection.client());
        }
        System.out.println("done");
    }

    private static void run(FluxkeeperClient client) {
        ZnodeHandle greeting = client.at("/greeting");
        Znode created = greeting.create("hello").block(TIMEOUT);
        System.out.println("read " + greeting.text().block(TIMEOUT));

        Flux.interval(Duration.ofMillis(100))
                .take(UPDATES)
                .onBackpressureBuffer(UPDATES)
                .concatMap(i -> greeting.set("hello " + (i + 1)))
                .subscribe(set -> {}, Throwable::printStackTrace);

        client.watch(WatchSpec.znode("/greeting").after(created.stat().czxid()).includingData())
                .ofType(TreeEvent.Changed.class)
                .take(UPDATES)
                .doOnNext(change -> System.out.println("saw " + change.text()))
                .blockLast(TIMEOUT);
    }
}
