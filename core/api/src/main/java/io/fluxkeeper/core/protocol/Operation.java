package io.fluxkeeper.core.protocol;

import static io.fluxkeeper.core.protocol.Fields.require;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.CreateOption;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One operation on the tree, alone or in a multi. In a multi, each operation sees the effects of the earlier ones. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "op")
@JsonSubTypes({
    @JsonSubTypes.Type(value = Operation.Create.class, name = "create"),
    @JsonSubTypes.Type(value = Operation.SetData.class, name = "set"),
    @JsonSubTypes.Type(value = Operation.Delete.class, name = "delete"),
    @JsonSubTypes.Type(value = Operation.DeleteSubtree.class, name = "deleteSubtree"),
    @JsonSubTypes.Type(value = Operation.Check.class, name = "check"),
    @JsonSubTypes.Type(value = Operation.SetAcl.class, name = "setAcl"),
    @JsonSubTypes.Type(value = RecipeOperation.Lock.class, name = "lock"),
    @JsonSubTypes.Type(value = RecipeOperation.Unlock.class, name = "unlock"),
    @JsonSubTypes.Type(value = RecipeOperation.Held.class, name = "held"),
    @JsonSubTypes.Type(value = RecipeOperation.Enqueue.class, name = "enqueue"),
    @JsonSubTypes.Type(value = RecipeOperation.Join.class, name = "join"),
    @JsonSubTypes.Type(value = RecipeOperation.Finish.class, name = "finish"),
    @JsonSubTypes.Type(value = RecipeOperation.Leave.class, name = "leave"),
    @JsonSubTypes.Type(value = RecipeOperation.Add.class, name = "add"),
    @JsonSubTypes.Type(value = RecipeOperation.Sequence.class, name = "sequence"),
    @JsonSubTypes.Type(value = RecipeOperation.Versions.class, name = "versions"),
    @JsonSubTypes.Type(value = RecipeOperation.Put.class, name = "put"),
    @JsonSubTypes.Type(value = RecipeOperation.Purge.class, name = "purge")
})
public sealed interface Operation
        permits Operation.Create,
                Operation.SetData,
                Operation.Delete,
                Operation.DeleteSubtree,
                Operation.Check,
                Operation.SetAcl,
                RecipeOperation {
    /**
     * The maximum total length of the identities in one ACL. Every recorded change to a znode or its children includes
     * the znode's ACL. The limit ensures that a transaction with thousands of such changes still fits in memory.
     */
    int ACL_CHARACTERS_MAX = 1_024;

    /**
     * An expected version that matches any version. An expected version below -1 is valid only if the znode's actual
     * version is negative.
     */
    int ANY_VERSION = -1;

    /** The path that the operation changes or checks. For a sequential create, it excludes the sequence number. */
    String target();

    /**
     * The {@link Acl} permission that the operation requires. {@code CREATE} and {@code DELETE} are checked on the
     * parent znode; all other permissions are checked on the target znode.
     */
    int permission();

    /**
     * The ACL that the operation names; null if it names none.
     */
    default @Nullable List<Acl> newAcl() {
        return null;
    }

    /** Returns a copy with another ACL. Only supported by operations that set an ACL. */
    default Operation withAcl(List<Acl> other) {
        throw new IllegalStateException("only create and setAcl operations have an ACL, but this operation is " + this);
    }

    /**
     * The version that the target znode must have; {@link #ANY_VERSION} if the operation does not check the version.
     */
    default Integer version() {
        return ANY_VERSION;
    }

    /** Whether the result includes the previous data and stat. */
    default boolean returnsPrevious() {
        return false;
    }

    /**
     * Calls the handler's method for this operation type.
     *
     * @param on a context passed to the handler, so that the handler can be stateless
     */
    <C, R> @Nullable R handledBy(Handler<C, R> handler, C on);

    /** A visitor for operations. A new operation type does not compile until every visitor handles it. */
    interface Handler<C, R> {
        @Nullable R onCreate(C on, Create operation);

        @Nullable R onSetData(C on, SetData operation);

        @Nullable R onDelete(C on, Delete operation);

        @Nullable R onDeleteSubtree(C on, DeleteSubtree operation);

        @Nullable R onCheck(C on, Check operation);

        @Nullable R onSetAcl(C on, SetAcl operation);

        @Nullable R onRecipe(C on, RecipeOperation operation);
    }

    /**
     * Creates a znode.
     *
     * @param path the path; a sequential mode appends ten digits, and the path may then end with {@code /}
     * @param data the initial data. Null and an empty array are distinct values. The array must not be modified
     *     afterwards
     * @param acl null to {@linkplain CreateOption#INHERIT_ACL inherit} the parent's, {@link Acl#OPEN} for an open znode. In the log,
     *     null means open unless an option says otherwise
     * @param ttl the time to live in milliseconds, or null for none. The znode is deleted once it has no children and
     *     its data has not changed for this long
     * @param options null for none
     */
    record Create(
            String path,
            byte @Nullable [] data,
            CreateMode mode,
            @Nullable List<Acl> acl,
            @Nullable Long ttl,
            @Nullable Set<CreateOption> options)
            implements Operation {
        /** The maximum TTL, about 34 years. As in ZooKeeper, it must fit 40 bits. */
        public static final long TTL_MILLIS_MAX = (1L << 40) - 1;

        /** Creates an operation with no TTL and no options. */
        public Create(String path, byte @Nullable [] data, CreateMode mode, @Nullable List<Acl> acl) {
            this(path, data, mode, acl, null);
        }

        /** Creates an operation with no options. */
        public Create(
                String path, byte @Nullable [] data, CreateMode mode, @Nullable List<Acl> acl, @Nullable Long ttl) {
            this(path, data, mode, acl, ttl, null);
        }

        public Create {
            if (ttl != null && (ttl < 1 || ttl > TTL_MILLIS_MAX)) {
                throw new IllegalArgumentException(
                        "a znode's ttl must be 1 to " + TTL_MILLIS_MAX + " milliseconds, not " + ttl);
            }
            if (ttl != null && (mode == CreateMode.CONTAINER || mode != null && mode.isEphemeral())) {
                throw new IllegalArgumentException("a znode with a ttl requires a persistent mode, not " + mode);
            }
            require(path, "path");
            mode = mode == null ? CreateMode.PERSISTENT : mode; // JSON may omit this field
            requireValid(path, mode);
            options = CreateOptions.checked(options, path, mode);
            acl = acl == null ? null : List.copyOf(acl);
            if (acl != null) {
                requireAclWithinLimit(acl);
            }
        }

        @Override
        public String target() {
            return path;
        }

        @Override
        public <C, R> @Nullable R handledBy(Handler<C, R> handler, C on) {
            return handler.onCreate(on, this);
        }

        @Override
        public int permission() {
            return Acl.CREATE;
        }

        @Override
        public @Nullable List<Acl> newAcl() {
            return acl;
        }

        @Override
        public Operation withAcl(List<Acl> other) {
            return new Create(path, data, mode, other, ttl, options);
        }

        /** Returns a copy with the option {@link CreateOption#INHERIT_ACL}. */
        public Create inheriting() {
            return new Create(path, data, mode, acl, ttl, CreateOptions.inheriting(options));
        }

        /** Returns the form in which the create of an open znode is logged: without an ACL, and without the options that inherit one. */
        public Create open() {
            return new Create(path, data, mode, null, ttl, CreateOptions.notInheriting(options));
        }

        /** Returns this create without {@link CreateOption#RESTORED_ACL}, which only the client's own peer reads. */
        public Create logged() {
            return has(CreateOption.RESTORED_ACL)
                    ? new Create(path, data, mode, acl, ttl, CreateOptions.logged(options))
                    : this;
        }

        public boolean has(CreateOption option) {
            return options != null && options.contains(option);
        }
    }

    /**
     * Replaces a znode's data.
     *
     * @param version the expected version; null or -1 for any
     * @param previous whether the result includes the {@link Previous} value; null means false
     */
    record SetData(
            ZnodePath path,
            byte @Nullable [] data,
            Integer version,
            @Nullable Boolean previous) implements Operation {
        public SetData(ZnodePath path, byte @Nullable [] data, Integer version) {
            this(path, data, version, null);
        }

        public SetData {
            require(path, "path");
            version = expected(version);
            previous = trueOrNull(previous);
        }

        @Override
        public boolean returnsPrevious() {
            return previous != null;
        }

        @Override
        public String target() {
            return path.value();
        }

        @Override
        public <C, R> @Nullable R handledBy(Handler<C, R> handler, C on) {
            return handler.onSetData(on, this);
        }

        @Override
        public int permission() {
            return Acl.WRITE;
        }
    }

    /** Deletes a znode, which must have no children. Fields as in {@link SetData}. */
    record Delete(ZnodePath path, Integer version, @Nullable Boolean previous) implements Operation {
        public Delete(ZnodePath path, Integer version) {
            this(path, version, null);
        }

        public Delete {
            require(path, "path");
            version = expected(version);
            previous = trueOrNull(previous);
        }

        @Override
        public boolean returnsPrevious() {
            return previous != null;
        }

        @Override
        public String target() {
            return path.value();
        }

        @Override
        public <C, R> @Nullable R handledBy(Handler<C, R> handler, C on) {
            return handler.onDelete(on, this);
        }

        @Override
        public int permission() {
            return Acl.DELETE;
        }
    }

    /**
     * Deletes a subtree, children before parents. If the subtree exceeds the limits of one transaction, the operation
     * deletes only part of it.
     *
     * @param whole if true, the operation fails instead of deleting only part of the subtree
     */
    record DeleteSubtree(ZnodePath path, boolean whole) implements Operation {
        /** One transaction deletes at most this many znodes, summed over all of its subtree deletions. */
        public static final int ZNODES_MAX = 1_000;

        /**
         * The maximum total length of the deleted paths. The limit is needed because the change log records every
         * deleted path.
         */
        public static final int CHARACTERS_MAX = 256 << 10;

        public DeleteSubtree {
            require(path, "path");
        }

        @Override
        public String target() {
            return path.value();
        }

        @Override
        public <C, R> @Nullable R handledBy(Handler<C, R> handler, C on) {
            return handler.onDeleteSubtree(on, this);
        }

        @Override
        public int permission() {
            return Acl.DELETE;
        }
    }

    /** Fails unless the znode exists with the given version. Changes nothing. */
    record Check(ZnodePath path, Integer version) implements Operation {
        public Check {
            require(path, "path");
            version = expected(version);
        }

        @Override
        public String target() {
            return path.value();
        }

        @Override
        public <C, R> @Nullable R handledBy(Handler<C, R> handler, C on) {
            return handler.onCheck(on, this);
        }

        @Override
        public int permission() {
            return Acl.READ;
        }
    }

    /**
     * Replaces a znode's ACL.
     *
     * @param acl null means open to all
     * @param version the expected {@code aversion}; null or -1 for any
     */
    record SetAcl(ZnodePath path, @Nullable List<Acl> acl, Integer version) implements Operation {
        public SetAcl {
            require(path, "path");
            version = expected(version);
            acl = acl == null ? null : List.copyOf(acl);
            if (acl != null) {
                requireAclWithinLimit(acl);
            }
        }

        @Override
        public String target() {
            return path.value();
        }

        @Override
        public <C, R> @Nullable R handledBy(Handler<C, R> handler, C on) {
            return handler.onSetAcl(on, this);
        }

        @Override
        public int permission() {
            return Acl.ADMIN;
        }

        @Override
        public @Nullable List<Acl> newAcl() {
            return acl;
        }

        @Override
        public Operation withAcl(List<Acl> other) {
            return new SetAcl(path, other, version);
        }
    }

    private static void requireAclWithinLimit(List<Acl> acl) {
        long characters = acl.stream()
                .map(Acl::identity)
                .mapToLong(who -> (long) who.scheme().length() + who.id().length())
                .sum();
        if (characters > ACL_CHARACTERS_MAX || acl.size() > ACL_CHARACTERS_MAX) {
            throw new IllegalArgumentException("the identities of an ACL must total at most " + ACL_CHARACTERS_MAX
                    + " characters, not " + Math.max(characters, acl.size()));
        }
    }

    /** Returns the expected version, or {@link #ANY_VERSION} if it was omitted. */
    private static Integer expected(@Nullable Integer version) {
        return version == null ? ANY_VERSION : version;
    }

    /**
     * Maps false to null, so that the field is omitted from the request.
     */
    private static @Nullable Boolean trueOrNull(@Nullable Boolean option) {
        return Boolean.TRUE.equals(option) ? option : null;
    }

    /**
     * Validates the path of a create. For a sequential mode, a digit is appended first to stand in for the sequence
     * number.
     */
    private static void requireValid(String path, CreateMode mode) {
        ZnodePath created = new ZnodePath(mode.isSequential() ? path + "1" : path);
        if (created.isRoot()) {
            throw new IllegalArgumentException("cannot create the root znode /: it always exists");
        }
    }
}
