package io.fluxkeeper.core.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.layout.ElementName;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.RecipeOperation.Disposition;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.replica.contract.FifoRequest;
import io.fluxkeeper.core.replica.contract.PeerAccess;
import io.fluxkeeper.core.replica.contract.ReplicaConfig;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.state.StateHarness;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.state.TransactionCodec;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.CreateOption;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** New znodes inherit, and closed ones resist deletion, before and after the raise to semantics version 10. */
class ClosedZnodesTest {
    private static final Identity ANNA = new Identity("digest", "anna:hash");
    private static final Identity STRANGER = new Identity("ip", "10.0.0.9");
    private static final List<Acl> ANNAS = List.of(new Acl(Acl.ALL, ANNA), new Acl(Acl.READ, Identity.ANYONE));
    private static final long NATIVE = 1;
    private static final long ZOOKEEPER = 2;

    private ReplicaHarness peer;
    private SessionId session = SessionId.NONE;
    private long cxid;
    private long calls;

    /** Starts a peer on which {@code /open/anna} is closed. */
    private void start(long version, boolean strict) {
        peer = new ReplicaHarness(
                        ReplicaHarness.at(version).with(new TreeMap<>(Map.of("enforceAcls", 1L))),
                        ReplicaConfig.Bounds.DEFAULT,
                        new PeerAccess(false, false, strict, false))
                .leads();
        session = ((ServerReply.SessionOpened) ask(STRANGER, new ClientRequest.OpenSession(10_000, null, null, null)))
                .session();
        ask(new FifoRequest.Connect(Zxid.ZERO, 10_000, null, new byte[16]));
        assertThat(write(ANNA, create("/open", null), create("/open/anna", ANNAS)))
                .isNull();
    }

    @ParameterizedTest
    @ValueSource(longs = {9, 10})
    void aCreateWithoutAnAclInheritsInEveryKindOfWrite(long version) {
        start(version, true);

        write(ANNA, create("/new", ANNAS), create("/new/child", null));
        write(
                ANNA,
                new Operation.Create("/new/a/b", null, CreateMode.EPHEMERAL, null, null, Set.of(CreateOption.PARENTS)));
        ask(ANNA, new ClientRequest.Create("/new/ttl", null, CreateMode.PERSISTENT, null, 9_000L, null, null));
        List<Condition> never = List.of(new Condition.Absent(ZnodePath.ROOT));
        ask(ANNA, new ClientRequest.When(never, List.of(), List.of(create("/new/otherwise", null)), null));

        assertThat(List.of("/new/child", "/new/a", "/new/a/b", "/new/ttl", "/new/otherwise"))
                .allSatisfy(path -> assertThat(aclOf(path)).as(path).isEqualTo(ANNAS));
    }

    @ParameterizedTest
    @ValueSource(longs = {9, 10})
    void aNamedOpenAclIsKept(long version) {
        start(version, true);
        List<Acl> dropBox = List.of(new Acl(Acl.CREATE, Identity.ANYONE));
        write(ANNA, create("/box", dropBox));
        Set<CreateOption> options = Set.of(CreateOption.CREATORS_ACL, CreateOption.INHERIT_ACL);

        write(
                ANNA,
                new Operation.Create("/open/anna/a", null, CreateMode.PERSISTENT, List.of(Acl.OPEN), null, options));
        ask(new FifoRequest.Write(List.of(create("/box/zookeeper", null)), false));
        write(STRANGER, create("/box/native", null));

        assertThat(aclOf("/open/anna/a")).isNull();
        assertThat(aclOf("/box/zookeeper")).isNull();
        assertThat(aclOf("/box/native")).isEqualTo(dropBox);
    }

    @Test
    void aPutInheritsFromTheRaiseOn() {
        start(9, true);
        write(ANNA, new RecipeOperation.Put(ZnodePath.of("/open/anna/before"), null));
        logged(new Transaction.ChangeSettings(new TreeMap<>(Map.of(SemanticsVersion.SETTING, 10L))));
        write(ANNA, new RecipeOperation.Put(ZnodePath.of("/open/anna/db/password"), null));

        assertThat(aclOf("/open/anna/before"))
                .as("as a peer of 0.7.0 executes it")
                .isNull();
        assertThat(aclOf("/open/anna/db")).isEqualTo(ANNAS);
        assertThat(aclOf("/open/anna/db/password")).isEqualTo(ANNAS);
    }

