package io.fluxkeeper.core.protocol;

/**
 * The table of all operations. It is internal, because {@link Operation.Handler} is released API and cannot make its
 * implementations handle a new kind. Code that depends on the kind uses a switch expression without a default, so a new
 * row does not compile until the codec, the planner, the estimate of growth and the operator policy know it.
 */
public enum OperationKind {
    CREATE(Operation.Create.class, PathLimit.ZNODE),
    SET_DATA(Operation.SetData.class, PathLimit.ZNODE),
    DELETE(Operation.Delete.class, PathLimit.ZNODE),
    DELETE_SUBTREE(Operation.DeleteSubtree.class, PathLimit.ZNODE),
    CHECK(Operation.Check.class, PathLimit.ZNODE),
    SET_ACL(Operation.SetAcl.class, PathLimit.ZNODE),
    LOCK(RecipeOperation.Lock.class, PathLimit.RECIPE),
    UNLOCK(RecipeOperation.Unlock.class, PathLimit.RECIPE),
    HELD(RecipeOperation.Held.class, PathLimit.ZNODE),
    ENQUEUE(RecipeOperation.Enqueue.class, PathLimit.RECIPE),
    JOIN(RecipeOperation.Join.class, PathLimit.RECIPE),
    FINISH(RecipeOperation.Finish.class, PathLimit.RECIPE),
    LEAVE(RecipeOperation.Leave.class, PathLimit.RECIPE),
    ADD(RecipeOperation.Add.class, PathLimit.RECIPE),
    PUT(RecipeOperation.Put.class, PathLimit.RECIPE),
    SEQUENCE(RecipeOperation.Sequence.class, PathLimit.ZNODE),
    VERSIONS(RecipeOperation.Versions.class, PathLimit.ZNODE),
    PURGE(RecipeOperation.Purge.class, PathLimit.ZNODE);

    public enum PathLimit {
        /** The limit of any znode's path. */
        ZNODE,
        /** {@link RecipeOperation#PATH_CHARACTERS_MAX}, for paths that several new znodes repeat. */
        RECIPE
    }

    private static final OperationKind[] ALL = values();

    private final Class<? extends Operation> type;
    private final PathLimit pathLimit;

    OperationKind(Class<? extends Operation> type, PathLimit pathLimit) {
        this.type = type;
        this.pathLimit = pathLimit;
    }

    public static OperationKind of(Operation operation) {
        for (OperationKind kind : ALL) {
            if (kind.type == operation.getClass()) {
                return kind;
            }
        }
        throw new IllegalStateException("OperationKind has no row for " + operation.getClass());
    }

    Class<? extends Operation> type() {
        return type;
    }

    public PathLimit pathLimit() {
        return pathLimit;
    }

    /** Whether the operation stores nothing new, so that a full disk admits it. */
    public static boolean storesNothing(Operation operation) {
        return switch (of(operation)) {
            case DELETE, DELETE_SUBTREE, CHECK, HELD, UNLOCK, LEAVE -> true;
            case FINISH ->
                switch (((RecipeOperation.Finish) operation).outcome()) {
                    case DONE, RELEASE -> true;
                    case RETRY, FAIL -> false;
                };
            case CREATE, SET_DATA, SET_ACL, LOCK, ENQUEUE, JOIN, ADD, PUT, SEQUENCE, VERSIONS, PURGE -> false;
        };
    }

    /** The number of objects that decoding the operation creates, apart from its ACL. */
    public static int decodedEntries(Operation operation) {
        return switch (of(operation)) {
            case LEAVE -> 1 + ((RecipeOperation.Leave) operation).keep().size();
            case CREATE, SET_DATA, DELETE, DELETE_SUBTREE, CHECK, SET_ACL -> 1;
            case LOCK, UNLOCK, HELD, ENQUEUE, JOIN, FINISH, ADD, PUT, SEQUENCE, VERSIONS, PURGE -> 1;
        };
    }
}
