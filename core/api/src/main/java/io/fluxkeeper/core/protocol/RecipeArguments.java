package io.fluxkeeper.core.protocol;

import static io.fluxkeeper.core.protocol.Fields.require;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Validates the fields of the requests and operations of recipes. */
final class RecipeArguments {
    private RecipeArguments() {}

    static void requireRange(long value, long min, long max, String field) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(
                    "field '" + field + "' must be " + min + " to " + max + ", not " + value);
        }
    }

    static void requireElement(String element) {
        require(element, "element");
        if (element.isEmpty() || element.indexOf('/') >= 0) {
            throw new IllegalArgumentException("field 'element' must be the name of an element, not a path");
        }
        ZnodePath.of("/" + element);
    }

    /** Returns an immutable copy of the list, which is empty if the field was omitted. */
    static List<ClaimId> claims(@Nullable List<ClaimId> claims, String field) {
        if (claims != null && claims.size() > RecipeOperation.CLAIMS_MAX) {
            throw new IllegalArgumentException("field '" + field + "' must have at most " + RecipeOperation.CLAIMS_MAX
                    + " entries, not " + claims.size());
        }
        return claims == null ? List.of() : List.copyOf(claims);
    }

    static void requireStartOrResume(@Nullable WriteStamp stamp, @Nullable SessionId session, @Nullable Zxid token) {
        if (stamp == null ? session == null || token == null : session != null || token != null) {
            throw new IllegalArgumentException(
                    "the request must have either 'stamp' to start, or 'session' and 'token' to resume");
        }
    }

    /** Bounds the work of one transaction, since a single recipe operation can touch many znodes. */
    static void checkTransaction(List<Operation> operations, @Nullable WriteStamp stamp) {
        int lockNodes = 0;
        int leaves = 0;
        int purges = 0;
        for (int i = 0; i < operations.size(); i++) {
            if (operations.get(i) instanceof RecipeOperation recipe) {
                if (stamp == null && recipe.needsSession()) {
                    throw new IllegalArgumentException("the operation '" + recipe.name()
                            + "' needs a session, but the request has no 'stamp' field");
                }
                lockNodes += recipe instanceof RecipeOperation.Lock lock ? lock.permits() : 0;
                leaves += recipe instanceof RecipeOperation.Leave ? 1 : 0;
                purges += recipe instanceof RecipeOperation.Purge ? 1 : 0;
            }
        }
        if (lockNodes > RecipeOperation.Lock.NODES_MAX) {
            throw new IllegalArgumentException("at most " + RecipeOperation.Lock.NODES_MAX
                    + " locks and permits can be acquired at once, not " + lockNodes);
        }
        if (lockNodes > 1) {
            requireDistinctLocks(operations);
        }
        if (purges > 1) {
            throw new IllegalArgumentException("a transaction must have at most one 'purge' operation, not " + purges);
        }
        if (leaves > 1) {
            throw new IllegalArgumentException("a transaction must have at most one 'leave' operation, not " + leaves);
        }
    }

    /** A token and a path must identify one contender. */
    private static void requireDistinctLocks(List<Operation> operations) {
        Set<ZnodePath> paths = new HashSet<>();
        for (Operation operation : operations) {
            if (operation instanceof RecipeOperation.Lock lock && !paths.add(lock.path())) {
                throw new IllegalArgumentException("a transaction must not lock the same path twice");
            }
        }
    }
}
