package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.layout.QueueLayout;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.OperationKind;
import io.fluxkeeper.core.protocol.OperationResult;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.ZnodeData;
import io.fluxkeeper.core.znode.ZnodePath;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Plans the {@link RecipeOperation}s of one transaction. Rejection messages are replicated state, as in {@link TreePlan}. */
final class RecipePlan {
    private static final int COUNTER_BYTES_MAX = 64;
    private static final ZnodePath SYSTEM = ZnodePath.of("/zookeeper");

    private final PlanSteps steps;
    private final LockPlan locks;
    private final QueuePlan queues;
    private @Nullable ZnodePath purged;

    RecipePlan(PlanSteps steps) {
        this.steps = steps;
        this.locks = new LockPlan(steps);
        this.queues = new QueuePlan(steps);
    }

    LockPlan locks() {
        return locks;
    }

    @Nullable ZnodePath purged() {
        return purged;
    }

    @Nullable Refused plan(RecipeOperation operation) {
        try {
            steps.plan().results().add(resultOf(operation));
            return null;
        } catch (PlanSteps.Rejected rejected) {
            return rejected.refused;
        }
    }

    @Nullable Refused claim(ZnodePath queue, Zxid consumer, int count) {
        try {
            queues.claim(QueueLayout.of(queue), consumer, count);
            return null;
        } catch (PlanSteps.Rejected rejected) {
            return rejected.refused;
        }
    }

    private OperationResult resultOf(RecipeOperation operation) {
        return switch (OperationKind.of(operation)) {
            case LOCK -> locks.lock((RecipeOperation.Lock) operation);
            case UNLOCK -> locks.unlock((RecipeOperation.Unlock) operation);
            case HELD -> check((RecipeOperation.Held) operation);
            case ENQUEUE -> queues.enqueue((RecipeOperation.Enqueue) operation);
            case JOIN -> queues.join((RecipeOperation.Join) operation);
            case FINISH -> queues.finish((RecipeOperation.Finish) operation);
            case LEAVE -> queues.leave((RecipeOperation.Leave) operation);
            case ADD -> add((RecipeOperation.Add) operation);
            case SEQUENCE -> raise((RecipeOperation.Sequence) operation);
            case VERSIONS -> raise((RecipeOperation.Versions) operation);
            case PURGE -> purge((RecipeOperation.Purge) operation);
            case PUT, CREATE, SET_DATA, DELETE, DELETE_SUBTREE, CHECK, SET_ACL ->
                throw new IllegalArgumentException("TreePlan plans " + operation.name());
        };
    }

    private OperationResult purge(RecipeOperation.Purge purge) {
        purged = purge.path();
        // A purge starts the change log anew, and that log must never be empty.
        steps.plan().replace(SYSTEM, steps.touched(steps.existing(SYSTEM)));
        return new OperationResult.Checked();
    }

    private OperationResult raise(RecipeOperation.Sequence sequence) {
        Znode parent = steps.require(Acl.ADMIN, sequence.path());
        steps.plan().put(sequence.target(), parent.withCreatesAtLeast(sequence.next()));
        return new OperationResult.Checked();
    }

    private OperationResult raise(RecipeOperation.Versions versions) {
        ZnodePath path = versions.path();
        ChangeType previous = steps.plan().lastChangeIfOf(path);
        if (previous != ChangeType.CREATED && previous != ChangeType.DATA_CHANGED) {
            throw steps.reject(
                    ErrorCode.BAD_ARGUMENTS, path, "'versions' must directly follow a create or set of " + path);
        }
        boolean created = previous == ChangeType.CREATED;
        Znode znode = created ? steps.existing(path) : steps.require(Acl.WRITE, path);
        steps.plan().amendLastChange(znode.withVersionsAtLeast(versions.version(), created ? versions.aversion() : 0));
        return new OperationResult.Checked();
    }

    private OperationResult check(RecipeOperation.Held held) {
        Znode znode = steps.require(Acl.READ, held.path());
        // A lock's directory has the token of its first contender, and would accept that token for ever.
        if (!znode.isEphemeral()) {
            throw steps.reject(
                    ErrorCode.BAD_ARGUMENTS,
                    held.path(),
                    "the path of 'held' must be a granted lock node or a claim, but " + held.path()
                            + " is not ephemeral");
        }
        if (znode.czxid != held.token().value()) {
            throw steps.reject(
                    ErrorCode.NO_NODE,
                    held.path(),
                    held.path() + " is no longer held with the token "
                            + held.token().value());
        }
        return new OperationResult.Checked();
    }

    private OperationResult add(RecipeOperation.Add add) {
        ZnodePath path = add.path();
        if (steps.get(path) == null) {
            steps.ensure(Objects.requireNonNull(path.parent()));
            steps.create(path, steps.persistent(ZnodeData.text(add.amount().toString()), null));
            return new OperationResult.Added(add.amount());
        }
        steps.require(Acl.READ, path);
        Znode counter = steps.require(Acl.WRITE, path);
        long sum = sum(counter, add);
        byte[] data = ZnodeData.text(Long.toString(sum));
        steps.requireQuota(path, 0, data.length - counter.dataLength());
        steps.plan().replace(path, counter.withData(data, steps.zxid(), steps.timeMillis()));
        return new OperationResult.Added(sum);
    }

    private long sum(Znode counter, RecipeOperation.Add add) {
        if (counter.dataLength() == 0) {
            return add.amount();
        }
        byte[] data = counter.dataLength() > COUNTER_BYTES_MAX ? null : counter.data();
        try {
            return Math.addExact(
                    Long.parseLong(data == null ? "" : new String(data, StandardCharsets.US_ASCII).trim()),
                    add.amount());
        } catch (NumberFormatException notANumber) {
            throw steps.reject(
                    ErrorCode.BAD_ARGUMENTS,
                    add.path(),
                    add.path() + " is not a counter: its data must be a decimal 64-bit integer");
        } catch (ArithmeticException overflow) {
            throw steps.reject(
                    ErrorCode.BAD_ARGUMENTS, add.path(), "the counter " + add.path() + " would overflow 64 bits");
        }
    }
}
