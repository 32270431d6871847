package io.fluxkeeper.core.replica.read;

import static io.fluxkeeper.core.replica.ReplicaHarness.asks;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.memory.FairShare;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.replica.ReplicaHarness;
import io.fluxkeeper.core.replica.contract.FifoRequest;
import io.fluxkeeper.core.replica.contract.ReplicaConfig;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Back-pressure: responses are produced no faster than clients consume them. */
@Tag("slow")
class ResponseBudgetTest {
    private static final ZnodePath BIG = new ZnodePath("/big");
    private static final ZnodePath SMALL = new ZnodePath("/small");
    private static final int BYTES = 1_000_000;

    /** The number of responses that exhaust the budget shared by all connections. */
    private static final int FULL =
            (int) (FairShare.unreserved(ReplicaConfig.Bounds.DEFAULT.answerBytesMax()) / BYTES) + 1;

    private static final ClientRequest.ReadRequest GET_BIG = new ClientRequest.GetData(BIG, ReadStamp.NONE);
    private static final ClientRequest.ReadRequest GET_SMALL = new ClientRequest.GetData(SMALL, ReadStamp.NONE);

    private ReplicaHarness peer =
            new ReplicaHarness(ReplicaHarness.newest()).readingBlobs().leads();

    ResponseBudgetTest() {
        create(BIG, BYTES);
        create(SMALL, 100);
    }

    private void create(ZnodePath path, int bytes) {
        peer.drain(asks(
                99,
                "create " + path,
                new ClientRequest.Create(path.value(), new byte[bytes], CreateMode.PERSISTENT, null, null)));
        peer.deliverAll();
        assertThat(peer.reply("create " + path)).isInstanceOf(ServerReply.Created.class);
    }

    private void ask(long connection, String name, ClientRequest request) {
        peer.drain(asks(connection, name, request));
    }

    private void inLine(long connection, String name, FifoRequest request) {
        peer.drain(new ReplicaInput.FifoRequested(connection, new ReplicaHarness.Call(name), request, List.of()));
    }

    /** The responses to FIFO connections, in order. */
    private List<String> inLine() {
        return peer.asked(ReplicaEffect.FifoReply.class).stream()
                .map(reply -> ((ReplicaHarness.Call) reply.handle()).name())
                .toList();
    }

    private void connect(long connection) {
        inLine(connection, "connect " + connection, new FifoRequest.Connect(Zxid.ZERO, 10_000, null, new byte[16]));
        peer.deliverAll();
    }

    private static FifoRequest read(ClientRequest.ReadRequest request) {
        return new FifoRequest.Read("/any", request, null, false);
    }

    private void taken(long connection) {
        peer.drain(new ReplicaInput.ResponsesSent(connection, BYTES));
    }

    @Test
    void largeResponseWaitsForThePreviousOneButSmallOnesDoNot() {
        ask(1, "first", GET_BIG);
        ask(1, "second", GET_BIG);
        ask(1, "third", GET_BIG);
        ask(1, "small", GET_SMALL);
        assertThat(peer.reply("first")).isInstanceOf(ServerReply.Data.class);
        assertThat(peer.reply("second")).isNull();
        assertThat(peer.reply("small")).isInstanceOf(ServerReply.Data.class);
        taken(1);
        assertThat(peer.reply("second")).isInstanceOf(ServerReply.Data.class);
        assertThat(peer.reply("third")).isNull();
        taken(1);
        assertThat(peer.reply("third")).isInstanceOf(ServerReply.Data.class);
    }

    @Test
    void connectionsThatCloseTogetherGetNoResponsesBeyondTheBudget() {
        int closing = 4 * FULL;
        IntStream.range(100, 100 + closing).forEach(connection -> ask(connection, "get " + connection, GET_BIG));
        ask(1, "survivor", GET_BIG);
        peer.forgetEffects();

        peer.drain(IntStream.range(100, 100 + closing)
                .mapToObj(ReplicaInput.ConnectionClosed::new)
                .toArray(ReplicaInput[]::new));

        assertThat(peer.ticks(1).asked(ReplicaEffect.Reply.class))
                .extracting(reply -> ((ReplicaHarness.Call) reply.handle()).name())
                .containsExactly("survivor");
    }

