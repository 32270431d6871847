package io.fluxkeeper.client.cli;

import java.time.Duration;
import java.util.function.Supplier;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Waits for a long call, and says on standard error every few seconds how far it has come. */
final class ProgressReport {
    private static final Duration INTERVAL = Duration.ofSeconds(3);

    private ProgressReport() {}

    static <T> T await(BlockingClient service, Console console, Mono<T> call, Supplier<String> progress)
            throws InterruptedException {
        Disposable reports = Flux.interval(INTERVAL, Schedulers.boundedElastic())
                .subscribe(tick -> console.printError(progress.get()));
        try {
            return service.awaitEnd(call);
        } finally {
            reports.dispose();
        }
    }
}
