package io.fluxkeeper.core.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SealedTypes;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ReadOperation;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.replica.AccessRows.Row;
import io.fluxkeeper.core.replica.contract.FifoRequest;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateOption;
import io.fluxkeeper.core.znode.Identity;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests every request with every kind of identity, against ACLs on the znode and on its parent. */
class AccessMatrixTest {
    private static final String ROWS = "io.fluxkeeper.core.replica.AccessRows#all";
    private static final Identity ADDRESS = new Identity("ip", "10.1.2.3");
    private static final List<Acl> CLOSED = List.of(new Acl(0, Identity.ANYONE));

    /** A client's identity, and the ACL identity that matches it. */
    private record Asker(Identity proved, Identity named) {
        Asker(Identity both) {
            this(both, both);
        }
    }

    /** The same name in different schemes denotes different identities. */
    private static final List<Asker> ASKERS = List.of(
            new Asker(new Identity("ip", "10.2.0.1")),
            new Asker(ADDRESS, new Identity("ip", "10.1.0.0/16")),
            new Asker(new Identity("digest", "dora:hash")),
            new Asker(AccessFixture.USER),
            new Asker(new Identity("sasl", AccessFixture.USER.id())),
            new Asker(new Identity("x509", AccessFixture.USER.id())));

    /** The permission sets: none, all, each single permission, and all but each one. */
    private static final int[] GIVEN = IntStream.of(0, Acl.READ, Acl.WRITE, Acl.CREATE, Acl.DELETE, Acl.ADMIN)
            .flatMap(one -> IntStream.of(one, Acl.ALL - one))
            .toArray();

    /** Requests that no ACL governs: they name no znode, are for operators, or are served only while ACLs are not enforced. */
    private static final Set<Class<?>> WITHOUT_LISTS = Set.of(
            ClientRequest.CheckAcl.class, // any ancestor's ACL suffices; AclCommandsTest covers that
            ClientRequest.Heartbeat.class,
            ClientRequest.CloseSession.class,
            ClientRequest.Sync.class,
            ClientRequest.Unpin.class,
            ClientRequest.Authenticate.class,
            ClientRequest.WhoAmI.class,
            ClientRequest.EnsembleStatus.class,
            ClientRequest.ListMembers.class,
            ClientRequest.ListSettings.class,
            ClientRequest.ChangeSettings.class,
            RecipeOperation.Purge.class,
            ClientRequest.ListClients.class,
            ClientRequest.MeasurePeer.class,
            ClientRequest.MeasureLoad.class,
            ClientRequest.BeginReadOnly.class,
            ClientRequest.HandOver.class,
            ClientRequest.Relay.class,
            FifoRequest.Refuse.class,
            FifoRequest.Pass.class,
            FifoRequest.Heartbeat.class,
            FifoRequest.Status.class,
            FifoRequest.Close.class);

    @Test
    void matrixCoversEveryRequestAndOperationType() {
        AccessFixture scene = new AccessFixture(List.of(ADDRESS), true);
        AccessRows.all()
                .forEach(row -> assertThat(row.does().test(scene.with(null, null)))
                        .as("%s, open", row)
                        .isTrue());

        Set<Object> kinds = new HashSet<>(List.of(CreateOption.values()));
        Stream.of(ClientRequest.class, FifoRequest.class, Operation.class, Condition.class, ReadOperation.class)
                .flatMap(SealedTypes::kindsOf)
                .filter(kind -> !WITHOUT_LISTS.contains(kind))
                .forEach(kinds::add);
        assertThat(scene.kinds()).containsExactlyInAnyOrderElementsOf(kinds);
    }

    /** The other znode's ACL grants exactly what the row needs there. */
    @ParameterizedTest
    @MethodSource(ROWS)
    void eachRequestNeedsExactlyThePermissionsInTheMatrix(Row row) {
        List<String> wrong = new ArrayList<>();
        for (Asker asker : ASKERS) {
            AccessFixture scene = new AccessFixture(List.of(asker.proved), true);
            for (Acl line : linesFor(asker)) {
                int given = line.identity().equals(asker.named) ? line.permissions() : 0;
                if (!row.ofParent().isEmpty()
                        && row.does().test(scene.with(List.of(line), just(row.ofZnode())))
                                != suffice(given, row.ofParent())) {
                    wrong.add(asker.proved + ", the parent has " + line.text());
                }
                if (!row.ofZnode().isEmpty()
                        && row.does().test(scene.with(just(row.ofParent()), List.of(line)))
                                != suffice(given, row.ofZnode())) {
                    wrong.add(asker.proved + ", the znode has " + line.text());
                }
            }
            assertThat(row.does().test(scene.with(just(row.ofParent()), just(row.ofZnode()))))
                    .isTrue();
        }
        assertThat(wrong).isEmpty();
    }

    private static List<Acl> linesFor(Asker asker) {
        Stream<Acl> own = IntStream.of(GIVEN).mapToObj(given -> new Acl(given, asker.named));
        Stream<Acl> others =
                ASKERS.stream().filter(other -> !other.equals(asker)).map(other -> new Acl(Acl.ALL, other.named));
        return Stream.concat(own, others).toList();
    }

    private static List<Acl> just(List<Integer> needed) {
        return List.of(new Acl(needed.stream().reduce(0, (a, b) -> a | b), Identity.ANYONE));
    }

    private static boolean suffice(int given, List<Integer> needed) {
        return needed.stream().allMatch(anyOf -> (given & anyOf) != 0);
    }

    @ParameterizedTest
    @MethodSource(ROWS)
    void superUserNeedsNoPermissions(Row row) {
        assertThat(row.does().test(new AccessFixture(List.of(Identity.SUPER), true).with(CLOSED, CLOSED)))
                .isTrue();
    }

    @ParameterizedTest
    @MethodSource(ROWS)
    void aclDryRunDeniesNothingAndCountsWouldBeDenials(Row row) {
        AccessFixture scene = new AccessFixture(List.of(ADDRESS), false);

        assertThat(row.does().test(scene.with(null, null))).isTrue();
        assertThat(scene.wouldRefuse()).isFalse();
        if (!row.ofParent().isEmpty()) {
            assertThat(row.does().test(scene.with(CLOSED, null))).isTrue();
            assertThat(scene.wouldRefuse()).as("for the parent").isTrue();
        }
        if (!row.ofZnode().isEmpty()) {
            assertThat(row.does().test(scene.with(null, CLOSED))).isTrue();
            assertThat(scene.wouldRefuse()).as("for the znode").isTrue();
        }
    }
}