    @Test
    void fifoQueueKeepsOrderAndAnswersHeartbeatsWhileWaiting() {
        connect(1);
        inLine(1, "first", read(GET_BIG));
        inLine(1, "second", read(GET_BIG));
        inLine(1, "small", read(GET_SMALL));
        inLine(1, "ping", new FifoRequest.Heartbeat());
        peer.proven();
        assertThat(inLine()).containsExactly("connect 1", "first", "ping");
        taken(1);
        assertThat(inLine()).containsExactly("connect 1", "first", "ping", "second", "small");
    }

    @Test
    void totalBudgetIsBoundedAndAStalledConnectionIsClosed() {
        for (int i = 0; i < FULL; i++) {
            ask(100 + i, "full " + i, GET_BIG);
        }
        assertThat(peer.reply("full " + (FULL - 1))).isNotNull();
        ask(1, "waits", GET_BIG);
        ask(2, "waits too", GET_BIG);
        ask(1, "small", GET_SMALL);
        assertThat(peer.reply("waits")).isNull();
        assertThat(peer.reply("small")).isNotNull();
        peer.drain(new ReplicaInput.ConnectionClosed(100)).ticks(1);
        assertThat(peer.reply("waits")).isNotNull();
        assertThat(peer.reply("waits too")).isNull();

        peer.ticks(1).drain(new ReplicaInput.ResponsesSent(1, 1));
        peer.ticks(ResponseBudget.STALL_MILLIS / ReplicaHarness.TICK_MILLIS + 1);
        assertThat(peer.asked(ReplicaEffect.CloseConnection.class))
                .first()
                .satisfies(close -> assertThat(close.connection()).isEqualTo(101))
                .satisfies(close -> assertThat(close.reason()).contains("is not reading"));
    }

    @Test
    void waitingReadsOfAClosedConnectionAreDropped() {
        ask(1, "first", GET_BIG);
        ask(1, "second", GET_BIG);
        assertThat(peer.replica.view().waitingReads()).isEqualTo(1);
        peer.drain(new ReplicaInput.ConnectionClosed(1));
        taken(1);
        assertThat(peer.reply("second")).isNull();
        assertThat(peer.replica.view().waitingReads()).isZero();
    }

    @Test
    void historyReadThatWaitsForTheBudgetCountsOnce() {
        ask(1, "first", GET_BIG);
        ask(1, "history", new ClientRequest.GetHistory(SMALL, null, null, 0, null, ReadStamp.NONE));
        assertThat(peer.reply("history")).isNull();
        assertThat(peer.replica.view().waitingReads()).isEqualTo(1);

        taken(1);

        assertThat(peer.reply("history")).isNotNull();
        assertThat(peer.replica.view().waitingReads()).isZero();
    }

    @Test
    void zooKeeperReadThatWaitsForTheBudgetCountsOnlyInItsOwnQueue() {
        connect(1);
        inLine(1, "first", read(GET_BIG));
        inLine(1, "second", read(GET_BIG));
        assertThat(inLine()).endsWith("first");
        assertThat(peer.replica.view().waitingReads()).isZero();

        peer.drain(new ReplicaInput.ConnectionClosed(1));

        assertThat(peer.replica.view().waitingReads()).isZero();
    }

    @Test
    void deferredReadIsRejectedIfThePeerStoppedServing() {
        ask(1, "first", GET_BIG);
        ask(1, "second", GET_BIG);
        peer.looks().ticks(ReplicaConfig.Bounds.DEFAULT.readWaitTicks() + 1);
        taken(1);
        assertThat(((ServerReply.Refused) peer.reply("second")).code()).isEqualTo(ErrorCode.NOT_SERVING);
    }

