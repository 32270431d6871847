package io.fluxkeeper.core.state;

import static io.fluxkeeper.core.state.StateHarness.check;
import static io.fluxkeeper.core.state.StateHarness.create;
import static io.fluxkeeper.core.state.StateHarness.set;
import static io.fluxkeeper.core.state.StateHarness.stamped;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.znode.CreateMode;
import org.junit.jupiter.api.Test;

/** Covers every branch of the exactly-once check for writes with a cxid. */
class ExactlyOnceTest {
    private final StateHarness harness = new StateHarness();
    private final SessionId session = harness.open();

    @Test
    void writeOfAnUnknownSessionFailsWithSessionExpired() {
        Refused refused = refused(harness.write(new SessionId(77), 1, 0, create("/a")));

        assertThat(refused.code()).isEqualTo(ErrorCode.SESSION_EXPIRED);
        assertThat(refused.message())
                .isEqualTo("session s0:77 has expired or was closed, or the session password is wrong");
        assertThat(refused.zxid()).isEqualTo(harness.zxid);
        assertThat(harness.stat("/a")).isNull();
    }

    @Test
    void writeOfAStaleGenerationFailsWithSessionMovedAndConsumesNoCxid() {
        long generation = harness.attach(session);

        Refused refused = refused(harness.write(session, 1, 0, create("/a")));

        assertThat(refused.code()).isEqualTo(ErrorCode.SESSION_MOVED);
        assertThat(refused.message())
                .isEqualTo("session " + session + " has moved: it was reattached at zxid " + new Zxid(generation));
        assertThat(lastCxid()).isZero();
        assertThat(harness.apply(stamped(session, generation, 1, 0, create("/a")))
                        .reply())
                .isInstanceOf(ServerReply.Created.class);
    }

    @Test
    void retriedWriteGetsTheOriginalReplyAndChangesNothing() {
        ServerReply first = harness.write(session, 1, 0, set("/", "one", -1)).reply();
        harness.write(session, 2, 0, set("/", "two", -1));
        long digest = harness.state.digest();

        Applied again = harness.write(session, 1, 0, set("/", "one", -1));

        assertThat(again.reply()).isEqualTo(first);
        assertThat(again.reply().zxid()).isEqualTo(Zxid.of(1, 2));
        assertThat(again.changes()).isEmpty();
        assertThat(harness.stored).isEmpty();
        assertThat(harness.state.digest()).isEqualTo(digest);
    }

    @Test
    void retryOfAnAcknowledgedWriteIsRejected() {
        harness.write(session, 1, 0, create("/a"));
        harness.write(session, 2, 1, create("/b"));

        Refused refused = refused(harness.write(session, 1, 0, create("/a")));

        assertThat(refused.code()).isEqualTo(ErrorCode.BAD_ARGUMENTS);
        assertThat(refused.message())
                .isEqualTo("the write with cxid 1 of session " + session
                        + " was already applied, and its reply was discarded because the client acknowledged replies"
                        + " up to cxid 1");
        assertThat(harness.table(StateTable.REPLIES)).hasSize(1);
    }

    @Test
    void outOfOrderWriteFailsWithGapAndConsumesNoCxid() {
        harness.write(session, 1, 0, create("/a"));

        Refused refused = refused(harness.write(session, 3, 0, create("/c")));

        assertThat(refused.code()).isEqualTo(ErrorCode.GAP);
        assertThat(refused.message())
                .isEqualTo("out-of-order write in session " + session + ": expected cxid 2, got 3");
        assertThat(refused.expected()).isEqualTo(2);
        assertThat(refused.actual()).isEqualTo(3);
        assertThat(lastCxid()).isEqualTo(1);
    }

    @Test
    void writeBeyondTheWindowConsumesNoCxidAndSucceedsAfterAnAck() {
        int window = EnsembleSettings.DEFAULT.windowWritesMax();
        for (int cxid = 1; cxid <= window; cxid++) {
            assertThat(harness.write(session, cxid, 0, set("/", "x", -1)).reply())
                    .isInstanceOf(ServerReply.DataSet.class);
        }

        Refused refused = refused(harness.write(session, window + 1, 0, set("/", "x", -1)));

        assertThat(refused.code()).isEqualTo(ErrorCode.WINDOW_FULL);
        assertThat(refused.message())
                .isEqualTo("session " + session
                        + " has 1024 unacknowledged replies (the limit is 1024 replies or 4194304 bytes);"
                        + " acknowledge replies before sending more writes");
        assertThat(lastCxid()).isEqualTo(window);
        assertThat(harness.write(session, window + 1, 1, set("/", "x", -1)).reply())
                .isInstanceOf(ServerReply.DataSet.class);
        assertThat(harness.table(StateTable.REPLIES)).hasSize(window);
    }

    @Test
    void windowIsAlsoLimitedByReplyBytes() {
        String longName = "/" + "n".repeat(1 << 20);
        for (int cxid = 1; cxid <= 4; cxid++) {
            harness.write(session, cxid, 0, create(longName + cxid));
        }

        assertThat(refused(harness.write(session, 5, 0, create("/a"))).code()).isEqualTo(ErrorCode.WINDOW_FULL);
        assertThat(harness.write(session, 5, 1, create("/a")).reply()).isInstanceOf(ServerReply.Created.class);
    }

