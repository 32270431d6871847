package io.fluxkeeper.core.state;

import static io.fluxkeeper.core.state.StateHarness.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ListedChild;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.rules.Rule;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.QuotaLimits;
import io.fluxkeeper.core.znode.QuotaPaths;
import io.fluxkeeper.core.znode.QuotaUse;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which writes quotas reject, in which order they are checked, and who may set and read them. */
class QuotaTest {
    private static final List<Identity> ANYONE = List.of(Identity.ANYONE);
    private static final Identity ANNA = new Identity("digest", "anna:hash");

    private final StateHarness harness = new StateHarness();

    @BeforeEach
    void start() {
        raise(Rule.QUOTAS.since(), 1);
        succeed(create("/app", "12345"), create("/zookeeper/quota/app", null));
    }

    private void raise(int version, long enforceAcls) {
        harness.apply(new Transaction.ChangeSettings(
                new TreeMap<>(Map.of(SemanticsVersion.SETTING, (long) version, "enforceAcls", enforceAcls))));
    }

    private static Operation create(String path, @Nullable String data) {
        return new Operation.Create(path, data == null ? null : bytes(data), CreateMode.PERSISTENT, null);
    }

    private static Operation set(String path, String data, int version) {
        return new Operation.SetData(ZnodePath.of(path), bytes(data), version);
    }

    private static Operation delete(String path) {
        return new Operation.Delete(ZnodePath.of(path), -1);
    }

    private static Operation limit(String path, @Nullable Long znodes, @Nullable Long bytes) {
        byte[] data = new QuotaLimits(null, null, znodes, bytes).toBytes();
        return new Operation.Create(QuotaPaths.limits(path), data, CreateMode.PERSISTENT, null);
    }

    private ServerReply write(List<Identity> who, Operation... operations) {
        return harness.apply(new Transaction.Write(null, 0, operations.length > 1, List.of(operations), who))
                .reply();
    }

    private void succeed(Operation... operations) {
        assertThat(write(ANYONE, operations)).isNotInstanceOf(ServerReply.Refused.class);
    }

    private ServerReply.Refused refused(ErrorCode code, Operation... operations) {
        return refused(code, ANYONE, operations);
    }

    private ServerReply.Refused refused(ErrorCode code, List<Identity> who, Operation... operations) {
        ServerReply reply = write(who, operations);
        assertThat(reply).isInstanceOf(ServerReply.Refused.class);
        assertThat(((ServerReply.Refused) reply).code()).isEqualTo(code);
        return (ServerReply.Refused) reply;
    }

    private ServerReply use(List<Identity> who) {
        ZnodePath path = ZnodePath.of(QuotaPaths.use("/app"));
        return harness.state.read(new ClientRequest.GetData(path, ReadStamp.NONE), 1_000, who);
    }

    @Test
    void rejectionNamesTheQuotaAndItsUsage() {
        succeed(limit("/app", 2L, 10L), create("/app/a", "678"));

        assertThat(refused(ErrorCode.QUOTA_EXCEEDED, create("/app/b", null)).message())
                .isEqualTo("this exceeds the quota of /app: it has 2 of 2 znodes");
        assertThat(refused(ErrorCode.QUOTA_EXCEEDED, set("/app/a", "123456", -1))
                        .message())
                .isEqualTo("this exceeds the quota of /app: it has 8 of 10 bytes, and this would make it 11");
    }

    @Test
    void earlierOperationsOfAMultiCountTowardsTheQuota() {
        succeed(limit("/app", 2L, null));
        assertThat(refused(ErrorCode.QUOTA_EXCEEDED, create("/app/a", null), create("/app/b", null))
                        .failedOperation())
                .isEqualTo(1);
        succeed(create("/app/a", null), delete("/app/a"), create("/app/b", null));
        succeed(delete("/app/b"), create("/app/c", null));
    }

    @Test
    void limitTakesEffectFromTheOperationThatSetsIt() {
        refused(ErrorCode.QUOTA_EXCEEDED, create("/app/a", null), limit("/app", 2L, null), create("/app/b", null));
        succeed(limit("/app", 1L, null));
        succeed(delete(QuotaPaths.limits("/app")), create("/app/a", null));
    }

