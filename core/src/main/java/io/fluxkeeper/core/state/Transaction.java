package io.fluxkeeper.core.state;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.rules.Rule;
import io.fluxkeeper.core.tree.RecipeGrowth;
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
 * The payload of a log entry: a request with its origin and timestamp. The zxid is stored in the entry.
 *
 * @param timeMillis the leader's timestamp; see {@link LogTime}
 * @param origin the peer that received the request; only that peer replies
 * @param body the action to apply
 */
public record Transaction(long timeMillis, Origin origin, Body body) {
    /**
     * Identifies the request that a transaction came from.
     *
     * @param peer the peer that the client is connected to
     * @param incarnation changes each time that peer starts, so that the peer never answers requests from before a
     *     restart
     * @param number the request's number within that incarnation; 0 if no client made the request
     */
    public record Origin(PeerId peer, long incarnation, long number) {}

    /** The action that a transaction performs. */
    public sealed interface Body {
        /** Calls the handler method for this kind of transaction. */
        <R> R handledBy(Handler<R> handler);

        /** The session and cxid of a sequenced write; otherwise null. */
        default @Nullable WriteStamp stamp() {
            return null;
        }

        /** The session's generation on the peer that received the request; 0 without a session. */
        default long generation() {
            return 0;
        }

        /**
         * The client's identities, as resolved by the peer that received the request; empty unless this is a client's
         * write to the tree.
         */
        default List<Identity> identities() {
            return List.of();
        }

        /** All client operations that the transaction may apply to the tree. */
        default List<Operation> operations() {
            return List.of();
        }
    }

    /** A visitor with one method per kind of transaction, so that the compiler reports any kind that is not handled. */
    public interface Handler<R> {
        R onWrite(Write body);

        R onWhen(When body);

        R onClaim(Claim body);

        R onOpenSession(OpenSession body);

        R onAttachSession(AttachSession body);

        R onCloseSession(CloseSession body);

        R onExpireSession(ExpireSession body);

        R onDeleteContainer(DeleteContainer body);

        R onDeleteExpired(DeleteExpired body);

        R onTruncateChangeLog(TruncateChangeLog body);

        R onShrinkUndoLog(ShrinkUndoLog body);

        R onReplaceUndoBlock(ReplaceUndoBlock body);

        R onRefusedWrite(RefusedWrite body);

        R onChangeSettings(ChangeSettings body);
    }

