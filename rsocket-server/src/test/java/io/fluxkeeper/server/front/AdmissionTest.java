package io.fluxkeeper.server.front;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.memory.WatchBudget;
import io.fluxkeeper.core.znode.Identity;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AdmissionTest {
    private static final InetAddress GREEDY = NetUtil.createInetAddressFromIpAddressString("127.0.0.1");
    private static final InetAddress OTHER = NetUtil.createInetAddressFromIpAddressString("127.0.0.2");
    private static final ClientLimits ANY_PER_ADDRESS =
            ClientLimits.DEFAULT.withConnectionsMax(ClientLimits.DEFAULT.connectionsMax(), 0);

    private static List<Admission.Ticket> fill(Admission admission) {
        List<Admission.Ticket> tickets = new ArrayList<>();
        for (Admission.Ticket next = admission.ticket(GREEDY);
                next.enter(Admission.RSOCKET_CONNECTION_BYTES) == null;
                next = admission.ticket(GREEDY)) {
            tickets.add(next);
        }
        return tickets;
    }

    @Test
    void oneAddressCannotTakeAllHandshakes() {
        Admission admission = new Admission(ClientLimits.DEFAULT, FileLimit.NONE);
        for (int i = 0; i < ClientLimits.DEFAULT.handshakesMax(); i++) {
            admission.beginHandshake(GREEDY);
        }

        assertThat(admission.beginHandshake(GREEDY)).isNotNull();
        assertThat(admission.beginHandshake(OTHER)).isNull();
    }

    @Test
    void connectionsAreLimitedByTheirMemoryAndOneAddressCannotTakeItAll() {
        Admission admission = new Admission(ANY_PER_ADDRESS, FileLimit.NONE, 32 << 20);

        List<Admission.Ticket> tickets = fill(admission);

        assertThat(tickets).hasSizeBetween(2_000, 2_500);
        assertThat(admission.ticket(GREEDY).enter(Admission.RSOCKET_CONNECTION_BYTES))
                .contains("memory for connections", "larger heap");
        assertThat(tickets.get(0).chargeIdentities(List.of(new Identity("digest", "n".repeat(1_000)))))
                .contains("memory for connections");
        Admission.Ticket other = admission.ticket(OTHER);
        assertThat(other.enter(Admission.RSOCKET_CONNECTION_BYTES)).isNull();
        assertThat(other.chargeTls()).isNull();
        other.leave();
        tickets.forEach(Admission.Ticket::leave);
        assertThat(admission.bytes()).isZero();
        assertThat(admission.connections()).isZero();
    }

    @Test
    void zooKeeperConnectionsBorrowUpToHalfOfTheWatchBudget() {
        Admission admission = new Admission(ANY_PER_ADDRESS, FileLimit.NONE, 32 << 20);
        WatchBudget watches = new WatchBudget(32 << 20);
        admission.borrowFrom(watches);

        List<Admission.Ticket> tickets = Stream.generate(() -> admission.ticket(GREEDY))
                .takeWhile(ticket -> ticket.enterAsZooKeeperClient() == null)
                .toList();

        assertThat(tickets).hasSizeGreaterThan(7_500);
        assertThat(watches.used()).isBetween(15L << 20, 16L << 20);
        tickets.forEach(Admission.Ticket::leave);
        assertThat(watches.used()).isZero();
        assertThat(admission.bytes()).isZero();
    }

    @Test
    void aConfiguredNumberOfConnectionsFitsWhateverTheHeap() {
        assertThat(fill(new Admission(ClientLimits.DEFAULT.withConnectionsMax(50_000, 0), FileLimit.NONE)))
                .hasSize(50_000);
    }

    @Test
    void theLimitPerAddressCountsHandshakes() {
        Admission admission = new Admission(ClientLimits.DEFAULT.withConnectionsMax(10_000, 50), FileLimit.NONE);
        for (int i = 0; i < 1_000; i++) {
            admission.beginHandshake(GREEDY);
        }

        assertThat(admission.handshakes()).isEqualTo(50);
        assertThat(admission.ticket(GREEDY).enter(Admission.ZOOKEEPER_CONNECTION_BYTES))
                .contains("limit of 50 connections");
        admission.endHandshake(GREEDY);
        assertThat(admission.ticket(GREEDY).enter(Admission.RSOCKET_CONNECTION_BYTES))
                .isNull();
    }

    @Test
    void anAddressAtItsLimitGetsOneHandshakeAtATimeToLearnWhy() {
        Admission admission = new Admission(ClientLimits.DEFAULT.withConnectionsMax(10_000, 50), FileLimit.NONE);
        assertThat(fill(admission)).hasSize(50);

        assertThat(admission.beginHandshake(GREEDY)).isNull();
        assertThat(admission.beginHandshake(GREEDY)).isNotNull();
    }

    @Test
    void clientsLeaveThePeerItsFilesAndOneAddressCannotTakeAllSockets() {
        FileLimit files = new FileLimit(1_024, 24);
        Admission admission = new Admission(ANY_PER_ADDRESS, files);

        fill(admission);
        assertThat(admission.ticket(GREEDY).enter(Admission.RSOCKET_CONNECTION_BYTES))
                .contains("limit of 1024 open files", "ulimit -n");
        assertThat(admission.ticket(OTHER).enter(Admission.RSOCKET_CONNECTION_BYTES))
                .isNull();
        for (int i = 0; i < 1_000; i++) {
            admission.beginHandshake(NetUtil.createInetAddressFromIpAddressString("127.1." + i / 250 + "." + i % 250));
        }

        assertThat(admission.connections() + admission.handshakes()).isEqualTo(1_000 - FileLimit.RESERVED);
    }
}
