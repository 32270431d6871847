package io.fluxkeeper.core.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.admission.PathLimits;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.memory.MemoryBudgets;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.replica.contract.ReplicaMessage;
import io.fluxkeeper.core.state.StateHarness;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.state.TransactionCodec;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.CreateOption;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.QuotaLimits;
import io.fluxkeeper.core.znode.QuotaPaths;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How much one client can add to the replicated state, and what still works for other clients at that limit. */
@Tag("slow")
class WriteAdmissionTest {
    private static final int TREE_BYTES = 4 << 20;
    private static final int ATTEMPTS_MAX = 50_000;

    private ReplicaHarness peer = ReplicaHarness.withTreeOf(TREE_BYTES);
    private long connections;

    @AfterEach
    void theStateIsConsistent() {
        peer.replica.audit();
    }

    private final class Client {
        final long connection = ++connections;
        final List<Identity> identities;
        SessionId session;
        long cxid;
        boolean acknowledges = true;

        Client(Identity... identities) {
            this.identities = identities.length == 0 ? List.of(new Identity("ip", "10.0.0.1")) : List.of(identities);
        }

        ErrorCode open() {
            ServerReply reply = ask(ReplicaHarness.open());
            if (reply instanceof ServerReply.SessionOpened opened) {
                session = opened.session();
                cxid = 0;
            }
            return codeOf(reply);
        }

        Client opened() {
            assertThat(open()).isNull();
            return this;
        }

        /** Returns null on success. */
        ErrorCode write(Operation... operations) {
            return codeOf(reply(operations));
        }

        ServerReply reply(Operation... operations) {
            WriteStamp stamp = session == null ? null : new WriteStamp(session, cxid + 1, acknowledges ? cxid : 0);
            ServerReply reply = ask(new ClientRequest.Multi(List.of(operations), stamp));
            cxid = session == null ? 0 : peer.state().session(session).lastCxid();
            return reply;
        }

        ServerReply ask(ClientRequest request) {
            peer.forgetEffects();
            return peer.drain(input("request", request)).deliverAll().reply("request");
        }

        ReplicaInput input(String name, ClientRequest request) {
            return new ReplicaInput.Requested(
                    connection, new ReplicaHarness.Call(name), request, new byte[16], identities);
        }

        /** @return how many writes succeeded before the expected refusal */
        int repeatUntil(ErrorCode expected, IntFunction<Operation> operation) {
            for (int i = 0; i < ATTEMPTS_MAX; i++) {
                ErrorCode code = write(operation.apply(i));
                if (code != null) {
                    assertThat(code).isEqualTo(expected);
                    return i;
                }
            }
            throw new AssertionError("never refused with " + expected);
        }
    }

    private static ErrorCode codeOf(ServerReply reply) {
        assertThat(reply).isNotNull();
        return reply instanceof ServerReply.Refused refused ? refused.code() : null;
    }

    private static List<Acl> longAclEndingIn(int number) {
        List<Acl> acl = new ArrayList<>(longAcl());
        acl.add(new Acl(Acl.READ, new Identity("sasl", "user" + number)));
        return acl;
    }

    /** Fills the tree in few writes, yet leaves less free than one more such znode needs. */
    private static Operation createWithData(String path) {
        return new Operation.Create(path, new byte[400], null, null);
    }

    private static Operation create(String path) {
        return StateHarness.create(path);
    }

    private static Operation ephemeral(String path) {
        return StateHarness.create(path, CreateMode.EPHEMERAL_SEQUENTIAL);
    }

    private static Operation directory(String path) {
        return new Operation.Create(path, null, CreateMode.PERSISTENT, null);
    }

    private static Operation withParents(String path, byte[] data) {
        return new Operation.Create(path, data, CreateMode.PERSISTENT, null, null, Set.of(CreateOption.PARENTS));
    }

    private static Operation quota(String path, Long znodes, Long bytes) {
        return withParents(QuotaPaths.limits(path), new QuotaLimits(null, null, znodes, bytes).toBytes());
    }

    private static Operation setAcl(String path, List<Acl> acl) {
        return new Operation.SetAcl(ZnodePath.of(path), acl, -1);
    }

