package io.fluxkeeper.core.replica.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.admission.PathLimits;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.replica.ReplicaHarness;
import io.fluxkeeper.core.replica.contract.FifoRequest;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.MemberList;
import io.fluxkeeper.core.znode.ZnodeData;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** An invalid operation is rejected in the same way, whichever request carries it. */
class InvalidWritesTest {
    private static final Operation VALID = create("/valid", "");
    private static final List<Condition> TRUE = List.of(Condition.exists("/"));
    private static final List<Condition> FALSE = List.of(Condition.exists("/missing"));

    private final ReplicaHarness peer = ReplicaHarness.leadingAt("127.0.0.1:7501:7401");

    static Stream<Arguments> invalid() {
        ZnodePath members = ZnodePath.of(MemberList.PATH);
        byte[] wrongPort = ZnodeData.text("1=127.0.0.1:7599:7401");
        List<Acl> unknownScheme = List.of(new Acl(Acl.ALL, new Identity("nonsense", "x")));
        return Stream.of(
                Arguments.of(
                        "peer 1 is running at", ErrorCode.BAD_ARGUMENTS, new Operation.SetData(members, wrongPort, -1)),
                Arguments.of(
                        "peer 1 is running at",
                        ErrorCode.BAD_ARGUMENTS,
                        create(MemberList.PATH, "1=127.0.0.1:7599:7401")),
                Arguments.of("cannot be deleted", ErrorCode.BAD_ARGUMENTS, new Operation.Delete(members, -1)),
                Arguments.of("cannot have children", ErrorCode.BAD_ARGUMENTS, create(MemberList.PATH + "/a", "")),
                Arguments.of("only operators", ErrorCode.NO_AUTH, create("/zookeeper/users/ann", "")),
                Arguments.of("only operators", ErrorCode.NO_AUTH, create("/zookeeper/config/a", "")),
                Arguments.of(
                        "must look like",
                        ErrorCode.BAD_ARGUMENTS,
                        create("/zookeeper/quota/a/zookeeper_limits", "many")),
                Arguments.of("nonsense", ErrorCode.INVALID_ACL, VALID.withAcl(unknownScheme)),
                Arguments.of(
                        "characters", ErrorCode.BAD_ARGUMENTS, create("/" + "a".repeat(PathLimits.CHARACTERS_MAX), "")),
                Arguments.of(
                        "at or below /zookeeper",
                        ErrorCode.BAD_ARGUMENTS,
                        new RecipeOperation.Put(members, wrongPort)));
    }

    @ParameterizedTest(name = "{index}: {0}")
    @MethodSource("invalid")
    void nativeRequestsAreRejectedWithAndWithoutASession(String message, ErrorCode code, Operation invalid) {
        List<Function<WriteStamp, ClientRequest>> requests = List.of(
                stamp -> alone(invalid, stamp),
                stamp -> new ClientRequest.Multi(List.of(VALID, invalid), stamp),
                stamp -> new ClientRequest.When(TRUE, List.of(invalid), List.of(VALID), stamp),
                stamp -> new ClientRequest.When(FALSE, List.of(invalid), List.of(VALID), stamp),
                stamp -> new ClientRequest.When(TRUE, List.of(VALID), List.of(invalid), stamp),
                stamp -> new ClientRequest.When(FALSE, List.of(VALID), List.of(invalid), stamp));
        SessionId session = peer.session(1);

        for (int i = 0; i < requests.size(); i++) {
            for (WriteStamp stamp : Arrays.asList(null, new WriteStamp(session, i + 1L, i))) {
                peer.drain(ReplicaHarness.asks(1, "write", requests.get(i).apply(stamp)))
                        .deliverAll();

                assertRejected(peer.takeReply("write"), code, message);
            }
        }
    }

    @ParameterizedTest(name = "{index}: {0}")
    @MethodSource("invalid")
    void zooKeeperRequestsAreRejected(String message, ErrorCode code, Operation invalid) {
        send(new FifoRequest.Connect(Zxid.ZERO, 10_000, null, new byte[16]));

        assertRejected(send(new FifoRequest.Write(List.of(invalid), false)), code, message);
        assertRejected(send(new FifoRequest.Write(List.of(VALID, invalid), true)), code, message);
    }

    @Test
    void theLongestPathCanBePurgedAndGetsItsCounterBack() {
        ZnodePath path = ZnodePath.of("/" + "a".repeat(PathLimits.CHARACTERS_MAX - 1));

        for (Operation operation : List.of(
                create(path.value(), "secret"),
                new RecipeOperation.Sequence(path, 7),
                new RecipeOperation.Purge(path))) {
            peer.drain(ReplicaHarness.asks(1, "write", alone(operation, null))).deliverAll();

            assertThat(peer.takeReply("write")).isNotInstanceOf(ServerReply.Refused.class);
        }
    }

    @Test
    void purgesOfLongPathsAreLimitedWhetherPendingOrApplied() {
        IntStream.range(0, 30).forEach(i -> purge("/" + i + "a".repeat(16_000)));
        assertThat(peer.proposed()).isEqualTo(262_144 / 16_003);
        peer.deliverAll().forgetEffects();

        purge("/" + "b".repeat(16_000));
        assertRejected(peer.takeReply("purge"), ErrorCode.LIMIT_REACHED, "purge an ancestor");

        purge("/short");
        assertThat(peer.deliverAll().takeReply("purge")).isNotInstanceOf(ServerReply.Refused.class);
    }

    private void purge(String path) {
        peer.drain(ReplicaHarness.asks(1, "purge", alone(new RecipeOperation.Purge(ZnodePath.of(path)), null)));
    }

    private ServerReply send(FifoRequest request) {
        peer.forgetEffects();
        peer.drain(new ReplicaInput.FifoRequested(1, new ReplicaHarness.Call("request"), request, List.of()))
                .deliverAll();
        return peer.asked(ReplicaEffect.FifoReply.class).get(0).reply();
    }

    private void assertRejected(ServerReply reply, ErrorCode code, String message) {
        assertThat(reply).isInstanceOfSatisfying(ServerReply.Refused.class, refused -> {
            assertThat(refused.message()).contains(message);
            assertThat(refused.code()).isEqualTo(code);
        });
        assertThat(peer.state().tree().get(VALID.target())).isNull();
    }

    private static ClientRequest alone(Operation operation, WriteStamp stamp) {
        if (operation instanceof Operation.Create create) {
            return new ClientRequest.Create(create.path(), create.data(), create.mode(), create.acl(), stamp);
        } else if (operation instanceof Operation.SetData set) {
            return new ClientRequest.SetData(set.path(), set.data(), set.version(), stamp);
        } else if (operation instanceof Operation.Delete delete) {
            return new ClientRequest.Delete(delete.path(), delete.version(), stamp);
        }
        return new ClientRequest.Multi(List.of(operation), stamp);
    }

    private static Operation create(String path, String data) {
        return new Operation.Create(path, ZnodeData.text(data), CreateMode.PERSISTENT, null);
    }
}