    /**
     * Operations on the tree, applied atomically.
     *
     * @param stamp the write's session and cxid; null for a write outside any session
     * @param generation the session's generation on the peer that received the request; 0 without a stamp
     * @param multi whether the client sent a multi request, which may contain just one operation
     * @param identities the client's identities, as resolved by the peer that received the request
     * @param parentDecides whether that peer exempts the client from {@link Rule#PROTECTED_CHILDREN}. Logged, because the other peers
     *     may be configured differently
     */
    public record Write(
            @Nullable WriteStamp stamp,
            long generation,
            boolean multi,
            List<Operation> operations,
            List<Identity> identities,
            boolean parentDecides)
            implements Body {
        public Write(
                @Nullable WriteStamp stamp,
                long generation,
                boolean multi,
                List<Operation> operations,
                List<Identity> identities) {
            this(stamp, generation, multi, operations, identities, false);
        }

        /**
         * Returns a form of this write that the given semantics version supports. If the version has no container
         * znodes, the write creates persistent znodes instead.
         */
        public Write knownTo(int semanticsVersion) {
            if (Rule.CONTAINERS.holdsAt(semanticsVersion) || operations.stream().noneMatch(Write::isContainer)) {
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
     * A conditional write that atomically applies one of two lists of operations.
     *
     * @param when the conditions, evaluated before any operation runs. If all are true, {@code then} is applied; if
     *     not, {@code otherwise} is applied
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

    /**
     * Claims a queue's next due elements for a consumer. The consumer's peer submits it when the consumer has demand.
     * It needs no cxid, because the claims that it made can be read from the tree.
     *
     * @param generation the session's generation; the transaction has no effect if the session has moved since
     * @param consumer the consumer's token
     */
    public record Claim(
            SessionId session, long generation, ZnodePath queue, Zxid consumer, int count, List<Identity> identities)
            implements Body {
        /** The maximum number of elements that one transaction claims. */
        public static final int COUNT_MAX = 100;

        public Claim {
            if (count < 1 || count > COUNT_MAX) {
                throw new IllegalArgumentException(
                        "a transaction must claim 1 to " + COUNT_MAX + " elements, not " + count);
            }
        }

        @Override
        public List<Operation> operations() {
            return RecipeGrowth.ofClaims(queue, count);
        }

        @Override
        public <R> R handledBy(Handler<R> handler) {
            return handler.onClaim(this);
        }
    }

    /**
     * Opens a new session.
     *
     * @param passwordHash the hash of the generated password, combined with the user or certificate if there is one
     */
    public record OpenSession(int timeoutMillis, byte[] passwordHash) implements Body {
        @Override
        public <R> R handledBy(Handler<R> handler) {
            return handler.onOpenSession(this);
        }
    }

    /**
     * Attaches an existing session to a connection.
     *
     * @param passwordHash the hash of the client's password. One more hash
     *     follows for each of the client's authenticated users and certificates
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

    /** Session expiry, proposed by the leader after a timeout. Has no effect if the session was reattached since. */
    public record ExpireSession(SessionId session, long generation) implements Body {
        @Override
        public <R> R handledBy(Handler<R> handler) {
            return handler.onExpireSession(this);
        }
    }

    /**
     * Deletes a container whose last child was removed. Proposed by the leader. Has no effect if a child was created or
     * the container was recreated in the meantime.
     *
     * @param pzxid the container's pzxid when the leader checked it
     */
    public record DeleteContainer(ZnodePath path, Zxid pzxid) implements Body {
        @Override
        public <R> R handledBy(Handler<R> handler) {
            return handler.onDeleteContainer(this);
        }
    }

    /**
     * Deletes a znode whose TTL has expired. Proposed by the leader. Has no effect if the znode has children or its
     * data was written in the meantime.
     *
     * @param atMillis the expiry time that the leader saw
     */
    public record DeleteExpired(ZnodePath path, long atMillis) implements Body {
        @Override
        public <R> R handledBy(Handler<R> handler) {
            return handler.onDeleteExpired(this);
        }
    }

    /**
     * Proposed by the leader when disks are full: drops all but the newest changes from the change log.
     */
    public record TruncateChangeLog() implements Body {
        @Override
        public <R> R handledBy(Handler<R> handler) {
            return handler.onTruncateChangeLog(this);
        }
    }

    /** Proposed by the leader when a disk cannot afford even the undo records that are in no block: drops most of the undo log. */
    public record ShrinkUndoLog() implements Body {
        @Override
        public <R> R handledBy(Handler<R> handler) {
            return handler.onShrinkUndoLog(this);
        }
    }

    /**
     * Proposed by the leader to erase purged records, or to drop a block that a disk cannot afford or of which no peer has an intact copy.
     *
     * @param kept the block's row without the purged records; null to drop the block
     */
    public record ReplaceUndoBlock(String key, byte @Nullable [] kept) implements Body {
        @Override
        public <R> R handledBy(Handler<R> handler) {
            return handler.onReplaceUndoBlock(this);
        }
    }

    /** A sequenced write that was permanently rejected before it was proposed. It is logged to consume its cxid. */
    public record RefusedWrite(WriteStamp stamp, long generation, ErrorCode code, String path, String message)
            implements Body {
        @Override
        public <R> R handledBy(Handler<R> handler) {
            return handler.onRefusedWrite(this);
        }
    }

    /**
     * Changes ensemble settings. Older releases cannot apply an entry that raises the semantics version, so the leader
     * proposes it only when every peer supports the new version.
     */
    public record ChangeSettings(SortedMap<String, Long> changes) implements Body {
        public ChangeSettings {
            changes = Collections.unmodifiableSortedMap(new TreeMap<>(changes));
        }

        /**
         * The semantics version that a peer must support to apply this transaction: the version that the transaction
         * sets, but at least {@link Rule#CHANGEABLE_SETTINGS}.
         */
        public int semanticsVersion() {
            long version = changes.getOrDefault(SemanticsVersion.SETTING, (long) Rule.CHANGEABLE_SETTINGS.since());
            return (int) Math.min(Integer.MAX_VALUE, Math.max(Rule.CHANGEABLE_SETTINGS.since(), version));
        }

        @Override
        public <R> R handledBy(Handler<R> handler) {
            return handler.onChangeSettings(this);
        }
    }
}