    /** An ACL of 80 entries, one of which allows everyone. */
    private static List<Acl> longAcl() {
        List<Acl> acl = new ArrayList<>(List.of(Acl.OPEN));
        IntStream.range(1, 80).forEach(i -> acl.add(new Acl(Acl.READ, new Identity("ip", "10.0.1." + i))));
        return acl;
    }

    /** Logs the operation without any limit, as an earlier release did. */
    private void logUnchecked(Operation operation) {
        peer.deliver(StateHarness.transaction(1, new Transaction.Write(null, 0, false, List.of(operation), List.of())));
    }

    @Test
    void aPathBeyondTheLimitsIsRefusedBrieflyAndConsumesItsCxid() {
        Client client = new Client().opened();
        assertThat(client.write(create("/" + "a".repeat(PathLimits.CHARACTERS_MAX - 1))))
                .isNull();

        String tooLong = "/" + "a".repeat(1_400_000);
        for (Operation operation : List.of(create(tooLong), StateHarness.delete(tooLong, -1))) {
            ServerReply.Refused refused = (ServerReply.Refused) client.reply(operation);
            assertThat(refused.code()).isEqualTo(ErrorCode.BAD_ARGUMENTS);
            assertThat(refused.message())
                    .startsWith("A path must have at most 16384 characters, not 1400001")
                    .hasSizeLessThan(300);
            assertThat(refused.path()).hasSizeLessThan(300);
        }
        assertThat(client.cxid).isEqualTo(3);

        assertThat(client.write(create("/a".repeat(PathLimits.LEVELS_MAX)))).isEqualTo(ErrorCode.NO_NODE);
        assertThat(client.write(create("/a".repeat(PathLimits.LEVELS_MAX + 1)))).isEqualTo(ErrorCode.BAD_ARGUMENTS);
        assertThat(client.write(quota("/a".repeat(64), 1L, null))).isNull();
        assertThat(client.write(quota("/a".repeat(65), 1L, null))).isEqualTo(ErrorCode.BAD_ARGUMENTS);
    }

    @Test
    void aStoredPathBeyondTheLimitsCanBeChangedAndDeletedButGetsNoChildren() {
        String stored = "/" + "a".repeat(100_000);
        logUnchecked(create(stored));
        Client client = new Client();

        assertThat(client.write(create(stored + "/child"))).isEqualTo(ErrorCode.BAD_ARGUMENTS);
        assertThat(client.write(StateHarness.set(stored, "y", -1))).isNull();
        assertThat(client.write(StateHarness.delete(stored, -1))).isNull();
    }

    @Test
    void distinctAclsCountTowardsTheTreeSizeLimit() {
        int created = new Client()
                .repeatUntil(ErrorCode.TREE_FULL, i -> new Operation.Create("/" + i, null, null, longAclEndingIn(i)));

        assertThat(created).as("an ACL of 80 entries has more than 1,700 bytes").isLessThan(TREE_BYTES / 2_100);
    }

    @Test
    void aLongAclIsChargedForEachEphemeralChildWhoseDeletionWillRecordIt() {
        Client client = new Client().opened();
        client.write(directory("/dir"));
        IntStream.range(0, 2_000).forEach(i -> client.write(ephemeral("/dir/e")));

        assertThat(client.write(setAcl("/dir", longAcl()))).isEqualTo(ErrorCode.TREE_FULL);

        client.write(new Operation.Create("/closed", null, null, longAcl()));
        assertThat(client.repeatUntil(ErrorCode.TREE_FULL, i -> ephemeral("/closed/e")))
                .isLessThan(TREE_BYTES / 4_000);
    }

    @Test
    void pipelinedWritesCannotOvershootTheTreeSizeLimit() {
        Client client = new Client();
        peer.drain(IntStream.range(0, 200)
                        .mapToObj(i -> client.input(
                                "deep " + i,
                                new ClientRequest.Multi(List.of(withParents("/" + i + "/a".repeat(500), null)), null)))
                        .toArray(ReplicaInput[]::new))
                .deliverAll();

        assertThat(codeOf(peer.reply("deep 0"))).isNull();
        assertThat(codeOf(peer.reply("deep 199"))).isEqualTo(ErrorCode.TOO_BUSY);
        assertThat(peer.replica.treeBytes()).isLessThan(TREE_BYTES);
    }

