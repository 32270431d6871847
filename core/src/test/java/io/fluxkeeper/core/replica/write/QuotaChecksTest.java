package io.fluxkeeper.core.replica.write;

import static io.fluxkeeper.core.replica.ReplicaHarness.asks;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.ReplicaHarness;
import io.fluxkeeper.core.state.StateHarness;
import io.fluxkeeper.core.znode.CreateMode;
import org.junit.jupiter.api.Test;

/** Quotas that would not be enforced are rejected before they are logged. */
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

    @Test
    void invalidQuotaIsRejectedWithAClearMessage() {

        ServerReply.Refused malformed = create(LIMITS, "many");
        assertThat(malformed.code()).isEqualTo(ErrorCode.BAD_ARGUMENTS);
        assertThat(malformed.message())
                .isEqualTo(
                        "the data of " + LIMITS
                                + " must look like count=80,bytes=-1=;byteHardLimit=-1;countHardLimit=100; use -1 for no limit");
        assertThat(create("/zookeeper/quota/zookeeper_limits", "count=1").message())
                .isEqualTo("a quota cannot be set on the root or within /zookeeper");
    }
}
