package io.fluxkeeper.core.state;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the log holds: a request, with its origin and its time. Its place, the zxid, is the entry's.
 *
 * @param timeMillis by the leader's clock, as {@link LogTime} has it
 * @param origin where the request came in, so that the reply leaves there and nowhere else
 * @param body what to do
 */
public record Transaction(long timeMillis, Origin origin, Body body) {
    /**
     * @param peer where the client is
     * @param incarnation of that peer's process: a restart does not answer what the process before it took
     * @param number of the request in that process; 0 for what no client asked for
     */
    public record Origin(PeerId peer, long incarnation, long number) {}

    /** What to do. */
    public sealed interface Body {
        /** Tells the handler which one this is. */
        <R> R handledBy(Handler<R> handler);

        /** Null for what has no number in a session. */
        default @Nullable WriteStamp stamp() {
            return null;
        }

        /** In which its session was attached where the request came in; 0 without a session. */
        default long generation() {
            return 0;
        }

        /** Who the client is, as the origin resolved it; nobody for what no client writes into the tree. */
        default List<Identity> identities() {
            return List.of();
        }

        /** All that it may do to the tree at a client's wish. */
        default List<Operation> operations() {
            return List.of();
        }
    }

    /** What is done with each: a new kind does not compile until it is handled. */
    public interface Handler<R> {
        R onWrite(Write body);

        R onWhen(When body);

        R onOpenSession(OpenSession body);

        R onAttachSession(AttachSession body);

        R onCloseSession(CloseSession body);

        R onExpireSession(ExpireSession body);

        R onDeleteContainer(DeleteContainer body);

        R onDeleteExpired(DeleteExpired body);

        R onTruncateChangeLog(TruncateChangeLog body);

        R onRefusedWrite(RefusedWrite body);

        R onChangeSettings(ChangeSettings body);
    }

    /**
     * Operations on the tree, all or none.
     *
     * @param stamp null: outside any session
     * @param generation of the session at the origin; 0 without a stamp
     * @param multi whether the client asked for a multi, even of one operation
     * @param identities who the client is, as the origin resolved it
     */
    public record Write(
            @Nullable WriteStamp stamp,
            long generation,
            boolean multi,
            List<Operation> operations,
            List<Identity> identities)
            implements Body {
        /** What of it that semantics version knows: a container is a persistent znode before there are containers. */
        public Write knownTo(int semanticsVersion) {
            if (semanticsVersion >= SemanticsVersion.CONTAINERS
                    || operations.stream().noneMatch(Write::isContainer)) {
                return this;
            }
            List<Operation> known =
                    operations.stream().map(Write::withoutContainer).toList();
            return new Write(stamp, generation, multi, known, identities);
        }

        private static boolean isContainer(Operation operation) {
            return operation instanceof Operation.Create create && create.mode() == CreateMode.CONTAINER;
        }

        private static Operation withoutContainer(Operation operation) {
            return isContainer(operation) && operation instanceof Operation.Create create
                    ? new Operation.Create(create.path(), create.data(), CreateMode.PERSISTENT, create.acl())
                    : operation;
        }

        @Override
        public <R> R handledBy(Handler<R> handler) {
            return handler.onWrite(this);
        }
    }

    /**
     * One list of operations or the other, all of it or nothing. From {@link SemanticsVersion#CONDITIONS} on.
     *
     * @param when must all be true before the transaction for {@code then} to be done
     */
    public record When(
            @Nullable WriteStamp stamp,
            long generation,
            List<Condition> when,
            List<Operation> then,
            List<Operation> otherwise,
            List<Identity> identities)
            implements Body {
        @Override
        public List<Operation> operations() {
            return Stream.concat(then.stream(), otherwise.stream()).toList();
        }

        @Override
        public <R> R handledBy(Handler<R> handler) {
            return handler.onWhen(this);
        }
    }

    /** @param passwordHash of the password that the origin drew, and of the user or certificate if there is one */
    public record OpenSession(int timeoutMillis, byte[] passwordHash) implements Body {
        @Override
        public <R> R handledBy(Handler<R> handler) {
            return handler.onOpenSession(this);
        }
    }

    /**
     * @param passwordHash of the password that the client sent; from {@link SemanticsVersion#USERS} on followed by those of it
     *     and each user or certificate that the client has proved
     */
    public record AttachSession(SessionId session, byte[] passwordHash) implements Body {
        @Override
        public <R> R handledBy(Handler<R> handler) {
            return handler.onAttachSession(this);
        }
    }

    public record CloseSession(WriteStamp stamp, long generation) implements Body {
        @Override
        public <R> R handledBy(Handler<R> handler) {
            return handler.onCloseSession(this);
        }
    }

    /** By the leader, for a session it has not heard of; void if the session was attached again meanwhile. */
    public record ExpireSession(SessionId session, long generation) implements Body {
        @Override
        public <R> R handledBy(Handler<R> handler) {
            return handler.onExpireSession(this);
        }
    }

    /**
     * By the leader, for a container that has lost its children; void if there has been a child since, or another znode.
     * From {@link SemanticsVersion#CONTAINERS} on.
     *
     * @param pzxid of the container when the leader looked at it
     */
    public record DeleteContainer(ZnodePath path, Zxid pzxid) implements Body {
        @Override
        public <R> R handledBy(Handler<R> handler) {
            return handler.onDeleteContainer(this);
        }
    }

    /**
     * By the leader, for a znode whose time to live is over; void if it was set since, or has children. From
     * {@link SemanticsVersion#TTL} on.
     *
     * @param atMillis when it was over, as the leader saw it
     */
    public record DeleteExpired(ZnodePath path, long atMillis) implements Body {
        @Override
        public <R> R handledBy(Handler<R> handler) {
            return handler.onDeleteExpired(this);
        }
    }

    /**
     * By the leader, when disks are full: drops all but the newest changes from the change log. From
     * {@link SemanticsVersion#CHANGE_LOG_TRUNCATION} on.
     */
    public record TruncateChangeLog() implements Body {
        @Override
        public <R> R handledBy(Handler<R> handler) {
            return handler.onTruncateChangeLog(this);
        }
    }

    /** A numbered write that was refused for good before the log: it keeps its number. */
    public record RefusedWrite(WriteStamp stamp, long generation, ErrorCode code, String path, String message)
            implements Body {
        @Override
        public <R> R handledBy(Handler<R> handler) {
            return handler.onRefusedWrite(this);
        }
    }

    /**
     * Other values for settings of the ensemble. One that raises the semantics version is the first entry that older
     * programs cannot execute: a leader proposes it when every peer has said that it can.
     */
    public record ChangeSettings(SortedMap<String, Long> changes) implements Body {
        public ChangeSettings {
            changes = Collections.unmodifiableSortedMap(new TreeMap<>(changes));
        }

        /** The version that is in force behind it at least. */
        public int semanticsVersion() {
            long version = changes.getOrDefault(SemanticsVersion.SETTING, (long) SemanticsVersion.CHANGEABLE_SETTINGS);
            return (int) Math.min(Integer.MAX_VALUE, Math.max(SemanticsVersion.CHANGEABLE_SETTINGS, version));
        }

        @Override
        public <R> R handledBy(Handler<R> handler) {
            return handler.onChangeSettings(this);
        }
    }
}
