package io.fluxkeeper.client.recipe.work;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.MultiBuilder;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.OutcomeUnknownException;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.RetryableException;
import io.fluxkeeper.client.call.Retries;
import io.fluxkeeper.client.recipe.lock.Fence;
import io.fluxkeeper.client.recipe.support.OwnZnodes;
import io.fluxkeeper.client.recipe.support.QuotaWait;
import io.fluxkeeper.client.recipe.support.WorkScope;
import io.fluxkeeper.client.support.WorkThreads;
import io.fluxkeeper.core.layout.ElementName;
import io.fluxkeeper.core.protocol.ClaimId;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.RecipeItem;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.RecipeOperation.Disposition;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.util.context.Context;

/** A queue element that this client has claimed. The claim ends only after the work on it has stopped. Thread-safe. */
public final class Claim {
    /** The claim is gone or in doubt, so the element is left to its next consumer without counting a failure. */
    static final class Lost extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Lost() {
            super("the claim is lost", null, true, false);
        }
    }

    private final ClaimSource source;
    private final RecipeItem.Claimed element;
    private final ZnodePath path;
    private final Sinks.Empty<Void> revoked = Sinks.empty();
    private final Sinks.Empty<Void> ended = Sinks.empty();

    /** What belongs to one run of the work. */
    private record Attempt(WorkScope scope, CommitWrites commitWrites, Fence fence) {}

    // Written under this object's monitor.
    private volatile Attempt attempt;
    private boolean released;

    /** Null for a first delivery, whose start is not counted. */
    private final @Nullable WorkThreads threads;

    private volatile boolean finished;
    private volatile int bytesRead;
    private volatile @Nullable Operation result;
    private volatile Mono<Void> beforeEnd = Mono.empty();

    Claim(ClaimSource source, RecipeItem.Claimed element) {
        this.source = source;
        this.element = element;
        this.path = source.spec.queue().ready().child(element.element());
        this.threads = isRedelivered() ? new WorkThreads() : null;
        this.attempt = newAttempt();
    }

    private Attempt newAttempt() {
        String description = "the element " + path;
        CommitWrites writes = new CommitWrites(path);
        Operation held = new RecipeOperation.Held(source.spec.queue().claims().child(name()), element.token());
        return new Attempt(
                new WorkScope(description, source.lease),
                writes,
                Fence.ofClaim(source.session, description, element.token(), List.of(held), writes::set));
    }

    /** Lets work that has failed run again, without the commit writes that it has added. */
    Mono<Void> renew() {
        return settled().then(Mono.fromRunnable(this::replaceAttempt));
    }

    private synchronized void replaceAttempt() {
        if (!released) { // a release waits only for the scope that it has seen
            attempt = newAttempt();
        }
    }

    private Mono<Void> settled() {
        Mono<Void> stopped = attempt.scope().stopped();
        return isRedelivered() ? stopped.and(Mono.defer(() -> beforeEnd)) : stopped;
    }

    public String name() {
        return element.element();
    }

    public ZnodePath path() {
        return path;
    }

    /** Identifies the job across its retries, each of which renames the element. */
    String job() {
        return failures() == 0 ? path.value() : source.spec.queue().ready() + "/" + ElementName.original(name());
    }

    public int failures() {
        return element.failures();
    }

    int starts() {
        return element.starts();
    }

    boolean isRedelivered() {
        return starts() > 1;
    }

    /** Whether the work on a redelivered element has called {@link System#exit}. */
    boolean isExiting() {
        return threads != null && threads.isExiting();
    }

    ClaimId id() {
        return new ClaimId(name(), element.token());
    }

    public Fence fence() {
        return attempt.fence();
    }

    /** The size of the element's data, as far as it is in memory. */
    int bytes() {
        return element.data() != null ? element.data().length : bytesRead;
    }

    /** The element's data. It is read separately only if the service could not include it. */
    public Mono<Optional<byte[]>> data() {
        return element.data() != null
                ? Mono.just(Optional.of(element.data()))
                : source.session
                        .raw()
                        .get(path().value())
                        .doOnNext(read -> bytesRead = read.stat().dataLength())
                        .map(read -> Optional.ofNullable(read.data()))
                        .onErrorMap(NoNodeException.class, deleted -> new Lost());
    }

    /** Returns false if the consumer has stopped, and has given this claim back. */
    boolean begin() {
        return source.begin(this);
    }

    /** Sets the write that records a task's result. */
    public void record(Operation write) {
        result = write;
    }

    FluxkeeperClient session() {
        return source.session;
    }

    /** Sets a step that runs once before the claim of a redelivered element ends. It does not wait for cancelled work, which may never stop. It must not fail. */
    void beforeEnd(Mono<Void> step) {
        Mono<Void> once = step.cache();
        beforeEnd = once;
        Mono.firstWithSignal(ended(), lost()).onErrorComplete().then(once).subscribe();
    }

    /** Completes when the element has been finished or given back, or the session is over. */
    Mono<Void> ended() {
        return ended.asMono();
    }

    /** Like {@link #ended}, but does not wait for a service that is out of reach. */
    Mono<Void> endedOrExpired() {
        return Mono.firstWithSignal(ended(), Mono.defer(source.lease::awaitExpiry));
    }

    /** Fails with {@link Lost} when the work must stop. */
    <T> Mono<T> lost() {
        return Mono.firstWithSignal(revoked.asMono(), source.lease.awaitExpiry())
                .then(Mono.error(Lost::new));
    }

    /** Cancels the work. */
    void revoke() {
        revoked.tryEmitEmpty();
    }

    /** Runs the work until it ends, exceeds the time limit, calls {@code onCommit} twice, or another consumer could get the element. */
    public <T> Flux<T> run(Supplier<? extends Publisher<? extends T>> work, @Nullable Duration timeLimit) {
        Mono<Void> stop =
                RetryRules.within(timeLimit, attempt.commitWrites().misused().or(lost()));
        Flux<T> scoped = attempt.scope().run(work, stop);
        Flux<T> leased = Flux.defer(() -> source.lease.left().isZero()
                ? source.lease.requireValid().onErrorMap(expired -> new Lost()).thenMany(scoped)
                : scoped);
        return threads == null ? leased : leased.contextWrite(Context.of(WorkThreads.class, threads));
    }

    /** Removes the element and the claim, and applies the commit writes, in one transaction. */
    public Mono<Void> done() {
        return Mono.defer(() -> finish(Disposition.DONE, 0, 0, null));
    }

    Mono<Void> retry(long delayMillis, Duration avoid) {
        return finish(Disposition.RETRY, delayMillis, avoid.toMillis(), null);
    }

    Mono<Void> setAside(String reason) {
        String shortened = reason.substring(0, Math.min(reason.length(), RecipeOperation.Finish.REASON_CHARACTERS_MAX));
        // Encoding replaces half of a surrogate pair, which a request must not contain.
        return finish(Disposition.FAIL, 0, 0, new String(shortened.getBytes(UTF_8), UTF_8));
    }

    /** Gives the element back once the work has stopped, unless the claim has ended. */
    void release() {
        synchronized (this) {
            released = true;
        }
        if (finished) {
            end();
        } else {
            OwnZnodes.inBackground(finish(Disposition.RELEASE, 0, 0, null)
                    .onErrorComplete(Lost.class)
                    .doFinally(signal -> end()));
        }
    }

    /** Marks the claim as ended without a write. */
    void end() {
        source.ended(this);
        ended.tryEmitEmpty();
    }

    private Mono<Void> finish(Disposition outcome, long delayMillis, long avoidMillis, @Nullable String reason) {
        RecipeOperation.Finish finish = new RecipeOperation.Finish(
                source.spec.queue().path(), name(), element.token(), outcome, delayMillis, avoidMillis, reason);
        Mono<Void> once = Mono.defer(() -> commit(finish));
        return settled()
                .then(once)
                .onErrorResume(first -> recover(first, once, outcome))
                .doOnSuccess(applied -> finished = true);
    }

    /** Repeats the transaction that ends the claim, as long as its failure may pass. */
    private Mono<Void> recover(Throwable first, Mono<Void> once, Disposition outcome) {
        AtomicBoolean maybeApplied = new AtomicBoolean(first instanceof OutcomeUnknownException);
        // A commit that exceeds a quota is left to the consumer, which frees its slot first.
        Predicate<Throwable> mayPass =
                failure -> mayPass(failure) || outcome != Disposition.DONE && QuotaWait.isExceeded(failure);
        Mono<Void> repeated = mayPass.test(first)
                ? once.doOnError(OutcomeUnknownException.class, unknown -> maybeApplied.set(true))
                        .retryWhen(Retries.of("finishing the element " + path()).filter(mayPass))
                : Mono.error(first);
        return repeated.onErrorComplete(failure -> failure instanceof Lost
                        && maybeApplied.get()
                        && !source.lease.left().isZero())
                .onErrorMap(OwnZnodes::isSessionOver, over -> new Lost());
    }

    private Mono<Void> commit(RecipeOperation.Finish finish) {
        MultiBuilder multi = source.session.multi().addAll(List.of(finish));
        if (finish.outcome() == Disposition.DONE) {
            Operation last = result;
            attempt.commitWrites().addTo(multi).addAll(last == null ? List.of() : List.of(last));
        }
        return multi.run()
                .then()
                .onErrorMap(
                        NoNodeException.class,
                        missing ->
                                Objects.requireNonNullElse(missing.failedOperation(), 0) == 0 ? new Lost() : missing);
    }

    /** Whether repeating the transaction can succeed. Repeating is safe, because a claim ends only once. */
    private static boolean mayPass(Throwable failure) {
        return failure instanceof RetryableException
                || failure instanceof OutcomeUnknownException
                || failure instanceof RefusedException refused && refused.code() == ErrorCode.TREE_FULL;
    }
}
