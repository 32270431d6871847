package io.fluxkeeper.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.rules.Rule;
import io.fluxkeeper.core.session.SettingDefinition;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.Users;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** How the replicated state handles users. */
class UsersInStateTest {
    private static final List<Identity> ANNA = List.of(new Identity("user", "anna"));
    private static final List<Identity> OPERATOR = List.of(Identity.SUPER);

    private final StateHarness harness = new StateHarness();

    private ServerReply raise() {
        return harness.apply(new Transaction.ChangeSettings(new TreeMap<>(Map.of(
                        SemanticsVersion.SETTING,
                        (long) Rule.RESERVED_PATHS.since(),
                        SettingDefinition.ENFORCE_ACLS,
                        1L))))
                .reply();
    }

    private ServerReply write(List<Identity> who, Operation operation) {
        return harness.apply(new Transaction.Write(null, 0, false, List.of(operation), who))
                .reply();
    }

    private static Operation create(String path, List<Acl> acl) {
        return new Operation.Create(path, null, CreateMode.PERSISTENT, acl);
    }

    @Test
    void versionUpgradeIsBlockedByAPreexistingUsersZnode() {
        write(List.of(), create(Users.PATH, null));
        assertThat(((Refused) raise()).message()).contains("delete it first");
        assertThat(harness.state.semanticsVersion()).isEqualTo(SemanticsVersion.FOUNDING);
        write(List.of(), new Operation.Delete(new ZnodePath(Users.PATH), null));
        assertThat(raise()).isInstanceOf(ServerReply.SettingsChanged.class);
    }

    @Test
    void aclEntryForAUserAppliesOnlyWhileThatUserExists() {
        raise();
        write(OPERATOR, create(Users.PATH, Users.ACL));
        write(OPERATOR, create("/a", List.of(new Acl(Acl.ALL, ANNA.get(0)))));
        for (int i = 0; i < 2; i++) {
            assertMay(false);
            write(OPERATOR, create(Users.pathOf("anna"), Users.ACL));
            assertMay(true);
            write(OPERATOR, new Operation.Delete(new ZnodePath(Users.pathOf("anna")), null));
        }
        assertMay(false);
    }

    private void assertMay(boolean allowed) {
        ServerReply written = write(ANNA, new Operation.SetData(new ZnodePath("/a"), null, null));
        ServerReply read =
                harness.state.read(new ClientRequest.GetData(new ZnodePath("/a"), ReadStamp.NONE), 1_000, ANNA);
        assertThat(written instanceof ServerReply.DataSet).isEqualTo(allowed);
        assertThat(read instanceof ServerReply.Data).isEqualTo(allowed);
        if (!allowed) {
            assertThat(((Refused) read).code()).isEqualTo(ErrorCode.NO_AUTH);
        }
    }

    /** Holds even if a peer failed to reject such a write, or ACLs are not enforced. */
    @Test
    void onlyOperatorsWriteUsers() {
        raise();
        write(OPERATOR, create(Users.PATH, Users.ACL));
        harness.apply(new Transaction.ChangeSettings(new TreeMap<>(Map.of(SettingDefinition.ENFORCE_ACLS, 0L))));
        assertThat(write(ANNA, create(Users.pathOf("anna"), null))).isInstanceOf(Refused.class);
        assertThat(write(OPERATOR, create(Users.pathOf("anna"), Users.ACL))).isInstanceOf(ServerReply.Created.class);
        assertThat(write(ANNA, new Operation.SetData(new ZnodePath(Users.pathOf("anna")), null, null)))
                .isInstanceOf(Refused.class);
    }

    @Test
    void oneOfSeveralHashesAttachesASession() {
        SessionId session = harness.open();
        byte[] keys = new byte[96];
        Arrays.fill(keys, (byte) 1);
        assertThat(harness.apply(new Transaction.AttachSession(session, keys)).attached())
                .isNull();
        Arrays.fill(keys, 32, 64, (byte) 0);
        assertThat(harness.apply(new Transaction.AttachSession(session, keys)).attached())
                .isEqualTo(session);
    }
}