    @ParameterizedTest
    @ValueSource(longs = {9, 10})
    void anOpenDirectoryGivesNoPowerOverAClosedChild(long version) {
        start(version, true);
        Operation delete = delete("/open/anna");
        List<Acl> own = List.of(new Acl(Acl.ALL, STRANGER));

        assertThat(write(STRANGER, delete)).isEqualTo(ErrorCode.NO_AUTH);
        assertThat(write(STRANGER, delete, create("/open/anna", null))).isEqualTo(ErrorCode.NO_AUTH);
        assertThat(write(STRANGER, new Operation.SetAcl(ZnodePath.of("/open"), own, -1), delete))
                .isEqualTo(ErrorCode.NO_AUTH);
        assertThat(write(STRANGER, new Operation.DeleteSubtree(ZnodePath.of("/open"), false)))
                .isEqualTo(ErrorCode.NO_AUTH);
        List<Condition> always = List.of(new Condition.Exists(ZnodePath.ROOT));
        assertThat(codeOf(ask(STRANGER, new ClientRequest.When(always, List.of(delete), List.of(), null))))
                .isEqualTo(ErrorCode.NO_AUTH);
        assertThat(codeOf(ask(new FifoRequest.Write(List.of(delete), false)))).isEqualTo(ErrorCode.NO_AUTH);

        assertThat(aclOf("/open/anna")).isEqualTo(ANNAS);
        assertThat(write(ANNA, delete)).isNull();
    }

    @ParameterizedTest
    @ValueSource(longs = {9, 10})
    void aSessionDeletesItsOwnEphemeralZnode(long version) {
        start(version, true);
        write(STRANGER, new Operation.Create("/open/mine", null, CreateMode.EPHEMERAL, ANNAS));

        assertThat(codeOf(ask(new FifoRequest.Write(List.of(delete("/open/mine")), false))))
                .isEqualTo(ErrorCode.NO_AUTH);
        assertThat(write(STRANGER, delete("/open/mine"))).isNull();
    }

    @ParameterizedTest
    @ValueSource(longs = {9, 10})
    void withoutStrictAccessOnlyZooKeeperClientsKeepZooKeepersRule(long version) {
        start(version, false);

        assertThat(write(STRANGER, delete("/open/anna"))).isEqualTo(ErrorCode.NO_AUTH);
        assertThat(codeOf(ask(new FifoRequest.Write(List.of(delete("/open/anna")), false))))
                .isNull();
    }

