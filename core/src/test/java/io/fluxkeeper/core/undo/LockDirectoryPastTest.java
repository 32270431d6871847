package io.fluxkeeper.core.undo;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.LockKind;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.PointInTime;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.ZnodePath;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The directory of an uncontended lock has no past, but one in which an application has stored anything does. */
class LockDirectoryPastTest {
    private static final ZnodePath LOCK = ZnodePath.of("/locks/order");

    private final UndoHarness peer = new UndoHarness(1 << 20);
    private final SessionId session = peer.store.open();
    private long cxid;

    private Zxid write(Operation operation) {
        assertThat(peer.store.write(session, ++cxid, 0, operation).reply()).isNotInstanceOf(ServerReply.Refused.class);
        return peer.store.zxid;
    }

    private Zxid lock(ZnodePath path) {
        return write(new RecipeOperation.Lock(path, LockKind.EXCLUSIVE, 1, 1, null));
    }

    @Test
    void anUncontendedLockLeavesNoRecord() throws IOException {
        Zxid token = lock(LOCK);
        peer.checkpoint();

        write(new RecipeOperation.Unlock(LOCK, token));

        assertThat(peer.log().weight()).isZero();
        assertThat(peer.past("/locks", PointInTime.of(token))).containsExactly("/locks=");
    }

    @Test
    void aDirectoryThatOnceHadALastingChildIsRecordedWithIt() {
        Zxid token = lock(LOCK);
        PointInTime withChild = peer.put(LOCK + "/state", "paid");
        peer.delete(LOCK + "/state");

        write(new RecipeOperation.Unlock(LOCK, token));

        assertThat(peer.store.state.tree().get(LOCK.value())).isNull();
        assertThat(peer.past("/locks", withChild))
                .containsExactly("/locks=", "/locks/order=", "/locks/order/state=paid");
    }

    @Test
    void dataAtTheLockedPathIsRecordedWithItsTemporaryAncestors() {
        lock(LOCK.child("7"));
        PointInTime withData = peer.put(LOCK + "/7", "paid");

        peer.delete("/locks");

        assertThat(peer.past("/locks", withData)).containsExactly("/locks=", "/locks/order=", "/locks/order/7=paid");
    }

    @Test
    void aDirectoryThatExistedBeforeTheLockIsRecorded() {
        peer.put(LOCK.value(), "");
        Zxid token = lock(LOCK);

        peer.delete("/locks");

        assertThat(peer.past("/locks", PointInTime.of(token))).containsExactly("/locks=", "/locks/order=");
    }
}
