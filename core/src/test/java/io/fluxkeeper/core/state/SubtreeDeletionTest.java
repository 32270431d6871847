package io.fluxkeeper.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.OperationResult;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.tree.Change;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.QuotaLimits;
import io.fluxkeeper.core.znode.QuotaPaths;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Deleting a subtree, up to the limit per transaction. */
class SubtreeDeletionTest {
    private static final Identity ANNA = new Identity("digest", "anna:hash");
    private static final List<Acl> ANNAS = List.of(new Acl(Acl.ALL, ANNA));

    private final StateHarness harness = new StateHarness();

    @BeforeEach
    void aclsCount() {
        harness.apply(new Transaction.ChangeSettings(
                new TreeMap<>(Map.of(SemanticsVersion.SETTING, (long) SemanticsVersion.known(), "enforceAcls", 1L))));
    }

    private static Operation delete(String path, boolean whole) {
        return new Operation.DeleteSubtree(ZnodePath.of(path), whole);
    }

    private void create(@Nullable List<Acl> acl, String... paths) {
        for (String path : paths) {
            harness.write(new Operation.Create(path, null, CreateMode.PERSISTENT, acl));
        }
    }

    /** @return the prefix of their paths */
    private String createMany(String parent, int count) {
        create(null, parent);
        for (int from = 0; from < count; from += 500) {
            harness.multi(IntStream.range(from, Math.min(count, from + 500))
                    .mapToObj(i -> StateHarness.create(parent + "/" + (10_000 + i)))
                    .toArray(Operation[]::new));
        }
        return parent + "/";
    }

    private static ErrorCode codeOf(ServerReply reply) {
        return ((ServerReply.Refused) reply).code();
    }

    @Test
    void descendantsAreDeletedFirstWithOneEventEach() {
        create(null, "/a", "/a/b", "/a/b/x", "/a/b!", "/a/c", "/ab");

        Applied applied = harness.multi(delete("/a", true));

        assertThat(applied.changes())
                .extracting(change -> change.type() + " " + change.path())
                .containsExactly("DELETED /a/c", "DELETED /a/b!", "DELETED /a/b/x", "DELETED /a/b", "DELETED /a");
        assertThat(applied.changes()).extracting(Change::last).containsExactly(false, false, false, false, true);
        assertThat(((ServerReply.MultiDone) applied.reply()).results())
                .containsExactly(new OperationResult.SubtreeDeleted(5, false));
        assertThat(harness.stat("/ab")).isNotNull();
        harness.state.audit();
    }

    @Test
    void deletesTheLastThousandZnodesAndReportsThatMoreRemain() {
        String prefix = createMany("/a", 1_500);

        ServerReply first = harness.write(delete("/a", false));

        assertThat(first).isEqualTo(new ServerReply.SubtreeDeleted(harness.zxid, 1_000, true));
        assertThat(harness.stat(prefix + 10_499)).isNotNull();
        assertThat(harness.stat(prefix + 10_500)).isNull();
        assertThat(harness.write(delete("/a", false)))
                .isEqualTo(new ServerReply.SubtreeDeleted(harness.zxid, 501, false));
        assertThat(codeOf(harness.write(delete("/a", false)))).isEqualTo(ErrorCode.NO_NODE);
        harness.state.audit();
    }

    @Test
    void atomicDeletionOfTooLargeASubtreeIsRejected() {
        createMany("/a", 1_000); // plus the parent
        ServerReply.Refused refused = (ServerReply.Refused) harness.write(delete("/a", true));
        assertThat(refused.code()).isEqualTo(ErrorCode.NOT_EMPTY);
        assertThat(refused.message()).contains("at most 1000 znodes");
        assertThat(harness.stat("/a").numChildren()).isEqualTo(1_000);
        harness.write(StateHarness.delete("/a/10000", -1));
        assertThat(harness.write(delete("/a", true))).isInstanceOf(ServerReply.SubtreeDeleted.class);
    }

    /** The limit is per transaction, because other requests wait for the transaction as a whole. */
    @Test
    void subtreesOfAMultiShareTheThousandZnodeLimit() {
        createMany("/a", 700);
        createMany("/b", 700);
        ServerReply.MultiDone done =
                (ServerReply.MultiDone) harness.multi(delete("/a", false), delete("/b", false), delete("/b", false))
                        .reply();
        assertThat(done.results())
                .containsExactly(
                        new OperationResult.SubtreeDeleted(701, false),
                        new OperationResult.SubtreeDeleted(299, true),
                        new OperationResult.SubtreeDeleted(0, true));
    }

