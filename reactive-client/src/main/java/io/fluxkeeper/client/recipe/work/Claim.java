package io.fluxkeeper.client.recipe.work;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fluxkeeper.client.MultiBuilder;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.OutcomeUnknownException;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.RetryableException;
import io.fluxkeeper.client.recipe.lock.Fence;
import io.fluxkeeper.client.recipe.support.OwnZnodes;
import io.fluxkeeper.client.recipe.support.RetryPolicy;
import io.fluxkeeper.client.recipe.support.WorkScope;
import io.fluxkeeper.core.protocol.ClaimId;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.RecipeItem;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.RecipeOperation.Disposition;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** A queue element that this client has claimed. The claim ends only after the work on it has stopped. Thread-safe. */
public final class Claim {
    /** The claim is gone or in doubt, so the element is left to its next consumer without counting a failure. */
    static final class Lost extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Lost() {
            super("the claim is lost", null, true, false);
        }
    }

    /** The operations that depend on how the claim was made. */
    interface Terms {
        /** The operations that succeed only while this claim is held. */
        List<Operation> checks();

        /** The operations that end the claim, and fail with {@code NO_NODE} if it is gone; empty if it is known to be gone. */
        Mono<List<Operation>> ending(RecipeOperation.Finish finish);
    }

    private final ClaimSource source;
    private final RecipeItem.Claimed element;
    private final Terms terms;
    private final WorkScope scope;
    private final Fence fence;
    private final Sinks.Empty<Void> revoked = Sinks.empty();

    /** The writes that commit with the element's removal. Guarded by this object's monitor, as is {@link #finishing}. */
    private final List<UnaryOperator<MultiBuilder>> commitWrites = new ArrayList<>();

    private boolean finishing;
    private volatile boolean finished;

    Claim(ClaimSource source, RecipeItem.Claimed element, Terms terms) {
        this.source = source;
        this.element = element;
        this.terms = terms;
        String description = "the element " + path();
        this.scope = new WorkScope(description, source.lease);
        this.fence = Fence.ofClaim(source.session, description, element.token(), terms.checks(), this::onCommit);
    }

    public String name() {
        return element.element();
    }

    public ZnodePath path() {
        return source.spec.queue().ready().child(name());
    }

    public int failures() {
        return element.failures();
    }

    int starts() {
        return element.starts();
    }

    ClaimId id() {
        return new ClaimId(name(), element.token());
    }

    public Fence fence() {
        return fence;
    }

    /** The element's data. It is read separately only if the service could not include it. */
    public Mono<Optional<byte[]>> data() {
        return element.data() != null
                ? Mono.just(Optional.of(element.data()))
                : source.session
                        .raw()
                        .get(path().value())
                        .map(read -> Optional.ofNullable(read.data()))
                        .onErrorMap(NoNodeException.class, deleted -> new Lost());
    }

    /** Adds writes to the transaction that removes the element. */
    public synchronized void onCommit(UnaryOperator<MultiBuilder> operations) {
        if (finishing) {
            throw new IllegalStateException("onCommit must be called before the work on " + path() + " ends");
        }
        commitWrites.add(operations);
    }

    private synchronized List<UnaryOperator<MultiBuilder>> takeCommitWrites() {
        finishing = true;
        return List.copyOf(commitWrites);
    }

    /** Returns false if the consumer has stopped, and has given this claim back. */
    boolean begin() {
        return source.begin(this);
    }

    /** Cancels the work. */
    void revoke() {
        revoked.tryEmitEmpty();
    }

    /** Runs the work until it ends, exceeds the time limit, or another consumer could get the element. */
    public <T> Flux<T> run(Supplier<? extends Publisher<? extends T>> work, @Nullable Duration timeLimit) {
        Mono<Void> lost = Mono.firstWithSignal(revoked.asMono(), source.lease.awaitExpiry())
                .then(Mono.error(Lost::new));
        Mono<Void> stop = timeLimit == null
                ? lost
                : lost.timeout(
                        timeLimit,
                        Mono.error(() -> new TimeoutException(
                                "the work exceeded its time limit of " + timeLimit.toMillis() + " ms")));
        return source.lease.requireValid().onErrorMap(expired -> new Lost()).thenMany(scope.run(work, stop));
    }

    /** Removes the element and the claim, and applies the commit writes, in one transaction. */
    public Mono<Void> done() {
        return Mono.defer(() -> finish(Disposition.DONE, 0, 0, null, takeCommitWrites()));
    }

    Mono<Void> retry(long delayMillis, Duration avoid) {
        return finish(Disposition.RETRY, delayMillis, avoid.toMillis(), null, List.of());
    }

    Mono<Void> setAside(String reason) {
        String shortened = reason.substring(0, Math.min(reason.length(), RecipeOperation.Finish.REASON_CHARACTERS_MAX));
        // Encoding replaces half of a surrogate pair, which a request must not contain.
        return finish(Disposition.FAIL, 0, 0, new String(shortened.getBytes(UTF_8), UTF_8), List.of());
    }

    /** Gives the element back once the work has stopped, unless the claim has ended. */
    void release() {
        if (finished) {
            source.ended(this);
        } else {
            OwnZnodes.inBackground(finish(Disposition.RELEASE, 0, 0, null, List.of())
                    .onErrorComplete(Lost.class)
                    .doFinally(end -> source.ended(this)));
        }
    }

    private Mono<Void> finish(
            Disposition outcome,
            long delayMillis,
            long avoidMillis,
            @Nullable String reason,
            List<UnaryOperator<MultiBuilder>> writes) {
        RecipeOperation.Finish finish = new RecipeOperation.Finish(
                source.spec.queue().path(), name(), element.token(), outcome, delayMillis, avoidMillis, reason);
        AtomicBoolean maybeApplied = new AtomicBoolean();
        Mono<Void> once = Mono.defer(() -> terms.ending(finish))
                .switchIfEmpty(Mono.error(Lost::new))
                .flatMap(ending -> commit(ending, writes))
                .doOnError(OutcomeUnknownException.class, unknown -> maybeApplied.set(true));
        return scope.stopped()
                .then(once)
                .onErrorResume(
                        Claim::mayPass,
                        first -> once.retryWhen(RetryPolicy.of("finishing the element " + path())
                                .filter(Claim::mayPass)))
                .onErrorComplete(failure -> failure instanceof Lost
                        && maybeApplied.get()
                        && !source.lease.left().isZero())
                .onErrorMap(OwnZnodes::isSessionOver, over -> new Lost())
                .doOnSuccess(applied -> finished = true);
    }

    private Mono<Void> commit(List<Operation> ending, List<UnaryOperator<MultiBuilder>> writes) {
        MultiBuilder fenced = source.session.multi().addAll(ending);
        MultiBuilder multi = fenced;
        for (UnaryOperator<MultiBuilder> write : writes) {
            multi = write.apply(multi);
        }
        if (multi != fenced) {
            throw new IllegalArgumentException("onCommit must return the builder that it was given");
        }
        return multi.run()
                .then()
                .onErrorMap(
                        NoNodeException.class,
                        missing -> Objects.requireNonNullElse(missing.failedOperation(), 0) < ending.size()
                                ? new Lost()
                                : missing);
    }

    /** Whether repeating the transaction can succeed. Repeating is safe, because a claim ends only once. */
    private static boolean mayPass(Throwable failure) {
        return failure instanceof RetryableException
                || failure instanceof OutcomeUnknownException
                || failure instanceof RefusedException refused
                        && (refused.code() == ErrorCode.TREE_FULL || refused.code() == ErrorCode.QUOTA_EXCEEDED);
    }
}
