package io.fluxkeeper.core.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.AtomicBroadcast.Availability;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.health.DiskSpaceLevel;
import io.fluxkeeper.core.consensus.membership.Ensemble;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.protocol.WatchScope;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.replica.contract.FifoRequest;
import io.fluxkeeper.core.replica.contract.ReplicaConfig;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.replica.contract.ReplicaMessage;
import io.fluxkeeper.core.replica.contract.ReplyHandle;
import io.fluxkeeper.core.state.StateHarness;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The error codes and messages that a client gets when a peer cannot serve its request. */
class ReplicaTest {
    private static final long HERE = 1;
    private static final long ELSEWHERE = 2;
    private static final int WAIT_TICKS = 5;
    private static final int TREE_BYTES_MAX = 1 << 20;

    private final FakeBroadcast broadcast = new FakeBroadcast();
    private final List<ReplicaEffect> effects = new ArrayList<>();
    private final Replica replica = new Replica(
            new ReplicaConfig(
                    new Ensemble(FakeBroadcast.SELF, List.of(FakeBroadcast.SELF, FakeBroadcast.OTHER)),
                    1,
                    50,
                    new ReplicaConfig.Bounds(1, 1, WAIT_TICKS, 1, 1 << 20, 100, 20, 0, 1 << 20, TREE_BYTES_MAX),
                    "test"),
            broadcast,
            new StateMachine(ReplicaHarness.SERVED),
            0);

    private record Handle(int number) implements ReplyHandle {
        @Override
        public void deliver(ServerReply reply, Zxid applied) {
            throw new AssertionError("tests read replies in the effects");
        }
    }

    private static final Handle HANDLE = new Handle(1);

    @Test
    void peerThatIsShuttingDownRejectsRequests() {
        lead();
        input(new ReplicaInput.ShutDown());
        assertThat(effects).contains(new ReplicaEffect.ReadyToStop());

        assertRefused(
                ask(get("/", ReadStamp.NONE)), ErrorCode.SHUTTING_DOWN, "this peer is shutting down; try another peer");
        assertRefused(ask(create("/a", null)), ErrorCode.SHUTTING_DOWN, "this peer is shutting down; try another peer");
        assertRefused(
                input(invalid(HERE, new WriteStamp(new SessionId(1), 1, 0))),
                ErrorCode.SHUTTING_DOWN,
                "this peer is shutting down; try another peer");
    }

    @Test
    void sessionIsUsableOnlyOnTheConnectionItIsAttachedTo() {
        lead();
        SessionId session = open();
        String unknown =
                "session " + session + " is not attached on this connection; attach it with session.open first";

        assertRefused(
                input(requested(ELSEWHERE, create("/a", new WriteStamp(session, 1, 0)))),
                ErrorCode.UNKNOWN_SESSION,
                unknown);
        assertRefused(input(invalid(ELSEWHERE, new WriteStamp(session, 1, 0))), ErrorCode.UNKNOWN_SESSION, unknown);
        assertRefused(
                input(requested(ELSEWHERE, new ClientRequest.Heartbeat(session))), ErrorCode.UNKNOWN_SESSION, unknown);
    }

    @Test
    void writeOnAClosedSessionFailsWithSessionExpired() {
        lead();
        SessionId session = open();
        assertThat(ask(new ClientRequest.CloseSession(new WriteStamp(session, 1, 0))))
                .isInstanceOf(ServerReply.SessionClosed.class);

        assertRefused(
                ask(create("/a", new WriteStamp(session, 2, 1))),
                ErrorCode.SESSION_EXPIRED,
                "session " + session + " has expired or was closed; open a new one");
    }