    @Test
    void nestedQuotaDoesNotOverrideItsAncestors() {
        succeed(
                create("/app/x", null),
                limit("/app", 4L, null),
                create("/zookeeper/quota/app/x", null),
                limit("/app/x", 1_000L, 3L));

        succeed(create("/app/x/a", "123"));
        assertThat(refused(ErrorCode.QUOTA_EXCEEDED, create("/app/x/b", "4")).message())
                .startsWith("this exceeds the quota of /app/x:");
        succeed(create("/app/x/b", null));
        assertThat(refused(ErrorCode.QUOTA_EXCEEDED, create("/app/x/c", null)).message())
                .startsWith("this exceeds the quota of /app:");
    }

    @Test
    void readOnlyRootAllowsOnlyAuthorizedQuotaWritesUnderZookeeper() {
        List<Identity> anna = List.of(Identity.ANYONE, ANNA);
        List<Acl> annas = List.of(new Acl(Acl.ALL, ANNA), new Acl(Acl.CREATE, Identity.ANYONE));
        List<Acl> closed = List.of(new Acl(Acl.READ, Identity.ANYONE));
        succeed(
                create("/teams", null),
                create("/teams/a", null),
                create("/app/x", null),
                limit("/app", 9L, null),
                new Operation.SetAcl(ZnodePath.of("/app"), annas, -1),
                new Operation.SetAcl(ZnodePath.of("/teams"), closed, -1),
                new Operation.SetAcl(ZnodePath.ROOT, closed, -1));

        for (String path : List.of("", "/quota", "/quota/app", "/quota/app/zookeeper_limits")) {
            refused(ErrorCode.NO_AUTH, set("/zookeeper" + path, "count=1", -1));
        }
        for (String path : List.of("/more", "/quota/more", "/quota/zookeeper", "/quota/app/more", "/quota/app/x")) {
            refused(ErrorCode.NO_AUTH, create("/zookeeper" + path, null));
        }
        refused(ErrorCode.NO_AUTH, create("/zookeeper/quota/teams", "data"));
        refused(
                ErrorCode.NO_AUTH,
                new Operation.Create("/zookeeper/quota/teams", null, CreateMode.PERSISTENT_SEQUENTIAL, null));

        succeed(
                create("/zookeeper/quota/teams", null),
                create("/zookeeper/quota/teams/a", null),
                limit("/teams/a", 5L, null),
                create(QuotaPaths.use("/teams/a"), "count=0,bytes=0"));
        assertThat(write(anna, create("/zookeeper/quota/app/x", null), limit("/app/x", 2L, null)))
                .isInstanceOf(ServerReply.MultiDone.class);
    }

    @Test
    void quotaIsCheckedAfterPermissionsAndBeforeTheVersion() {
        succeed(limit("/app", 1L, 5L));
        refused(ErrorCode.QUOTA_EXCEEDED, set("/app", "123456", 99));
        refused(ErrorCode.BAD_VERSION, set("/app", "1234", 99));
        refused(ErrorCode.NODE_EXISTS, create("/app", null));
        refused(ErrorCode.NO_NODE, create("/app/none/a", null));
        succeed(new Operation.SetAcl(ZnodePath.of("/app"), List.of(new Acl(Acl.READ, Identity.ANYONE)), -1));
        refused(ErrorCode.NO_AUTH, set("/app", "123456", -1));
    }

    @Test
    void quotasAreNotEnforcedBeforeTheirSemanticsVersion() {
        StateHarness old = new StateHarness();
        byte[] limits = new QuotaLimits(0L, 0L, 1L, 0L).toBytes();
        old.multi(
                create("/app", null),
                create("/zookeeper/quota/app", null),
                new Operation.Create(QuotaPaths.limits("/app"), limits, CreateMode.PERSISTENT, null),
                create(QuotaPaths.use("/app"), "as written"));
        assertThat(old.write(create("/app/a", "1"))).isInstanceOf(ServerReply.Created.class);

        assertThat(ReadsTest.data(old, QuotaPaths.use("/app"))).isEqualTo(bytes("as written"));
    }