    /** One small frame may ask for the same large znode thousands of times. */
    @Test
    void multiReadSharesOneResponseSizeLimit() {
        connect(1);
        inLine(1, "all", new FifoRequest.ReadAll(Collections.nCopies(1_000, GET_BIG)));
        ServerReply.AllRead all = (ServerReply.AllRead)
                peer.asked(ReplicaEffect.FifoReply.class).get(1).reply();
        assertThat(all.replies()).hasSize(1_000);
        assertThat(all.replies().stream().filter(ServerReply.Data.class::isInstance))
                .hasSize((16 << 20) / BYTES);
        assertThat(((ServerReply.Refused) all.replies().get(999)).code()).isEqualTo(ErrorCode.REPLY_TOO_LARGE);
    }

    @Test
    void idleConnectionGetsAMediumResponseWhileOthersExhaustTheBudget() {
        ZnodePath medium = new ZnodePath("/medium");
        create(medium, 3_000);
        for (int i = 0; i < 2 * FULL; i++) {
            ask(100 + i, "full " + i, GET_BIG);
        }
        connect(2);

        ask(1, "bystander", new ClientRequest.GetData(medium, ReadStamp.NONE));
        inLine(2, "bystander in line", read(new ClientRequest.GetData(medium, ReadStamp.NONE)));
        ask(100, "greedy", new ClientRequest.GetData(medium, ReadStamp.NONE));

        assertThat(peer.reply("bystander")).isInstanceOf(ServerReply.Data.class);
        assertThat(inLine()).contains("bystander in line");
        assertThat(peer.reply("greedy")).isNull();
    }

    @Test
    void aFewLongNamesAndALongAclWaitLikeAnyLargeAnswer() {
        create(SMALL.child("n".repeat(2_000)), 0);
        List<Acl> acl = IntStream.range(0, 50)
                .mapToObj(i -> new Acl(Acl.READ, new Identity("ip", "127.0.1." + i)))
                .toList();
        ask(99, "set acl", new ClientRequest.Create("/acl", null, CreateMode.PERSISTENT, acl, null));
        peer.deliverAll();

        ask(1, "first", GET_BIG);
        ask(1, "names", new ClientRequest.Children(SMALL, null, null, ReadStamp.NONE));
        ask(1, "acl", new ClientRequest.GetAcl(new ZnodePath("/acl"), ReadStamp.NONE));

        assertThat(peer.reply("names")).isNull();
        assertThat(peer.reply("acl")).isNull();
        taken(1);
        assertThat(peer.reply("names")).isInstanceOf(ServerReply.ChildNames.class);
        assertThat(peer.reply("acl")).isNotNull();
    }

    /** A listing returns its first name whatever the limit. */
    @Test
    void listingsOfOneLongNameDoNotExceedTheBoundTogether() {
        create(SMALL.child("n".repeat(2_000)), 0);
        connect(1);

        inLine(
                1,
                "all",
                new FifoRequest.ReadAll(
                        Collections.nCopies(20_000, new ClientRequest.Children(SMALL, null, null, ReadStamp.NONE))));

        ServerReply all = peer.asked(ReplicaEffect.FifoReply.class).get(1).reply();
        assertThat(all.readBytes()).isLessThanOrEqualTo((16L << 20) + 20_000L * ServerReply.READ_BYTES);
    }

