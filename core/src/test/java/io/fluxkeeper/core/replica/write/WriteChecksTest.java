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

/** The checks made before a write is logged. */
class WriteChecksTest {
    @Test
    void bothBranchesOfAConditionalWriteAreChecked() {
        StateHarness harness = new StateHarness();
        raise(harness);
        WriteChecks checks = checks(harness);
        List<Condition> when = List.of(Condition.exists("/a"));
        Operation config = new Operation.SetData(ZnodePath.of("/zookeeper/config"), null, -1);
        assertThat(checks.check(new RequestedWrite(when, List.of(), List.of(), true)))
                .isNull();
        assertThat(checks.check(new RequestedWrite(when, List.of(config), List.of(), true))
                        .code())
                .isEqualTo(ErrorCode.NO_AUTH);
        assertThat(checks.check(new RequestedWrite(when, List.of(), List.of(config), true))
                        .code())
                .isEqualTo(ErrorCode.NO_AUTH);
    }

    /** 0.7.0 could not read a log with this option. */
    @Test
    void theOptionOfARestoredAclIsNotLogged() {
        List<Acl> acl = List.of(new Acl(Acl.READ, Identity.ANYONE));
        Operation restored =
                new Operation.Create("/a", null, CreateMode.PERSISTENT, acl, null, Set.of(CreateOption.RESTORED_ACL));

        assertThat(checks(new StateHarness()).resolved(List.of(restored)))
                .containsExactly(new Operation.Create("/a", null, CreateMode.PERSISTENT, acl));
    }

    static void raise(StateHarness harness) {
        harness.apply(new Transaction.ChangeSettings(
                new TreeMap<>(Map.of(SemanticsVersion.SETTING, (long) SemanticsVersion.known()))));
    }

    private static WriteChecks checks(StateHarness harness) {
        OperatorPolicy policy = new OperatorPolicy(PeerAccess.DEFAULT, () -> harness.state, () -> true);
        return new WriteChecks(harness.state, policy, list -> null, List.of(Identity.ANYONE), false);
    }

    /** The peer's state may be empty or stale, which would make a restricted ensemble look open. */
    @Test
    void aPeerThatHasNotServedYetLetsOnlyOperatorsChangeTheMembers() {
        StateHarness harness = new StateHarness();
        OperatorPolicy policy = new OperatorPolicy(PeerAccess.DEFAULT, () -> harness.state, () -> false);
        List<Operation> change =
                List.of(new Operation.SetData(ZnodePath.of(MemberList.PATH), StateHarness.bytes("1=a:1:2"), -1));

        assertThat(new WriteChecks(harness.state, policy, list -> null, List.of(), false)
                        .check(change)
                        .code())
                .isEqualTo(ErrorCode.NOT_SERVING);
        assertThat(new WriteChecks(harness.state, policy, list -> null, List.of(Identity.SUPER), false).check(change))
                .isNull();
    }
}
