package io.fluxkeeper.testing.simulated;

import static io.fluxkeeper.testing.simulated.Jobs.logOf;
import static io.fluxkeeper.testing.simulated.Jobs.simulate;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.ClientClosedException;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.SessionEvent;
import io.fluxkeeper.client.recipe.member.Group;
import io.fluxkeeper.client.recipe.member.Member;
import io.fluxkeeper.client.recipe.member.Membership;
import io.fluxkeeper.client.recipe.member.ServiceDirectory;
import io.fluxkeeper.client.recipe.member.ServiceInstance;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.QuotaLimits;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A member stays registered with the data that the service accepted, and touches no other member's znode. */
class GroupMembershipTest {
    private static final Group GROUP = Group.of("/g");

    private static List<String> settledData(SimulatedEnsemble ensemble, FluxkeeperClient client) {
        ensemble.runFor(ofSeconds(5));
        return ensemble.await(GROUP.members(client).next()).stream()
                .map(Member::text)
                .toList();
    }

    @Test
    void aRepeatedJoinSharesTheZnode() {
        simulate((ensemble, client) -> {
            Membership first = ensemble.await(GROUP.join(client, "a", "first"));
            Membership second = ensemble.await(GROUP.join(client, "a", "second"));

            List<String> data = settledData(ensemble, client);
            assertThat(ensemble.await(client.at("/g").stat()).cversion()).isOne();
            assertThat(data).containsExactly("second");
            ensemble.await(second.leave());
            assertThat(settledData(ensemble, client)).containsExactly("first");
            ensemble.await(first.leave());
            assertThat(settledData(ensemble, client)).isEmpty();
        });
    }

    @Test
    void aRepeatedJoinFailsIfItsDataIsRejected() {
        simulate((ensemble, client) -> {
            ensemble.await(GROUP.join(client, "a", "first"));
            ensemble.await(client.at("/g/a").setAcl(List.of(new Acl(Acl.READ, Identity.ANYONE))));

            assertThatThrownBy(() -> ensemble.await(GROUP.join(client, "a", "second")))
                    .hasMessageContaining("NO_AUTH");
            assertThat(settledData(ensemble, client)).containsExactly("first");
        });
    }

    @Test
    void aMemberMayJoinAgainWhileItLeaves() {
        simulate((ensemble, client) -> {
            Membership first = ensemble.await(GROUP.join(client, "a", "first"));
            ensemble.await(first.leave().and(GROUP.join(client, "a", "second")));

            assertThat(settledData(ensemble, client)).containsExactly("second");
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFormerMemberDoesNotOverwriteItsSuccessor(boolean leaves) {
        simulate((ensemble, client) -> {
            Membership former = ensemble.await(GROUP.join(client, "a", "former"));
            FluxkeeperClient successor = ensemble.client();
            ensemble.await(
                    leaves
                            ? former.leave()
                                    .then(GROUP.join(successor, "a", "successor"))
                                    .then()
                            : successor
                                    .multi()
                                    .delete("/g/a", -1)
                                    .create("/g/a", "successor", CreateMode.EPHEMERAL)
                                    .run()
                                    .then());
            ensemble.runFor(ofSeconds(1));

            ensemble.await(former.update("late"));

            assertThat(settledData(ensemble, client)).containsExactly("successor");
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anUpdateOverAQuotaDoesNotKeepTheMemberFromReturning(boolean registered) {
        simulate((ensemble, client) -> {
            SimulatedProcess process = ensemble.start("a", connected -> Mono.never());
            Membership member = ensemble.await(GROUP.join(process.client(), "a", "small"));
            ensemble.await(client.admin().setQuota("/g", new QuotaLimits(null, null, null, 1_000L)));
            Mono<Void> update = member.update(new byte[2_000]);
            if (registered) {
                assertThatThrownBy(() -> ensemble.await(update)).hasMessageContaining("QUOTA_EXCEEDED");
            } else {
                process.client()
                        .sessionEvents()
                        .ofType(SessionEvent.Lost.class)
                        .next()
                        .then(update)
                        .subscribe();
            }

            process.expireSession();

            assertThat(settledData(ensemble, client)).containsExactly("small");
        });
    }

    @Test
    void aJoinFailsAsClosedIfItsClientIsClosedBetweenTwoSessions() {
        simulate((ensemble, _) -> {
            SimulatedProcess process = ensemble.start("a", _ -> Mono.never());
            FluxkeeperClient client = process.client();
            process.cutOff();
            ensemble.runFor(client.sessionTimeout().multipliedBy(2));
            process.reconnect();

            assertThatThrownBy(() -> ensemble.await(client.sessionEvents()
                            .ofType(SessionEvent.Lost.class)
                            .next()
                            .flatMap(_ -> Mono.when(GROUP.join(client, "a", null), client.close()))))
                    .isInstanceOf(ClientClosedException.class);
        });
    }

    @Test
    void anUpdateSurvivesAWaitForRoom() {
        simulate((ensemble, client) -> {
            Membership member = ensemble.await(GROUP.join(client, "a", "old"));
            ensemble.await(Jobs.limit(client, "/g", 1).then(client.at("/g/a").delete()));
            ensemble.runFor(ofSeconds(1));
            ensemble.await(member.update("newer"));
            assertThat(settledData(ensemble, client)).isEmpty();

            ensemble.await(Jobs.limit(client, "/g", 9));

            assertThat(settledData(ensemble, client)).containsExactly("newer");
        });
    }

    @Test
    void anOperatorThatTakesTheMembershipDoesNotEndIt() {
        simulate((ensemble, client) -> {
            ensemble.await(Flux.just("a", "b")
                    .concatMap(name -> GROUP.join(client, name, name))
                    .next());

            assertThat(settledData(ensemble, client)).containsExactly("a");
        });
    }

    @Test
    void cancellingTheWorkOfAMemberRemovesIt() {
        simulate((ensemble, client) -> {
            ensemble.await(GROUP.join(client, "a", "a")
                    .flatMapMany(member -> Flux.never())
                    .take(ofSeconds(1))
                    .then());

            assertThat(settledData(ensemble, client)).isEmpty();
        });
    }

    @Test
    void aWaitForATakenNameIsLogged() {
        simulate((ensemble, client) -> {
            ensemble.await(GROUP.join(ensemble.client(), "a", "first"));

            assertThat(logOf(
                            Membership.class,
                            () -> ensemble.await(GROUP.join(client, "a", null).take(ofSeconds(60)))))
                    .singleElement()
                    .asString()
                    .contains("/g/a", "waiting");
        });
    }

    @Test
    void aChangeParsesOnlyTheChangedInstance() {
        simulate((ensemble, client) -> {
            ServiceDirectory services = ServiceDirectory.of("/");
            ensemble.await(services.register(client, ServiceInstance.of("g", "a", "127.0.0.1", 1)));
            Membership changing =
                    ensemble.await(services.register(client, ServiceInstance.of("g", "b", "127.0.0.1", 2)));
            List<List<ServiceInstance>> lists = new ArrayList<>();
            services.instances(client, "g").take(2).subscribe(lists::add);
            ensemble.runUntil(() -> lists.size() == 1);

            ensemble.await(changing.update(ServiceInstance.of("g", "b", "127.0.0.1", 3)));
            ensemble.runUntil(() -> lists.size() == 2);

            assertThat(lists.get(1)).extracting(ServiceInstance::port).containsExactly(1, 3);
            assertThat(lists.get(1).get(0)).isSameAs(lists.get(0).get(0));
        });
    }
}
