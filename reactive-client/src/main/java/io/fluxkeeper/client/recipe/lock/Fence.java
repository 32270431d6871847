package io.fluxkeeper.client.recipe.lock;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.MultiBuilder;
import io.fluxkeeper.client.Outcome;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.SessionExpiredException;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * A fencing token for a lock. A process can pause for any length of time between checking its lock and writing, so the
 * receiver of the write must do the check. The service checks writes that use {@link #run} or include the
 * {@link #checks}. For another system, send the {@link #number} with each request, and have that system reject any
 * number lower than the highest it has seen.
 */
public final class Fence {
    /** Null in a test that has no client. */
    private final @Nullable FluxkeeperClient session;

    private final String description;
    private final Zxid taken;
    private final List<Operation> checks;

    /** Collects the writes that commit with the end of a claim; null for other kinds of ownership. */
    private final @Nullable Consumer<UnaryOperator<MultiBuilder>> commitWrites;

    private Fence(
            @Nullable FluxkeeperClient session,
            String description,
            Zxid taken,
            List<Operation> checks,
            @Nullable Consumer<UnaryOperator<MultiBuilder>> commitWrites) {
        this.commitWrites = commitWrites;
        this.session = session;
        this.description = description;
        this.taken = taken;
        this.checks = checks;
    }

    /**
     * Creates a fence for any kind of ownership that lasts as long as certain znodes exist.
     *
     * @param session the client, bound to the owning session
     * @param description a description of what is owned, for messages
     * @param taken the zxid at which ownership began
     * @param znodes at least one; their names must never be reused after deletion
     */
    public static Fence of(FluxkeeperClient session, String description, Zxid taken, List<ZnodePath> znodes) {
        return new Fence(
                session, description, taken, znodes.stream().map(Fence::check).toList(), null);
    }

    /**
     * Creates the fence of a queue element or task. Not part of the API.
     *
     * @hidden
     */
    public static Fence ofClaim(
            FluxkeeperClient session,
            String description,
            Zxid taken,
            List<Operation> checks,
            Consumer<UnaryOperator<MultiBuilder>> commitWrites) {
        return new Fence(session, description, taken, checks, commitWrites);
    }

    /**
     * Creates a fence that has only a number. Not part of the API.
     *
     * @hidden
     */
    public static Fence ofTest(long number) {
        return new Fence(null, "a test's fence", new Zxid(number), List.of(), null);
    }

    /**
     * Implements {@code onCommit} of a queue element or task. Not part of the API.
     *
     * @hidden
     */
    public static void onCommit(Fence fence, UnaryOperator<MultiBuilder> operations) {
        if (fence.commitWrites == null) {
            throw new IllegalStateException(
                    fence.description + " is not a queue element or task; use fence.run instead");
        }
        fence.commitWrites.accept(operations);
    }

    private static Operation check(ZnodePath path) {
        return new Operation.Check(path, Operation.ANY_VERSION);
    }

    /**
     * The fencing token, which increases with each holder of the lock. Concurrent holders of a shared lock or semaphore
     * have different tokens.
     */
    public long number() {
        return taken.value();
    }

    /**
     * Applies the operations in one transaction if the lock is still held; otherwise applies nothing and fails with
     * {@link LeaseLostException}. The results cover only the caller's operations, but
     * {@link RefusedException#failedOperation} also counts the {@link #checks}, which come first.
     *
     * <pre>{@code fence.run(multi -> multi.set("/balance", data, version))}</pre>
     *
     * @param operations returns the builder to run, which is fenced even if it is not the given one
     */
    public Mono<Outcome> run(UnaryOperator<MultiBuilder> operations) {
        FluxkeeperClient client = session;
        if (client == null) {
            return Mono.error(new IllegalStateException(
                    "this fence has only a number; to test fenced writes, pass the fence of a lock to Term.of"));
        }
        return Mono.defer(() -> {
                    MultiBuilder checked = client.multi().addAll(checks);
                    MultiBuilder returned = operations.apply(checked);
                    return (returned == checked ? checked : returned.fencedBy(client, checks)).run();
                })
                .map(done -> done.skip(checks.size()))
                .onErrorMap(this::isFenceFailure, lost -> new LeaseLostException(description, lost));
    }

    private boolean isFenceFailure(Throwable failure) {
        if (failure instanceof RefusedException refused) {
            Integer failed = refused.failedOperation();
            return failed != null && failed < checks.size();
        }
        return failure instanceof SessionExpiredException;
    }

    /**
     * The check operations to include in a {@link io.fluxkeeper.client.RawClient#multi} that you build yourself.
     * Another process can use them too if its client has the same root. The checks fail with
     * {@link io.fluxkeeper.client.NoNodeException} once the lock is no longer held.
     */
    public List<Operation> checks() {
        return checks;
    }

    @Override
    public String toString() {
        return description + " since " + taken;
    }
}
