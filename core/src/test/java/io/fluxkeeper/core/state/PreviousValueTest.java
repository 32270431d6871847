package io.fluxkeeper.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.OperationResult;
import io.fluxkeeper.core.protocol.Previous;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Writes that return the previous value. */
class PreviousValueTest {
    private static final ZnodePath A = ZnodePath.of("/a");

    private final StateHarness harness = new StateHarness();

    @BeforeEach
    void aclsCount() {
        harness.apply(new Transaction.ChangeSettings(
                new TreeMap<>(Map.of(SemanticsVersion.SETTING, (long) SemanticsVersion.known(), "enforceAcls", 1L))));
        harness.write(StateHarness.create("/a")); // its data is "x"
    }

    private static Operation set(String data) {
        return new Operation.SetData(A, StateHarness.bytes(data), -1, true);
    }

    private static final Operation DELETE = new Operation.Delete(A, -1, true);

    private static void assertRefused(ServerReply reply, ErrorCode code, String words) {
        assertThat(reply).isInstanceOfSatisfying(ServerReply.Refused.class, refused -> {
            assertThat(refused.code()).isEqualTo(code);
            assertThat(refused.message()).contains(words);
        });
    }

    @Test
    void setAndDeleteReturnThePreviousValueOnRequest() {
        Stat before = Objects.requireNonNull(harness.stat("/a"));
        ServerReply.DataSet set = (ServerReply.DataSet) harness.write(set("y"));
        assertThat(set.stat().version()).isEqualTo(1);
        assertThat(set.previous()).usingRecursiveComparison().isEqualTo(new Previous(StateHarness.bytes("x"), before));
        assertThat(((ServerReply.DataSet) harness.write(StateHarness.set("/a", "z", -1))).previous())
                .isNull();

        Previous deleted = Objects.requireNonNull(((ServerReply.Deleted) harness.write(DELETE)).previous());

        assertThat(deleted.data()).isEqualTo(StateHarness.bytes("z"));
        assertThat(deleted.stat().version()).isEqualTo(2);
        assertRefused(harness.write(DELETE), ErrorCode.NO_NODE, "/a does not exist");
    }

    @Test
    void previousValueInAMultiReflectsEarlierOperations() {
        ServerReply.MultiDone done = (ServerReply.MultiDone)
                harness.multi(set("y"), set("z"), DELETE).reply();
        assertThat(((OperationResult.DataSet) done.results().get(1)).previous().data())
                .isEqualTo(StateHarness.bytes("y"));
        assertThat(((OperationResult.Deleted) done.results().get(2)).previous().data())
                .isEqualTo(StateHarness.bytes("z"));
    }

    @Test
    void previousValueRequiresReadPermission() {
        List<Acl> blind = List.of(new Acl(Acl.ALL - Acl.READ, Identity.ANYONE));
        harness.write(new Operation.SetAcl(A, blind, -1));
        assertRefused(harness.write(set("y")), ErrorCode.NO_AUTH, "READ on /a");
        assertRefused(harness.write(DELETE), ErrorCode.NO_AUTH, "READ on /a");
        assertThat(harness.write(StateHarness.set("/a", "y", -1))).isInstanceOf(ServerReply.DataSet.class);
        assertThat(harness.write(StateHarness.delete("/a", -1))).isInstanceOf(ServerReply.Deleted.class);
    }

    @Test
    void oversizedPreviousValueRejectsTheWrite() {
        harness.write(new Operation.SetData(A, new byte[512], -1));
        assertRefused(harness.write(set("y")), ErrorCode.REPLY_TOO_LARGE, "/a has 512 bytes");
        assertRefused(harness.write(DELETE), ErrorCode.REPLY_TOO_LARGE, "/a has 512 bytes");
        assertThat(Objects.requireNonNull(harness.stat("/a")).dataLength()).isEqualTo(512);
        harness.write(new Operation.SetData(A, new byte[511], -1));
        assertThat(((ServerReply.Deleted) harness.write(DELETE)).previous().data())
                .hasSize(511);
    }

    @Test
    void nullPreviousDataIsReturnedAsNull() {
        harness.write(new Operation.Create("/null", null, CreateMode.PERSISTENT, null));
        Operation delete = new Operation.Delete(ZnodePath.of("/null"), -1, true);
        Previous previous = ((ServerReply.Deleted) harness.write(delete)).previous();
        assertThat(previous).isNotNull();
        assertThat(previous.data()).isNull();
    }
}
