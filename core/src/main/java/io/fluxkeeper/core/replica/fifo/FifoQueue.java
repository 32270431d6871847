package io.fluxkeeper.core.replica.fifo;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.replica.context.InternalReplyHandle;
import io.fluxkeeper.core.replica.contract.Caller;
import io.fluxkeeper.core.replica.contract.FifoRequest;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.replica.contract.ReplyHandle;
import io.fluxkeeper.core.znode.Identity;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The requests of one ZooKeeper connection in arrival order, and the cxids assigned to its session's writes. */
public final class FifoQueue {
    /**
     * A queued request. It is passed to other processors as both the {@link Caller} and the reply handle, so that their
     * reply comes back to this queue.
     */
    public static final class QueuedRequest extends InternalReplyHandle implements Caller {
        final FifoQueue queue;
        final ReplicaInput.FifoRequested input;

        /** The reply to this request; null until it is known. */
        @Nullable ServerReply answer;

        /** A write's cxid, assigned when the write is first submitted. */
        private long cxid;

        /**
         * The predicted size of a read's response; -1 if not computed. It is computed only when a write is queued
         * behind the read.
         */
        long forecastBytes = -1;

        /** Whether the response budget has reserved {@link #forecastBytes}. */
        boolean reserved;

        /**
         * Whether the request is a {@link FifoRequest.Logged}. The result is cached here because a failing {@code
         * instanceof} test against an interface is slow, and the test would fail for every read.
         */
        boolean logged;

        private QueuedRequest(FifoQueue queue, ReplicaInput.FifoRequested input) {
            this.queue = queue;
            this.input = input;
        }

        @Override
        public void deliver(ServerReply reply, Zxid applied) {
            queue.answers.accept(this, reply);
        }

        @Override
        public long connection() {
            return queue.connection;
        }

        @Override
        public ReplyHandle handle() {
            return this;
        }

        @Override
        public List<Identity> identities() {
            return input.identities();
        }

        @Override
        public boolean isZooKeeperClient() {
            return true;
        }
    }

    final long connection;

    /** The callback that is invoked when another processor replies to a queued request. */
    private final BiConsumer<QueuedRequest, ServerReply> answers;

    private final ArrayDeque<QueuedRequest> requests = new ArrayDeque<>();

    /**
     * The requests at the end of {@link #requests} that are not admitted yet. A read is admitted when memory is
     * reserved for its response. A write is admitted, and submitted, once all earlier requests are admitted or
     * answered.
     */
    private final ArrayDeque<QueuedRequest> unadmitted = new ArrayDeque<>();

    final ResponseForecast forecast = new ResponseForecast();
    private int deferredWrites;
    private int admittedWrites;

    private List<QueuedRequest> held = new ArrayList<>();
    private int retries;
    /** The client's authenticated identities, as of its latest request. */
    public List<Identity> identities = List.of(Identity.ANYONE);

    private @Nullable SessionId session;
    private long lastCxid;

    /** The cxid of the last write whose reply has been sent. */
    private long acked;

    /** Whether the request at the head of the queue is waiting for memory for its response. */
    boolean awaitsBudget;

    private boolean closed;
    private boolean ended;

    public FifoQueue(long connection, BiConsumer<QueuedRequest, ServerReply> answers) {
        this.connection = connection;
        this.answers = answers;
    }

    QueuedRequest newRequest(ReplicaInput.FifoRequested input) {
        return new QueuedRequest(this, input);
    }

    void add(QueuedRequest pending) {
        requests.add(pending);
        unadmitted.add(pending);
    }

    void addLogged(QueuedRequest pending) {
        pending.logged = true;
        deferredWrites++;
        add(pending);
    }

    boolean hasDeferredWrites() {
        return deferredWrites > 0;
    }

    /**
     * Whether the queue has a submitted write that is still unanswered. If so, a read at the head of the queue must run
     * at once, or it could see that later write.
     */
    boolean hasAdmittedWrites() {
        return admittedWrites > 0;
    }

    QueuedRequest nextToAdmit() {
        return unadmitted.element();
    }

    void admitNext() {
        QueuedRequest next = unadmitted.remove();
        if (next.logged) {
            deferredWrites--;
            admittedWrites++;
            forecast.submitted(next.input.request());
        }
    }

    @Nullable QueuedRequest head() {
        return requests.peek();
    }

    /** Removes the first request and returns its reply. */
    ServerReply removeHead() {
        QueuedRequest head = requests.remove();
        ServerReply answer = Invariant.present(head.answer, "cannot dequeue a client request that has no reply yet");
        retries = 0;
        if (head.logged) {
            admittedWrites--;
            forecast.answered(head.input.request());
        } else if (head.equals(unadmitted.peek())) {
            unadmitted.remove();
        }
        if (answer instanceof ServerReply.SessionOpened opened) {
            session = opened.session();
            lastCxid = opened.lastCxid();
            acked = lastCxid; // the client never retries the writes of an earlier connection
        }
        if (head.cxid != 0) {
            Invariant.check(
                    head.cxid == acked + 1,
                    "the reply to cxid %s is out of order: the previous reply was to cxid %s",
                    head.cxid,
                    acked);
            acked = head.cxid;
        }
        closed |= answer instanceof ServerReply.SessionClosed;
        return answer;
    }

    /** Returns the write's stamp: its cxid, which is the same on every retry, and the last cxid answered so far. */
    WriteStamp stamp(QueuedRequest pending) {
        if (pending.cxid == 0) {
            pending.cxid = ++lastCxid;
        }
        return new WriteStamp(session(), pending.cxid, acked);
    }

    boolean isConnected() {
        return session != null;
    }

    /** Returns the connection's session; {@code SessionId.NONE} until a session is attached. */
    public SessionId session() {
        return session == null ? SessionId.NONE : session;
    }

    /** Whether the client has closed its session. */
    boolean hasClosed() {
        return closed;
    }

    void hold(QueuedRequest pending) {
        held.add(pending);
    }

    boolean isHeld() {
        return !held.isEmpty();
    }

    /** How many times the temporarily rejected writes have been resubmitted since the last reply was sent. */
    int retries() {
        return retries;
    }

    /**
     * Removes and returns the writes that are awaiting a retry, in cxid order, regardless of the order in which they
     * were rejected.
     */
    List<QueuedRequest> takeHeld() {
        retries++;
        List<QueuedRequest> taken = held;
        held = new ArrayList<>();
        taken.sort((a, b) -> Long.compare(order(a), order(b)));
        return taken;
    }

    /** Sorts requests without a cxid last, because they arrived after all requests that have one. */
    private static long order(QueuedRequest pending) {
        return pending.cxid == 0 ? Long.MAX_VALUE : pending.cxid;
    }

    void end() {
        ended = true;
        requests.clear();
        unadmitted.clear();
        deferredWrites = 0;
        held = new ArrayList<>();
    }

    boolean isEnded() {
        return ended;
    }
}
