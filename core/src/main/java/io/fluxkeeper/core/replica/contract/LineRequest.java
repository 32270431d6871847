package io.fluxkeeper.core.replica.contract;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.watch.Registrations;
import io.fluxkeeper.core.znode.Acl;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A request of a client that counts on the order of its requests and numbers none of them: ZooKeeper's. */
public sealed interface LineRequest {
    /** The longest one that a peer can be told to take, and so the longest value. */
    int BYTES_MAX = 64 << 20;

    /** Tells the handler which one this is. @param place goes along, so that one handler serves all who ask */
    <P> void handledBy(Handler<P> handler, P place);

    /** What it comes to where that semantics version is in force. */
    default LineRequest knownTo(int semanticsVersion) {
        return this;
    }

    /** What is done when one comes: a new kind does not compile until it is handled. */
    interface Handler<P> {
        void onStatus(P place, Status request);

        void onHeartbeat(P place, Heartbeat request);

        void onConnect(P place, Connect request);

        void onLogged(P place, Logged request);

        void onInTurn(P place, InTurn request);
    }

    /** Needs a place in the log: it is submitted at once, and answered when it has been executed. */
    sealed interface Logged extends LineRequest {
        <P> void submittedBy(Submitter<P> submitter, P place);

        @Override
        default <P> void handledBy(Handler<P> handler, P place) {
            handler.onLogged(place, this);
        }
    }

    /** How each gets into the log. */
    interface Submitter<P> {
        void open(P place, Connect request);

        void write(P place, Write request);

        void close(P place, Close request);
    }

    /** This peer answers it, once all before it have been answered. */
    sealed interface InTurn extends LineRequest {
        /** @return null when the connection is to be closed instead */
        <C> @Nullable ServerReply answeredBy(Answerer<C> answerer, C client);

        /** Whether the answer may be one that has to wait for room. @param read tells of a single read */
        boolean mayBeLarge(Predicate<ClientRequest.ReadRequest> read);

        @Override
        default <P> void handledBy(Handler<P> handler, P place) {
            handler.onInTurn(place, this);
        }
    }

    /** An answer that is never large. */
    sealed interface InTurnBriefly extends InTurn {
        @Override
        default boolean mayBeLarge(Predicate<ClientRequest.ReadRequest> read) {
            return false;
        }
    }

    /** How each is answered. */
    interface Answerer<C> {
        ServerReply refuse(C client, Refuse request);

        @Nullable ServerReply read(C client, Read request);

        ServerReply readAll(C client, ReadAll request);

        ServerReply lookUp(C client, LookUp request);

        ServerReply keepAcl(C client, KeepAcl request);

        @Nullable ServerReply watch(C client, Watch request);

        ServerReply findWatches(C client, FindWatches request);

        ServerReply pass(C client, Pass request);

        @Nullable ServerReply restore(C client, Restore request);
    }

    /**
     * The first of a connection: opens a session, or attaches one.
     *
     * @param seen the last zxid that the client has been told
     * @param session null to open one
     * @param password of the session; of a new one, 16 random bytes
     */
    record Connect(Zxid seen, int timeoutMillis, @Nullable SessionId session, byte[] password) implements Logged {
        @Override
        public <P> void handledBy(Handler<P> handler, P place) {
            handler.onConnect(place, this);
        }

        @Override
        public <P> void submittedBy(Submitter<P> submitter, P place) {
            submitter.open(place, this);
        }
    }

    /** @param multi whether the reply lists what each did */
    record Write(List<Operation> operations, boolean multi) implements Logged {
        public Write {
            operations = List.copyOf(operations);
        }

        /** Before {@link SemanticsVersion#ACCESS_CONTROL} a client may only say again which list a znode has. */
        @Override
        public LineRequest knownTo(int semanticsVersion) {
            return semanticsVersion < SemanticsVersion.ACCESS_CONTROL
                            && !multi
                            && operations.get(0) instanceof Operation.SetAcl set
                    ? new KeepAcl(set.path().value(), set.acl(), set.version())
                    : this;
        }

