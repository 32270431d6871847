package io.fluxkeeper.core.protocol;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.CreateOption;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One change of the tree, alone or inside a multi. In a multi each sees what those before it did. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "op")
@JsonSubTypes({
    @JsonSubTypes.Type(value = Operation.Create.class, name = "create"),
    @JsonSubTypes.Type(value = Operation.SetData.class, name = "set"),
    @JsonSubTypes.Type(value = Operation.Delete.class, name = "delete"),
    @JsonSubTypes.Type(value = Operation.DeleteSubtree.class, name = "deleteSubtree"),
    @JsonSubTypes.Type(value = Operation.Check.class, name = "check"),
    @JsonSubTypes.Type(value = Operation.SetAcl.class, name = "setAcl")
})
public sealed interface Operation {
    /**
     * Characters of all identities of one ACL. It goes with each change of the znode, and with each of its children's: a
     * transaction of thousands of changes must still fit in memory.
     */
    int ACL_CHARACTERS_MAX = 1_024;

    /** Stands for "any version". */
    int ANY_VERSION = -1;

    /** What it changes or checks; for a sequential create, the path before its number. */
    String target();

    /** What it needs of {@link Acl}: {@code CREATE} and {@code DELETE} on the parent, all else on the znode itself. */
    int permission();

    /** The access control list that it gives a znode; null for none, or for open to all. */
    default @Nullable List<Acl> newAcl() {
        return null;
    }

    /** The same with another access control list; only of one that gives any. */
    default Operation withAcl(List<Acl> other) {
        throw new IllegalStateException(this + " has no ACL");
    }

    /** Whether its result has what it replaces. */
    default boolean returnsPrevious() {
        return false;
    }

    /** Tells the handler which one this is. @param on goes along, so that one handler serves all */
    <C, R> @Nullable R handledBy(Handler<C, R> handler, C on);

    /** What is done with each: a new kind does not compile until it is handled. */
    interface Handler<C, R> {
        @Nullable R onCreate(C on, Create operation);

        @Nullable R onSetData(C on, SetData operation);

        @Nullable R onDelete(C on, Delete operation);

        @Nullable R onDeleteSubtree(C on, DeleteSubtree operation);

        @Nullable R onCheck(C on, Check operation);

        @Nullable R onSetAcl(C on, SetAcl operation);
    }

    /**
     * Creates a znode.
     *
     * @param path the path; for a sequential mode it is completed by ten digits and may end with {@code /}
     * @param data null and empty differ; the array is not changed by anyone afterwards
     * @param acl null for open to all
     * @param ttl milliseconds: the ensemble deletes the znode when nobody has set it for so long and it has no children;
     *     null for never. From {@link io.fluxkeeper.core.SemanticsVersion#TTL} on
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
        /** As many as fit 40 bits, as in ZooKeeper: 34 years. */
        public static final long TTL_MILLIS_MAX = (1L << 40) - 1;

        /** Without a time to live. */
        public Create(String path, byte @Nullable [] data, CreateMode mode, @Nullable List<Acl> acl) {
            this(path, data, mode, acl, null);
        }

        /** Without options. */
        public Create(
                String path, byte @Nullable [] data, CreateMode mode, @Nullable List<Acl> acl, @Nullable Long ttl) {
            this(path, data, mode, acl, ttl, null);
        }

        public Create {
            if (ttl != null && (ttl < 1 || ttl > TTL_MILLIS_MAX)) {
                throw new IllegalArgumentException("ttl is 1 to " + TTL_MILLIS_MAX + " milliseconds, not " + ttl);
            }
            if (ttl != null && (mode == CreateMode.CONTAINER || mode != null && mode.isEphemeral())) {
                throw new IllegalArgumentException("ttl is for persistent znodes, not for " + mode);
            }
            require(path, "path");
            mode = mode == null ? CreateMode.PERSISTENT : mode; // absent in JSON
            requireValid(path, mode);
            options = CreateOptions.checked(options, path, mode);
            acl = acl == null ? null : List.copyOf(acl);
            if (acl != null) {
                requireShort(acl);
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

        public boolean has(CreateOption option) {
            return options != null && options.contains(option);
        }
    }

    /**
     * Replaces the data.
     *
     * @param version the expected version, null or -1 for any
     * @param previous whether the result has what was there, as {@link Previous}; null for no. From
     *     {@link io.fluxkeeper.core.SemanticsVersion#PREVIOUS_VALUES} on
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
            previous = asked(previous);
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

    /** Deletes a znode without children. Fields as in {@link SetData}. */
    record Delete(ZnodePath path, Integer version, @Nullable Boolean previous) implements Operation {
        public Delete(ZnodePath path, Integer version) {
            this(path, version, null);
        }

        public Delete {
            require(path, "path");
            version = expected(version);
            previous = asked(previous);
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
     * Deletes a znode and what is below it, from the end: as much as one transaction may. From
     * {@link io.fluxkeeper.core.SemanticsVersion#SUBTREE_DELETION} on.
     *
     * @param whole whether it is refused if something would remain
     */
    record DeleteSubtree(ZnodePath path, boolean whole) implements Operation {
        /** Most znodes that all of them in one transaction delete. */
        public static final int ZNODES_MAX = 1_000;

        /** Likewise, of the paths of those znodes: each change of the tree has its path. */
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

    /** Changes nothing; refused unless the znode exists with that version. */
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
     * Replaces the access control list; from {@link io.fluxkeeper.core.SemanticsVersion#ACCESS_CONTROL} on.
     *
     * @param acl null for open to all
     * @param version the expected {@code aversion}, null or -1 for any
     */
    record SetAcl(ZnodePath path, @Nullable List<Acl> acl, Integer version) implements Operation {
        public SetAcl {
            require(path, "path");
            version = expected(version);
            acl = acl == null ? null : List.copyOf(acl);
            if (acl != null) {
                requireShort(acl);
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

    private static void requireShort(List<Acl> acl) {
        long characters = acl.stream()
                .map(Acl::identity)
                .mapToLong(who -> (long) who.scheme().length() + who.id().length())
                .sum();
        if (characters > ACL_CHARACTERS_MAX || acl.size() > ACL_CHARACTERS_MAX) {
            throw new IllegalArgumentException("the identities of an ACL have at most " + ACL_CHARACTERS_MAX
                    + " characters, not " + Math.max(characters, acl.size()));
        }
    }

    /** Absent in JSON means any. */
    private static Integer expected(@Nullable Integer version) {
        if (version != null && version < ANY_VERSION) {
            throw new IllegalArgumentException("an expected version is -1 (any) or more, not " + version);
        }
        return version == null ? ANY_VERSION : version;
    }

    /** A field that earlier versions do not know is left out unless it says something. */
    private static @Nullable Boolean asked(@Nullable Boolean option) {
        return Boolean.TRUE.equals(option) ? option : null;
    }

    private static void require(@Nullable Object value, String field) {
        if (value == null) {
            throw new IllegalArgumentException(field + " is missing");
        }
    }

    /** A sequential path is valid if it is with its number. */
    private static void requireValid(String path, CreateMode mode) {
        ZnodePath created = new ZnodePath(mode.isSequential() ? path + "1" : path);
        if (created.isRoot()) {
            throw new IllegalArgumentException("the root exists and cannot be created");
        }
    }
}