    @Test
    void settingAQuotaRequiresAdminOnThePath() {
        List<Identity> anna = List.of(Identity.ANYONE, ANNA);
        List<Acl> annas = List.of(new Acl(Acl.ALL, ANNA), new Acl(Acl.READ | Acl.WRITE | Acl.CREATE, Identity.ANYONE));
        succeed(new Operation.SetAcl(ZnodePath.of("/app"), annas, -1), create("/zookeeper/quota/app/none", null));

        assertThat(refused(ErrorCode.NO_AUTH, limit("/app", 1L, null)).message())
                .isEqualTo("this needs the permission ADMIN on /app, which the ACL there does not give");
        refused(ErrorCode.NO_AUTH, limit("/app/none", 1L, null)); // also for a path that does not exist yet
        assertThat(write(anna, limit("/app", 9L, null))).isInstanceOf(ServerReply.Created.class);

        String limits = QuotaPaths.limits("/app");
        refused(ErrorCode.NO_AUTH, set(limits, "count=1", -1));
        refused(ErrorCode.NO_AUTH, delete(limits));
        refused(ErrorCode.NO_AUTH, new Operation.SetAcl(ZnodePath.of(limits), annas, -1));
        assertThat(write(anna, delete(limits))).isInstanceOf(ServerReply.Deleted.class);
    }

    @Test
    void quotaUsageIsVisibleToClientsThatMaySetTheQuota() {
        succeed(limit("/app", 2L, null), create(QuotaPaths.use("/app"), "count=0,bytes=0"), create("/app/a", "678"));
        ServerReply.Data data = (ServerReply.Data) use(ANYONE);
        assertThat(QuotaUse.parse(data.data())).isEqualTo(new QuotaUse(2, 8));
        assertThat(data.stat().dataLength()).isEqualTo("count=2,bytes=8".length());
        assertThat(data.stat().version()).isZero();

        ServerReply.Listed listed = (ServerReply.Listed) listQuota();
        assertThat(QuotaUse.parse(listed.children().get(1).data())).isEqualTo(new QuotaUse(2, 8));

        List<Acl> allButAdmin = List.of(new Acl(Acl.ALL - Acl.ADMIN, Identity.ANYONE));
        succeed(new Operation.SetAcl(ZnodePath.of("/app"), allButAdmin, -1));
        assertThat(((ServerReply.Listed) listQuota()).children().get(1))
                .isEqualTo(new ListedChild("zookeeper_stats", null, null));
        assertThat(((ServerReply.Refused) use(ANYONE)).code()).isEqualTo(ErrorCode.NO_AUTH);
        assertThat(refused(ErrorCode.QUOTA_EXCEEDED, create("/app/b", null)).message())
                .isEqualTo("this exceeds the quota of /app");
    }

    private ServerReply listQuota() {
        ZnodePath path = ZnodePath.of("/zookeeper/quota/app");
        return harness.state.read(
                new ClientRequest.ListChildren(path, null, null, true, ReadStamp.NONE), 1_000, ANYONE);
    }

    @Test
    void zookeeperSubtreeIsExemptFromQuotas() {
        succeed(create("/zookeeper/quota/zookeeper", null), limit("/zookeeper", 1L, 0L), limit("", 1L, 0L));
        succeed(create("/zookeeper/quota/more", "data"));
        assertThat(harness.state.tree().quotas().isEmpty()).isTrue();
    }

    @Test
    void softLimitsRejectNothingButAreReportedAsExceeded() {
        byte[] soft = new QuotaLimits(1L, null, null, null).toBytes();
        succeed(new Operation.Create(QuotaPaths.limits("/app"), soft, CreateMode.PERSISTENT, null));
        assertThat(harness.state.tree().quotas().exceeded()).isEmpty();
        succeed(create("/app/a", null));
        assertThat(harness.state.tree().quotas().exceeded()).singleElement().satisfies(quota -> {
            assertThat(quota.path()).isEqualTo("/app");
            assertThat(quota.use()).isEqualTo(new QuotaUse(2, 5));
        });
        succeed(delete("/app/a"));
        assertThat(harness.state.tree().quotas().exceeded()).isEmpty();
    }
}