        @Override
        public <P> void submittedBy(Submitter<P> submitter, P place) {
            submitter.write(place, this);
        }
    }

    /** One whose answer is known without the log; it is given in its turn. */
    record Refuse(ErrorCode code, String path) implements InTurnBriefly {
        @Override
        public <C> ServerReply answeredBy(Answerer<C> answerer, C client) {
            return answerer.refuse(client, this);
        }
    }

    /**
     * @param watched what is watched from the moment of the read on; null for nothing
     * @param watchAbsent whether the znode is watched also when there is none
     */
    record Read(
            String path,
            ClientRequest.ReadRequest request,
            Registrations.@Nullable Subject watched,
            boolean watchAbsent)
            implements InTurn {
        @Override
        public <C> @Nullable ServerReply answeredBy(Answerer<C> answerer, C client) {
            return answerer.read(client, this);
        }

        @Override
        public boolean mayBeLarge(Predicate<ClientRequest.ReadRequest> read) {
            return read.test(request);
        }
    }

    /** Several reads of one moment, each with an answer of its own. */
    record ReadAll(List<ClientRequest.ReadRequest> requests) implements InTurn {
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

    /** What is looked up that has no request of its own in the API. */
    enum Subject {
        /** How many znodes are below it. */
        DESCENDANTS,
        /** The ephemeral znodes of the session whose paths begin so. */
        EPHEMERALS
    }

    /** @param path of a znode; of ephemerals, how their paths begin */
    record LookUp(Subject subject, String path) implements InTurn {
        @Override
        public <C> ServerReply answeredBy(Answerer<C> answerer, C client) {
            return answerer.lookUp(client, this);
        }

        @Override
        public boolean mayBeLarge(Predicate<ClientRequest.ReadRequest> read) {
            return true; // a count of descendants is small but costly, and is paced in the same way
        }
    }

    /**
     * Asks for an access control list that the znode has already, where none can be changed yet.
     *
     * @param acl null for open to all
     * @param version how often it has been changed, or -1 for any
     */
    record KeepAcl(String path, @Nullable List<Acl> acl, int version) implements InTurnBriefly {
        @Override
        public <C> ServerReply answeredBy(Answerer<C> answerer, C client) {
            return answerer.keepAcl(client, this);
        }
    }

    /** Watches from now on, for good. @param subject {@code PERSISTENT} or {@code RECURSIVE} */
    record Watch(Registrations.Subject subject, String path) implements InTurnBriefly {
        @Override
        public <C> @Nullable ServerReply answeredBy(Answerer<C> answerer, C client) {
            return answerer.watch(client, this);
        }
    }

    /**
     * Asks after watches of this connection.
     *
     * @param subjects any of these
     * @param ends whether they end
     */
    record FindWatches(Set<Registrations.Subject> subjects, String path, boolean ends) implements InTurnBriefly {
        @Override
        public <C> ServerReply answeredBy(Answerer<C> answerer, C client) {
            return answerer.findWatches(client, this);
        }
    }

    /** Changes and reads nothing: its answer is known, and given in its turn. */
    record Pass() implements InTurnBriefly {
        @Override
        public <C> ServerReply answeredBy(Answerer<C> answerer, C client) {
            return answerer.pass(client, this);
        }
    }

    /** What the client watched before it came here. */
    record Restore(Registrations.Watched watched) implements InTurnBriefly {
        @Override
        public <C> @Nullable ServerReply answeredBy(Answerer<C> answerer, C client) {
            return answerer.restore(client, this);
        }
    }

    /** Keeps the session alive; answered out of turn. */
    record Heartbeat() implements LineRequest {
        @Override
        public <P> void handledBy(Handler<P> handler, P place) {
            handler.onHeartbeat(place, this);
        }
    }

    /** How this peer stands; needs no session, and is answered out of turn. */
    record Status() implements LineRequest {
        @Override
        public <P> void handledBy(Handler<P> handler, P place) {
            handler.onStatus(place, this);
        }
    }

    /** Ends the session. */
    record Close() implements Logged {
        @Override
        public <P> void submittedBy(Submitter<P> submitter, P place) {
            submitter.close(place, this);
        }
    }
}
