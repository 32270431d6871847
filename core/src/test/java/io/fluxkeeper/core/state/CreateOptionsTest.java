package io.fluxkeeper.core.state;

import static io.fluxkeeper.core.znode.CreateOption.LONG_SEQUENCE;
import static io.fluxkeeper.core.znode.CreateOption.OR_GET;
import static io.fluxkeeper.core.znode.CreateOption.PARENTS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.OperationResult;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.tree.Change;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.CreateOption;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.QuotaLimits;
import io.fluxkeeper.core.znode.QuotaPaths;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Creates that add missing parents, accept an existing znode, or use a long sequence number. */
class CreateOptionsTest {
    private static final Identity ANNA = new Identity("digest", "anna:hash");
    private static final List<Identity> BERT = List.of(Identity.ANYONE, new Identity("digest", "bert:hash"));

    private final StateHarness harness = new StateHarness();

    @BeforeEach
    void aclsCount() {
        harness.apply(new Transaction.ChangeSettings(
                new TreeMap<>(Map.of(SemanticsVersion.SETTING, (long) SemanticsVersion.known(), "enforceAcls", 1L))));
    }

    private static Operation.Create create(String path, @Nullable List<Acl> acl, CreateOption... options) {
        return new Operation.Create(path, new byte[] {1}, CreateMode.PERSISTENT, acl, null, Set.of(options));
    }

    private static Operation.Create numbered(String path) {
        return new Operation.Create(
                path, null, CreateMode.PERSISTENT_SEQUENTIAL, null, null, Set.of(LONG_SEQUENCE, PARENTS));
    }

    private ServerReply by(List<Identity> who, Operation operation) {
        return harness.apply(new Transaction.Write(null, 0, false, List.of(operation), who))
                .reply();
    }

    private Znode znode(String path) {
        return harness.state.tree().get(path);
    }

    @Test
    void missingParentsAreMadeWithTheSameAclAndAnEventEach() {
        List<Acl> acl = List.of(new Acl(Acl.READ, Identity.ANYONE));
        harness.write(create("/a", null));

        Applied applied = harness.multi(create("/a/b/c/d", acl, PARENTS));

        assertThat(applied.changes())
                .extracting(Change::path)
                .extracting(Object::toString)
                .containsExactly("/a/b", "/a/b/c", "/a/b/c/d");
        assertThat(applied.changes()).extracting(Change::last).containsExactly(false, false, true);
        for (String path : List.of("/a/b", "/a/b/c", "/a/b/c/d")) {
            assertThat(znode(path).acl()).as(path).isEqualTo(acl);
        }
        assertThat(znode("/a/b").data()).isNull();
        assertThat(znode("/a/b").stat().cversion()).isEqualTo(1);
        assertThat(znode("/a/b/c/d").data()).containsExactly(1);
        harness.state.audit();
    }

    /** The ACL given to the new parents might deny access to their own creator. */
    @Test
    void creatingParentsNeedsCreateOnlyOnTheNearestExistingAncestor() {
        List<Acl> annas = List.of(new Acl(Acl.ALL, ANNA));
        harness.write(create("/open", null));
        harness.write(create("/open/closed", annas));

        assertThat(by(BERT, create("/open/x/y", annas, PARENTS))).isInstanceOf(ServerReply.Created.class);
        ServerReply.Refused refused = (ServerReply.Refused) by(BERT, create("/open/closed/x/y", null, PARENTS));
        assertThat(refused.code()).isEqualTo(ErrorCode.NO_AUTH);
        assertThat(refused.message()).contains("CREATE on /open/closed,");
        assertThat(znode("/open/closed").numChildren()).isZero();
    }

    @Test
    void invalidEphemeralCreateWithParentsIsRejectedAndCreatesNothing() {
        var session = harness.open();
        harness.write(session, 1, 0, StateHarness.create("/e", CreateMode.EPHEMERAL));
        ServerReply.Refused refused = (ServerReply.Refused) harness.write(create("/e/x/y", null, PARENTS));
        assertThat(refused.code()).isEqualTo(ErrorCode.NO_CHILDREN_FOR_EPHEMERALS);
        assertThat(refused.message()).contains("/e is ephemeral");
        ServerReply.Refused noSession = (ServerReply.Refused)
                harness.write(new Operation.Create("/p/e", null, CreateMode.EPHEMERAL, null, null, Set.of(PARENTS)));
        assertThat(noSession.code()).isEqualTo(ErrorCode.BAD_ARGUMENTS);
        assertThat(znode("/p")).isNull();
    }

