package io.fluxkeeper.client.recipe.lock;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.MultiBuilder;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.SessionExpiredException;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.function.UnaryOperator;
import reactor.core.publisher.Mono;

/**
 * The proof that a lock is held. A process may stand still for any length of time between looking at its lock and writing;
 * so the one who takes the write has to check. The service does, for writes that go through {@link #write} or carry the
 * {@link #checks}. Other systems get the {@link #number} along and refuse what comes with a lower one than they have seen.
 */
public final class Fence {
    private final FluxkeeperClient session;
    private final String right;
    private final Zxid taken;
    private final List<Operation> checks;

    private Fence(FluxkeeperClient session, String right, Zxid taken, List<Operation> checks) {
        this.session = session;
        this.right = right;
        this.taken = taken;
        this.checks = checks;
    }

    /**
     * For a right that is no lock, but lasts as long as certain znodes exist.
     *
     * @param session the client, in the session that has the right
     * @param right what it is called in messages
     * @param taken the transaction with which it began
     * @param znodes one or more, whose names never come again once they are deleted
     */
    public static Fence of(FluxkeeperClient session, String right, Zxid taken, List<ZnodePath> znodes) {
        return new Fence(
                session, right, taken, znodes.stream().map(Fence::check).toList());
    }

    private static Operation check(ZnodePath path) {
        return new Operation.Check(path, Operation.ANY_VERSION);
    }

    /** Grows with each holder of a lock. Those who share a lock, or hold permits of a semaphore, have each their own. */
    public long number() {
        return taken.value();
    }

    /**
     * Writes as one transaction, if the lock is still held; else nothing is applied and it fails with
     * {@link LeaseLostException}. The results are those of the caller's operations. Of a refusal,
     * {@link RefusedException#failedOperation} counts the {@link #checks} too, which come first.
     *
     * <pre>{@code fence.write(multi -> multi.set("/balance", data, version))}</pre>
     */
    public Mono<ServerReply.MultiDone> write(UnaryOperator<MultiBuilder> operations) {
        return Mono.defer(() -> {
                    MultiBuilder multi = session.multi();
                    checks.forEach(check -> multi.check(check.target(), Operation.ANY_VERSION));
                    return operations.apply(multi).commit();
                })
                .map(done -> new ServerReply.MultiDone(
                        done.zxid(),
                        done.results().subList(checks.size(), done.results().size())))
                .onErrorMap(this::isOurs, lost -> new LeaseLostException(right, lost));
    }

    private boolean isOurs(Throwable failure) {
        if (failure instanceof RefusedException refused) {
            Integer failed = refused.failedOperation();
            return failed != null && failed < checks.size();
        }
        return failure instanceof SessionExpiredException;
    }

    /**
     * For a {@link FluxkeeperClient#multi(List)} of one's own, also of another process with the same root: refused with
     * {@link io.fluxkeeper.client.NoNodeException} once the lock is not held any more.
     */
    public List<Operation> checks() {
        return checks;
    }

    @Override
    public String toString() {
        return right + " since " + taken;
    }
}
