package io.fluxkeeper.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.tree.ZnodeTree.Expiry;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A TTL znode is deleted when its TTL expires, but not while it is in use. */
class TimeToLiveTest {
    private static final ZnodePath A = ZnodePath.of("/a");

    private final StateHarness harness = new StateHarness();

    @BeforeEach
    void createdAtOneSecondForFive() {
        harness.apply(new Transaction.ChangeSettings(
                new TreeMap<>(Map.of(SemanticsVersion.SETTING, (long) SemanticsVersion.known()))));
        write(new Operation.Create(A.value(), new byte[] {1}, CreateMode.PERSISTENT, null, 5_000L));
    }

    private ServerReply write(Operation operation) {
        return harness.apply(new Transaction.Write(null, 0, false, List.of(operation), List.of(Identity.ANYONE)))
                .reply();
    }

    /** Applies the expiry that the leader would propose at that time; returns false if there is none. */
    private boolean expires(long timeMillis) {
        harness.timeMillis = timeMillis;
        List<Expiry> expired = harness.state.tree().expired(timeMillis, Expiry.FIRST, 10);
        expired.forEach(expiry -> delete(expiry.atMillis()));
        return !expired.isEmpty();
    }

    private ServerReply delete(long atMillis) {
        return harness.apply(new Transaction.DeleteExpired(A, atMillis)).reply();
    }

    private boolean isThere() {
        return harness.state.tree().get(A.value()) != null;
    }

    @Test
    void znodeIsDeletedWhenItsTtlExpires() {
        assertThat(expires(5_999)).isFalse();
        assertThat(expires(6_000)).isTrue();
        assertThat(isThere()).isFalse();
        assertThat(expires(7_000)).isFalse();
    }

    @Test
    void setDataResetsTheTtl() {
        harness.timeMillis = 4_000;
        write(new Operation.SetData(A, null, -1));
        assertThat(expires(8_999)).isFalse();
        delete(6_000); // proposed before the data was set
        assertThat(isThere()).isTrue();
        assertThat(expires(9_000)).isTrue();
        assertThat(isThere()).isFalse();
    }

    @Test
    void znodeWithChildrenDoesNotExpire() {
        write(new Operation.Create("/a/b", null, CreateMode.PERSISTENT, null));
        assertThat(expires(100_000)).isFalse();
        delete(6_000);
        assertThat(isThere()).isTrue();
        write(new Operation.Delete(ZnodePath.of("/a/b"), -1));
        assertThat(expires(100_000)).isTrue();
        assertThat(isThere()).isFalse();
    }

    @Test
    void ttlIsPersistedAndTheZnodeLooksPersistentToClients() throws IOException {
        Znode znode = harness.state.tree().get(A.value());
        assertThat(znode.stat().ephemeralOwner().value()).isZero();
        StateMachine loaded = harness.reloaded();
        assertThat(loaded.tree().expired(6_000, Expiry.FIRST, 10)).containsExactly(new Expiry(6_000, A.value()));
        loaded.tree().audit();
    }
}