    @Test
    void aPeerThatHasNeverServedAnswersNoReadAndNoWatch() {
        assertRefused(
                ask(get("/", ReadStamp.NONE)),
                ErrorCode.NOT_SERVING,
                "this peer is not part of a quorum now; try another peer");
        input(new ReplicaInput.Subscribed(HERE, 1, watch(), List.of(Identity.ANYONE)));
        assertThat(effects)
                .contains(new ReplicaEffect.EndSubscription(
                        1, Refused.of(Zxid.ZERO, ErrorCode.NOT_SERVING, "this peer is not serving; try another peer")));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyASessionFromZooKeeperWaitsAtAStartingPeer(boolean fromZooKeeper) {
        long id = 0x100_0000_0001L;
        byte[] password = new byte[16];
        new Random(fromZooKeeper ? id ^ 0xB3415C00L : id).nextBytes(password); // ZooKeeperServer.generatePasswd
        input(new ReplicaInput.FifoRequested(
                HERE,
                HANDLE,
                new FifoRequest.Connect(Zxid.ZERO, 10_000, new SessionId(id), password),
                List.of(Identity.ANYONE)));

        for (int left = fromZooKeeper ? WAIT_TICKS : 1; left > 0; left--) {
            assertThat(effects).noneMatch(ReplicaEffect.CloseConnection.class::isInstance);
            input(tick());
        }
        assertThat(effects).anyMatch(ReplicaEffect.CloseConnection.class::isInstance);
    }

    @Test
    void writeThatReachesNoLeaderInTimeFailsAsNotApplied() {
        assertThat(ask(create("/a", null))).isNull();

        assertRefused(
                ticks(WAIT_TICKS),
                ErrorCode.NOT_SERVING,
                "this peer is not part of a quorum now; nothing was applied, try another peer");
    }

    @Test
    void aHeartbeatThatReachesNoLeaderIsNotConfirmed() {
        lead();
        SessionId session = open();
        broadcast.stand(FakeBroadcast.LOOKING);
        input(tick());
        assertThat(ask(new ClientRequest.Heartbeat(session))).isNull();

        assertRefused(ticks(WAIT_TICKS), ErrorCode.NOT_SERVING, "this peer cannot reach a leader; try another peer");
    }

    @Test
    void readTimesOutIfThePeerDoesNotCatchUp() {
        lead();
        assertThat(ask(get("/", new ReadStamp(null, 0, Zxid.of(9, 9))))).isNull();

        assertRefused(
                ticks(WAIT_TICKS),
                ErrorCode.READ_TIMEOUT,
                "the read timed out waiting for this peer to catch up (last applied zxid " + Zxid.ZERO
                        + "); try another peer");
    }

    @Test
    void waitingReadsAreLimited() {
        lead();
        ask(get("/", new ReadStamp(null, 0, Zxid.of(9, 9))));
        String busy = "too many reads are waiting on this peer (1); try again later (replica.waitingReadsMax)";

        assertRefused(ask(get("/", new ReadStamp(null, 0, Zxid.of(9, 9)))), ErrorCode.TOO_BUSY, busy);
        assertRefused(ask(new ClientRequest.Sync(ReadStamp.NONE)), ErrorCode.TOO_BUSY, busy);
    }

    @Test
    void pendingWritesAreLimited() {
        ask(create("/a", null));

        assertRefused(
                ask(create("/b", null)),
                ErrorCode.TOO_BUSY,
                "too many writes are pending on this peer (1); nothing was applied, try again later (replica.pendingWritesMax)");
    }

    @Test
    void leaderRejectsWritesWhenTooManyAreInFlightOrTheStoreLags() {
        lead();
        broadcast.availability = Availability.FULL;
        String busy = "too many writes are in flight; nothing was applied, try again later";

        assertRefused(ask(create("/a", null)), ErrorCode.TOO_BUSY, busy);
        broadcast.availability = Availability.READY;
        input(new ReplicaInput.StoreBehind(true));
        assertRefused(ask(create("/a", null)), ErrorCode.TOO_BUSY, busy);
        input(new ReplicaInput.StoreBehind(false));
        assertThat(ask(create("/a", null))).isInstanceOf(ServerReply.Created.class);
    }

    @Test
    void writeWithoutCxidHasUnknownOutcomeWhenTheLeaderIsLost() {
        lead();
        broadcast.held = true;
        assertThat(ask(create("/a", null))).isNull();
        broadcast.stand(FakeBroadcast.LOOKING);

        assertRefused(
                input(tick()),
                ErrorCode.OUTCOME_UNKNOWN,
                "the leader was lost while this write was in flight; it may have been applied");
    }

    @Test
    void leaderLowOnDiskRejectsWritesUntilSpaceIsFreed() {
        lead();
        SessionId session = open();
        input(new ReplicaInput.DiskSpace(DiskSpaceLevel.LOW));
        String full =
                "Free disk space is below journal.freeBytesMin on the leader or on too many followers. Delete znodes or free up disk"
                        + " space, and try again";

        assertRefused(ask(create("/a", null)), ErrorCode.DISK_FULL, full);
        assertThat(input(invalid(HERE, new WriteStamp(session, 1, 0))))
                .as("an invalid write consumes its cxid, so that deletes can follow it")
                .extracting("code")
                .isEqualTo(ErrorCode.BAD_ARGUMENTS);
        assertThat(ask(get("/", ReadStamp.NONE))).isInstanceOf(ServerReply.Data.class);
        input(new ReplicaInput.DiskSpace(DiskSpaceLevel.PLENTY));
        assertThat(ask(create("/a", null))).isInstanceOf(ServerReply.Created.class);
    }

    @Test
    void snapshotThrottleRejectsWritesButNotNewSessions() {
        lead();
        SessionId session = open();
        broadcast.transferRoom = false;

        assertRefused(
                ask(create("/a", null)),
                ErrorCode.TOO_BUSY,
                "writes are throttled while a peer receives a snapshot; nothing was applied, try again" + " later");
        open();
        broadcast.transferRoom = true;
        assertThat(ask(create("/a", new WriteStamp(session, 1, 0)))).isInstanceOf(ServerReply.Created.class);
    }

    @Test
    void leaderLowOnDiskRejectsForwardedWrites() {
        input(new ReplicaInput.Consensus(new Input.LinkUp(FakeBroadcast.OTHER, FakeBroadcast.LINK)));
        lead();
        input(new ReplicaInput.DiskSpace(DiskSpaceLevel.LOW));

        input(received(new ReplicaMessage.ForwardedRequest(1, 4, SessionId.NONE, 0, 0, new byte[0])));

        assertThat(sent())
                .containsExactly(new ReplicaMessage.RequestRefused(
                        1,
                        4,
                        ErrorCode.DISK_FULL,
                        0,
                        "Free disk space is below journal.freeBytesMin on the leader or on too many followers. Delete znodes or free up disk"
                                + " space, and try again"));
    }

    @Test
    void fullTreeAcceptsWritesThatDoNotGrowIt() {
        lead();
        SessionId session = open();
        ask(create("/small", new WriteStamp(session, 1, 0)));
        ask(set("/small", 200, null));
        assertThat(replica.healthWarning()).isNull();
        ask(create("/last", null));
        for (int i = 0; replica.treeBytes() < TREE_BYTES_MAX - 400 && i < 10_000; i++) {
            int bytes = replica.treeBytes() < TREE_BYTES_MAX - 5_000 ? 500 : 0; // larger values are not in the heap
            ask(new ClientRequest.Create("/" + i, new byte[bytes], CreateMode.PERSISTENT, null, null));
        }
        for (int bytes = 1; replica.treeBytes() < TREE_BYTES_MAX && bytes < 500; bytes++) {
            ask(set("/last", bytes, null));
        }
        long full = replica.treeBytes();
        assertThat(full).isEqualTo(TREE_BYTES_MAX);
        assertThat(replica.healthWarning()).contains("replica.treeBytesMax");
        String why = "The tree has no room for this write: the tree already takes " + full + " of its " + TREE_BYTES_MAX
                + " bytes of heap (replica.treeBytesMax). Delete znodes, or raise that limit or the heap at every peer";

        assertRefused(ask(create("/a", null)), ErrorCode.TREE_FULL, why);
        assertRefused(ask(set("/small", 201, null)), ErrorCode.TREE_FULL, why);
        assertThat(ask(set("/small", 200, null))).isInstanceOf(ServerReply.DataSet.class);

        ServerReply refused = ask(new ClientRequest.Create(
                "/a", new byte[1], CreateMode.PERSISTENT, null, new WriteStamp(session, 2, 0)));
        assertRefused(refused, ErrorCode.TREE_FULL, why);
        assertThat(full).isEqualTo(replica.treeBytes());
        assertThat(ask(new ClientRequest.Delete(ZnodePath.of("/last"), -1, new WriteStamp(session, 3, 0))))
                .as("the rejected write consumed its cxid, so this one follows without a gap")
                .isInstanceOf(ServerReply.Deleted.class);

        assertThat(ask(create("/a", new WriteStamp(session, 2, 0)))).isEqualTo(refused);
        assertThat(ask(create("/a", new WriteStamp(session, 4, 0)))).isInstanceOf(ServerReply.Created.class);
    }

    private static ClientRequest set(String path, int bytes, @Nullable WriteStamp stamp) {
        return new ClientRequest.SetData(ZnodePath.of(path), new byte[bytes], -1, stamp);
    }

    /** The follower must store the entry no matter which peer received the write. */
    @Test
    void followerLowOnDiskStillForwardsWrites() {
        input(new ReplicaInput.Consensus(new Input.LinkUp(FakeBroadcast.OTHER, FakeBroadcast.LINK)));
        broadcast.stand(FakeBroadcast.FOLLOWING);
        input(tick());
        input(new ReplicaInput.DiskSpace(DiskSpaceLevel.LOW));

        assertThat(ask(create("/a", null))).isNull();
        assertThat(sent())
                .hasOnlyElementsOfType(ReplicaMessage.ForwardedRequest.class)
                .hasSize(1);
    }

    /** The leader's error reaches the follower's client unchanged. */
    @Test
    void followerRelaysTheLeadersRejection() {
        input(new ReplicaInput.Consensus(new Input.LinkUp(FakeBroadcast.OTHER, FakeBroadcast.LINK)));
        broadcast.stand(FakeBroadcast.FOLLOWING);
        input(tick());
        assertThat(ask(create("/a", null))).isNull();
        long number = ((ReplicaMessage.ForwardedRequest) sent().get(0)).number();

        assertRefused(
                input(received(new ReplicaMessage.RequestRefused(1, number, ErrorCode.DISK_FULL, 0, "full"))),
                ErrorCode.DISK_FULL,
                "full");
    }

    @Test
    void outOfOrderWriteFailsWithGapAndTheExpectedCxid() {
        lead();
        SessionId session = open();

        ServerReply reply = ask(create("/a", new WriteStamp(session, 3, 0)));

        assertRefused(reply, ErrorCode.GAP, "out-of-order write: expected cxid 1, got 3");
        assertThat(((Refused) reply).expected()).isEqualTo(1);
    }

    @Test
    void forwardedWritesWaitingForANewLeaderAreLimited() {
        input(new ReplicaInput.Consensus(new Input.LinkUp(FakeBroadcast.OTHER, FakeBroadcast.LINK)));
        lead();
        broadcast.held = true;
        ask(create("/a", null));
        broadcast.stand(FakeBroadcast.LOOKING);
        input(tick());
        lead(); // its log is not applied yet
        input(received(new ReplicaMessage.ForwardedRequest(1, 4, SessionId.NONE, 0, 0, new byte[0])));

        input(received(new ReplicaMessage.ForwardedRequest(1, 5, SessionId.NONE, 0, 0, new byte[0])));

        assertThat(sent())
                .containsExactly(new ReplicaMessage.RequestRefused(
                        1,
                        5,
                        ErrorCode.TOO_BUSY,
                        0,
                        "too many writes are waiting for the new leader; nothing was applied, try again later"));
    }

    @Test
    void movingASessionClosesItsOldConnectionWithAReason() {
        lead();
        SessionId session = open();

        input(new ReplicaInput.Requested(
                ELSEWHERE,
                HANDLE,
                new ClientRequest.OpenSession(10_000, session, new byte[16], null),
                new byte[0],
                List.of()));

        assertThat(effects)
                .contains(new ReplicaEffect.CloseConnection(
                        HERE, "session " + session + " was attached on another connection"));
    }

    @Test
    void sessionPasswordAloneCannotAttachAUsersSession() {
        lead();
        Identity anna = new Identity("user", "anna");
        SessionId session = open(anna);
        ClientRequest attach = new ClientRequest.OpenSession(10_000, session, new byte[16], null);

        for (List<Identity> others : List.of(List.<Identity>of(), List.of(new Identity("user", "bert")))) {
            ServerReply reply = input(new ReplicaInput.Requested(ELSEWHERE, HANDLE, attach, new byte[0], others));
            assertThat(((Refused) java.util.Objects.requireNonNull(reply)).code())
                    .isEqualTo(ErrorCode.SESSION_EXPIRED);
        }
        assertThat(input(new ReplicaInput.Requested(ELSEWHERE, HANDLE, attach, new byte[0], List.of(anna))))
                .isInstanceOf(ServerReply.SessionOpened.class);
    }

    @Test
    void watchSentAsASingleRequestIsRejected() {
        lead();

        assertRefused(
                ask(watch()),
                ErrorCode.BAD_ARGUMENTS,
                "a watch must be requested as a stream, not as a single request");
    }

    @Test
    void watchCountIsLimited() {
        lead();
        input(new ReplicaInput.Subscribed(HERE, 1, watch(), List.of(Identity.ANYONE)));

        input(new ReplicaInput.Subscribed(HERE, 2, watch(), List.of(Identity.ANYONE)));

        assertThat(effects)
                .contains(new ReplicaEffect.EndSubscription(
                        2,
                        Refused.of(
                                Zxid.ZERO,
                                ErrorCode.LIMIT_REACHED,
                                "Too many watches: this peer has 1, at or near its limit of 1 (replica.subscriptionsMax)."
                                        + " Cancel some watches, raise the limit, or try another peer")));
    }

    @Test
    void invalidWriteConsumesItsCxidAndItsRejectionIsRecorded() {
        lead();
        SessionId session = open();
        WriteStamp first = new WriteStamp(session, 1, 0);

        ServerReply refused = input(invalid(HERE, first));

        assertRefused(refused, ErrorCode.BAD_ARGUMENTS, "path: wrong");
        assertThat(ask(create("/a", new WriteStamp(session, 2, 0)))).isInstanceOf(ServerReply.Created.class);
        assertThat(input(invalid(HERE, first))).isEqualTo(refused);
        assertThat(ask(create("/b", first))).isEqualTo(refused); // the cxid belongs to another write
    }

    @Test
    void aReadBehindAnInvalidWriteIsAnswered() {
        lead();
        SessionId session = open();
        broadcast.held = true;
        input(invalid(HERE, new WriteStamp(session, 1, 0)));
        assertThat(ask(get("/", new ReadStamp(session, 1, null)))).isNull();

        broadcast.held = false;
        input(tick());

        assertThat(replies()).hasSize(2).hasAtLeastOneElementOfType(ServerReply.Data.class);
    }

    @Test
    void writeAppliedViaSnapshotIsAnsweredOnceFromTheReplyTable() {
        input(new ReplicaInput.Consensus(new Input.LinkUp(FakeBroadcast.OTHER, FakeBroadcast.LINK)));
        lead();
        SessionId session = open();
        broadcast.stand(FakeBroadcast.FOLLOWING);
        input(tick());
        assertThat(ask(create("/a", new WriteStamp(session, 1, 0)))).isNull();
        broadcast.stand(FakeBroadcast.LOOKING);
        input(tick());
        StateHarness leaders = new StateHarness(new StateMachine(ReplicaHarness.SERVED));
        assertThat(leaders.open()).isEqualTo(session);
        ServerReply executed =
                leaders.write(session, 1, 0, StateHarness.create("/a")).reply();
        input(new ReplicaInput.StateFetched(
                new Input.SnapshotFetched(9, "state", leaders.zxid, 0, leaders.state.digest()), leaders.state));

        broadcast.stand(FakeBroadcast.FOLLOWING);
        assertThat(input(tick())).isEqualTo(executed);

        broadcast.stand(FakeBroadcast.LOOKING);
        input(tick());
        broadcast.stand(FakeBroadcast.FOLLOWING);
        assertThat(input(tick())).isNull();
        assertThat(sent()).isEmpty(); // nothing is left to resubmit
    }

    private void lead() {
        broadcast.stand(FakeBroadcast.LEADING);
        input(tick());
    }

    private SessionId open(Identity... who) {
        ServerReply reply = input(new ReplicaInput.Requested(
                HERE, HANDLE, new ClientRequest.OpenSession(10_000, null, null, null), new byte[16], List.of(who)));
        return ((ServerReply.SessionOpened) java.util.Objects.requireNonNull(reply)).session();
    }

    /**
     * Handles one input and runs batches until no work is left.
     *
     * @return the first reply; null if there was none
     */
    private @Nullable ServerReply input(ReplicaInput input) {
        effects.clear();
        replica.handle(input, 1_000, effects);
        do {
            replica.endOfBatch(effects);
        } while (replica.hasMoreToDo());
        List<ServerReply> replies = replies();
        return replies.isEmpty() ? null : replies.get(0);
    }

    private List<ServerReply> replies() {
        return effects.stream()
                .filter(ReplicaEffect.Reply.class::isInstance)
                .map(effect -> ((ReplicaEffect.Reply) effect).reply())
                .toList();
    }

    private List<Object> sent() {
        return effects.stream()
                .filter(ReplicaEffect.SendFrame.class::isInstance)
                .flatMap(effect -> ((ReplicaEffect.SendFrame) effect).messages().stream())
                .map(Object.class::cast)
                .toList();
    }

    private @Nullable ServerReply ask(ClientRequest request) {
        return input(requested(HERE, request));
    }

    /** @return the reply caused by the last tick */
    private @Nullable ServerReply ticks(int count) {
        for (int i = 1; i < count; i++) {
            assertThat(input(tick())).as("too early").isNull();
        }
        return input(tick());
    }

    private static ReplicaInput tick() {
        return new ReplicaInput.Consensus(new Input.Tick());
    }

    private static ReplicaInput requested(long connection, ClientRequest request) {
        return new ReplicaInput.Requested(connection, HANDLE, request, new byte[0], List.of(Identity.ANYONE));
    }

    private static ReplicaInput invalid(long connection, WriteStamp stamp) {
        return new ReplicaInput.InvalidWrite(connection, HANDLE, stamp, ErrorCode.BAD_ARGUMENTS, "path: wrong");
    }

    private static ReplicaInput received(ReplicaMessage message) {
        return new ReplicaInput.Consensus(new Input.Received(FakeBroadcast.OTHER, FakeBroadcast.LINK, message));
    }

    private static ClientRequest create(String path, @Nullable WriteStamp stamp) {
        return new ClientRequest.Create(path, null, CreateMode.PERSISTENT, null, stamp);
    }

    private static ClientRequest get(String path, ReadStamp stamp) {
        return new ClientRequest.GetData(ZnodePath.of(path), stamp);
    }

    private static ClientRequest.Watch watch() {
        return new ClientRequest.Watch(
                ZnodePath.of("/a"), WatchScope.ZNODE, null, null, null, null, false, true, null, null);
    }

    private static void assertRefused(@Nullable ServerReply reply, ErrorCode code, String message) {
        assertThat(reply).isInstanceOf(Refused.class);
        assertThat(((Refused) java.util.Objects.requireNonNull(reply)).code()).isEqualTo(code);
        assertThat(((Refused) reply).message()).isEqualTo(message);
    }
}
