package io.fluxkeeper.core.protocol;

import static io.fluxkeeper.core.protocol.Fields.require;
import static io.fluxkeeper.core.protocol.RecipeArguments.requireRange;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.NullableBytes;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.CreateOption;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An operation on a lock, queue, counter or value, which the service expands into changes of znodes. These operations occur in
 * a multi or a conditional transaction.
 *
 * <p>A <em>token</em> is the zxid of the transaction that created a contender, consumer or claim.
 */
public sealed interface RecipeOperation extends Operation {
    /** The maximum length of {@link #path}, which every znode of the recipe repeats. */
    int PATH_CHARACTERS_MAX = 2_048;

    /** The maximum number of elements of one queue that are claimed at a time. */
    int CLAIMS_MAX = 10_000;

    /** The longest delay, about 100 years. The due time must fit the 13 digits that it has in a name. */
    long DELAY_MILLIS_MAX = 100L * 365 * 24 * 3_600 * 1_000;

    /** The lock, queue or counter. */
    ZnodePath path();

    /** Returns a copy with another path. */
    RecipeOperation at(ZnodePath other);

    /** The value of the {@code op} field in JSON. */
    default String name() {
        return getClass().getSimpleName().toLowerCase(Locale.ROOT);
    }

    /** Whether the operation creates or deletes ephemeral znodes of the writer. */
    default boolean needsSession() {
        return !(this instanceof Held
                || this instanceof Enqueue
                || this instanceof Add
                || this instanceof Put
                || this instanceof Purge
                || this instanceof Versions
                || this instanceof Sequence);
    }

    @Override
    default String target() {
        return path().value();
    }

    @Override
    default <C, R> @Nullable R handledBy(Handler<C, R> handler, C on) {
        return handler.onRecipe(on, this);
    }

    /**
     * Adds a contender to a lock's wait queue, and creates the lock's path if it is missing.
     *
     * @param kind exclusive if omitted
     * @param permits the number of permits; 1 if omitted
     * @param permitsMax the semaphore's total, which is required for permits
     * @param data the data of the contender's znodes
     * @param noWait whether to fail with {@code NOT_EMPTY} if the contenders from before this transaction would make this one wait
     */
    record Lock(
            ZnodePath path,
            LockKind kind,
            Integer permits,
            Integer permitsMax,
            byte @Nullable [] data,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean noWait)
            implements RecipeOperation {
        /** The maximum number of locks and permits in one transaction. A fenced multi must be able to check them all. */
        public static final int NODES_MAX = ClientRequest.MULTI_OPERATIONS_MAX * 9 / 10;

        /** The maximum size of the data, which each of the contender's znodes repeats. */
        public static final int DATA_BYTES_MAX = 4_096;

        public Lock {
            require(path, "path");
            kind = kind == null ? LockKind.EXCLUSIVE : kind;
            permits = permits == null ? 1 : permits;
            requireRange(permits, 1, NODES_MAX, "permits");
            if (permits > 1 && kind != LockKind.PERMIT) {
                throw new IllegalArgumentException("field 'permits' requires the kind PERMIT, not " + kind);
            }
            if (kind == LockKind.PERMIT) {
                require(permitsMax, "permitsMax");
                requireRange(permitsMax, permits, Integer.MAX_VALUE, "permitsMax");
            } else if (permitsMax == null || permitsMax == 1) {
                permitsMax = 1;
            } else {
                throw new IllegalArgumentException("field 'permitsMax' requires the kind PERMIT, not " + kind);
            }
        }

        public Lock(ZnodePath path, LockKind kind, Integer permits, Integer permitsMax, byte @Nullable [] data) {
            this(path, kind, permits, permitsMax, NullableBytes.of(data), false);
        }

        @Override
        public Lock at(ZnodePath other) {
            return new Lock(other, kind, permits, permitsMax, data, noWait);
        }

        @Override
        public int permission() {
            return Acl.CREATE;
        }
    }

    /** Removes this session's contender from a lock, and the lock's path if it is then unused. Idempotent. */
    record Unlock(ZnodePath path, Zxid token) implements RecipeOperation {
        public Unlock {
            require(path, "path");
            require(token, "token");
        }

