package io.fluxkeeper.server.peer;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static io.fluxkeeper.server.peer.TestPeer.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.rsocket.Payload;
import io.rsocket.RSocket;
import io.rsocket.core.RSocketConnector;
import io.rsocket.exceptions.RejectedSetupException;
import io.rsocket.transport.netty.client.TcpClientTransport;
import io.rsocket.util.DefaultPayload;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.reactivestreams.Subscription;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.netty.resources.LoopResources;
import reactor.netty.tcp.TcpClient;

/** Tests that peer 2 rejects callers that have the wrong identity or violate the protocol. */
class PeerRejectionTest {
    private static LoopResources loops;

    private final Map<Integer, InetSocketAddress> addresses = TestPeer.addresses();
    private final TestPeer.Options options = new TestPeer.Options();
    private TestPeer two;

    @BeforeAll
    static void openLoops() {
        LeakCollector.requireNoLeak();
        loops = LoopResources.create("test-refusal", 1, true);
    }

    @AfterAll
    static void closeLoops() {
        LeakCollector.requireNoLeak();
        loops.disposeLater(Duration.ZERO, Duration.ofSeconds(5)).block(SOON);
    }

    @BeforeEach
    void startPeer() {
        addresses.put(1, new InetSocketAddress("127.0.0.1", 1));
        two = new TestPeer(2, loops, options).start(addresses);
    }

    @AfterEach
    void stopPeer() {
        two.close();
    }

    @Test
    void handshakeForAnotherPeerIdIsRejected() {
        assertRefused(new PeerHandshake(3, 1, 7, "zab", 1), "peer 3 tried to connect to peer 1, but this is peer 2");
    }

    @Test
    void nonMemberIsRejected() {
        assertRefused(
                new PeerHandshake(9, 2, 7, "zab", 1),
                "peer 9 is not a member of the ensemble [1, 2, 3] known to peer 2");
        assertRefused(
                new PeerHandshake(0, 2, 7, "zab", 1),
                "peer 0 is not a member of the ensemble [1, 2, 3] known to peer 2");
    }

    @Test
    void connectionFromASmallerPeerIdIsRejected() {
        assertRefused(
                new PeerHandshake(1, 2, 7, "zab", 1),
                "peer 1 must not connect to peer 2: the peer with the larger id opens the connection");
    }

    @Test
    void peerWithAnotherConsensusAlgorithmIsRejected() {
        assertRefused(new PeerHandshake(3, 2, 7, "multi-paxos", 1), "peer 3 runs multi-paxos, but peer 2 runs zab");
        assertRefused(
                new PeerHandshake(3, 2, 7, "zab\nERROR all is lost", 1),
                "peer 3 runs an algorithm that this version does not know, but peer 2 runs zab");
    }

    @Test
    void peerOfAnotherEnsembleIsRejected() {
        assertRefused(
                new PeerHandshake(3, 2, 0xabc, "zab", 1).toBytes(),
                "peer 3 belongs to the ensemble abc, but peer 2 to 7",
                new ReplicaInput.ForeignPeer(new PeerId(3), 0xabc, false));
    }

    @Test
    void nonMemberOfAnotherEnsembleIsReportedAsClaimingThisPeer() {
        assertRefused(
                new PeerHandshake(9, 2, 0xabc, "zab", 1).toBytes(),
                "peer 9 belongs to the ensemble abc, but peer 2 to 7",
                new ReplicaInput.ForeignPeer(new PeerId(9), 0xabc, true));
    }

    @Test
    void nonMemberWithoutAnEnsembleIdIsNotReportedAsForeign() {
        assertRefused(
                new PeerHandshake(9, 2, 0, "zab", 1),
                "peer 9 is not a member of the ensemble [1, 2, 3] known to peer 2");
    }

    @Test
    void wrongProtocolVersionOrInvalidHandshakeIsRejected() {
        byte[] other = new PeerHandshake(3, 2, 7, "zab", 1).toBytes();
        other[7] = 9;
        assertRefused(other, "peer protocol mismatch: the other peer uses version 9, but this peer uses version 1");
        assertRefused("hello".getBytes(StandardCharsets.UTF_8), "this is the peer port, but the caller is not a peer");
        assertRefused(new byte[1_000], "the peer handshake is longer than 256 bytes");
    }

    @Test
    void duplicateProcessCannotTakeOverALiveLinkRegardlessOfItsClock() {
        RSocket first = connector(new PeerHandshake(3, 2, 7, "zab", 9).toBytes())
                .connect(transport())
                .block(SOON);
        open(first, 0, Flux.never());
        open(first, 1, Flux.never());
        await().until(() -> two.mailbox.upLink(3) == 1);
        RSocket second = connector(new PeerHandshake(3, 2, 7, "zab", 99).toBytes())
                .connect(transport())
                .block(SOON);
        assertThatThrownBy(() -> second.onClose().block(SOON))
                .isInstanceOf(RejectedSetupException.class)
                .hasMessageMatching(
                        "peer 3 runs already: another process of it at .*127.0.0.1:\\d+ is linked with peer 2");
        assertThat(two.mailbox.upLink(3)).isEqualTo(1);
        try (TestPeer three = new TestPeer(3, loops, new TestPeer.Options()).start(addresses)) {
            await().until(() -> !three.mailbox.of(Input.DuplicateId.class).isEmpty());
            Input.DuplicateId told = three.mailbox.of(Input.DuplicateId.class).get(0);
            assertThat(told.by()).isEqualTo(new PeerId(2));
            assertThat(told.why()).startsWith("peer 3 runs already: ");
        }
        first.dispose();
    }