    /** Higher quotas further down do not help, and all three new znodes count. */
    @Test
    void eachMissingParentCountsForItsQuota() {
        harness.write(create("/a", null));
        limit("/a", 1);
        limit("/a/b/c", 9);
        ServerReply.Refused refused = (ServerReply.Refused) harness.write(create("/a/b/c/d", null, PARENTS));
        assertThat(refused.code()).isEqualTo(ErrorCode.QUOTA_EXCEEDED);
        raise("/a", 3);
        assertThat(harness.write(create("/a/b/c/d", null, PARENTS))).isInstanceOf(ServerReply.Refused.class);
        raise("/a", 4);
        assertThat(harness.write(create("/a/b/c/d", null, PARENTS))).isInstanceOf(ServerReply.Created.class);
    }

    private void raise(String path, long znodes) {
        byte[] limits = new QuotaLimits(null, null, znodes, null).toBytes();
        assertThat(harness.write(new Operation.SetData(new ZnodePath(QuotaPaths.limits(path)), limits, -1)))
                .isNotInstanceOf(ServerReply.Refused.class);
    }

    private void limit(String path, long znodes) {
        byte[] limits = new QuotaLimits(null, null, znodes, null).toBytes();
        String at = QuotaPaths.limits(path);
        harness.write(new Operation.Create(at, limits, CreateMode.PERSISTENT, null, null, Set.of(PARENTS)));
    }

    @Test
    void aTransactionMakesAThousandParentsAtMost() {
        Operation[] operations = new Operation[3];
        for (int i = 0; i < operations.length; i++) {
            operations[i] = create("/" + i + "/x".repeat(333), null, PARENTS); // 333 parents
        }
        assertThat(harness.multi(operations).reply()).isInstanceOf(ServerReply.MultiDone.class);
        harness.write(create("/3", null));
        operations[0] = create("/3" + "/x".repeat(334), null, PARENTS);
        operations[1] = create("/4" + "/x".repeat(333), null, PARENTS);
        operations[2] = create("/5" + "/x".repeat(335), null, PARENTS);
        ServerReply.Refused refused =
                (ServerReply.Refused) harness.multi(operations).reply();
        assertThat(refused.code()).isEqualTo(ErrorCode.BAD_ARGUMENTS);
        assertThat(refused.failedOperation()).isEqualTo(2);
        assertThat(refused.message()).endsWith("at most 1000 missing parents");
    }

    @Test
    void createOrGetReturnsTheExistingZnodeOnlyWithReadPermission() {
        List<Acl> annas = List.of(new Acl(Acl.ALL, ANNA));
        Stat there = ((ServerReply.Created) harness.write(create("/a", annas))).stat();

        Applied applied = harness.apply(
                new Transaction.Write(null, 0, false, List.of(create("/a", null, OR_GET)), List.of(ANNA)));

        assertThat(applied.reply()).isInstanceOfSatisfying(ServerReply.Created.class, created -> {
            assertThat(created.stat()).isEqualTo(there);
            assertThat(created.path().value()).isEqualTo("/a");
        });
        assertThat(applied.changes()).isEmpty();
        assertThat(((ServerReply.Refused) by(BERT, create("/a", null, OR_GET))).code())
                .isEqualTo(ErrorCode.NODE_EXISTS);
        assertThat(((ServerReply.Refused) by(List.of(ANNA), create("/a", null))).code())
                .isEqualTo(ErrorCode.NODE_EXISTS);
        assertThat(by(BERT, create("/b", null, OR_GET))).isInstanceOf(ServerReply.Created.class);
    }

    @Test
    void longSequenceNumbersIncreaseWithinAMultiAndAfterParentRecreation() {
        List<String> names = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            ServerReply.MultiDone done = (ServerReply.MultiDone)
                    harness.multi(numbered("/p/n-"), numbered("/p/n-")).reply();
            done.results()
                    .forEach(result ->
                            names.add(((OperationResult.Created) result).path().value()));
            names.forEach(name -> harness.write(StateHarness.delete(name, -1)));
            harness.write(StateHarness.delete("/p", -1));
        }
        assertThat(names).doesNotHaveDuplicates().isSorted().hasSize(4);
        assertThat(names).allMatch(name -> name.matches("/p/n-\\d{23}"));
        assertThat(names.get(1)).endsWith("0001");
    }

    @Test
    void invalidOptionCombinationsAreRejectedWithAClearMessage() {
        assertThatThrownBy(() -> create("/a", null, LONG_SEQUENCE))
                .hasMessage("the option LONG_SEQUENCE requires a sequential mode, not PERSISTENT");
        assertThatThrownBy(() ->
                        new Operation.Create("/a", null, CreateMode.EPHEMERAL_SEQUENTIAL, null, null, Set.of(OR_GET)))
                .hasMessage("the option OR_GET cannot be used with the mode EPHEMERAL_SEQUENTIAL");
        assertThatThrownBy(() -> create("/" + "x".repeat(4_096), null, PARENTS))
                .hasMessage("the option PARENTS requires a path of at most 4096 characters, not 4097");
    }
}