        @Override
        public Unlock at(ZnodePath other) {
            return new Unlock(other, token);
        }

        @Override
        public int permission() {
            return Acl.DELETE;
        }
    }

    /** A fence: fails with {@code NO_NODE} unless the lock node or claim exists and the transaction {@code token} created it. */
    record Held(ZnodePath path, Zxid token) implements RecipeOperation {
        public Held {
            require(path, "path");
            require(token, "token");
        }

        @Override
        public Held at(ZnodePath other) {
            return new Held(other, token);
        }

        @Override
        public int permission() {
            return Acl.READ;
        }
    }

    /**
     * Adds an element to a queue, and creates the queue if it is missing.
     *
     * @param priority 0 to 999, lowest first; 500 if omitted
     * @param delayMillis how long the element is withheld, by the leader's clock
     * @param capacity the number of elements, including failed ones, at which the queue is full; 10,000 if omitted
     */
    record Enqueue(ZnodePath path, byte @Nullable [] data, Integer priority, Long delayMillis, Integer capacity)
            implements RecipeOperation {
        public static final int USUAL_PRIORITY = 500;
        public static final int PRIORITY_MAX = 999;
        public static final int USUAL_CAPACITY = 10_000;

        public Enqueue {
            require(path, "path");
            priority = priority == null ? USUAL_PRIORITY : priority;
            delayMillis = delayMillis == null ? 0 : delayMillis;
            capacity = capacity == null ? USUAL_CAPACITY : capacity;
            requireRange(priority, 0, PRIORITY_MAX, "priority");
            requireRange(delayMillis, 0, DELAY_MILLIS_MAX, "delayMillis");
            requireRange(capacity, 1, Integer.MAX_VALUE, "capacity");
        }

        @Override
        public Enqueue at(ZnodePath other) {
            return new Enqueue(other, data, priority, delayMillis, capacity);
        }

        @Override
        public int permission() {
            return Acl.CREATE;
        }
    }

    /**
     * Registers a consumer of a queue.
     *
     * @param data the data of the consumer's znode
     * @param mustExist whether a missing queue is an error; otherwise the queue is created
     */
    record Join(ZnodePath path, byte @Nullable [] data, boolean mustExist) implements RecipeOperation {
        public Join {
            require(path, "path");
        }

        @Override
        public Join at(ZnodePath other) {
            return new Join(other, data, mustExist);
        }

        @Override
        public int permission() {
            return Acl.CREATE;
        }
    }

    /** What happens to a queue element when its claim ends. */
    enum Disposition {
        /** The element is removed. */
        DONE,
        /** The element counts a failure, and returns to its position after a delay. */
        RETRY,
        /** The element counts a failure, and is set aside as a dead letter. */
        FAIL,
        /** The element is available again at once, without counting a failure. */
        RELEASE
    }

    /**
     * Ends this session's claim on an element. Fails with {@code NO_NODE} if the claim is gone, so it also fences the
     * other operations of its transaction.
     *
     * @param outcome {@code DONE} if omitted
     * @param delayMillis for a retry, how long the element is withheld
     * @param avoidMillis for a retry, how long after the delay the element is reserved for consumers that have not failed it, if there are any
     * @param reason for a dead letter, why it failed
     */
    record Finish(
            ZnodePath path,
            String element,
            Zxid token,
            Disposition outcome,
            Long delayMillis,
            Long avoidMillis,
            @Nullable String reason)
            implements RecipeOperation {
        public static final int REASON_CHARACTERS_MAX = 1_000;

        public Finish {
            require(path, "path");
            RecipeArguments.requireElement(element);
            require(token, "token");
            outcome = outcome == null ? Disposition.DONE : outcome;
            delayMillis = delayMillis == null ? 0 : delayMillis;
            avoidMillis = avoidMillis == null ? 0 : avoidMillis;
            requireRange(delayMillis, 0, DELAY_MILLIS_MAX, "delayMillis");
            requireRange(avoidMillis, 0, DELAY_MILLIS_MAX, "avoidMillis");
            // A forgotten outcome must not remove an element that was meant to be kept.
            if (outcome != Disposition.RETRY && delayMillis + avoidMillis > 0) {
                throw new IllegalArgumentException(
                        "fields 'delayMillis' and 'avoidMillis' require the outcome RETRY, not " + outcome);
            }
            if (reason != null && outcome != Disposition.FAIL) {
                throw new IllegalArgumentException("field 'reason' requires the outcome FAIL, not " + outcome);
            }
            if (reason != null && reason.length() > REASON_CHARACTERS_MAX) {
                throw new IllegalArgumentException("field 'reason' must have at most " + REASON_CHARACTERS_MAX
                        + " characters, not " + reason.length());
            }
        }

        @Override
        public Finish at(ZnodePath other) {
            return new Finish(other, element, token, outcome, delayMillis, avoidMillis, reason);
        }

        @Override
        public int permission() {
            return Acl.DELETE;
        }
    }