    @Test
    void streamedListingHoldsTheBudgetAndMayNotRetainMoreThanIt() {
        peer = ReplicaHarness.withResponseBudget(1 << 20);
        create(SMALL, 0);
        int children = 300;
        IntFunction<ZnodePath> child = i -> SMALL.child(i + "n".repeat(4_000));
        applyAll(children, i -> new Operation.Create(child.apply(i).value(), null, CreateMode.PERSISTENT, null));
        FifoRequest list = read(new ClientRequest.Children(SMALL, null, null, ReadStamp.NONE));
        connect(1);
        connect(2);
        inLine(1, "read in time", list);
        inLine(2, "never read", list);
        assertThat(inLine()).endsWith("read in time");
        ServerReply listing = peer.asked(ReplicaEffect.FifoReply.class).get(2).reply();
        peer.drain(new ReplicaInput.ResponsesSent(1, listing.readBytes())).ticks(1);
        assertThat(inLine()).endsWith("never read");
        assertThat(peer.asked(ReplicaEffect.CloseConnection.class)).isEmpty();

        applyAll(children, i -> new Operation.Delete(child.apply(i), -1));
        peer.ticks(2);

        assertThat(peer.asked(ReplicaEffect.CloseConnection.class))
                .extracting(ReplicaEffect.CloseConnection::connection)
                .containsExactly(2L);
    }

    private void applyAll(int count, IntFunction<Operation> operation) {
        for (int from = 0; from < count; from += 100) {
            ask(
                    99,
                    "multi",
                    new ClientRequest.Multi(
                            IntStream.range(from, Math.min(count, from + 100))
                                    .mapToObj(operation)
                                    .toList(),
                            null));
            peer.deliverAll();
            assertThat(peer.takeReply("multi")).isInstanceOf(ServerReply.MultiDone.class);
            peer.forgetEffects();
        }
    }

    @Test
    void listingsThatAreTooLargeArePacedByTicks() {
        for (int i = 0; i < 600; i++) {
            create(SMALL.child(i + "n".repeat(2_000)), 0);
        }
        int perTick = ScanThrottle.ZNODES_PER_TICK / ScanThrottle.ABANDONED_SCAN_ZNODES;
        ClientRequest list = new ClientRequest.Children(SMALL, null, null, ReadStamp.NONE);

        for (int i = 0; i <= perTick; i++) {
            ask(1, "list " + i, list);
        }
        ask(2, "bystander", list);

        assertThat(((ServerReply.Refused) peer.reply("list 0")).code()).isEqualTo(ErrorCode.REPLY_TOO_LARGE);
        assertThat(peer.reply("list " + perTick)).isNull();
        assertThat(peer.reply("bystander")).isNotNull();
        peer.ticks(1);
        assertThat(peer.reply("list " + perTick)).isNotNull();
    }

    @Test
    void connectionsShareTheTotalScanAllowanceUntilTheyClose() {
        for (int i = 0; i < 600; i++) {
            create(SMALL.child(i + "n".repeat(2_000)), 0);
        }
        ClientRequest list = new ClientRequest.Children(SMALL, null, null, ReadStamp.NONE);
        for (int connection = 1; connection <= 20; connection++) {
            for (int i = 0; i < 30; i++) {
                ask(connection, connection + "/" + i, list);
            }
        }

        peer.forgetEffects();
        assertThat(peer.ticks(10).asked(ReplicaEffect.Reply.class))
                .hasSize(10 * ScanThrottle.TOTAL_ZNODES_PER_TICK / ScanThrottle.ABANDONED_SCAN_ZNODES);

        IntStream.rangeClosed(2, 20).forEach(connection -> peer.drain(new ReplicaInput.ConnectionClosed(connection)));
        peer.forgetEffects();
        assertThat(peer.ticks(10).asked(ReplicaEffect.Reply.class))
                .hasSize(10 * ScanThrottle.ZNODES_PER_TICK / ScanThrottle.ABANDONED_SCAN_ZNODES);
    }