    @Test
    void writeRejectedByTheTreeConsumesItsCxidAndIsRecorded() {
        Refused first = refused(harness.write(session, 1, 0, check("/", 9)));
        harness.write(session, 2, 0, set("/", "x", -1));

        assertThat(first.code()).isEqualTo(ErrorCode.BAD_VERSION);
        assertThat(lastCxid()).isEqualTo(2);
        assertThat(harness.write(session, 1, 0, check("/", 9)).reply()).isEqualTo(first);
    }

    @Test
    void writeRejectedBeforeLoggingConsumesItsCxidAndIsRecorded() {
        var body = new Transaction.RefusedWrite(
                new WriteStamp(session, 1, 0), session.value(), ErrorCode.TOO_LARGE, "/a", "too large");

        Refused refused = refused(harness.apply(body));

        assertThat(refused).isEqualTo(Refused.at(harness.zxid, ErrorCode.TOO_LARGE, "/a", "too large"));
        assertThat(refused(harness.apply(body))).isEqualTo(refused);
        assertThat(lastCxid()).isEqualTo(1);
    }

    @Test
    void writeRejectedBeforeLoggingIsStillCheckedForCxidOrder() {
        var body = new Transaction.RefusedWrite(
                new WriteStamp(session, 2, 0), session.value(), ErrorCode.TOO_LARGE, "", "too large");

        assertThat(refused(harness.apply(body)).code()).isEqualTo(ErrorCode.GAP);
    }

    @Test
    void aWriteOutsideAnySessionIsExecutedEachTime() {
        assertThat(harness.write(create("/a"))).isInstanceOf(ServerReply.Created.class);
        assertThat(((Refused) harness.write(create("/a"))).code()).isEqualTo(ErrorCode.NODE_EXISTS);
        assertThat(harness.table(StateTable.REPLIES)).isEmpty();
    }

    @Test
    void closeConsumesACxidAndRepliesOutliveTheSession() {
        ServerReply created = harness.write(session, 1, 0, create("/a")).reply();
        var close = new Transaction.CloseSession(new WriteStamp(session, 2, 0), session.value());
        Applied closed = harness.apply(close);

        assertThat(closed.reply()).isEqualTo(new ServerReply.SessionClosed(harness.zxid));
        assertThat(closed.ended()).isEqualTo(session);
        assertThat(harness.apply(close).reply()).isEqualTo(closed.reply());
        assertThat(harness.write(session, 1, 0, create("/a")).reply()).isEqualTo(created);
        assertThat(refused(harness.write(session, 3, 0, create("/b"))).code()).isEqualTo(ErrorCode.SESSION_EXPIRED);
        assertThat(harness.table(StateTable.REPLIES)).isEmpty();
        assertThat(harness.table(StateTable.SESSIONS)).isEmpty();
    }

    @Test
    void outOfOrderCloseFailsWithGap() {
        var close = new Transaction.CloseSession(new WriteStamp(session, 2, 0), session.value());

        assertThat(refused(harness.apply(close)).code()).isEqualTo(ErrorCode.GAP);
        assertThat(harness.state.session(session)).isNotNull();
    }

    @Test
    void repliesAreKeptOnlyForTheMostRecentlyEndedSessions() {
        harness.write(session, 1, 0, create("/a"));
        harness.apply(new Transaction.ExpireSession(session, session.value()));
        int kept = EnsembleSettings.DEFAULT.endedSessionsMax();
        for (int i = 1; i < kept; i++) {
            SessionId other = harness.open();
            harness.apply(new Transaction.ExpireSession(other, other.value()));
        }
        assertThat(harness.write(session, 1, 0, create("/a")).reply()).isInstanceOf(ServerReply.Created.class);

        SessionId oneMore = harness.open();
        harness.apply(new Transaction.ExpireSession(oneMore, oneMore.value()));

        assertThat(refused(harness.write(session, 1, 0, create("/a"))).code()).isEqualTo(ErrorCode.SESSION_EXPIRED);
        assertThat(harness.table(StateTable.ENDED)).hasSize(kept);
    }

    @Test
    void generationThenCxidChecksTakePrecedenceOverTreeErrors() {
        long generation = harness.attach(session);
        harness.apply(stamped(session, generation, 1, 0, create("/a", CreateMode.EPHEMERAL)));

        // Precedence: a wrong generation, then a used cxid, then errors from the tree.
        assertThat(refused(harness.write(session, 1, 0, create("/a"))).code()).isEqualTo(ErrorCode.SESSION_MOVED);
        assertThat(harness.apply(stamped(session, generation, 1, 0, check("/none", -1)))
                        .reply())
                .isInstanceOf(ServerReply.Created.class);
        // A cxid gap takes precedence over a full window.
        assertThat(refused(harness.apply(stamped(session, generation, 5_000, 0, create("/b"))))
                        .code())
                .isEqualTo(ErrorCode.GAP);
    }

    private long lastCxid() {
        return java.util.Objects.requireNonNull(harness.state.session(session)).lastCxid();
    }

    private static Refused refused(Applied applied) {
        return (Refused) applied.reply();
    }
}
