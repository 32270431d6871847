package io.fluxkeeper.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.rules.Rule;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What ACLs hide in replies, and how they apply within a multi. */
class AccessDetailsTest {
    private static final Identity ANNA = new Identity("digest", "anna:hash");
    private static final Identity BERT = new Identity("digest", "bert:hash");
    private static final ZnodePath PARENT = ZnodePath.of("/p");
    private static final ZnodePath ZNODE = ZnodePath.of("/p/z");
    /** One test case: the ACLs of the two znodes, and the client's identity. */
    private static final class Scene {
        private final StateHarness harness = new StateHarness();
        private final List<Identity> who;

        Scene(@Nullable List<Acl> ofParent, @Nullable List<Acl> ofZnode, List<Identity> who, long enforced) {
            this.who = who;
            harness.apply(new Transaction.ChangeSettings(new TreeMap<>(
                    Map.of(SemanticsVersion.SETTING, (long) Rule.ACCESS_CONTROL.since(), "enforceAcls", enforced))));
            write(List.of(Identity.SUPER), create(PARENT.value(), ofParent));
            write(List.of(Identity.SUPER), create(ZNODE.value(), ofZnode));
        }

        ServerReply write(Operation operation) {
            return write(who, operation);
        }

        private ServerReply write(List<Identity> writer, Operation operation) {
            return harness.apply(new Transaction.Write(null, 0, false, List.of(operation), writer))
                    .reply();
        }

        ServerReply read(ClientRequest.ReadRequest request) {
            return Objects.requireNonNull(harness.state.read(request, 1 << 20, who));
        }
    }

    private static Operation.Create create(String path, @Nullable List<Acl> acl) {
        return new Operation.Create(path, null, CreateMode.PERSISTENT, acl);
    }

    private static boolean isDenied(ServerReply reply) {
        return reply instanceof ServerReply.Refused refused && refused.code() == ErrorCode.NO_AUTH;
    }

    @Test
    void errorWithoutReadPermissionRevealsNoVersionOrChildCount() {
        List<Acl> deleteOnly = List.of(new Acl(Acl.DELETE | Acl.WRITE, Identity.ANYONE));
        Scene scene = new Scene(deleteOnly, deleteOnly, List.of(Identity.ANYONE), 1);
        ServerReply.Refused version = (ServerReply.Refused) scene.write(new Operation.Delete(ZNODE, 7));
        assertThat(version.code()).isEqualTo(ErrorCode.BAD_VERSION);
        assertThat(version.actual()).isNull();
        assertThat(version.message()).doesNotContain("version 0");
        ServerReply.Refused children = (ServerReply.Refused) scene.write(new Operation.Delete(PARENT, -1));
        assertThat(children.code()).isEqualTo(ErrorCode.NOT_EMPTY);
        assertThat(children.message()).doesNotContain("1 child");
    }

    @Test
    void aclDigestsAreHiddenWithoutAdminPermission() {
        List<Acl> acl = List.of(new Acl(Acl.READ, Identity.ANYONE), new Acl(Acl.ALL, ANNA));
        ClientRequest.GetAcl get = new ClientRequest.GetAcl(ZNODE, ReadStamp.NONE);
        ServerReply.Access toOthers = (ServerReply.Access) new Scene(null, acl, List.of(Identity.ANYONE), 1).read(get);
        ServerReply.Access toAnna = (ServerReply.Access) new Scene(null, acl, List.of(ANNA), 1).read(get);
        assertThat(toOthers.acl())
                .containsExactly(
                        new Acl(Acl.READ, Identity.ANYONE), new Acl(Acl.ALL, new Identity("digest", "anna:x")));
        assertThat(toAnna.acl()).isEqualTo(acl);
    }

    @Test
    void onlyTheSuperUserCanWriteZookeeperConfig() {
        Scene scene = new Scene(null, null, List.of(Identity.ANYONE), 0);
        ZnodePath config = ZnodePath.of("/zookeeper/config");
        assertThat(isDenied(scene.write(new Operation.SetData(config, null, -1))))
                .isTrue();
        assertThat(isDenied(scene.write(create("/zookeeper/config/x", null)))).isTrue();
        assertThat(isDenied(scene.write(List.of(Identity.SUPER), new Operation.SetData(config, null, -1))))
                .isFalse();
        assertThat(isDenied(scene.read(new ClientRequest.GetData(config, ReadStamp.NONE))))
                .isFalse();
    }

    @Test
    void eachMultiOperationIsCheckedAgainstAclsSetEarlierInTheMulti() {
        Scene scene = new Scene(null, null, List.of(Identity.ANYONE, BERT), 1);
        List<Operation> operations = List.of(
                new Operation.SetAcl(ZNODE, List.of(new Acl(Acl.ALL, ANNA)), -1),
                new Operation.SetData(ZNODE, null, -1));
        ServerReply reply = scene.harness
                .apply(new Transaction.Write(null, 0, true, operations, scene.who))
                .reply();
        assertThat(reply).isInstanceOfSatisfying(ServerReply.Refused.class, refused -> {
            assertThat(refused.code()).isEqualTo(ErrorCode.NO_AUTH);
            assertThat(refused.failedOperation()).isEqualTo(1);
        });
    }
}
