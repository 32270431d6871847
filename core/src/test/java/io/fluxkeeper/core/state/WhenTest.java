package io.fluxkeeper.core.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.OperationResult;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Conditional writes: one branch runs if all conditions are true, and the other one otherwise. */
class WhenTest {
    private static final Identity ANNA = new Identity("digest", "anna:hash");

    private final StateHarness harness = new StateHarness();

    @BeforeEach
    void aZnodeThatWasSetOnce() {
        harness.apply(new Transaction.ChangeSettings(
                new TreeMap<>(Map.of(SemanticsVersion.SETTING, (long) SemanticsVersion.known(), "enforceAcls", 1L))));
        harness.write(StateHarness.create("/a"));
        harness.write(StateHarness.set("/a", "now", -1));
    }

    private Applied apply(List<Condition> when, List<Operation> then, List<Operation> otherwise) {
        return harness.apply(new Transaction.When(null, 0, when, then, otherwise, List.of(Identity.ANYONE)));
    }

    private boolean holds(Condition... when) {
        Applied applied = apply(List.of(when), List.of(), List.of());
        assertThat(applied.changes()).isEmpty();
        return ((ServerReply.Chosen) applied.reply()).held();
    }

    @Test
    void eachConditionTypeEvaluatesCorrectly() {
        Zxid czxid = Objects.requireNonNull(harness.stat("/a")).czxid();
        harness.write(new Operation.Create("/null", null, CreateMode.PERSISTENT, null));
        harness.write(new Operation.Create("/empty", new byte[0], CreateMode.PERSISTENT, null));

        assertThat(holds(Condition.exists("/a"))).isTrue();
        assertThat(holds(Condition.exists("/b"))).isFalse();
        assertThat(holds(Condition.absent("/a"))).isFalse();
        assertThat(holds(Condition.absent("/b"))).isTrue();
        assertThat(holds(Condition.version("/a", 1))).isTrue();
        assertThat(holds(Condition.version("/a", 0))).isFalse();
        assertThat(holds(Condition.version("/b", 0))).isFalse();
        assertThat(holds(Condition.czxid("/a", czxid))).isTrue();
        assertThat(holds(Condition.czxid("/a", czxid.next()))).isFalse();
        assertThat(holds(Condition.czxid("/b", czxid))).isFalse();
        assertThat(holds(Condition.data("/a", StateHarness.bytes("now")))).isTrue();
        assertThat(holds(Condition.data("/a", StateHarness.bytes("no")))).isFalse();
        assertThat(holds(Condition.data("/b", null))).isFalse();
        assertThat(holds(Condition.data("/null", null))).isTrue();
        assertThat(holds(Condition.data("/null", new byte[0]))).isFalse();
        assertThat(holds(Condition.data("/empty", null))).isFalse();
        assertThat(holds(Condition.exists("/a"), Condition.absent("/b"))).isTrue();
        assertThat(holds(Condition.exists("/a"), Condition.exists("/b"))).isFalse();
    }

    @Test
    void exactlyOneBranchIsApplied() {
        List<Operation> then = List.of(StateHarness.create("/then"), StateHarness.create("/then/x"));
        List<Operation> otherwise = List.of(StateHarness.delete("/a", -1));

        Applied first = apply(List.of(Condition.absent("/then")), then, otherwise);
        Applied second = apply(List.of(Condition.absent("/then")), then, otherwise);

        assertThat(first.reply()).isInstanceOfSatisfying(ServerReply.Chosen.class, chosen -> {
            assertThat(chosen.held()).isTrue();
            assertThat(chosen.results()).hasSize(2).hasOnlyElementsOfType(OperationResult.Created.class);
        });
        assertThat(first.changes()).hasSize(2);
        assertThat(second.reply())
                .isEqualTo(new ServerReply.Chosen(harness.zxid, false, List.of(new OperationResult.Deleted())));
        assertThat(harness.stat("/a")).isNull();
    }

    @Test
    void branchIsAtomic() {
        ServerReply.Refused refused = (ServerReply.Refused) apply(
                        List.of(Condition.exists("/a")),
                        List.of(StateHarness.create("/b"), StateHarness.delete("/c", -1)),
                        List.of())
                .reply();
        assertThat(refused.code()).isEqualTo(ErrorCode.NO_NODE);
        assertThat(refused.failedOperation()).isEqualTo(1);
        assertThat(harness.stat("/b")).isNull();
    }

    /** Otherwise a condition could reveal data that the client may not read. */
    @Test
    void everyConditionNeedsReadPermissionEvenAfterAFalseOne() {
        harness.write(new Operation.Create("/annas", null, CreateMode.PERSISTENT, List.of(new Acl(Acl.ALL, ANNA))));
        for (Condition hidden : List.of(
                Condition.exists("/annas"),
                Condition.absent("/annas"),
                Condition.version("/annas", 7),
                Condition.data("/annas", null))) {
            ServerReply.Refused refused = (ServerReply.Refused)
                    apply(List.of(Condition.exists("/b"), hidden), List.of(), List.of(StateHarness.create("/c")))
                            .reply();
            assertThat(refused.code()).isEqualTo(ErrorCode.NO_AUTH);
            assertThat(refused.message()).contains("READ on /annas");
            assertThat(harness.stat("/c")).isNull();
        }
        assertThat(harness.apply(new Transaction.When(
                                null, 0, List.of(Condition.exists("/annas")), List.of(), List.of(), List.of(ANNA)))
                        .reply())
                .isInstanceOf(ServerReply.Chosen.class);
    }

    @Test
    void conditionalWriteIsAppliedOncePerCxid() {
        SessionId session = harness.open();
        Transaction.When choice = new Transaction.When(
                new WriteStamp(session, 1, 0),
                session.value(),
                List.of(Condition.absent("/e")),
                List.of(StateHarness.create("/e", CreateMode.EPHEMERAL)),
                List.of(StateHarness.delete("/a", -1)),
                List.of(Identity.ANYONE));
        ServerReply first = harness.apply(choice).reply();
        assertThat(harness.apply(choice).reply()).isEqualTo(first);
        assertThat(harness.stat("/a")).isNotNull();
        assertThat(harness.stat("/e").ephemeralOwner()).isEqualTo(session);
    }

    @Test
    void dataConditionIsLimitedTo511Bytes() {
        assertThatThrownBy(() -> Condition.data("/a", new byte[512]))
                .hasMessage("a condition can compare at most 511 bytes, not 512; compare the version instead");
    }
}
