package io.fluxkeeper.core.replica;

import static io.fluxkeeper.core.replica.ReplicaHarness.EPOCH;
import static io.fluxkeeper.core.replica.ReplicaHarness.LINK;
import static io.fluxkeeper.core.replica.ReplicaHarness.OTHER;
import static io.fluxkeeper.core.replica.ReplicaHarness.asks;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.contract.ReplicaMessage;
import io.fluxkeeper.core.state.StateHarness;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.state.TransactionCodec;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader raises an old state before anybody serves it. The third peer is absent throughout. */
class VersionRaiserTest {
    private static final long SERVED = SemanticsVersion.OLDEST_SERVED;
    private static final List<Acl> READ_ONLY = List.of(new Acl(Acl.READ, Identity.ANYONE));

    private ReplicaHarness peer = ReplicaHarness.withReadOnlyMode(ReplicaHarness.at(1));

    private void logged(Operation... operations) {
        peer.deliver(StateHarness.transaction(1, new Transaction.Write(null, 0, true, List.of(operations), List.of())));
    }

    private static Operation create(String path, String data) {
        return new Operation.Create(path, StateHarness.bytes(data), CreateMode.PERSISTENT, null);
    }

    private static Transaction.Body change(Map<String, Long> changes) {
        return new Transaction.ChangeSettings(new TreeMap<>(changes));
    }

    private boolean serves() {
        return peer.replica.view().status().serving();
    }

