package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.RetryableException;
import io.fluxkeeper.client.SessionExpiredException;
import io.fluxkeeper.client.SessionState;
import io.fluxkeeper.client.inspect.Text;
import io.fluxkeeper.core.TerminalOutput;
import io.fluxkeeper.core.Zxid;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ParentCommand;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Base class of the commands that send requests to the service and print the responses. */
abstract class ServiceCommand implements Callable<Integer> {
    private static final String CONNECTED = "connected again";
    private static final Duration OUTAGE_POLL_INTERVAL = Duration.ofMillis(500);

    @ParentCommand
    private @Nullable CommandEnvironment environment;

    private final Disposable.Swap outageReports = Disposables.swap();

    /** The zxid of the stale state that the command has read, or null. Written on the client's event loop. */
    private volatile @Nullable Zxid staleAt;

    /** Runs the command and returns its exit code. Exceptions propagate to {@link Failures}, which reports them. */
    @Override
    public final Integer call() throws InterruptedException {
        BlockingClient service = environment().service();
        service.begin();
        staleAt = null;
        int code;
        try {
            code = run(service);
        } catch (SessionExpiredException expired) {
            service.forgetClient();
            throw expired;
        } catch (RetryableException unanswered) {
            if (!service.hasWritten()) {
                throw unanswered;
            }
            code = Failures.reportAfterWrite(unanswered, environment().console());
        } finally {
            outageReports.dispose();
            if (staleAt != null) {
                environment().console().printError("stale: read from a peer without a quorum, at zxid " + staleAt);
            }
        }
        environment().console().out().flush();
        return code;
    }

    abstract int run(BlockingClient service) throws InterruptedException;

    final CommandEnvironment environment() {
        if (environment == null) {
            throw new IllegalStateException("a subcommand must have a parent command");
        }
        return environment;
    }

    final void markStale(Zxid zxid) {
        staleAt = zxid;
    }

    private String text(JsonLine json) {
        return (staleAt == null ? json : json.put("stale", true)).toString();
    }

    /** Prints one line of text, or of JSON if {@code --json} was given. */
    final void print(Supplier<String> text, Supplier<JsonLine> json) {
        printLines(() -> List.of(text.get()), json);
    }

    final void printLines(Supplier<List<String>> lines, Supplier<JsonLine> json) {
        TerminalOutput out = environment().console().out();
        if (environment().json()) {
            out.printlnVerbatim(text(json.get()));
        } else {
            lines.get().forEach(out::println);
        }
    }

    /**
     * Prints a znode's data without escaping, so that scripts get the stored text. If the data contains terminal escape
     * sequences, prints it as base64 instead.
     */
    final void printData(byte @Nullable [] data, Supplier<JsonLine> json) {
        environment().console().out().printlnVerbatim(environment().json() ? text(json.get()) : Text.shown(data));
    }

    /**
     * Flushes the output, and returns whether writing has failed. That happens when the output is piped to a program
     * that has exited, such as {@code head}.
     */
    final boolean isOutputClosed() {
        return environment().console().out().checkError();
    }

    /** Until the command ends, tells the user why the client is disconnected, and when it is connected again. */
    final void reportOutages(FluxkeeperClient client) {
        Console console = environment().console();
        Flux<String> outage = Flux.interval(console.noticeDelay(), OUTAGE_POLL_INTERVAL)
                .onBackpressureDrop()
                .map(poll -> client.connectionRefusal().orElse("no peer can be reached") + "; still trying");
        outageReports.update(client.sessionStates()
                .filter(state -> !state.isLast())
                .map(SessionState.Suspended.class::isInstance)
                .distinctUntilChanged()
                .switchMap(down -> down ? outage : Mono.just(CONNECTED))
                .distinctUntilChanged()
                .skipWhile(CONNECTED::equals)
                .publishOn(Schedulers.boundedElastic())
                .subscribe(console::printError));
    }
}
