package io.fluxkeeper.core.protocol;

import static io.fluxkeeper.core.protocol.Fields.require;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import org.jspecify.annotations.Nullable;

/** A condition on a znode, which decides the branch that a {@link ClientRequest.When} takes. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "is")
@JsonSubTypes({
    @JsonSubTypes.Type(value = Condition.Exists.class, name = "exists"),
    @JsonSubTypes.Type(value = Condition.Absent.class, name = "absent"),
    @JsonSubTypes.Type(value = Condition.Version.class, name = "version"),
    @JsonSubTypes.Type(value = Condition.Czxid.class, name = "czxid"),
    @JsonSubTypes.Type(value = Condition.Data.class, name = "data"),
    @JsonSubTypes.Type(value = Condition.Unchanged.class, name = "unchanged")
})
public sealed interface Condition {
    /** The znode that the condition tests. */
    ZnodePath path();

    /**
     * Calls the handler's method for this condition type.
     *
     * @param on a context passed to the handler, so that the handler can be stateless
     */
    <C, R> R handledBy(Handler<C, R> handler, C on);

    /** A visitor for conditions. A new condition type does not compile until every visitor handles it. */
    interface Handler<C, R> {
        R onExists(C on, Exists condition);

        R onAbsent(C on, Absent condition);

        R onVersion(C on, Version condition);

        R onCzxid(C on, Czxid condition);

        R onData(C on, Data condition);

        R onUnchanged(C on, Unchanged condition);
    }

    /**
     * True if the znode exists.
     *
     * @throws IllegalArgumentException if the path is invalid; the other factory methods do the same
     */
    static Condition exists(String path) {
        return new Exists(ZnodePath.of(path));
    }

    /** True if the znode does not exist. */
    static Condition absent(String path) {
        return new Absent(ZnodePath.of(path));
    }

    /** True if the znode exists and has the given data version. */
    static Condition version(String path, int version) {
        return new Version(ZnodePath.of(path), version);
    }

    /** True if the znode exists and was created by the given transaction. */
    static Condition czxid(String path, Zxid czxid) {
        return new Czxid(ZnodePath.of(path), czxid);
    }

    /**
     * True if the znode exists and has exactly this data. The data may be at most {@link Data#BYTES_MAX} bytes long.
     * Null and an empty array are distinct values.
     */
    static Condition data(String path, byte @Nullable [] data) {
        return new Data(ZnodePath.of(path), data);
    }

    /**
     * True if the znode that had this stat still exists, and neither its data nor its ACL has been written since.
     */
    static Condition unchanged(String path, Stat stat) {
        return new Unchanged(ZnodePath.of(path), stat.mzxid(), stat.aversion());
    }

    record Exists(ZnodePath path) implements Condition {
        public Exists {
            require(path, "path");
        }

        @Override
        public <C, R> R handledBy(Handler<C, R> handler, C on) {
            return handler.onExists(on, this);
        }
    }

    record Absent(ZnodePath path) implements Condition {
        public Absent {
            require(path, "path");
        }

        @Override
        public <C, R> R handledBy(Handler<C, R> handler, C on) {
            return handler.onAbsent(on, this);
        }
    }

    record Version(ZnodePath path, Integer version) implements Condition {
        public Version {
            require(path, "path");
            require(version, "version");
            if (version == Operation.ANY_VERSION) { // versions below -1 are checked later, by the server
                throw new IllegalArgumentException(
                        "the znode version in a condition must be 0 or more, not " + version);
            }
        }

        @Override
        public <C, R> R handledBy(Handler<C, R> handler, C on) {
            return handler.onVersion(on, this);
        }
    }

    record Czxid(ZnodePath path, Zxid czxid) implements Condition {
        public Czxid {
            require(path, "path");
            require(czxid, "czxid");
        }

        @Override
        public <C, R> R handledBy(Handler<C, R> handler, C on) {
            return handler.onCzxid(on, this);
        }
    }

    record Data(ZnodePath path, byte @Nullable [] data) implements Condition {
        /**
         * The maximum size of the data that a condition can compare. Conditions are evaluated in memory, and larger
         * values may be stored only on disk.
         */
        public static final int BYTES_MAX = 511;

        public Data {
            require(path, "path");
            if (data != null && data.length > BYTES_MAX) {
                throw new IllegalArgumentException("a condition can compare at most " + BYTES_MAX + " bytes, not "
                        + data.length + "; compare the version instead");
            }
        }

        @Override
        public <C, R> R handledBy(Handler<C, R> handler, C on) {
            return handler.onData(on, this);
        }
    }

    record Unchanged(ZnodePath path, Zxid mzxid, Integer aversion) implements Condition {
        public Unchanged {
            require(path, "path");
            require(mzxid, "mzxid");
            require(aversion, "aversion");
        }

        @Override
        public <C, R> R handledBy(Handler<C, R> handler, C on) {
            return handler.onUnchanged(on, this);
        }
    }
}