    @Test
    void rejectedDiallerGetsTheReasonAndKeepsRetrying() {
        TestPeer.Options other = new TestPeer.Options();
        other.consensus = "multi-paxos";
        try (TestPeer three = new TestPeer(3, loops, other).start(addresses)) {
            await().until(() -> three.registry
                            .get("fluxkeeper.peer.dials")
                            .tag("remote", "2")
                            .counter()
                            .count()
                    > 2);
            assertThat(three.mailbox.all()).isEmpty();
            assertThat(two.mailbox.all()).isEmpty();
        }
    }

    @Test
    void acceptedConnectionThatOpensNoLaneTimesOut() {
        two.close();
        options.timing = TestPeer.timing(Duration.ofMillis(300), Duration.ofMinutes(1));
        addresses.remove(2);
        two = new TestPeer(2, loops, options).start(addresses);
        RSocket caller = welcomeCaller();
        caller.onClose().onErrorComplete().block(SOON);
        assertThat(two.mailbox.all()).isEmpty();
    }

    @Test
    void aLaneThatBeginsWithoutItsHelloClosesTheConnection() {
        RSocket caller = welcomeCaller();
        caller.requestChannel(Flux.just(DefaultPayload.create("no hello")).concatWith(Flux.never()))
                .subscribe(Payload::release, error -> {});
        caller.onClose().onErrorComplete().block(SOON);
    }

    @Test
    void messageInTheWrongLaneOrOfUnknownTypeClosesTheLink() {
        byte[] liveMessage = new BinaryWriter()
                .writeByte(TestMessage.TAG)
                .writeByte(1)
                .writeLong(1)
                .writeInt(0)
                .toByteArray();
        for (byte[] wrong : new byte[][] {liveMessage, {77}, {(byte) TestMessage.TAG}}) {
            RSocket caller = welcomeCaller();
            int links = two.mailbox.links(3).length();
            open(caller, 0, Flux.just(DefaultPayload.create(wrong)).delaySubscription(untilUp(links)));
            open(caller, 1, Flux.never());
            caller.onClose().onErrorComplete().block(SOON);
            await().until(() -> two.mailbox.upLink(3) == 0);
        }
        assertThat(two.mailbox.links(3)).isEqualTo("+1 -1 +2 -2 +3 -3");
    }

    @Test
    void peerRequestingUnboundedDemandLosesItsLink() {
        RSocket caller = welcomeCaller();
        // The default subscriber requests unbounded demand.
        caller.requestChannel(Flux.just(hello(0)).concatWith(Flux.never())).subscribe(Payload::release, error -> {});
        caller.onClose().onErrorComplete().block(SOON);
    }

    private Flux<Long> untilUp(int linksBefore) {
        return Flux.interval(Duration.ofMillis(5))
                .filter(n -> two.mailbox.links(3).length() > linksBefore)
                .take(1);
    }

    private static void open(RSocket caller, int lane, Flux<Payload> then) {
        caller.requestChannel(Flux.just(hello(lane)).concatWith(then).concatWith(Flux.never()))
                .subscribe(new BaseSubscriber<>() {
                    @Override
                    protected void hookOnSubscribe(Subscription subscription) {
                        subscription.request(4);
                    }

                    @Override
                    protected void hookOnNext(Payload payload) {
                        payload.release();
                    }

                    @Override
                    protected void hookOnError(Throwable expected) {}
                });
    }

    private static Payload hello(int lane) {
        return DefaultPayload.create(
                new BinaryWriter().writeInt(0x464b4c41).writeByte(lane).toByteArray());
    }

    private RSocket welcomeCaller() {
        return connector(new PeerHandshake(3, 2, 7, "zab", 1).toBytes())
                .connect(transport())
                .block(SOON);
    }

    private void assertRefused(PeerHandshake introduction, String sentence) {
        assertRefused(introduction.toBytes(), sentence);
    }

    private void assertRefused(byte[] introduction, String sentence, ReplicaInput... reported) {
        RSocket caller = connector(introduction).connect(transport()).block(SOON);
        assertThatThrownBy(() -> caller.onClose().block(SOON))
                .isInstanceOf(RejectedSetupException.class)
                .hasMessage(sentence);
        assertThat(two.mailbox.all()).containsExactly(reported);
    }

    private RSocketConnector connector(byte[] introduction) {
        return RSocketConnector.create()
                .keepAlive(Duration.ofSeconds(1), Duration.ofSeconds(5))
                .setupPayload(
                        DefaultPayload.create(introduction, PeerVersions.local().toBytes()));
    }

    private TcpClientTransport transport() {
        return TcpClientTransport.create(TcpClient.newConnection().runOn(loops).remoteAddress(() -> addresses.get(2)));
    }
}
