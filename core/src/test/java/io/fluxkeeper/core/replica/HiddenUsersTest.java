package io.fluxkeeper.core.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.FifoRequest;
import io.fluxkeeper.core.replica.contract.FifoRequest.LookUp;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.watch.ZooKeeperWatches.RestoredWatches;
import io.fluxkeeper.core.watch.ZooKeeperWatches.WatchKind;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.Users;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No request lets a ZooKeeper client discover which users exist. */
class HiddenUsersTest {
    private static final List<Identity> SPY = List.of(Identity.ANYONE);
    private static final long LINE = 5;

    private ReplicaHarness peer;
    private int asked;

    private void begin(long enforced) {
        peer = new ReplicaHarness(ReplicaHarness.SERVED.with(new TreeMap<>(Map.of("enforceAcls", enforced)))).leads();
        for (String path : List.of(Users.PATH, Users.pathOf("anna"))) {
            peer.drain(new ReplicaInput.Requested(
                            1,
                            new ReplicaHarness.Call(path),
                            new ClientRequest.Create(path, null, CreateMode.PERSISTENT, null, null),
                            new byte[0],
                            List.of(Identity.SUPER)))
                    .deliverAll();
            assertThat(peer.reply(path)).isInstanceOf(ServerReply.Created.class);
        }
        answer(new FifoRequest.Connect(Zxid.ZERO, 40_000, null, new byte[16]));
    }

    private ServerReply answer(FifoRequest request) {
        ReplicaHarness.Call call = new ReplicaHarness.Call("line " + ++asked);
        peer.drain(new ReplicaInput.FifoRequested(LINE, call, request, SPY)).deliverAll();
        return peer.asked(ReplicaEffect.FifoReply.class).stream()
                .filter(reply -> reply.handle().equals(call))
                .findFirst()
                .orElseThrow()
                .reply();
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1})
    void repliesAndEventsAreTheSameForExistingAndUnknownUsers(long enforced) {
        List<List<String>> told = new ArrayList<>();
        for (String name : List.of("anna", "bert")) {
            begin(enforced);
            String path = Users.pathOf(name);
            ClientRequest.ReadRequest exists = new ClientRequest.Exists(new ZnodePath(path), ReadStamp.NONE);
            RestoredWatches watched =
                    new RestoredWatches(Zxid.ZERO, List.of(path), List.of(path), List.of(path), List.of(), List.of());
            List<String> answers = new ArrayList<>();
            for (FifoRequest request : List.of(
                    new FifoRequest.Read(path, exists, WatchKind.DATA, true),
                    new FifoRequest.ReadAll(List.of(exists)),
                    new LookUp(FifoRequest.Subject.DESCENDANTS, path),
                    new FifoRequest.FindWatches(Set.of(WatchKind.DATA), path, false),
                    new FifoRequest.Restore(watched))) {
                answers.add(answer(request).toString().replace(name, "NAME"));
            }
            answers.add(peer.asked(ReplicaEffect.SendEvents.class).toString());
            told.add(answers);
        }
        assertThat(told.get(0)).isEqualTo(told.get(1));
    }

    @Test
    void conditionsDoNotRevealWhichUsersExist() {
        begin(0);
        for (String name : List.of("anna", "bert")) {
            Condition exists = new Condition.Exists(new ZnodePath(Users.pathOf(name)));
            ClientRequest when = new ClientRequest.When(
                    List.of(exists), List.of(new Operation.SetData(ZnodePath.ROOT, null, null)), List.of(), null);
            peer.drain(new ReplicaInput.Requested(1, new ReplicaHarness.Call(name), when, new byte[0], SPY))
                    .deliverAll();
            assertThat(((ServerReply.Refused) peer.reply(name)).code()).isEqualTo(ErrorCode.NO_AUTH);
        }
    }

    @Test
    void lookupOfAnInvalidPathGetsAnErrorReply() {
        begin(1);
        for (String path : List.of("", "x", "/a/", Users.PATH + "/")) {
            assertThat(answer(new LookUp(FifoRequest.Subject.DESCENDANTS, path)))
                    .isInstanceOfSatisfying(
                            ServerReply.Refused.class,
                            refused -> assertThat(refused.code()).isIn(ErrorCode.NO_NODE, ErrorCode.NO_AUTH));
        }
    }
}
