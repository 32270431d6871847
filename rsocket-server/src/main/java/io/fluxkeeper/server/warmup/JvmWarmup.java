package io.fluxkeeper.server.warmup;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.binary.NullableBytes;
import io.fluxkeeper.core.consensus.AtomicBroadcast;
import io.fluxkeeper.core.consensus.membership.Ensemble;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WatchScope;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.replica.contract.PeerFrameCodec;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Warms up the JVM for code that runs rarely but must be fast: leader election, client requests on a leader and a
 * follower, leader failure, and session migration. Without this, a freshly started peer would load and interpret that
 * code while the ensemble waits for a new leader. Runs entirely in memory, and keeps nothing.
 */
public final class JvmWarmup {
    /**
     * The number of writes in each of the four rounds. The total exceeds the 256 calls after which the JVM first
     * compiles a method.
     */
    private static final int WRITES = 70;

    private static final int TICKS_MAX = 1_000;
    private static final int SESSION_MILLIS = 10_000;
    private static final ZnodePath PATH = ZnodePath.of("/warmup");
    private static final byte[] DATA = new byte[100];

    private final InMemoryEnsemble ensemble;
    private int answered;

    /**
     * Creates the in-memory ensemble for the warm-up.
     *
     * @param broadcasts creates a consensus instance with empty persistent state
     * @param frames the codec for that algorithm's peer messages
     */
    public JvmWarmup(Function<Ensemble, AtomicBroadcast> broadcasts, PeerFrameCodec frames) {
        ensemble = new InMemoryEnsemble(broadcasts, frames);
    }

    /**
     * Runs the warm-up once, which takes about a second of one core in a fresh JVM.
     *
     * @return the number of requests answered, which shows that it ran to completion
     * @throws IllegalStateException if it gets stuck
     */
    public int run() {
        tickUntil("the ensemble is bootstrapped", ensemble::allServing);
        WarmupSession first = open(ensemble.follower());
        WarmupSession second = open(leader());
        send(first, new ClientRequest.Create(PATH.value(), DATA, CreateMode.PERSISTENT, null, first.next()));
        ensemble.watch(first.peer, watchAll(first.id), WRITES);
        write(first);
        write(second);
        sendOtherRequests(first);
        ensemble.kill(leader());
        tickUntil("a new leader is elected", () -> ensemble.leader() != null);
        reattach(second, ensemble.follower());
        reattach(first, leader());
        write(second);
        write(first);
        send(first, new ClientRequest.CloseSession(first.next()));
        return answered;
    }

    private static ClientRequest.Watch watchAll(SessionId session) {
        return new ClientRequest.Watch(PATH, WatchScope.SUBTREE, null, null, null, null, true, true, session, null);
    }

    private void tickUntil(String goal, BooleanSupplier reached) {
        for (int tick = 0; !reached.getAsBoolean(); tick++) {
            if (tick == TICKS_MAX) {
                throw new IllegalStateException(
                        "a warm-up step did not complete within " + TICKS_MAX + " ticks: " + goal);
            }
            ensemble.tick();
        }
    }

    private PeerId leader() {
        PeerId leader = ensemble.leader();
        if (leader == null) {
            throw new IllegalStateException("the warm-up ensemble has no leader");
        }
        return leader;
    }

    private WarmupSession open(PeerId peer) {
        ServerReply reply = ensemble.submit(
                peer, new ClientRequest.OpenSession(SESSION_MILLIS, null, NullableBytes.of(null), null));
        if (reply instanceof ServerReply.SessionOpened opened) {
            answered++;
            return new WarmupSession(peer, opened.session(), opened.password());
        }
        throw new IllegalStateException("the warm-up expected a new session, but got " + reply);
    }

    private void reattach(WarmupSession session, PeerId peer) {
        session.peer = peer;
        send(session, new ClientRequest.OpenSession(SESSION_MILLIS, session.id, session.password, null));
    }

    private void write(WarmupSession session) {
        for (int i = 0; i < WRITES; i++) {
            send(session, new ClientRequest.SetData(PATH, DATA, Operation.ANY_VERSION, session.next()));
        }
    }

    private void sendOtherRequests(WarmupSession session) {
        ReadStamp read = new ReadStamp(session.id, 0, null);
        ZnodePath child = ZnodePath.of(PATH.value() + "/child");
        send(session, new ClientRequest.GetData(PATH, read));
        send(session, new ClientRequest.Exists(PATH, read));
        send(session, new ClientRequest.Children(PATH, null, null, read));
        send(session, new ClientRequest.Sync(read));
        send(session, new ClientRequest.EnsembleStatus());
        send(session, new ClientRequest.Heartbeat(session.id));
        send(session, new ClientRequest.Create(child.value(), DATA, CreateMode.EPHEMERAL, null, session.next()));
        send(
                session,
                new ClientRequest.Multi(
                        List.of(
                                new Operation.Check(PATH, Operation.ANY_VERSION),
                                new Operation.SetData(PATH, DATA, Operation.ANY_VERSION)),
                        session.next()));
        send(session, new ClientRequest.Delete(child, Operation.ANY_VERSION, session.next()));
    }

    private void send(WarmupSession session, ClientRequest request) {
        ServerReply reply = ensemble.submit(session.peer, request);
        if (reply instanceof ServerReply.Refused refused) {
            throw new IllegalStateException("warm-up request " + request + " was refused: " + refused.message());
        }
        answered++;
    }

    /** A client's session. */
    private static final class WarmupSession {
        private final SessionId id;
        private final byte[] password;
        private PeerId peer;
        private long cxid;

        WarmupSession(PeerId peer, SessionId id, byte[] password) {
            this.peer = peer;
            this.id = id;
            this.password = password;
        }

        WriteStamp next() {
            cxid++;
            return new WriteStamp(id, cxid, cxid - 1);
        }
    }
}