    @Test
    void readsWaitingForAZxidAreLimitedPerConnectionAndDroppedOnClose() {
        ClientRequest never = new ClientRequest.Exists(SMALL, new ReadStamp(null, 0, Zxid.of(1_000, 1)));
        int max = ReplicaConfig.Bounds.DEFAULT.waitingReadsMax();
        peer.drain(IntStream.range(0, max)
                .mapToObj(i -> asks(1, "greedy " + i, never))
                .toArray(ReplicaInput[]::new));

        ask(2, "bystander", never);
        ask(2, "sync", new ClientRequest.Sync(ReadStamp.NONE));
        assertThat(peer.reply("bystander")).isNull();
        assertThat(((ServerReply.Refused) peer.reply("greedy " + (max - 1))).code())
                .isEqualTo(ErrorCode.TOO_BUSY);

        peer.drain(new ReplicaInput.ConnectionClosed(1));
        assertThat(peer.replica.view().waitingReads()).isEqualTo(2);
        peer.drain(new ReplicaInput.ConnectionClosed(2));
        assertThat(peer.replica.view().waitingReads()).isZero();
    }

    @Test
    void replaysOfALargeRecordedReplyAreLimitedPerTick() {
        WriteStamp stamp = new WriteStamp(peer.session(1), 1, 0);
        Operation create = new Operation.Create("/" + "n".repeat(500), null, CreateMode.PERSISTENT_SEQUENTIAL, null);
        ask(1, "multi", new ClientRequest.Multi(Collections.nCopies(1_000, create), stamp));
        peer.deliverAll();
        ClientRequest again = new ClientRequest.Delete(SMALL, Operation.ANY_VERSION, stamp);
        int tooOften = (int) (ReplicaConfig.Bounds.DEFAULT.answerBytesMax() / 500_000);

        for (int i = 0; i <= tooOften; i++) {
            ask(1, "again " + i, again);
        }

        assertThat(peer.reply("again 0")).isInstanceOf(ServerReply.MultiDone.class);
        assertThat(peer.reply("again " + tooOften))
                .isInstanceOfSatisfying(
                        ServerReply.Refused.class,
                        refused -> assertThat(refused.code()).isEqualTo(ErrorCode.TOO_BUSY));
        peer.ticks(1);
        ask(1, "later", again);
        assertThat(peer.reply("later")).isInstanceOf(ServerReply.MultiDone.class);
    }

    private static FifoRequest setBig(int bytes) {
        return new FifoRequest.Write(List.of(new Operation.SetData(BIG, new byte[bytes], -1)), false);
    }

    /** Commits and reads everything, one response at a time, and returns the versions that the reads saw. */
    private List<Integer> versionsRead() {
        List<Integer> versions = new ArrayList<>();
        for (int i = 0;
                i < peer.deliverAll().asked(ReplicaEffect.FifoReply.class).size();
                i++) {
            if (peer.asked(ReplicaEffect.FifoReply.class).get(i).reply() instanceof ServerReply.Data data) {
                versions.add(data.stat().version());
                peer.drain(new ReplicaInput.ResponsesSent(1, data.readBytes()));
            }
        }
        return versions;
    }

    private long bytesAnswered() {
        return peer.asked(ReplicaEffect.FifoReply.class).stream()
                .mapToLong(sent -> sent.reply().readBytes())
                .sum();
    }

    private void pipelineSetsAndGets(int pairs, int bytes) {
        for (int i = 0; i < pairs; i++) {
            inLine(1, "set", setBig(bytes));
            inLine(1, "get", read(GET_BIG));
        }
    }