    @Test
    void longPathsShrinkTheBatchButAtLeastOneZnodeIsDeleted() {
        String parent = "/" + "p".repeat(200_000);
        create(null, parent, parent + "/a", parent + "/b");
        for (int left = 2; left >= 0; left--) {
            assertThat(harness.write(delete(parent, false)))
                    .isEqualTo(new ServerReply.SubtreeDeleted(harness.zxid, 1, left != 0));
        }
        String longest = "/" + "p".repeat(300_000);
        create(null, longest);
        assertThat(harness.write(delete(longest, true))).isInstanceOf(ServerReply.SubtreeDeleted.class);
    }

    @Test
    void deletionSeesEarlierOperationsOfTheTransaction() {
        create(null, "/a", "/a/old", "/a/old/x");
        Applied applied = harness.multi(
                StateHarness.create("/a/m"),
                StateHarness.create("/a/m/1"),
                StateHarness.delete("/a/old/x", -1),
                StateHarness.create("/a/z"),
                delete("/a", true),
                StateHarness.create("/a"));
        assertThat(applied.changes().subList(4, 10))
                .extracting(change -> change.type() + " " + change.path())
                .containsExactly(
                        "DELETED /a/z", "DELETED /a/old", "DELETED /a/m/1", "DELETED /a/m", "DELETED /a", "CREATED /a");
        assertThat(harness.stat("/a").numChildren()).isZero();
        harness.state.audit();
    }

    @Test
    void needsDeleteOnEachZnodeAndTheRefusalNamesOnlyTheTop() {
        create(null, "/a", "/a/open", "/a/open/x");
        create(ANNAS, "/a/secret"); // this makes its child's parent inaccessible
        harness.apply(
                new Transaction.Write(null, 0, false, List.of(StateHarness.create("/a/secret/hidden")), List.of(ANNA)));

        ServerReply.Refused refused = (ServerReply.Refused) harness.write(delete("/a", false));

        assertThat(refused.code()).isEqualTo(ErrorCode.NO_AUTH);
        assertThat(refused.path()).isEqualTo("/a");
        assertThat(refused.message()).contains("/a").doesNotContain("secret", "hidden");
        assertThat(harness.stat("/a/open/x")).isNotNull();
        harness.write(StateHarness.create("/b"));
        create(ANNAS, "/closed");
        assertThat(harness.apply(new Transaction.Write(null, 0, false, List.of(delete("/a", true)), List.of(ANNA)))
                        .reply())
                .isEqualTo(new ServerReply.SubtreeDeleted(harness.zxid, 5, false));
        assertThat(((ServerReply.Refused) harness.write(delete("/closed", true))).code())
                .isEqualTo(ErrorCode.NO_AUTH);
    }

    /** The same rule as for deleting a quota directly; otherwise a limited client could remove its own quota. */
    @Test
    void deletingAQuotaRequiresAdminOnTheLimitedPath() {
        List<Acl> noAdmin = List.of(new Acl(Acl.ALL - Acl.ADMIN, Identity.ANYONE), new Acl(Acl.ALL, ANNA));
        create(noAdmin, "/a");
        create(null, "/zookeeper/quota/a");
        byte[] limits = new QuotaLimits(null, null, 3L, null).toBytes();
        Operation limit = new Operation.Create(QuotaPaths.limits("/a"), limits, CreateMode.PERSISTENT, null);
        assertThat(by(ANNA, limit)).isInstanceOf(ServerReply.Created.class);

        assertThat(codeOf(harness.write(delete("/zookeeper/quota/a", false)))).isEqualTo(ErrorCode.NO_AUTH);
        assertThat(by(ANNA, delete("/zookeeper/quota/a", false))).isInstanceOf(ServerReply.SubtreeDeleted.class);
    }

    private ServerReply by(Identity who, Operation operation) {
        return harness.apply(new Transaction.Write(null, 0, false, List.of(operation), List.of(who)))
                .reply();
    }

    @Test
    void deletesEphemeralsButNeverBuiltInZnodes() {
        SessionId session = harness.open();
        create(null, "/a");
        harness.write(session, 1, 0, StateHarness.create("/a/e", CreateMode.EPHEMERAL));
        assertThat(harness.write(delete("/a", true))).isInstanceOf(ServerReply.SubtreeDeleted.class);
        assertThat(harness.state.tree().ephemeralCount(session)).isZero();
        for (String path : List.of("/", "/zookeeper", "/zookeeper/quota", "/zookeeper/config")) {
            assertThat(codeOf(harness.write(delete(path, false)))).as(path).isEqualTo(ErrorCode.BAD_ARGUMENTS);
        }
    }
}
