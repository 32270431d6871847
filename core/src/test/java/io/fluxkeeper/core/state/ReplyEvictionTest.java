package io.fluxkeeper.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WriteReplyCodec;
import io.fluxkeeper.core.rules.Rule;
import io.fluxkeeper.core.session.RecordedReplies;
import io.fluxkeeper.core.session.SettingDefinition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ReplyEvictionTest {
    private static final long LIMIT = 1 << 20;

    /** The error reply to this operation takes 30,000 bytes. */
    private static final Operation ORPHAN = StateHarness.create("/" + "a".repeat(10_000) + "/orphan");

    private final StateHarness peer = new StateHarness();

    private static void raise(StateHarness peer) {
        peer.apply(new Transaction.ChangeSettings(new TreeMap<>(Map.of(
                SemanticsVersion.SETTING,
                (long) Rule.REPLY_EVICTION.since(),
                SettingDefinition.REPLY_BYTES_TOTAL_MAX,
                LIMIT))));
    }

    private SessionId sessionWithRefusals(int count) {
        SessionId session = peer.open();
        for (int cxid = 1; cxid <= count; cxid++) {
            peer.write(session, cxid, 0, ORPHAN);
        }
        return session;
    }

    private static ErrorCode codeOf(ServerReply reply) {
        return ((ServerReply.Refused) reply).code();
    }

    @Test
    void evictionTakesLeastRecentlyWritingSessionsAndSparesSmallTables() throws IOException {
        raise(peer);
        SessionId modest = peer.open();
        ServerReply created =
                peer.write(modest, 1, 0, StateHarness.create("/a")).reply();
        SessionId oldest = sessionWithRefusals(10);
        SessionId newest = oldest;
        for (int i = 0; i < 20; i++) {
            newest = sessionWithRefusals(10);
            assertThat(peer.state.replyBytes()).isLessThanOrEqualTo(LIMIT);
        }

        for (StateMachine state : List.of(peer.state, peer.reloaded())) {
            assertThat(state.recordedReply(modest, 1)).isEqualTo(created);
            assertThat(codeOf(state.recordedReply(oldest, 3))).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
            assertThat(codeOf(state.recordedReply(oldest, 10))).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
            assertThat(state.recordedReply(oldest, 11)).isNull();
            assertThat(codeOf(state.recordedReply(newest, 1))).isEqualTo(ErrorCode.NO_NODE);
            state.audit();
        }
    }

    @Test
    void aWriteWhoseReplyWasEvictedIsNotExecutedAgainAndItsSessionGoesOn() {
        raise(peer);
        SessionId session = sessionWithRefusals(2);
        Operation set = StateHarness.set("/", "once", -1);
        peer.write(session, 3, 0, set);
        sessionWithRefusals(40);

        assertThat(codeOf(peer.write(session, 3, 0, set).reply())).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
        assertThat(peer.stat("/").version()).isEqualTo(1);
        assertThat(peer.write(session, 4, 3, set).reply()).isInstanceOf(ServerReply.DataSet.class);
    }

    @Test
    void raisingTheVersionEvictsExcessRepliesOfLiveAndEndedSessions() throws IOException {
        SessionId ended = sessionWithRefusals(60);
        peer.apply(new Transaction.ExpireSession(ended, ended.value()));
        sessionWithRefusals(60);
        assertThat(peer.state.replyBytes()).isGreaterThan(3 * LIMIT);
        assertThat(codeOf(peer.reloaded().recordedReply(ended, 1))).isEqualTo(ErrorCode.NO_NODE);

        raise(peer);

        assertThat(peer.state.replyBytes()).isZero();
        assertThat(codeOf(peer.reloaded().recordedReply(ended, 1))).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
    }

    /** Replay one seed with {@code -Deviction.seed=N}. */
    @Test
    void aPeerThatRestartsAtAnyTimeEvictsTheSameReplies() throws IOException {
        Long only = Long.getLong("eviction.seed");
        for (long seed = only == null ? 0 : only; seed <= (only == null ? 9 : only); seed++) {
            Random random = new Random(seed);
            StateHarness running = new StateHarness();
            running.tellsEach = false;
            raise(running);
            StateMachine restarted = null;
            List<SessionId> sessions = new ArrayList<>();
            for (int step = 0; step < 400; step++) {
                if (random.nextInt(40) == 0) {
                    running.tellStore();
                    restarted = running.reloaded();
                }
                if (sessions.size() < 8) {
                    byte[] open = encoded(new Transaction.OpenSession(10_000, StateHarness.PASSWORD_HASH));
                    running.applyBytes(open);
                    sessions.add(new SessionId(running.zxid.value()));
                    assertSame(running, restarted, open, seed);
                }
                SessionId session = sessions.get(random.nextInt(sessions.size()));
                long last = running.state.session(session).lastCxid();
                Transaction.Body body = StateHarness.stamped(
                        session, session.value(), last + 1, random.nextInt(20) == 0 ? last : 0, ORPHAN);
                if (random.nextInt(25) == 0) {
                    sessions.remove(session);
                    body = new Transaction.ExpireSession(session, session.value());
                }
                running.applyBytes(encoded(body));
                assertSame(running, restarted, encoded(body), seed);
                assertThat(running.state.replyBytes()).isLessThanOrEqualTo(LIMIT);
            }
            running.state.audit();
        }
    }

    private static byte[] encoded(Transaction.Body body) {
        return TransactionCodec.encode(StateHarness.transaction(1_000, body));
    }

    private static void assertSame(StateHarness running, StateMachine restarted, byte[] entry, long seed) {
        if (restarted != null) {
            restarted.apply(running.zxid, entry);
            assertThat(restarted.digest()).as("-Deviction.seed=%d", seed).isEqualTo(running.state.digest());
        }
    }

    @Test
    void aRefusalOfAVeryLongPathIsCompressedInTheHeap() {
        String parent = "/"
                + new Random(1)
                        .ints(100_000, 'a', 'z')
                        .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append);
        String path = parent + "/child";
        byte[] reply = WriteReplyCodec.encode(
                ServerReply.Refused.at(Zxid.of(1, 1), ErrorCode.NO_NODE, path, path + " has no parent: " + parent),
                new BinaryWriter());

        byte[] packed = RecordedReplies.pack(reply);

        assertThat(packed.length).isLessThan(reply.length * 3 / 4);
        assertThat(RecordedReplies.length(packed)).isEqualTo(reply.length);
        assertThat(RecordedReplies.unpack(packed)).isEqualTo(reply);
    }
}
