package io.fluxkeeper.core.replica.write;

import static io.fluxkeeper.core.replica.ReplicaHarness.asks;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.ReplicaHarness;
import io.fluxkeeper.core.state.StateHarness;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Quotas that would not be enforced are rejected before they are logged, and old quotas do not take effect
 * unexpectedly.
 */
class QuotaChecksTest {
    private static final String LIMITS = "/zookeeper/quota/a/zookeeper_limits";

    private final ReplicaHarness peer = new ReplicaHarness().leads();
    private int asked;

    private ServerReply.Refused create(String path, String data) {
        String name = "create " + ++asked;
        peer.drain(asks(
                1, name, new ClientRequest.Create(path, StateHarness.bytes(data), CreateMode.PERSISTENT, null, null)));
        assertThat(peer.proposed()).isZero();
        return (ServerReply.Refused) peer.reply(name);
    }

    private ServerReply raise() {
        String name = "raise " + ++asked;
        peer.drain(asks(1, name, new ClientRequest.ChangeSettings(version())));
        peer.deliverAll();
        return peer.reply(name);
    }

    private static TreeMap<String, Long> version() {
        return new TreeMap<>(Map.of(SemanticsVersion.SETTING, (long) SemanticsVersion.QUOTAS));
    }

    private void others() {
        peer.consensus(new Input.LinkDown(ReplicaHarness.OTHER, ReplicaHarness.LINK));
        peer.consensus(new Input.LinkUp(ReplicaHarness.OTHER, 8, SemanticsVersion.known()));
        peer.consensus(new Input.LinkUp(new PeerId(3), 9, SemanticsVersion.known()));
    }

    @Test
    void quotasRequireTheirSemanticsVersion() {
        ServerReply.Refused refused = create(LIMITS, "count=1,bytes=-1");
        assertThat(refused.code()).isEqualTo(ErrorCode.UNIMPLEMENTED);
        assertThat(refused.message())
                .isEqualTo("quotas require semantics version 4, but this ensemble is at version 1");
    }

    @Test
    void invalidQuotaIsRejectedWithAClearMessage() {
        others();
        assertThat(raise()).isInstanceOf(ServerReply.SettingsChanged.class);

        ServerReply.Refused malformed = create(LIMITS, "many");
        assertThat(malformed.code()).isEqualTo(ErrorCode.BAD_ARGUMENTS);
        assertThat(malformed.message())
                .isEqualTo(
                        "the data of " + LIMITS
                                + " must look like count=80,bytes=-1=;byteHardLimit=-1;countHardLimit=100; use -1 for no limit");
        assertThat(create("/zookeeper/quota/zookeeper_limits", "count=1").message())
                .isEqualTo("a quota cannot be set on the root or within /zookeeper");
    }

    @Test
    void limitsWrittenUnderAnOlderVersionBlockTheVersionUpgrade() {
        others();
        List<Operation> planted = List.of(
                StateHarness.create("/zookeeper/quota/a"),
                new Operation.Create(LIMITS, StateHarness.bytes("countHardLimit=1"), CreateMode.PERSISTENT, null));
        write(planted);

        ServerReply reply = raise();
        assertThat(reply)
                .isInstanceOfSatisfying(
                        ServerReply.Refused.class,
                        refused -> assertThat(refused.message())
                                .isEqualTo("the quota " + LIMITS
                                        + " is not enforced yet, but semantics version 4 would enforce it on /a:"
                                        + " delete the quota, raise the version, then set the quota again"));

        write(List.of(StateHarness.delete(LIMITS, -1)));
        assertThat(raise()).isInstanceOf(ServerReply.SettingsChanged.class);
    }

    private void write(List<Operation> operations) {
        Transaction.Body body = new Transaction.Write(null, 0, true, operations, List.of(Identity.ANYONE));
        peer.deliver(StateHarness.transaction(0, body));
    }
}
