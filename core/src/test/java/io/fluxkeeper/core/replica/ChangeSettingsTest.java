package io.fluxkeeper.core.replica;

import static io.fluxkeeper.core.replica.ReplicaHarness.LINK;
import static io.fluxkeeper.core.replica.ReplicaHarness.OTHER;
import static io.fluxkeeper.core.replica.ReplicaHarness.asks;
import static io.fluxkeeper.core.state.StateHarness.create;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.UnknownFormatException;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.state.StateHarness;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.state.TransactionCodec;
import io.fluxkeeper.core.znode.CreateMode;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Settings that change at run time, and the semantics version, which can only increase. */
class ChangeSettingsTest {
    private static final PeerId THIRD = new PeerId(3);
    private static final int NEWEST = SemanticsVersion.known();
    private static final int PREVIOUS = SemanticsVersion.OLDEST_SERVED;

    private final StateHarness state = new StateHarness();
    private final ReplicaHarness peer = new ReplicaHarness(
                    ReplicaHarness.at(PREVIOUS).with(new TreeMap<>(Map.of("enforceAcls", 1L))))
            .consensus(new Input.LinkUp(OTHER, LINK, PREVIOUS));

    @Test
    void settingChangeIsReplicatedAndAppliesFromTheNextTransaction() throws IOException {
        SessionId session = state.open();
        state.write(session, 1, 0, create("/a", CreateMode.EPHEMERAL));
        state.apply(change("semanticsVersion", NEWEST));

        assertThat(state.apply(change("ephemeralsMax", 1)).reply())
                .isEqualTo(new ServerReply.SettingsChanged(state.zxid));

        assertThat(state.write(session, 2, 1, create("/b", CreateMode.EPHEMERAL))
                        .reply())
                .isInstanceOfSatisfying(
                        ServerReply.Refused.class,
                        refused -> assertThat(refused.code()).isEqualTo(ErrorCode.TOO_MANY_EPHEMERALS));
        StateHarness reloaded = new StateHarness(state.reloaded());
        assertThat(reloaded.state.settings()).isEqualTo(state.state.settings());
        assertThat(reloaded.state.semanticsVersion()).isEqualTo(NEWEST);
        assertThat(reloaded.state.settings().ephemeralsMax()).isEqualTo(1);
    }

    @Test
    void timeoutChangeAffectsOnlyNewSessions() {
        SessionId before = state.open();
        state.apply(change("sessionTimeoutMillisMax", 5_000));
        SessionId after = state.open();

        assertThat(state.state.session(before).timeoutMillis()).isEqualTo(10_000);
        assertThat(state.state.session(after).timeoutMillis()).isEqualTo(5_000);
    }

    @Test
    void invalidSettingRejectsTheWholeChange() {
        EnsembleSettings before = state.state.settings();

        ServerReply reply = state.apply(
                        new Transaction.ChangeSettings(new TreeMap<>(Map.of("ephemeralsMax", 5L, "sessionsMax", 0L))))
                .reply();

        assertThat(reply)
                .isEqualTo(ServerReply.Refused.of(
                        state.zxid, ErrorCode.BAD_ARGUMENTS, "sessionsMax is 1 to 1000000, not 0"));
        assertThat(state.state.settings()).isEqualTo(before);
    }

    @Test
    void unknownSemanticsVersionStopsThePeer() {
        assertThatThrownBy(() -> state.apply(change("semanticsVersion", NEWEST + 1)))
                .isInstanceOf(UnknownFormatException.class)
                .hasMessage("The log entry at 1:1 has a format that this version cannot read (semantics version "
                        + (NEWEST + 1) + " is not supported): start a newer version.");
    }

    @Test
    void leaderRaisesTheVersionOnceEveryPeerSupportsIt() {
        peer.leads();
        assertRefused(
                "old",
                change("semanticsVersion", NEWEST),
                "peer 2 supports semantics versions up to " + PREVIOUS + ", not " + NEWEST + ": upgrade it first");

        peer.consensus(new Input.LinkDown(OTHER, LINK)).consensus(new Input.LinkUp(OTHER, LINK + 1, NEWEST));
        assertRefused(
                "missing",
                change("semanticsVersion", NEWEST),
                "peer 3 is not connected to the leader, peer 1. All peers must be connected to confirm that they support semantics"
                        + " version " + NEWEST);

        peer.consensus(new Input.LinkUp(THIRD, LINK + 2, NEWEST));
        peer.drain(asks(1, "raise", request(change("semanticsVersion", NEWEST))))
                .deliverAll();
        assertThat(peer.reply("raise")).isInstanceOf(ServerReply.SettingsChanged.class);
        assertThat(peer.state().semanticsVersion()).isEqualTo(NEWEST);
    }

