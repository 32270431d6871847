package io.fluxkeeper.core.replica.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.replica.context.OperatorPolicy;
import io.fluxkeeper.core.replica.contract.PeerAccess;
import io.fluxkeeper.core.state.StateHarness;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.Users;
import io.fluxkeeper.core.znode.ZnodePath;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Validation of writes to the znodes that store users. */
class UserChecksTest {
    private static final ZnodePath ANNA = new ZnodePath(Users.pathOf("anna"));
    private static final Operation ADD = create(ANNA.value(), CreateMode.PERSISTENT);

    private static Operation create(String path, CreateMode mode) {
        return new Operation.Create(path, null, mode, null);
    }

    private static @Nullable ErrorCode code(Operation operation, boolean operator) {
        StateHarness harness = new StateHarness();
        WriteChecksTest.raise(harness);
        OperatorPolicy policy = new OperatorPolicy(PeerAccess.DEFAULT, () -> harness.state, () -> true);
        WriteChecks.WriteRejection why = new WriteChecks(
                        harness.state, policy, list -> null, operator ? List.of(Identity.SUPER) : List.of(), false)
                .check(List.of(operation));
        return why == null ? null : why.code();
    }

    @Test
    void onlyOperatorsWriteAccounts() {
        for (Operation operation : new Operation[] {
            ADD, new Operation.SetData(ANNA, null, null), new Operation.Delete(ANNA, null), new Operation.Check(ANNA, 0)
        }) {
            assertThat(code(operation, false)).isEqualTo(ErrorCode.NO_AUTH);
            assertThat(code(operation, true)).isNull();
        }
        for (Operation wrong : new Operation[] {
            create(ANNA.value(), CreateMode.EPHEMERAL),
            create(Users.pathOf("a b"), CreateMode.PERSISTENT),
            create(ANNA.value() + "/more", CreateMode.PERSISTENT),
            new Operation.SetData(ANNA, "password secret".getBytes(StandardCharsets.UTF_8), null),
            new Operation.SetAcl(ANNA, null, null)
        }) {
            assertThat(code(wrong, true)).isEqualTo(ErrorCode.BAD_ARGUMENTS);
        }
        assertThat(Objects.requireNonNull(UserChecks.check(create(Users.pathOf("a b"), CreateMode.PERSISTENT)))
                        .message())
                .contains("64 characters");
    }
}
