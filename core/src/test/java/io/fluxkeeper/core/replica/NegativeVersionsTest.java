package io.fluxkeeper.core.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Only a znode that was imported from ZooKeeper can have a version below -1. */
class NegativeVersionsTest {

    private static final List<Operation> CHECKS =
            List.of(new Operation.Check(ZnodePath.ROOT, 0), new Operation.Check(ZnodePath.ROOT, -2));

    private final ReplicaHarness peer = new ReplicaHarness().leads();

    @Test
    void nativeWriteIsRejectedBeforeItIsLogged() {
        peer.drain(ReplicaHarness.asks(1, "multi", new ClientRequest.Multi(CHECKS, null)));

        assertThat(peer.proposals()).isEmpty();
        assertThat(((ServerReply.Refused) peer.reply("multi")).message()).contains("must be -1 (any) or more, not -2");
        assertThat(((ServerReply.Refused) peer.reply("multi")).code()).isEqualTo(ErrorCode.BAD_ARGUMENTS);
    }

    @Test
    void conditionIsRejectedBeforeItIsLogged() {
        List<Condition> when = List.of(Condition.version("/", -2));
        peer.drain(ReplicaHarness.asks(1, "when", new ClientRequest.When(when, CHECKS.subList(0, 1), List.of(), null)));

        assertThat(peer.proposals()).isEmpty();
        assertThat(((ServerReply.Refused) peer.reply("when")).message()).contains("must be -1 (any) or more, not -2");
    }
}
