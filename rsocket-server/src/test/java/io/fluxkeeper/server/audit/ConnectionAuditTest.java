package io.fluxkeeper.server.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ServerReply;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ConnectionAuditTest {
    private static final ServerReply OK = new ServerReply.Deleted(Zxid.of(1, 2));

    private record Request(String name) {}

    private final List<String> outcomes = new ArrayList<>();
    private final AuditTrail trail =
            new AuditTrail(AuditLog.OFF, "test", new InetSocketAddress(InetAddress.getLoopbackAddress(), 1), List::of);

    private final ConnectionAudit<Request> audit = new ConnectionAudit<>(trail) {
        @Override
        protected boolean isAudited(Request request) {
            return !request.name().equals("read");
        }

        /* One request in flight is enough for back-pressure. */
        @Override
        protected long lineBytes(Request request) {
            return LogThread.BACKLOG_BYTES;
        }

        @Override
        protected boolean isAnsweredAfterClose(Request request) {
            return request.name().equals("numbered");
        }

        @Override
        protected void recordOutcome(Request request, ServerReply reply) {
            outcomes.add(request.name() + " " + (reply instanceof ServerReply.Refused refused ? refused.code() : "OK"));
        }
    };

    @AfterEach
    void everyReservationIsReleased() {
        assertThat(trail.hasCapacity()).isTrue();
    }

    @Test
    void equalRequestsHaveSeparateReservations() {
        Request first = new Request("write");
        Request second = new Request("write");
        audit.submitted(first);
        audit.submitted(second);

        audit.answered(second, OK);
        assertThat(trail.hasCapacity()).isFalse();
        audit.answered(first, OK);

        assertThat(outcomes).containsExactly("write OK", "write OK");
    }

    @Test
    void closingRecordsUnknownOutcomesInTheOrderOfSubmission() {
        List<String> names = IntStream.range(0, 50).mapToObj(i -> "write" + i).toList();
        audit.submitted(new Request("read"));
        names.forEach(name -> audit.submitted(new Request(name)));

        audit.closed();

        assertThat(outcomes)
                .isEqualTo(names.stream().map(name -> name + " OUTCOME_UNKNOWN").toList());
    }

    @Test
    void aRequestThatIsAnsweredAfterCloseKeepsItsReservation() {
        Request numbered = new Request("numbered");
        audit.submitted(numbered);

        audit.closed();
        assertThat(trail.hasCapacity()).isFalse();
        audit.answered(numbered, OK);

        assertThat(outcomes).containsExactly("numbered OK");
    }
}
