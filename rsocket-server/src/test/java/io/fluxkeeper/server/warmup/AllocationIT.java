package io.fluxkeeper.server.warmup;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.consensus.log.RecoveredLog;
import io.fluxkeeper.core.consensus.zab.Zab;
import io.fluxkeeper.core.consensus.zab.ZabCodec;
import io.fluxkeeper.core.consensus.zab.ZabLimits;
import io.fluxkeeper.core.consensus.zab.ZabTiming;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.replica.contract.PeerFrameCodec;
import io.fluxkeeper.core.replica.contract.ReplicaMessageCodec;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Guards the heap that three replicas and the codecs allocate for one request at a follower. Sockets and disks are not
 * included. The expected values are recorded baselines: lower them after an improvement. This is an integration test
 * because those run without the C2 compiler, whose escape analysis would make the count depend on timing.
 */
@Tag("slow")
class AllocationIT {
    private static final int REQUESTS = 1_000;
    private static final int TICKS_MAX = 1_000;
    private static final ZnodePath PATH = ZnodePath.of("/value");

    private final InMemoryEnsemble ensemble = new InMemoryEnsemble(
            members -> new Zab(members, ZabTiming.DEFAULT, RecoveredLog.EMPTY, ZabLimits.DEFAULT, 1),
            new PeerFrameCodec(List.of(new ZabCodec(), new ReplicaMessageCodec())));
    private PeerId follower;
    private SessionId session;
    private long cxid;

    @BeforeEach
    void createZnode() {
        for (int tick = 0; tick < TICKS_MAX && !ensemble.allServing(); tick++) {
            ensemble.tick();
        }
        follower = ensemble.follower();
        session = ((ServerReply.SessionOpened) send(new ClientRequest.OpenSession(10_000, null, null, null))).session();
        send(new ClientRequest.Create(PATH.value(), new byte[100], CreateMode.PERSISTENT, null, nextStamp()));
    }

    @Test
    void get() {
        assertAllocates(2_340, () -> new ClientRequest.GetData(PATH, new ReadStamp(session, 0, null)));
    }

    @Test
    void smallSet() {
        assertAllocates(28_500, setOf(new byte[100]));
    }

    @Test
    void largeSet() {
        assertAllocates(377_000, setOf(new byte[20_000]));
    }

    private Supplier<ClientRequest> setOf(byte[] value) {
        return () -> new ClientRequest.SetData(PATH, value, Operation.ANY_VERSION, nextStamp());
    }

    private void assertAllocates(long baseline, Supplier<ClientRequest> requests) {
        bytesPerRequest(requests); // loads the classes
        assertThat(bytesPerRequest(requests)).as("bytes per request").isBetween(1L, baseline + baseline / 10);
    }

    private long bytesPerRequest(Supplier<ClientRequest> requests) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < REQUESTS; i++) {
            send(requests.get());
        }
        return (threads.getCurrentThreadAllocatedBytes() - before) / REQUESTS;
    }

    private ServerReply send(ClientRequest request) {
        ServerReply reply = ensemble.submit(follower, request);
        if (reply instanceof ServerReply.Refused refused) { // AssertJ would allocate
            throw new AssertionError(refused.message());
        }
        return reply;
    }

    private WriteStamp nextStamp() {
        cxid++;
        return new WriteStamp(session, cxid, cxid - 1);
    }
}