    @Test
    void longNamesCountAgainstBothLimitsOfAQuota() {
        Client client = new Client();
        String name = "n".repeat(16_000);
        client.write(directory("/count"), directory("/bytes"), directory("/ordinary"));
        client.write(quota("/count", 1_000L, null), quota("/bytes", null, 100_000L), quota("/ordinary", 100L, 100L));

        assertThat(client.repeatUntil(ErrorCode.QUOTA_EXCEEDED, i -> directory("/count/" + name + i)))
                .isBetween(25, 35);
        assertThat(client.repeatUntil(ErrorCode.QUOTA_EXCEEDED, i -> directory("/bytes/" + name + i)))
                .isEqualTo(3);
        assertThat(client.repeatUntil(ErrorCode.QUOTA_EXCEEDED, i -> create("/ordinary/" + "n".repeat(400) + i)))
                .isEqualTo(99);

        assertThat(client.write(StateHarness.delete("/bytes/" + name + 0, -1))).isNull();
        assertThat(client.write(directory("/bytes/" + name + 0))).isNull();
    }

    @Test
    void reconnectingClientCannotExhaustOtherAddressesLockReserve() {
        Client first = new Client().opened();
        first.repeatUntil(ErrorCode.TREE_FULL, i -> createWithData("/" + i));
        int created;
        do {
            Client next = new Client().opened();
            created = next.repeatUntil(ErrorCode.TREE_FULL, i -> directory("/empty-" + next.connection + "-" + i));
        } while (created > 0);

        Client bystander = new Client(new Identity("ip", "10.0.0.2")).opened();
        assertThat(bystander.write(directory("/a-lock-with-a-longer-name"))).isNull();
    }

    @Test
    void fullTreeIsLoggedAndStillAllowsLocksAndAdministration() {
        Client offender = new Client().opened();
        offender.write(directory("/team"));
        offender.repeatUntil(ErrorCode.TREE_FULL, i -> createWithData("/team/" + i));
        assertThat(peer.asked(ReplicaEffect.Warning.class))
                .singleElement()
                .extracting(ReplicaEffect.Warning::message)
                .asString()
                .contains("The tree has no room", "/team/", "10.0.0.1");
        offender.repeatUntil(ErrorCode.TREE_FULL, i -> directory("/team/empty" + i));
        offender.repeatUntil(ErrorCode.TREE_FULL, i -> ephemeral("/team/e"));
        assertThat(peer.asked(ReplicaEffect.Warning.class)).as("once a minute").isEmpty();

        Client bystander = new Client().opened();
        assertThat(bystander.write(create("/data"))).isEqualTo(ErrorCode.TREE_FULL);
        assertThat(bystander.write(directory("/lock"))).isNull();
        assertThat(bystander.write(ephemeral("/lock/holder-"))).isNull();

        Client operator = new Client(Identity.SUPER);
        assertThat(operator.write(create("/data"))).isEqualTo(ErrorCode.TREE_FULL);
        assertThat(operator.write(setAcl("/team", List.of(new Acl(Acl.READ, Identity.ANYONE)))))
                .isNull();
        assertThat(operator.write(quota("/team", 10L, null))).isNull();
    }

    @Test
    void anOperatorCanActInATreeThatAnEarlierReleaseFilledFarBeyondItsLimit() {
        IntStream.range(0, 5).forEach(i -> logUnchecked(create("/" + i + "a".repeat(1_000_000))));

        assertThat(new Client().write(quota("/team", 10L, null))).isEqualTo(ErrorCode.TREE_FULL);
        assertThat(new Client(Identity.SUPER).write(quota("/team", 10L, null))).isNull();
    }