    @Test
    void aVersionThatTheLeaderDoesNotKnowIsRefused() {
        peer.leads();
        assertRefused(
                "unknown",
                change("semanticsVersion", Long.MAX_VALUE),
                "peer 1 supports semantics versions up to " + NEWEST + ", not " + Integer.MAX_VALUE
                        + ": upgrade it first");
    }

    @Test
    void peerWithTheNewVersionInItsLogDisconnectsOlderPeers() {
        peer.consensus(new Input.LinkUp(THIRD, 8, NEWEST));
        byte[] raise = TransactionCodec.encode(StateHarness.transaction(0, change("semanticsVersion", NEWEST)));
        peer.broadcastEmits(
                peer.send(),
                new Effect.Persist(
                        new DurableRecord.Append(ReplicatedEntry.after(Zxid.ZERO, 0, Zxid.of(1, 1), raise))));

        peer.consensus(new Input.Tick());

        assertThat(peer.asked(ReplicaEffect.Disconnect.class))
                .extracting(ReplicaEffect.Disconnect::peer)
                .containsExactly(OTHER);
        assertThat(peer.asked(ReplicaEffect.SendFrame.class)).isEmpty(); // including earlier frames of this batch
        assertThat(peer.asked(ReplicaEffect.VersionNeeded.class)).endsWith(new ReplicaEffect.VersionNeeded(NEWEST));
        assertThat(peer.asked(ReplicaEffect.Persist.class))
                .extracting(persist -> persist.batch().format())
                .containsExactly(NEWEST);

        peer.consensus(new Input.LinkUp(OTHER, 9, PREVIOUS));

        assertThat(peer.asked(ReplicaEffect.Disconnect.class))
                .last()
                .isEqualTo(new ReplicaEffect.Disconnect(
                        OTHER,
                        9,
                        "peer 2 supports only semantics version " + PREVIOUS + ", but this ensemble needs " + NEWEST
                                + ": upgrade that peer"));
    }

    @Test
    void listSettingsShowsCurrentValuesAndEachPeersSupportedVersion() {
        peer.consensus(new Input.LinkUp(THIRD, 8, NEWEST)).drain(asks(1, "list", new ClientRequest.ListSettings()));

        ServerReply.Settings listed = (ServerReply.Settings) peer.reply("list");

        assertThat(listed.peers())
                .containsExactly(
                        new ServerReply.PeerVersion(new PeerId(1), NEWEST),
                        new ServerReply.PeerVersion(OTHER, PREVIOUS),
                        new ServerReply.PeerVersion(THIRD, NEWEST));
        assertThat(listed.settings())
                .contains(
                        new ServerReply.SettingValue("ephemeralsMax", 10_000, 0L, 100_000L),
                        new ServerReply.SettingValue("semanticsVersion", PREVIOUS, null, null));

        peer.consensus(new Input.LinkUp(OTHER, 9, NEWEST)).drain(asks(1, "again", new ClientRequest.ListSettings()));
        assertThat(((ServerReply.Settings) peer.reply("again")).settings())
                .contains(new ServerReply.SettingValue("semanticsVersion", PREVIOUS, (long) PREVIOUS, (long) NEWEST));
    }

    private void assertRefused(String name, Transaction.ChangeSettings change, String message) {
        peer.drain(asks(1, name, request(change)));
        assertThat(peer.proposed()).isZero();
        assertThat(peer.reply(name)).isEqualTo(ServerReply.Refused.of(Zxid.ZERO, ErrorCode.UNIMPLEMENTED, message));
    }

    private static ClientRequest request(Transaction.ChangeSettings change) {
        return new ClientRequest.ChangeSettings(change.changes());
    }

    private static Transaction.ChangeSettings change(String name, long value) {
        return new Transaction.ChangeSettings(new TreeMap<>(Map.of(name, value)));
    }
}
