package io.fluxkeeper.server.client;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static io.fluxkeeper.server.client.ApiServer.ask;
import static io.fluxkeeper.server.client.ApiServer.refusal;
import static io.fluxkeeper.server.client.ApiServer.request;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.server.front.ClientLimits;
import io.fluxkeeper.server.front.RequestBudget;
import io.rsocket.Payload;
import io.rsocket.RSocket;
import java.time.Duration;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** Tests the memory budget for pending requests across all connections. */
class RequestMemoryTest {
    private static final Zxid ZXID = Zxid.of(1, 1);
    private static final int BYTES_MAX = 100_000;

    private final ApiServer server = new ApiServer(limits());
    private final RSocket client = server.connect();
    private final RSocket other = server.connect();

    @BeforeEach
    void holdAnswers() {
        server.mailbox.script((input, out) -> {});
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void requestsOverTheBudgetAreRejectedOnAllConnectionsUntilSomeComplete() {
        client.requestResponse(write(60_000)).subscribe();
        ReplicaInput.Requested first = taken(1).get(0);
        long counted = counted();
        assertThat(counted).isBetween(60_000L - RequestBudget.ALLOWANCE_BYTES, 61_000L);

        ServerReply.Refused refused = refusal(other.requestResponse(write(60_000)));
        assertThat(refused.code()).isEqualTo(ErrorCode.TOO_BUSY);
        assertThat(refused.message())
                .isEqualTo("too busy: this peer has " + counted
                        + " bytes of unanswered requests; try again later (unansweredBytesMax)");
        assertThat(counted()).isEqualTo(counted);

        server.mailbox.drain(out -> out.reply(first.handle(), new ServerReply.Synced(ZXID)));
        await().until(() -> counted() == 0);
        server.mailbox.answer(requested -> new ServerReply.Synced(ZXID));
        other.requestResponse(write(60_000)).block(SOON);
    }

    @Test
    void requestOfAnySizeIsAdmittedWhenTheBudgetIsUnused() {
        server.mailbox.answer(requested -> new ServerReply.Synced(ZXID));
        client.requestResponse(write(2 * BYTES_MAX)).block(SOON);
        client.requestResponse(write(2 * BYTES_MAX)).block(SOON);
        assertThat(counted()).isZero();
    }

    @Test
    void oneSmallRequestAtATimeIsAlwaysAdmitted() {
        client.requestResponse(write(2 * BYTES_MAX)).subscribe();
        taken(1);
        long counted = counted();
        server.mailbox.answer(requested -> new ServerReply.Synced(ZXID));
        ask(other, "znode.set", "{\"path\":\"/a\",\"data\":\"" + "A".repeat(900) + "\"}");
        assertThat(counted()).isEqualTo(counted);
    }

    @Test
    void requestRejectedByAFullMailboxIsNotCharged() {
        server.mailbox.full(true);
        assertThat(refusal(client.requestResponse(write(60_000))).message())
                .isEqualTo("the request queue of this peer is full; try again later");
        assertThat(counted()).isZero();
    }

    /** The replica may never answer these requests. If it does, their bytes must not be released twice. */
    @Test
    void closedConnectionsBytesAreReleasedExactlyOnce() {
        client.requestResponse(write(60_000))
                .onErrorResume(closed -> Mono.empty())
                .subscribe();
        ReplicaInput.Requested first = taken(1).get(0);
        client.dispose();
        await().until(() -> counted() == 0);

        other.requestResponse(write(60_000)).subscribe();
        taken(2);
        long counted = counted();
        server.mailbox.drain(out -> out.reply(first.handle(), new ServerReply.Synced(ZXID)));
        await().until(() -> answered() == 1);
        assertThat(counted()).isEqualTo(counted);
    }

    /**
     * The replica keeps processing these writes. If uncounted, clients that write and disconnect could fill its heap.
     */
    @Test
    void sessionWritesOfAClosedConnectionStayChargedUntilAnswered() {
        client.requestResponse(request(
                        "znode.set",
                        "{\"path\":\"/a\",\"stamp\":{\"session\":\"7\",\"cxid\":\"1\",\"acked\":\"0\"},\"data\":\""
                                + "A".repeat(60_000) + "\"}"))
                .onErrorResume(closed -> Mono.empty())
                .subscribe();
        ReplicaInput.Requested numbered = taken(1).get(0);
        client.dispose();
        await().until(() ->
                !server.mailbox.told(ReplicaInput.ConnectionClosed.class).isEmpty());
        assertThat(refusal(other.requestResponse(write(60_000))).code()).isEqualTo(ErrorCode.TOO_BUSY);

        server.mailbox.drain(out -> out.reply(numbered.handle(), new ServerReply.Synced(ZXID)));
        await().until(() -> counted() == 0);
    }

    @Test
    void manySmallRequestsAreChargedAndLeaveRoomForAnotherConnection() {
        for (int i = 0; i < BYTES_MAX / 900; i++) {
            client.requestResponse(write(900)).onErrorComplete().subscribe();
        }

        assertThat(refusal(client.requestResponse(write(900))).code()).isEqualTo(ErrorCode.TOO_BUSY);
        assertThat(counted()).isBetween(BYTES_MAX / 4L, BYTES_MAX / 2L);
        server.mailbox.answer(requested -> new ServerReply.Synced(ZXID));
        other.requestResponse(write(20_000)).block(SOON);
        ask(client, "session.heartbeat", "{\"session\":\"7\"}");
    }

    @Test
    void listIsChargedAtItsDecodedSize() {
        String reads = String.join(",", Collections.nCopies(300, "{\"read\":\"get\",\"path\":\"/\"}"));

        client.requestResponse(request("znode.reads", "{\"reads\":[" + reads + "]}"))
                .onErrorComplete()
                .subscribe();

        taken(1);
        assertThat(counted()).isGreaterThan(4L * reads.length());
    }

    /** Each write is logged with all identities of its client. */
    @Test
    void identitiesAreChargedToTheConnectionAndToEachRequest() {
        server.mailbox.answer(requested -> new ServerReply.Synced(ZXID));
        double before =
                server.meters.get("fluxkeeper.client.connection.bytes").gauge().value();
        for (int i = 0; i < 20; i++) {
            String proof = Base64.getEncoder().encodeToString((i + "n".repeat(900) + ":secret").getBytes(UTF_8));
            ask(client, "auth", "{\"scheme\":\"digest\",\"proof\":\"" + proof + "\"}");
        }
        holdAnswers();

        client.requestResponse(write(4)).onErrorComplete().subscribe();

        taken(21);
        assertThat(counted()).isGreaterThan(16_000);
        assertThat(server.meters
                        .get("fluxkeeper.client.connection.bytes")
                        .gauge()
                        .value())
                .isGreaterThan(before + 18_000);
    }

    private static Payload write(int bytes) {
        return request("znode.set", "{\"path\":\"/a\",\"data\":\"" + "A".repeat(bytes) + "\"}");
    }

    private List<ReplicaInput.Requested> taken(int requests) {
        await().until(() -> server.mailbox.told(ReplicaInput.Requested.class).size() == requests);
        return server.mailbox.told(ReplicaInput.Requested.class);
    }

    private long counted() {
        return (long)
                server.meters.get("fluxkeeper.client.unanswered.bytes").gauge().value();
    }

    private long answered() {
        return server.meters.find("fluxkeeper.client.requests").timers().stream()
                .mapToLong(timer -> timer.count())
                .sum();
    }

    private static ClientLimits limits() {
        ClientLimits d = ClientLimits.DEFAULT;
        return new ClientLimits(
                d.requestBytesMax(),
                d.connectionsMax(),
                d.connectionsPerAddressMax(),
                d.handshakesMax(),
                Duration.ofSeconds(5),
                d.requestsMax(),
                BYTES_MAX,
                d.unfinishedBytesMax(),
                d.watchBytesMax(),
                d.keepAliveIntervalMin(),
                d.keepAliveIntervalMax(),
                d.keepAliveLifetimeMax(),
                d.streamBytesHigh(),
                d.unsentBytesHigh(),
                d.unsentBytesMax());
    }
}
