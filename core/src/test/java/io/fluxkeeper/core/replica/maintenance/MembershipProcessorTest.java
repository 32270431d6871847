package io.fluxkeeper.core.replica.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.Role;
import io.fluxkeeper.core.consensus.membership.Ensemble;
import io.fluxkeeper.core.consensus.membership.VoterSet;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.Referral;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.replica.FakeBroadcast;
import io.fluxkeeper.core.replica.Replica;
import io.fluxkeeper.core.replica.ReplicaHarness;
import io.fluxkeeper.core.replica.contract.ReplicaConfig;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.contract.ReplicaEffect.PeersWanted;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.MemberList;
import io.fluxkeeper.core.znode.Users;
import io.fluxkeeper.core.znode.ZnodePath;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The member list is validated, stored in the tree, and determines the links between peers. */
class MembershipProcessorTest {
    private static final List<Identity> ANYBODY = List.of(Identity.ANYONE);
    private static final String LIST = "1=a:1:2\n2=b:1:2\n4=d:1:2:observer\n";

    private final ReplicaHarness peer = new ReplicaHarness();
    private int asked;

    private ServerReply ask(List<Identity> who, ClientRequest request) {
        String name = "ask " + ++asked;
        peer.drain(new ReplicaInput.Requested(1, new ReplicaHarness.Call(name), request, new byte[16], who));
        peer.deliverAll();
        return peer.reply(name);
    }

    private static ClientRequest write(String list) {
        return new ClientRequest.Create(
                MemberList.PATH, list.getBytes(StandardCharsets.UTF_8), CreateMode.PERSISTENT, null, null);
    }

    private static ClientRequest change(String list) {
        return new ClientRequest.SetData(
                ZnodePath.of(MemberList.PATH), list.getBytes(StandardCharsets.UTF_8), -1, null);
    }

    @Test
    void peerConnectionsFollowTheMemberList() {
        peer.leads();
        assertThat(peer.asked(PeersWanted.class)).isEmpty();
        assertThat(ask(ANYBODY, write(LIST))).isInstanceOf(ServerReply.Created.class);
        assertThat(peer.asked(PeersWanted.class))
                .containsExactly(new PeersWanted(
                        new TreeMap<>(Map.of(new PeerId(1), "a:1", new PeerId(2), "b:1", new PeerId(4), "d:1"))));
        assertThat(ask(ANYBODY, change("1=a:1:2\n2=c:9:2\n"))).isInstanceOf(ServerReply.DataSet.class);
        assertThat(peer.asked(PeersWanted.class))
                .last()
                .isEqualTo(new PeersWanted(new TreeMap<>(Map.of(new PeerId(1), "a:1", new PeerId(2), "c:9"))));
    }

    @Test
    void nonServingPeerAlsoConnectsToItsConfiguredPeers() {
        peer.leads();
        ask(ANYBODY, write(LIST));
        peer.forgetEffects();
        peer.looks();
        assertThat(peer.asked(PeersWanted.class))
                .containsExactly(new PeersWanted(new TreeMap<>(
                        Map.of(new PeerId(1), "a:1", new PeerId(2), "b:1", new PeerId(3), "", new PeerId(4), "d:1"))));
    }

    @Test
    void removedLeaderStaysConnectedUntilLeadershipIsTransferred() {
        peer.leads();
        ask(ANYBODY, write("1=a:1:2\n3=c:1:2\n"));
        Map<PeerId, String> listed = Map.of(new PeerId(1), "a:1", new PeerId(3), "c:1");

        peer.follows();
        assertThat(peer.asked(PeersWanted.class))
                .last()
                .isEqualTo(new PeersWanted(
                        new TreeMap<>(Map.of(new PeerId(1), "a:1", ReplicaHarness.OTHER, "", new PeerId(3), "c:1"))));

        peer.leads();
        assertThat(peer.asked(PeersWanted.class)).last().isEqualTo(new PeersWanted(new TreeMap<>(listed)));
    }

    @Test
    void memberListInALoadedStateTakesEffect() {
        peer.leads();
        ask(ANYBODY, write(LIST));
        ReplicaConfig config = new ReplicaConfig(
                new Ensemble(ReplicaHarness.SELF, List.of(ReplicaHarness.SELF, ReplicaHarness.OTHER)),
                2,
                ReplicaHarness.TICK_MILLIS,
                ReplicaConfig.Bounds.DEFAULT,
                "test");
        List<ReplicaEffect> effects = new ArrayList<>();
        new Replica(config, new FakeBroadcast(), peer.state(), 0).endOfBatch(effects);
        assertThat(effects)
                .contains(new PeersWanted(
                        new TreeMap<>(Map.of(new PeerId(1), "a:1", new PeerId(2), "b:1", new PeerId(4), "d:1"))));
    }

    @Test
    void invalidMemberListWriteIsRejected() {
        peer.leads();
        assertThat(ask(ANYBODY, write("1=a:1")))
                .isInstanceOfSatisfying(
                        Refused.class, refused -> assertThat(refused.code()).isEqualTo(ErrorCode.BAD_ARGUMENTS));
        ask(ANYBODY, write(LIST));
        assertThat(ask(ANYBODY, new ClientRequest.Delete(ZnodePath.of(MemberList.PATH), -1, null)))
                .isInstanceOfSatisfying(
                        Refused.class,
                        refused -> assertThat(refused.message())
                                .isEqualTo(
                                        "the member list cannot be deleted, because peers would revert to their startup configuration"));
        assertThat(ask(ANYBODY, change("1=a:1:2:observer")))
                .isInstanceOfSatisfying(
                        Refused.class,
                        refused -> assertThat(refused.message())
                                .isEqualTo("the ensemble must keep at least one voting member"));
    }