    /**
     * Removes this session's consumer from a queue, and releases its claims. Idempotent.
     *
     * @param keep the claims that stay, because work on them is still running
     */
    record Leave(ZnodePath path, Zxid token, List<ClaimId> keep) implements RecipeOperation {
        public Leave {
            require(path, "path");
            require(token, "token");
            keep = RecipeArguments.claims(keep, "keep");
        }

        @Override
        public Leave at(ZnodePath other) {
            return new Leave(other, token, keep);
        }

        @Override
        public int permission() {
            return Acl.DELETE;
        }
    }

    /** Adds to the decimal number in a znode. A missing znode is created with its parents, and counts as 0. */
    record Add(ZnodePath path, Long amount) implements RecipeOperation {
        public Add {
            require(path, "path");
            require(amount, "amount");
        }

        @Override
        public Add at(ZnodePath other) {
            return new Add(other, amount);
        }

        @Override
        public int permission() {
            return Acl.WRITE;
        }
    }

    /** Sets a znode's data, or creates the znode and its parents. The result and the permissions are those of the set or create. */
    record Put(ZnodePath path, byte @Nullable [] data) implements RecipeOperation {
        public Put {
            require(path, "path");
        }

        /** Returns the operation that this put amounts to. */
        public Operation resolved(boolean exists) {
            return exists
                    ? new Operation.SetData(path, data, ANY_VERSION)
                    : new Operation.Create(
                            path.value(),
                            NullableBytes.of(data),
                            CreateMode.PERSISTENT,
                            null,
                            null,
                            Set.of(CreateOption.PARENTS));
        }

        @Override
        public Put at(ZnodePath other) {
            return new Put(other, data);
        }

        @Override
        public int permission() {
            return Acl.WRITE;
        }
    }

    /** Raises the number that the znode's next sequential child gets, for example after its children were copied. Never lowers it. This needs ADMIN, because a counter that overflows breaks the order of locks and queues. */
    record Sequence(ZnodePath path, Integer next) implements RecipeOperation {
        public Sequence {
            require(path, "path");
            require(next, "next");
            requireRange(next, 0, Integer.MAX_VALUE, "next");
        }

        @Override
        public Sequence at(ZnodePath other) {
            return new Sequence(other, next);
        }

        @Override
        public int permission() {
            return Acl.ADMIN;
        }
    }

    /**
     * Erases the past of a subtree, including the versions that this transaction replaces, and empties the change log. Once access
     * control is in use, only operators may do this.
     */
    record Purge(ZnodePath path) implements RecipeOperation {
        public Purge {
            require(path, "path");
        }

        @Override
        public Purge at(ZnodePath other) {
            return new Purge(other);
        }

        @Override
        public int permission() {
            return Acl.ADMIN;
        }
    }

    /**
     * Raises the versions of the znode that the previous operation has created or set, and never lowers them. Watches see one event, with
     * the raised versions.
     *
     * @param aversion applies only after a create; 0 if omitted
     */
    record Versions(ZnodePath path, Integer version, Integer aversion) implements RecipeOperation {
        public Versions {
            require(path, "path");
            require(version, "version");
            aversion = aversion == null ? 0 : aversion;
            requireRange(version, 0, Integer.MAX_VALUE, "version");
            requireRange(aversion, 0, Integer.MAX_VALUE, "aversion");
        }

        @Override
        public Versions at(ZnodePath other) {
            return new Versions(other, version, aversion);
        }

        @Override
        public int permission() {
            return Acl.WRITE;
        }
    }
}
