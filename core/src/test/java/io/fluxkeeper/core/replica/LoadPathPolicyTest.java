package io.fluxkeeper.core.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.state.StateHarness;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LoadPathPolicyTest {
    private static final ClientRequest LOAD = new ClientRequest.MeasureLoad(60);
    private static final Operation PROTECT = new Operation.Create(
            "/vault", null, CreateMode.PERSISTENT, List.of(new Acl(Acl.ALL, new Identity("sasl", "ann"))));

    private final ReplicaHarness peer = new ReplicaHarness(EnsembleSettings.DEFAULT.with(new TreeMap<>(
                    Map.of(SemanticsVersion.SETTING, (long) SemanticsVersion.known(), "enforceAcls", 1L))))
            .leads();

    private void apply(Operation operation) {
        peer.deliver(StateHarness.transaction(
                0, new Transaction.Write(null, 0, true, List.of(operation), List.of(Identity.SUPER))));
    }

    private @Nullable String whyHidden(ClientRequest request, Identity... who) {
        peer.forgetEffects();
        peer.drain(new ReplicaInput.Requested(1, new ReplicaHarness.Call("load"), request, new byte[0], List.of(who)));
        ServerReply reply = peer.reply("load");
        return (reply instanceof ServerReply.Relayed relayed ? relayed.load() : (ServerReply.Load) reply).pathsHidden();
    }

    @Test
    void anyAclHidesPathsFromEverybodyButOperators() {
        assertThat(whyHidden(LOAD)).isNull();

        apply(PROTECT);

        assertThat(whyHidden(LOAD)).startsWith("this ensemble has ACLs");
        assertThat(whyHidden(new ClientRequest.Relay(new PeerId(2), "peer.load", null, null)))
                .startsWith("this ensemble has ACLs");
        assertThat(whyHidden(LOAD, Identity.SUPER)).isNull();
    }

    @Test
    void pathsStayHiddenWhileAReportCanReachBackToADeletedAcl() {
        apply(PROTECT);
        apply(new Operation.Delete(ZnodePath.of("/vault"), -1));

        assertThat(whyHidden(LOAD)).startsWith("this ensemble had ACLs");
        assertThat(whyHidden(LOAD, Identity.SUPER)).isNull();
        peer.ticks(60_000 / ReplicaHarness.TICK_MILLIS);
        assertThat(whyHidden(LOAD)).isNotNull();
        peer.ticks(60_000 / ReplicaHarness.TICK_MILLIS + 1);
        assertThat(whyHidden(LOAD)).isNull();
    }
}
