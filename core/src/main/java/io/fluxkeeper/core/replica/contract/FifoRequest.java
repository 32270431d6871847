package io.fluxkeeper.core.replica.contract;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.watch.ZooKeeperWatches;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A request from a ZooKeeper client. Such a client expects its requests to be handled in FIFO order. Unlike a native
 * client, it does not number its writes for exactly-once execution.
 */
public sealed interface FifoRequest {
    /** The upper bound on the configurable request size, in bytes. No znode value can be larger than this. */
    int BYTES_MAX = 64 << 20;

    /**
     * Calls the handler method for this kind of request.
     *
     * @param pending passed through to the handler, so that one handler can serve all callers
     */
    <P> void handledBy(Handler<P> handler, P pending);

    /** A visitor with one method per kind of request, so that an unhandled kind causes a compile error. */
    interface Handler<P> {
        void onStatus(P pending, Status request);

        void onHeartbeat(P pending, Heartbeat request);

        void onConnect(P pending, Connect request);

        void onLogged(P pending, Logged request);

        void onLocal(P pending, LocalRequest request);
    }

    /** A request that goes through the log. It is answered once it is applied. */
    sealed interface Logged extends FifoRequest {
        <P> void submittedBy(Submitter<P> submitter, P pending);

        @Override
        default <P> void handledBy(Handler<P> handler, P pending) {
            handler.onLogged(pending, this);
        }
    }

    /** A visitor that submits requests to the log, with one method per kind of {@link Logged} request. */
    interface Submitter<P> {
        void open(P pending, Connect request);

        void write(P pending, Write request);

        void close(P pending, Close request);
    }

    /** A request that this peer answers locally, once all earlier requests have been answered. */
    sealed interface LocalRequest extends FifoRequest {
        /**
         * Answers this request.
         *
         * @return the reply; null if the connection must be closed instead
         */
        <C> @Nullable ServerReply answeredBy(Answerer<C> answerer, C client);

        /**
         * Whether the response may be large. A request with a large response has to wait until the response budget has
         * free memory.
         *
         * @param read tests whether the response to a single read may be that large
         */
        boolean mayBeLarge(Predicate<ClientRequest.ReadRequest> read);

        @Override
        default <P> void handledBy(Handler<P> handler, P pending) {
            handler.onLocal(pending, this);
        }
    }

    /** A local request whose response is always small. */
    sealed interface SmallLocalRequest extends LocalRequest {
        @Override
        default boolean mayBeLarge(Predicate<ClientRequest.ReadRequest> read) {
            return false;
        }
    }

    /** A visitor that answers requests locally, with one method per kind of {@link LocalRequest}. */
    interface Answerer<C> {
        ServerReply refuse(C client, Refuse request);

        @Nullable ServerReply read(C client, Read request);

        ServerReply readAll(C client, ReadAll request);

        ServerReply lookUp(C client, LookUp request);

        @Nullable ServerReply watch(C client, Watch request);

        ServerReply findWatches(C client, FindWatches request);

        ServerReply pass(C client, Pass request);

        @Nullable ServerReply restore(C client, Restore request);
    }

    /**
     * The first request on a connection: opens or attaches a session.
     *
     * @param seen the last zxid that the client has seen
     * @param session null to open a new session
     * @param password the session's password; 16 random bytes for a new session
     * @param canBeReadOnly whether the client accepts a peer in read-only mode. The reply of such a peer has a
     *     {@code windowMax} of 0
     */
    record Connect(Zxid seen, int timeoutMillis, @Nullable SessionId session, byte[] password, boolean canBeReadOnly)
            implements Logged {
        public Connect(Zxid seen, int timeoutMillis, @Nullable SessionId session, byte[] password) {
            this(seen, timeoutMillis, session, password, false);
        }

        @Override
        public <P> void handledBy(Handler<P> handler, P pending) {
            handler.onConnect(pending, this);
        }

        @Override
        public <P> void submittedBy(Submitter<P> submitter, P pending) {
            submitter.open(pending, this);
        }
    }

    /**
     * Changes the tree.
     *
     * @param multi whether the reply lists a result for each operation
     */
    record Write(List<Operation> operations, boolean multi) implements Logged {
        public Write {
            operations = List.copyOf(operations);
        }

        @Override
        public <P> void submittedBy(Submitter<P> submitter, P pending) {
            submitter.write(pending, this);
        }
    }

