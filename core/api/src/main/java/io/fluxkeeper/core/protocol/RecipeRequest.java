package io.fluxkeeper.core.protocol;

import static io.fluxkeeper.core.protocol.Fields.require;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.NullableBytes;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A request for the stream of a lock's contender or a queue's consumer. With a stamp, the request is also the write that
 * creates the contender or consumer, and that write's zxid becomes its token. With a session and a token, the request
 * resumes the stream, at any peer. The items are {@link RecipeItem}s, which a peer derives from its tree.
 */
public sealed interface RecipeRequest extends ClientRequest.StreamRequest {
    /** Null if the request resumes a stream. */
    @Nullable WriteStamp stamp();

    /** Null if the request starts a stream. */
    @Nullable Zxid token();

    /** The operations that create the contender or consumer. */
    List<Operation> operations();

    /** The session that the contender or consumer belongs to. */
    default SessionId owner() {
        WriteStamp stamp = stamp();
        return stamp == null ? Objects.requireNonNull(session()) : stamp.session();
    }

    @Override
    default @Nullable ChangePosition from() {
        return null;
    }

    @Override
    default @Nullable ZnodePath shown() {
        return null;
    }

    @Override
    default boolean data() {
        return false;
    }

    /** Returns null: the peer at which the session is attached has applied everything that the session has seen. */
    @Override
    default @Nullable Zxid atLeast() {
        return null;
    }

    /** One lock of a request. Fields as in {@link RecipeOperation.Lock}. */
    record Target(ZnodePath path, LockKind kind, Integer permits, Integer permitsMax) {
        public Target {
            RecipeOperation.Lock valid = new RecipeOperation.Lock(path, kind, permits, permitsMax, null);
            kind = valid.kind();
            permits = valid.permits();
            permitsMax = valid.permitsMax();
        }
    }

    /**
     * {@code lock}: contends for one or more locks, which are granted together.
     *
     * @param nodeData the data of the contender's znodes
     * @param noWait whether the write fails with {@code NOT_EMPTY} unless all locks can be granted at once
     */
    record Lock(
            List<Target> locks,
            byte @Nullable [] nodeData,
            @Nullable WriteStamp stamp,
            @Nullable SessionId session,
            @Nullable Zxid token,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean noWait)
            implements RecipeRequest {
        public Lock {
            require(locks, "locks");
            locks = List.copyOf(locks);
            RecipeArguments.requireStartOrResume(stamp, session, token);
            long nodes = 0;
            for (Target lock : locks) {
                nodes += lock.permits();
            }
            if (nodes < 1 || nodes > RecipeOperation.Lock.NODES_MAX) {
                throw new IllegalArgumentException("field 'locks' must have 1 to " + RecipeOperation.Lock.NODES_MAX
                        + " locks and permits, not " + nodes);
            }
            if (locks.size() > 1 && locks.stream().map(Target::path).distinct().count() < locks.size()) {
                throw new IllegalArgumentException("field 'locks' must not contain the same path twice");
            }
        }

        public Lock(
                List<Target> locks,
                byte @Nullable [] nodeData,
                @Nullable WriteStamp stamp,
                @Nullable SessionId session,
                @Nullable Zxid token) {
            this(locks, NullableBytes.of(nodeData), stamp, session, token, false);
        }

        @Override
        public ZnodePath path() {
            return locks.get(0).path();
        }

        @Override
        public List<Operation> operations() {
            List<Operation> operations = new ArrayList<>(locks.size());
            for (Target lock : locks) {
                operations.add(new RecipeOperation.Lock(
                        lock.path(), lock.kind(), lock.permits(), lock.permitsMax(), nodeData, noWait));
            }
            return operations;
        }
    }

    /**
     * {@code consume}: claims an element of a queue for each item that the subscriber requests.
     *
     * @param nodeData the data of the consumer's znode
     * @param untilEmpty whether the stream completes when no element is waiting, delayed or claimed. The queue must then exist
     * @param held when resuming, the claims that the consumer has already received. Its other claims are sent again
     */
    record Consume(
            ZnodePath path,
            byte @Nullable [] nodeData,
            boolean untilEmpty,
            List<ClaimId> held,
            @Nullable WriteStamp stamp,
            @Nullable SessionId session,
            @Nullable Zxid token)
            implements RecipeRequest {
        public Consume {
            require(path, "path");
            held = RecipeArguments.claims(held, "held");
            RecipeArguments.requireStartOrResume(stamp, session, token);
        }

        @Override
        public List<Operation> operations() {
            return List.of(new RecipeOperation.Join(path, nodeData, untilEmpty));
        }
    }
}