    @Test
    void leaderEnforcesTheTreeSizeLimitOnForwardedWrites() {
        IntStream.range(0, 5).forEach(i -> logUnchecked(create("/" + i + "a".repeat(1_000_000))));
        byte[] write = TransactionCodec.encode(
                StateHarness.transaction(1, new Transaction.Write(null, 0, false, List.of(create("/a")), List.of())));

        peer.drain(
                peer.from(new ReplicaMessage.ForwardedRequest(ReplicaHarness.EPOCH, 1, SessionId.NONE, 0, 0, write)));

        assertThat(peer.told(ReplicaMessage.RequestRefused.class))
                .extracting(ReplicaMessage.RequestRefused::code)
                .containsExactly(ErrorCode.TREE_FULL);
    }

    @Test
    void oneConnectionOrAddressCannotExhaustTheSessionLimit() {
        peer = new ReplicaHarness(ReplicaHarness.SERVED.with(new TreeMap<>(Map.of("sessionsMax", 160L)))).leads();
        Client greedy = new Client();
        IntStream.range(0, 200).forEach(i -> greedy.open());
        assertThat(peer.state().sessionCount()).isEqualTo(140);

        IntStream.range(0, 200).forEach(i -> new Client().open());
        assertThat(peer.state().sessionCount()).isEqualTo(150);

        assertThat(new Client(new Identity("ip", "10.0.0.2")).open()).isNull();
    }

    @Test
    void sessionsStayWithinTheirShareOfTheHeapEvenIfPipelined() {
        Client greedy = new Client();
        for (int round = 0; round < 3; round++) {
            peer.drain(IntStream.range(0, 15_000)
                            .mapToObj(i -> greedy.input("open", ReplicaHarness.open()))
                            .toArray(ReplicaInput[]::new))
                    .deliverAll()
                    .forgetEffects();
        }

        assertThat(peer.state().sessionCount() * 1_536L)
                .isLessThan(MemoryBudgets.ofThisJvm().sessions() + TREE_BYTES / 4);
        assertThat(new Client().open()).isNull();
    }

    @Test
    void sessionsBorrowFromTheTreeAndAFullTreeLeavesThemTheirReserve() {
        Client greedy = new Client();
        for (int round = 0; round < 3; round++) {
            peer.drain(IntStream.range(0, 15_000)
                            .mapToObj(i -> greedy.input("open", ReplicaHarness.open()))
                            .toArray(ReplicaInput[]::new))
                    .deliverAll()
                    .forgetEffects();
        }
        assertThat(peer.state().sessionCount() * 1_536L)
                .isGreaterThan(MemoryBudgets.ofThisJvm().sessions() / 8 * 7 + TREE_BYTES / 5);

        Client writer = new Client().opened();
        ErrorCode last = null;
        for (int i = 0; last == null; i++) {
            last = writer.write(create("/" + i + "a".repeat(2_000)));
        }
        assertThat(last).isEqualTo(ErrorCode.TREE_FULL);
        assertThat(peer.state().treeBytes()).isLessThan(TREE_BYTES / 8 * 5);
        assertThat(new Client().open()).isNull();
    }

    @Test
    void smallTransactionsWithLargeChangesAreExecutedInSlicesThatWaitForTheStore() {
        Client client = new Client();
        client.write(new Operation.Create("/dir", null, null, longAcl()));
        client.write(new Operation.Create("/dir/a", null, null, longAcl()));
        List<Operation> sets = IntStream.range(0, 1_000)
                .mapToObj(i -> StateHarness.set("/dir/a", "", -1))
                .toList();
        for (int i = 0; i < 20; i++) {
            peer.drain(client.input("sets " + i, new ClientRequest.Multi(sets, null)));
        }
        peer.forgetEffects();

        peer.broadcastEmits(
                IntStream.range(0, 20).mapToObj(i -> peer.deliverOldest()).toArray(Effect[]::new));
        peer.drain(new ReplicaInput.StoreBehind(true));
        assertThat(peer.asked(ReplicaEffect.Reply.class))
                .as("each changes 3.7 MB")
                .hasSizeBetween(1, 5);

        peer.drain(new ReplicaInput.StoreBehind(false));
        assertThat(peer.asked(ReplicaEffect.Reply.class)).hasSize(20);
    }
}