    @Test
    void waitingReadDoesNotSeeALaterWriteOfItsClient() {
        connect(1);
        inLine(1, "first", read(GET_BIG));
        inLine(1, "second", read(GET_BIG));
        inLine(1, "delete", new FifoRequest.Write(List.of(new Operation.Delete(BIG, -1)), false));
        inLine(1, "close", new FifoRequest.Close());

        assertThat(versionsRead()).containsExactly(0, 0);
        assertThat(inLine()).endsWith("delete", "close");
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 10_000})
    void writesBetweenReadsAreSubmittedAtOnce(int bytes) {
        peer = ReplicaHarness.withResponseBudget(16 << 20);
        create(BIG, bytes);
        connect(1);
        for (int round = 0; round < 10; round++) { // leaked reservations would add up
            peer.forgetEffects();
            pipelineSetsAndGets(100, bytes);

            assertThat(peer.proposed()).isEqualTo(100);
            assertThat(versionsRead()).hasSize(100).doesNotHaveDuplicates();
        }
    }

    @Test
    void writesWaitBehindReadsOfValuesThatTheClientEnlarges() {
        peer = ReplicaHarness.withResponseBudget(1 << 20);
        create(BIG, 0);
        connect(1);
        pipelineSetsAndGets(30, 50_000);
        peer.deliverAll();

        assertThat(bytesAnswered()).isLessThan(1 << 20);
        assertThat(versionsRead()).hasSize(30).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @CsvSource({"8, 0", "100, 1"})
    void readsThatAnotherClientEnlargesAreAnsweredInTimeOrNever(int reads, int closes) {
        peer = ReplicaHarness.withResponseBudget(1 << 20);
        create(BIG, 0);
        connect(1);
        connect(2);
        inLine(2, "enlarge", setBig(100_000));
        inLine(1, "before", new FifoRequest.Write(List.of(new Operation.Check(BIG, -1)), false));
        for (int i = 0; i < reads; i++) {
            inLine(1, "get", read(GET_BIG));
        }
        inLine(1, "after", setBig(0));

        assertThat(versionsRead()).hasSizeBetween(8, 12).containsOnly(1);
        assertThat(peer.asked(ReplicaEffect.CloseConnection.class)).hasSize(closes);
    }

    @Test
    void listingIsNotChargedForThePagesOfAnEarlierOne() {
        peer = ReplicaHarness.withResponseBudget(1 << 20);
        String name = "n".repeat(4_000);
        for (ZnodePath parent : List.of(SMALL, BIG)) {
            create(parent, 0);
            applyAll(300, i -> new Operation.Create(parent.child(i + name).value(), null, CreateMode.PERSISTENT, null));
        }
        connect(1);
        inLine(1, "earlier", read(new ClientRequest.Children(SMALL, null, null, ReadStamp.NONE)));
        peer.drain(new ReplicaInput.ResponsesSent(1, bytesAnswered()));
        inLine(1, "unread", read(new ClientRequest.Children(BIG, null, null, ReadStamp.NONE)));
        assertThat(inLine()).endsWith("unread");

        applyAll(300, i -> new Operation.Delete(SMALL.child(i + name), -1));

        assertThat(peer.ticks(20).asked(ReplicaEffect.CloseConnection.class)).isEmpty();
    }

    @Test
    void streamedCountIsChargedForTheAclsThatItRetains() {
        peer = ReplicaHarness.withResponseBudget(1 << 20);
        create(BIG, 0);
        applyAll(
                ZooKeeperQueries.COUNTED_MAX + 1,
                i -> new Operation.Create("/big/" + i, null, CreateMode.PERSISTENT, null));
        IntFunction<List<Acl>> acl =
                i -> List.of(Acl.OPEN, new Acl(Acl.READ, new Identity("sasl", i + "n".repeat(800))));
        applyAll(1_000, i -> new Operation.Create("/other" + i, null, CreateMode.PERSISTENT, acl.apply(i)));
        connect(1);
        inLine(1, "count", new FifoRequest.LookUp(FifoRequest.Subject.DESCENDANTS, BIG.value()));
        assertThat(bytesAnswered()).isGreaterThan(1_600_000);
        assertThat(peer.ticks(20).asked(ReplicaEffect.CloseConnection.class)).isEmpty();

        applyAll(1_000, i -> new Operation.Delete(new ZnodePath("/other" + i), -1));

        assertThat(peer.ticks(20).asked(ReplicaEffect.CloseConnection.class)).hasSize(1);
    }
}