    /** A peer of 0.7.0 logs such a write at version 9, and a peer without strict access marks it at version 10. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLogDecidesAboutADeleteAndNotThePeersConfiguration(boolean strict) {
        List<Operation> delete = List.of(delete("/open/anna"));
        Transaction.Write plain = new Transaction.Write(null, 0, false, delete, List.of(STRANGER));
        start(9, strict);
        logged(plain);
        assertThat(peer.state().tree().get("/open/anna")).isNull();

        write(ANNA, create("/open/anna", ANNAS));
        logged(new Transaction.ChangeSettings(new TreeMap<>(Map.of(SemanticsVersion.SETTING, 10L))));
        logged(plain);
        assertThat(peer.state().tree().get("/open/anna")).isNotNull();

        Transaction.Write marked = new Transaction.Write(null, 0, false, delete, List.of(STRANGER), true);
        assertThat(TransactionCodec.isWrite(TransactionCodec.encode(StateHarness.transaction(0, marked))))
                .isTrue();
        logged(marked);
        assertThat(peer.state().tree().get("/open/anna")).isNull();
    }

    @ParameterizedTest
    @EnumSource(names = {"DONE", "RETRY", "FAIL"})
    void aForgedClaimNeitherDeletesNorMovesAClosedElement(Disposition outcome) {
        start(10, true);
        ZnodePath queue = ZnodePath.of("/queue");
        String element = "500-0000000000";
        write(ANNA, new RecipeOperation.Join(queue, null, false), create("/queue/ready/" + element, ANNAS));
        write(STRANGER, new Operation.Create("/queue/claims/" + element, null, CreateMode.EPHEMERAL, null));
        Zxid token = peer.state().applied();

        assertThat(write(STRANGER, new RecipeOperation.Finish(queue, element, token, outcome, 0L, 0L, null)))
                .isEqualTo(ErrorCode.NO_AUTH);
    }

    @Test
    void aConsumerPassesTheElementsThatItCouldNotFinish() {
        start(10, true);
        ZnodePath queue = ZnodePath.of("/queue");
        write(STRANGER, new RecipeOperation.Join(queue, null, false));
        Zxid consumer = peer.state().applied();
        write(
                ANNA,
                create("/queue/ready/500-0000000000", ANNAS),
                create("/queue/ready/500-0000000001", null),
                create("/queue/later/" + ElementName.delayed(0, "500-0000000000"), ANNAS));

        long generation = peer.state().session(session).generation();
        logged(new Transaction.Claim(session, generation, queue, consumer, 3, List.of(STRANGER)));

        assertThat(peer.state().tree().children("/queue/claims", null, 9, 999).names())
                .containsExactly("500-0000000001");
    }

    @ParameterizedTest
    @ValueSource(longs = {9, 10})
    void anAclThatWouldNotBeEnforcedIsRefusedWithTheRemedy(long version) {
        start(version, true);
        logged(new Transaction.ChangeSettings(new TreeMap<>(Map.of("enforceAcls", 0L))));
        List<Acl> other = List.of(new Acl(Acl.ALL, ANNA));

        assertThat(ask(Identity.SUPER, new ClientRequest.SetAcl(ZnodePath.ROOT, ANNAS, -1, null)))
                .isInstanceOfSatisfying(
                        ServerReply.Refused.class,
                        refused -> assertThat(refused.message()).contains("enforceAcls=1"));
        assertThat(write(ANNA, create("/new", ANNAS))).isEqualTo(ErrorCode.INVALID_ACL);
        assertThat(write(ANNA, new Operation.SetAcl(ZnodePath.of("/open/anna"), other, -1)))
                .isEqualTo(ErrorCode.INVALID_ACL);

        assertThat(write(ANNA, create("/new", List.of(Acl.OPEN)))).isNull();
        assertThat(write(Identity.SUPER, create("/imported", ANNAS))).isEqualTo(ErrorCode.INVALID_ACL);
        assertThat(write(
                        ANNA,
                        new Operation.Create(
                                "/undeleted",
                                null,
                                CreateMode.PERSISTENT,
                                ANNAS,
                                null,
                                Set.of(CreateOption.RESTORED_ACL))))
                .isNull();
        assertThat(write(Identity.SUPER, new Operation.SetAcl(ZnodePath.of("/open/anna"), other, -1)))
                .as("a repair")
                .isNull();
        assertThat(codeOf(ask(new FifoRequest.Write(List.of(create("/skipped", ANNAS)), false))))
                .as("skipACL")
                .isNull();
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1})
    void theRaiseNeedsADecisionAboutIgnoredAcls(long enforce) {
        start(9, true);
        peer.consensus(new Input.LinkDown(ReplicaHarness.OTHER, ReplicaHarness.LINK))
                .consensus(new Input.LinkUp(ReplicaHarness.OTHER, ReplicaHarness.LINK + 1, 10))
                .consensus(new Input.LinkUp(new PeerId(3), ReplicaHarness.LINK + 2, 10));
        logged(new Transaction.ChangeSettings(new TreeMap<>(Map.of("enforceAcls", 0L))));

        assertThat(ask(Identity.SUPER, new ClientRequest.ChangeSettings(Map.of(SemanticsVersion.SETTING, 10L))))
                .isInstanceOfSatisfying(
                        ServerReply.Refused.class,
                        refused -> assertThat(refused.message()).contains("enforceAcls=1"));
        assertThat(ask(
                        Identity.SUPER,
                        new ClientRequest.ChangeSettings(
                                Map.of(SemanticsVersion.SETTING, 10L, "enforceAcls", enforce))))
                .isInstanceOf(ServerReply.SettingsChanged.class);
    }

    private static Operation create(String path, @Nullable List<Acl> acl) {
        return new Operation.Create(path, null, CreateMode.PERSISTENT, acl);
    }

    private static Operation delete(String path) {
        return new Operation.Delete(ZnodePath.of(path), -1);
    }

    private @Nullable List<Acl> aclOf(String path) {
        return peer.state().tree().get(path).acl();
    }

    /** Applies a transaction that another peer has submitted. */
    private void logged(Transaction.Body body) {
        peer.deliver(StateHarness.transaction(0, body));
    }

    private @Nullable ErrorCode write(Identity who, Operation... operations) {
        return codeOf(
                ask(who, new ClientRequest.Multi(List.of(operations), new WriteStamp(session, ++cxid, cxid - 1))));
    }

    private static @Nullable ErrorCode codeOf(ServerReply reply) {
        return reply instanceof ServerReply.Refused refused ? refused.code() : null;
    }

    private ServerReply ask(Identity who, ClientRequest request) {
        ReplicaHarness.Call call = new ReplicaHarness.Call("" + ++calls);
        peer.drain(new ReplicaInput.Requested(NATIVE, call, request, new byte[16], List.of(who)))
                .deliverAll();
        return peer.reply(call.name());
    }

    /** Sends the stranger's request through the ZooKeeper port. */
    private ServerReply ask(FifoRequest request) {
        ReplicaHarness.Call call = new ReplicaHarness.Call("" + ++calls);
        peer.drain(new ReplicaInput.FifoRequested(ZOOKEEPER, call, request, List.of(STRANGER)))
                .deliverAll();
        return peer.asked(ReplicaEffect.FifoReply.class).getLast().reply();
    }
}