    /** A request that is already known to fail. Its error is sent in FIFO order. */
    record Refuse(ErrorCode code, String path) implements SmallLocalRequest {
        @Override
        public <C> ServerReply answeredBy(Answerer<C> answerer, C client) {
            return answerer.refuse(client, this);
        }
    }

    /**
     * A single read, optionally with a watch.
     *
     * @param watched the kind of watch to register with the read; null for none
     * @param watchAbsent whether to register the watch even if the znode does not exist
     */
    record Read(
            String path,
            ClientRequest.ReadRequest request,
            ZooKeeperWatches.@Nullable WatchKind watched,
            boolean watchAbsent)
            implements LocalRequest {
        @Override
        public <C> @Nullable ServerReply answeredBy(Answerer<C> answerer, C client) {
            return answerer.read(client, this);
        }

        @Override
        public boolean mayBeLarge(Predicate<ClientRequest.ReadRequest> read) {
            return read.test(request);
        }
    }

    /** A multi-read: several reads that all see the tree at the same zxid. Each read has its own result. */
    record ReadAll(List<ClientRequest.ReadRequest> requests) implements LocalRequest {
        public ReadAll {
            requests = List.copyOf(requests);
        }

        @Override
        public <C> ServerReply answeredBy(Answerer<C> answerer, C client) {
            return answerer.readAll(client, this);
        }

        @Override
        public boolean mayBeLarge(Predicate<ClientRequest.ReadRequest> read) {
            return true;
        }
    }

    /** The queries that have no equivalent in the native API. */
    enum Subject {
        /** The number of znodes below the path. */
        DESCENDANTS,
        /** The session's ephemeral znodes whose paths start with the prefix. */
        EPHEMERALS
    }

    /**
     * A query that has no equivalent in the native API.
     *
     * @param path a znode's path, or the path prefix for {@code EPHEMERALS}
     */
    record LookUp(Subject subject, String path) implements LocalRequest {
        @Override
        public <C> ServerReply answeredBy(Answerer<C> answerer, C client) {
            return answerer.lookUp(client, this);
        }

        @Override
        public boolean mayBeLarge(Predicate<ClientRequest.ReadRequest> read) {
            return true; // counting descendants is costly, so throttle it like a request with a large response
        }
    }

    /**
     * Adds a persistent watch.
     *
     * @param subject {@code PERSISTENT} or {@code RECURSIVE}
     */
    record Watch(ZooKeeperWatches.WatchKind subject, String path) implements SmallLocalRequest {
        @Override
        public <C> @Nullable ServerReply answeredBy(Answerer<C> answerer, C client) {
            return answerer.watch(client, this);
        }
    }

    /**
     * Checks for, or removes, watches of this connection.
     *
     * @param subjects the kinds of watch to match
     * @param ends whether to remove the matching watches
     */
    record FindWatches(Set<ZooKeeperWatches.WatchKind> subjects, String path, boolean ends)
            implements SmallLocalRequest {
        @Override
        public <C> ServerReply answeredBy(Answerer<C> answerer, C client) {
            return answerer.findWatches(client, this);
        }
    }

    /** A no-op whose success is reported in FIFO order. */
    record Pass() implements SmallLocalRequest {
        @Override
        public <C> ServerReply answeredBy(Answerer<C> answerer, C client) {
            return answerer.pass(client, this);
        }
    }

    /** Re-registers the watches that the client had before it reconnected ({@code setWatches}). */
    record Restore(ZooKeeperWatches.RestoredWatches watched) implements SmallLocalRequest {
        @Override
        public <C> @Nullable ServerReply answeredBy(Answerer<C> answerer, C client) {
            return answerer.restore(client, this);
        }
    }

    /** Keeps the session alive. Bypasses the FIFO queue. */
    record Heartbeat() implements FifoRequest {
        @Override
        public <P> void handledBy(Handler<P> handler, P pending) {
            handler.onHeartbeat(pending, this);
        }
    }

    /** Requests this peer's status. Needs no session and bypasses the FIFO queue. */
    record Status() implements FifoRequest {
        @Override
        public <P> void handledBy(Handler<P> handler, P pending) {
            handler.onStatus(pending, this);
        }
    }

    /** Ends the session. */
    record Close() implements Logged {
        @Override
        public <P> void submittedBy(Submitter<P> submitter, P pending) {
            submitter.close(pending, this);
        }
    }
}
