package io.fluxkeeper.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.CreateOption;
import io.fluxkeeper.core.znode.QuotaLimits;
import io.fluxkeeper.core.znode.QuotaPaths;
import io.fluxkeeper.core.znode.ZnodePath;
import java.lang.management.ManagementFactory;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Measures work in allocated bytes, which, unlike time, do not depend on the machine's load. */
class LinearWorkTest {
    private static final String DEEP = "/top" + "/abc".repeat(999);

    private static StateHarness newPeer() {
        StateHarness peer = new StateHarness();
        peer.tellsEach = false;
        peer.apply(new Transaction.ChangeSettings(
                new TreeMap<>(Map.of(SemanticsVersion.SETTING, (long) SemanticsVersion.known()))));
        return peer;
    }

    private static Operation withParents(String path, byte[] data) {
        return new Operation.Create(path, data, CreateMode.PERSISTENT, null, null, Set.of(CreateOption.PARENTS));
    }

    private static long allocatedBy(StateHarness peer, Operation... operations) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        ServerReply reply = peer.multi(operations).reply();
        long allocated = threads.getCurrentThreadAllocatedBytes() - before;
        assertThat(reply).isInstanceOf(ServerReply.MultiDone.class);
        return allocated;
    }

    @Test
    void aQuotaAddsLittleToADeepCreate() {
        long withoutQuota = allocatedBy(newPeer(), withParents(DEEP, null));
        StateHarness limited = newPeer();
        limited.write(withParents(QuotaPaths.limits("/top"), new QuotaLimits(null, null, 5_000L, null).toBytes()));

        assertThat(allocatedBy(limited, withParents(DEEP, null))).isLessThan(2 * withoutQuota);
    }

    @Test
    void repeatedSubtreeDeletionsDoNotRebuildEveryPathEachTime() {
        StateHarness peer = newPeer();
        peer.write(withParents(DEEP, null));
        Operation[] deletions = Collections.nCopies(1_000, new Operation.DeleteSubtree(ZnodePath.of("/top"), false))
                .toArray(Operation[]::new);
        long bytesOfAllPaths = 1_000L * DEEP.length() / 2;

        assertThat(allocatedBy(peer, deletions)).isLessThan(deletions.length * bytesOfAllPaths / 4);
    }
}
