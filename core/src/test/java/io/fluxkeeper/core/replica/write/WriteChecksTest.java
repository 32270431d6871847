package io.fluxkeeper.core.replica.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.replica.context.OperatorPolicy;
import io.fluxkeeper.core.replica.contract.PeerAccess;
import io.fluxkeeper.core.state.StateHarness;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.CreateOption;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.MemberList;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The checks made before a write is logged. */
class WriteChecksTest {
    /** Operations that require semantics version 4. */
    static List<Operation> later() {
        return List.of(
                new Operation.SetAcl(ZnodePath.of("/a"), null, -1),
                new Operation.DeleteSubtree(ZnodePath.of("/a"), true),
                new Operation.SetData(ZnodePath.of("/a"), null, -1, true),
                new Operation.Delete(ZnodePath.of("/a"), -1, true),
                new Operation.Create("/a", null, CreateMode.PERSISTENT, List.of(new Acl(0, Identity.ANYONE))),
                new Operation.Create("/a", null, CreateMode.PERSISTENT, null, 5L),
                new Operation.Create("/a", null, CreateMode.PERSISTENT, null, null, Set.of(CreateOption.OR_GET)));
    }

    /** An earlier release could not read the entry in its log. */
    @ParameterizedTest
    @MethodSource("later")
    void operationUnsupportedByTheCurrentVersionIsRejected(Operation operation) {
        StateHarness harness = new StateHarness();
        raise(harness, SemanticsVersion.ACCESS_CONTROL - 1L);
        WriteChecks checks = checks(harness);

        WriteChecks.WriteRejection refusal = checks.check(List.of(operation));

        assertThat(refusal.code()).isEqualTo(ErrorCode.UNIMPLEMENTED);
        assertThat(refusal.path()).isEqualTo("/a");
        assertThat(refusal.message()).contains("requires semantics version 4,", "this ensemble is at version 3");
        raise(harness, SemanticsVersion.known());
        assertThat(checks.check(List.of(operation))).isNull();
    }

    @Test
    void writeTooLargeForOlderPeersRequiresTheNewerVersion() {
        StateHarness harness = new StateHarness();
        raise(harness, SemanticsVersion.VALUES_IN_JOURNAL - 1L);
        WriteChecks checks = checks(harness);
        Operation half = new Operation.SetData(ZnodePath.of("/a"), new byte[1 << 20], -1);

        assertThat(checks.check(List.of(half))).isNull();
        assertThat(checks.check(List.of(half, half)).code()).isEqualTo(ErrorCode.TOO_LARGE);
        raise(harness, SemanticsVersion.VALUES_IN_JOURNAL);
        assertThat(checks.check(List.of(half, half))).isNull();
    }

    @Test
    void conditionalWriteRequiresItsVersionAndBothBranchesAreChecked() {
        StateHarness harness = new StateHarness();
        raise(harness, SemanticsVersion.ACCESS_CONTROL - 1L);
        WriteChecks checks = checks(harness);
        List<Condition> when = List.of(Condition.exists("/a"));
        Operation config = new Operation.SetData(ZnodePath.of("/zookeeper/config"), null, -1);
        assertThat(checks.check(new RequestedWrite(when, List.of(), List.of(), true))
                        .message())
                .isEqualTo("a conditional write requires semantics version 4, but this ensemble is at version 3");

        raise(harness, SemanticsVersion.known());

        assertThat(checks.check(new RequestedWrite(when, List.of(), List.of(), true)))
                .isNull();
        assertThat(checks.check(new RequestedWrite(when, List.of(config), List.of(), true))
                        .code())
                .isEqualTo(ErrorCode.NO_AUTH);
        assertThat(checks.check(new RequestedWrite(when, List.of(), List.of(config), true))
                        .code())
                .isEqualTo(ErrorCode.NO_AUTH);
    }

    static void raise(StateHarness harness, long version) {
        harness.apply(new Transaction.ChangeSettings(new TreeMap<>(Map.of(SemanticsVersion.SETTING, version))));
    }

    private static WriteChecks checks(StateHarness harness) {
        OperatorPolicy policy = new OperatorPolicy(PeerAccess.DEFAULT, () -> harness.state, () -> true);
        return new WriteChecks(harness.state, policy, list -> null, List.of(Identity.ANYONE));
    }

    /** The peer's state may be empty or stale, which would make a restricted ensemble look open. */
    @Test
    void aPeerThatHasNotServedYetLetsOnlyOperatorsChangeTheMembers() {
        StateHarness harness = new StateHarness();
        OperatorPolicy policy = new OperatorPolicy(PeerAccess.DEFAULT, () -> harness.state, () -> false);
        List<Operation> change = List.of(new Operation.SetData(ZnodePath.of(MemberList.PATH), null, -1));

        assertThat(new WriteChecks(harness.state, policy, list -> null, List.of())
                        .check(change)
                        .code())
                .isEqualTo(ErrorCode.NOT_SERVING);
        assertThat(new WriteChecks(harness.state, policy, list -> null, List.of(Identity.SUPER)).check(change))
                .isNull();
    }
}
