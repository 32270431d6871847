package io.fluxkeeper.core.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.FifoRequest;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Earlier releases cannot decode an expected version below -1, so none may reach a log that they replay. */
class NegativeVersionsTest {

    private static final List<Operation> CHECKS =
            List.of(new Operation.Check(ZnodePath.ROOT, 0), new Operation.Check(ZnodePath.ROOT, -2));

    private final ReplicaHarness peer = new ReplicaHarness(EnsembleSettings.DEFAULT.with(
                    new TreeMap<>(Map.of(SemanticsVersion.SETTING, SemanticsVersion.NEGATIVE_VERSIONS - 1L))))
            .leads();

    @Test
    void nativeWriteIsRejectedBeforeItIsLogged() {
        peer.drain(ReplicaHarness.asks(1, "multi", new ClientRequest.Multi(CHECKS, null)));

        assertThat(peer.proposals()).isEmpty();
        assertThat(((ServerReply.Refused) peer.reply("multi")).message()).contains("requires semantics version 6");
        assertThat(((ServerReply.Refused) peer.reply("multi")).code()).isEqualTo(ErrorCode.BAD_ARGUMENTS);
    }

    @Test
    void zooKeeperWriteFailsWithBadVersion() {
        assertThat(new FifoRequest.Write(CHECKS, true).knownTo(peer.state().semanticsVersion()))
                .isEqualTo(new FifoRequest.Refuse(ErrorCode.BAD_VERSION, "/", 1));
    }

    @Test
    void conditionIsRejectedBeforeItIsLogged() {
        List<Condition> when = List.of(Condition.version("/", -2));
        peer.drain(ReplicaHarness.asks(1, "when", new ClientRequest.When(when, CHECKS.subList(0, 1), List.of(), null)));

        assertThat(peer.proposals()).isEmpty();
        assertThat(((ServerReply.Refused) peer.reply("when")).message()).contains("requires semantics version 6");
    }

    @Test
    void nativeWriteToAnOrdinaryZnodeHasBadArguments() {
        ReplicaHarness newest = ReplicaHarness.withTreeOf(64 << 20);
        newest.drain(ReplicaHarness.asks(1, "multi", new ClientRequest.Multi(CHECKS, null)))
                .deliverAll();

        assertThat(((ServerReply.Refused) newest.reply("multi")).code()).isEqualTo(ErrorCode.BAD_ARGUMENTS);
    }
}