    @Test
    void onlyOperatorsChangeTheMemberListOnceUsersExist() {
        peer.leads();
        List<Identity> operator = List.of(Identity.SUPER);
        ask(operator, new ClientRequest.Create(Users.PATH, null, CreateMode.PERSISTENT, null, null));
        ask(operator, new ClientRequest.Create(Users.pathOf("ada"), null, CreateMode.PERSISTENT, null, null));
        assertThat(ask(ANYBODY, write(LIST)))
                .isInstanceOfSatisfying(
                        Refused.class, refused -> assertThat(refused.code()).isEqualTo(ErrorCode.NO_AUTH));
        assertThat(ask(operator, write(LIST))).isInstanceOf(ServerReply.Created.class);
    }

    @Test
    void anyClientCanListMembers() {
        peer.leads();
        ask(ANYBODY, write(LIST));
        assertThat(ask(ANYBODY, new ClientRequest.ListMembers()))
                .isInstanceOfSatisfying(ServerReply.Members.class, members -> {
                    assertThat(members.version()).isZero();
                    assertThat(members.members()).isNotEmpty();
                });
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        // committed, proposed and wanted voters, and the peers that are reported to vote
        "growing,             1,    123,  123,  1",
        "grown,               123,  '',   123,  123",
        "shrinking,           123,  12,   12,   123",
        "shrunk,              12,   '',   12,   12",
        "replacing,           123,  124,  124,  123",
        "addition cancelled,  123,  1234, 123,  1234",
        "removal cancelled,   123,  12,   123,  12"
    })
    void votesMatchTheWantedRolesOnlyOnceTheChangeIsCommitted(
            String situation, String committed, String proposed, String wanted, String voting) {
        peer.leads();
        peer.hasVoters(
                Stream.of(committed, proposed)
                        .filter(set -> !set.isEmpty())
                        .map(set -> VoterSet.initial(ids(set)))
                        .toList(),
                ids(wanted));

        ServerReply.Members members = (ServerReply.Members) ask(ANYBODY, new ClientRequest.ListMembers());

        assertThat(members.members())
                .as(situation)
                .filteredOn(ServerReply.Member::votes)
                .extracting(ServerReply.Member::peer)
                .containsExactlyElementsOf(ids(voting));
    }

    @Test
    void aReplyRightAfterAChangeOfLeaderShowsTheListOfItsVersion() {
        ReplicaHarness listed = ReplicaHarness.leadingAt("a:1:2");
        listed.drain(ReplicaHarness.asks(1, "first", write(LIST))).deliverAll();
        listed.drain(ReplicaHarness.asks(1, "second", change("1=a:1:2\n2=c:9:2\n")));
        listed.broadcastEmits(
                listed.deliverOldest(),
                new Effect.StatusChanged(
                        new Effect.Status(Role.FOLLOWING, Membership.FOUNDED, 2, ReplicaHarness.OTHER, 1, true, null)));

        listed.drain(
                new ReplicaInput.Consensus(new Input.Tick()),
                ReplicaHarness.asks(2, "members", new ClientRequest.ListMembers()));

        ServerReply.Members members = (ServerReply.Members) listed.reply("members");
        assertThat(members.version()).isOne();
        assertThat(members.members()).extracting(ServerReply.Member::address).contains("c:9:2");
    }

    private static SortedSet<PeerId> ids(String digits) {
        return new TreeSet<>(
                digits.chars().mapToObj(digit -> new PeerId(digit - '0')).toList());
    }

    @Test
    void aRemovedPeerNamesTheMembersWhenItRejectsALoginAndWhenItStops() {
        peer.leads();
        ask(ANYBODY, write("4=d:1:2\n5=[::1]:3:4\n"));
        peer.ticks(1);
        assertThat(peer.asked(ReplicaEffect.CloseAllConnections.class)).isEmpty();

        // A login is a linearizable read.
        peer.looks()
                .drain(ReplicaHarness.asks(1, "login", new ClientRequest.Sync(ReadStamp.NONE)))
                .ticks(ReplicaConfig.Bounds.DEFAULT.readWaitTicks());
        peer.broadcastEmits(new Effect.LeaderTransferDone());
        peer.drain(new ReplicaInput.ShutDown());

        assertThat(Referral.addressesIn(((Refused) peer.reply("login")).message()))
                .containsExactly("d:2", "[::1]:4");
        assertThat(peer.asked(ReplicaEffect.CloseAllConnections.class))
                .extracting(ReplicaEffect.CloseAllConnections::reason)
                .containsExactly("this peer is no longer a member of the ensemble; the members are at d:2,[::1]:4");
    }

    @Test
    void aCopiedDirectoryDoesNotSendClientsToTheOriginalEnsemble() {
        peer.leads();
        ask(ANYBODY, write("4=d:1:2\n"));
        Ensemble elsewhere = new Ensemble(
                ReplicaHarness.SELF,
                List.of(ReplicaHarness.SELF),
                new TreeMap<>(Map.of(ReplicaHarness.SELF, "copy:1:2")));
        Replica copy = new Replica(
                new ReplicaConfig(elsewhere, 2, ReplicaHarness.TICK_MILLIS, ReplicaConfig.Bounds.DEFAULT, "test"),
                new FakeBroadcast(),
                peer.state(),
                0);
        List<ReplicaEffect> effects = new ArrayList<>();

        copy.endOfBatch(effects);
        copy.handle(ReplicaHarness.asks(1, "members", new ClientRequest.ListMembers()), 0, effects);

        assertThat(effects).last().asString().contains("NOT_SERVING").doesNotContain("d:2");
    }
}