    private List<String> warnings() {
        return peer.asked(ReplicaEffect.Warning.class).stream()
                .map(ReplicaEffect.Warning::message)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
    void oldDataIsRaisedOnlyAsFarAsNeededAndIgnoredAclsAreEnforced(int version) {
        peer = new ReplicaHarness(ReplicaHarness.at(version));
        logged(create("/old", ""));

        peer.leads().ticks(3);

        assertThat(serves()).isFalse();
        assertThat(peer.proposals())
                .extracting(Transaction::body)
                .containsExactly(change(
                        version < 4
                                ? Map.of("semanticsVersion", SERVED, "enforceAcls", 1L)
                                : Map.of("semanticsVersion", SERVED)));
        peer.deliverAll();
        assertThat(serves()).isTrue();
        assertThat(peer.ticks(3).proposed()).isZero();
    }

    @Test
    void theStepToTheNewestVersionIsTheOperators() {
        peer = new ReplicaHarness(ReplicaHarness.at(SERVED)).leads().ticks(3);

        assertThat(serves()).isTrue();
        assertThat(peer.proposed()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNewEnsembleGetsWhatItsConnectedPeersSupport(boolean sameRelease) {
        int supported = sameRelease ? SemanticsVersion.known() : SemanticsVersion.OLDEST_SERVED;
        peer.consensus(new Input.LinkUp(OTHER, LINK, supported));

        peer.leads().deliverAll();

        assertThat(peer.state().semanticsVersion()).isEqualTo(supported);
        assertThat(peer.state().enforcesAcls()).isTrue();
        assertThat(warnings()).isEmpty();
    }

    @Test
    void aPeerOfAReleaseThatCannotServeGetsNoLink() {
        peer.consensus(new Input.LinkUp(OTHER, LINK + 1, 8));

        assertThat(peer.asked(ReplicaEffect.Disconnect.class))
                .containsExactly(new ReplicaEffect.Disconnect(
                        OTHER,
                        LINK + 1,
                        "peer 2 supports only semantics version 8, but this ensemble needs 9: upgrade that peer"));
    }

    @Test
    void aFollowerServesNothingUntilItHasAppliedTheRaise() {
        logged(create("/old", ""));
        peer.consensus(new Input.LinkUp(OTHER, LINK, SemanticsVersion.OLDEST_SERVED));
        peer.follows().ticks(200);

        Map<String, ClientRequest> requests = Map.of(
                "read",
                SinglePeerOnDisk.getData("/old"),
                "write",
                new ClientRequest.Create("/new", null, CreateMode.PERSISTENT, null, null),
                "session",
                ReplicaHarness.open(),
                "stale reads",
                new ClientRequest.BeginReadOnly());
        requests.forEach((name, request) -> peer.drain(asks(1, name, request)));
        peer.ticks(200);

        assertThat(requests.keySet())
                .allSatisfy(name -> assertThat(peer.reply(name))
                        .isInstanceOfSatisfying(
                                ServerReply.Refused.class,
                                refused -> assertThat(refused.code()).isEqualTo(ErrorCode.NOT_SERVING)));
        assertThat(peer.told(ReplicaMessage.ForwardedRequest.class)).isEmpty();
        assertThat(peer.asked(ReplicaEffect.StatusChanged.class))
                .noneMatch(changed -> changed.status().serving());
        assertThat(peer.replica.view().status().note()).contains("upgrade the leader, peer 2");

        peer.drain(asks(1, "waiting", ReplicaHarness.open()));
        peer.deliver(StateHarness.transaction(2, change(Map.of("semanticsVersion", SERVED))));

        assertThat(serves()).isTrue();
        assertThat(peer.replica.view().status().note()).isNull();
        assertThat(peer.told(ReplicaMessage.ForwardedRequest.class)).hasSize(1);
    }

    /** A follower of the last release serves at any version, and any follower can commit the raise before the leader. */
    @Test
    void requestsOfAFollowerThatAlreadyServesAreNotLost() {
        byte[] write = TransactionCodec.encode(StateHarness.transaction(
                0, new Transaction.Write(null, 0, false, List.of(create("/early", "")), List.of())));
        peer.leads();

        peer.drain(
                peer.from(new ReplicaMessage.ForwardedRequest(EPOCH, 1, SessionId.NONE, 0, 0, write)),
                peer.from(new ReplicaMessage.ReadIndexRequest(EPOCH, 5)));

        assertThat(peer.proposed()).as("only the raise").isOne();
        assertThat(peer.deliverAll().state().tree().get("/early")).isNotNull();
        assertThat(peer.proven().told(ReplicaMessage.ReadIndexResponse.class)).hasSize(1);
    }

    @Test
    void theLogNamesWhatTheRaiseBeginsToEnforce() {
        logged(
                new Operation.Create("/guarded", null, CreateMode.PERSISTENT, READ_ONLY),
                create("/zookeeper/quota/a", ""),
                create("/zookeeper/quota/a/zookeeper_limits", "count=-1,bytes=-1=;countHardLimit=1"));

        peer.leads().deliverAll();

        assertThat(warnings())
                .anyMatch(warning -> warning.contains("from 1 to 9"))
                .anyMatch(warning -> warning.contains("enforceAcls=0"))
                .anyMatch(warning -> warning.startsWith("The quota of /a "));
    }

    @Test
    void znodesAtReservedPathsAreMovedAsideWholeWhileLeadersChange() {
        List<Operation> users = new ArrayList<>(List.of(
                create("/zookeeper/users", "top"),
                new Operation.Create("/zookeeper/users/anna", null, CreateMode.PERSISTENT, READ_ONLY),
                create("/zookeeper/users/anna/deep", "x".repeat(300_000)),
                create("/zookeeper/users/anna/deep/leaf", "y".repeat(300_000)),
                create("/zookeeper/users/anna-2", "")));
        IntStream.range(0, 250).forEach(i -> users.add(create("/zookeeper/users/u" + i, "user " + i)));
        logged(users.toArray(Operation[]::new));
        logged(create("/zookeeper/members", "not a member list"));
        Map<String, String> before = subtree("/zookeeper/users");

        for (int step = 0; step < 100 && !peer.state().isServable(); step++) {
            peer.looks().leads();
            peer.emitted(peer.deliverOldest());
            if (peer.proposed() > 0) {
                peer.looks().emitted(peer.deliverOldest()); // the next leader finds this step in its log
            }
        }
        peer.leads().deliverAll();

        assertThat(serves()).isTrue();
        assertThat(peer.state().tree().children("/zookeeper", null, 10, 1_000).names())
                .containsExactly("config", "members-moved-10000000002", "quota", "users-moved-10000000001");
        assertThat(subtree("/zookeeper/users-moved-10000000001")).hasSize(255).isEqualTo(before);
        assertThat(peer.state()
                        .tree()
                        .get("/zookeeper/members-moved-10000000002")
                        .data())
                .isEqualTo(StateHarness.bytes("not a member list"));
        assertThat(warnings()).anyMatch(warning -> warning.startsWith("Moving /zookeeper/users to"));
    }

    /** The data and ACL of each znode, by its path below the top. */
    private Map<String, String> subtree(String top) {
        Znode znode = peer.state().tree().get(top);
        Map<String, String> found = new TreeMap<>(Map.of("", Arrays.hashCode(znode.data()) + " " + znode.acl()));
        for (String name :
                peer.state().tree().children(top, null, 1_000, 1 << 20).names()) {
            subtree(top + "/" + name).forEach((path, text) -> found.put("/" + name + path, text));
        }
        return found;
    }
}
