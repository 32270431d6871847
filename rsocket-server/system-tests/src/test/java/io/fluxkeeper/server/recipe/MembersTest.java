package io.fluxkeeper.server.recipe;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fluxkeeper.client.BadRequestException;
import io.fluxkeeper.client.ClientClosedException;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.member.Choice;
import io.fluxkeeper.client.recipe.member.Group;
import io.fluxkeeper.client.recipe.member.Member;
import io.fluxkeeper.client.recipe.member.Membership;
import io.fluxkeeper.client.recipe.member.ServiceDirectory;
import io.fluxkeeper.client.recipe.member.ServiceInstance;
import io.fluxkeeper.client.recipe.member.ServicePicker;
import io.fluxkeeper.server.SinglePeerEnsemble;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.curator.x.discovery.details.JsonInstanceSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

class MembersTest {
    private static SinglePeerEnsemble scene;
    private static FluxkeeperClient client;

    @BeforeAll
    static void start() {
        scene = new SinglePeerEnsemble();
        client = scene.lastingClient();
    }

    @AfterAll
    static void stop() {
        scene.close();
    }

    @Test
    void membersJoinAndLeave() {
        List<List<String>> seen = new CopyOnWriteArrayList<>();
        Disposable watching = Group.of("/workers")
                .members(client)
                .map(members -> members.stream().map(MembersTest::text).toList())
                .subscribe(seen::add);
        await().until(() -> seen.size() == 1);
        Membership a =
                Group.of("/workers").join(client, "a", "1".getBytes(UTF_8)).block(SOON);
        FluxkeeperClient other = scene.lastingClient();
        Group.of("/workers").join(other, "b", null).block(SOON);
        a.update("2".getBytes(UTF_8)).block(SOON);
        client.raw().delete("/workers/a").block(SOON); // the member recreates its znode after this deletion
        await().until(() -> seen.size() == 6);
        other.close().block(SOON);
        a.leave().block(SOON);
        await().until(() -> seen.size() == 8);
        watching.dispose();

        assertThat(seen)
                .containsExactly(
                        List.of(),
                        List.of("a=1"),
                        List.of("a=1", "b=null"),
                        List.of("a=2", "b=null"),
                        List.of("b=null"),
                        List.of("a=2", "b=null"),
                        List.of("a=2"),
                        List.of());
    }

    private static String text(Member member) {
        return member.name() + "=" + (member.data() == null ? null : new String(member.data(), UTF_8));
    }

    @Test
    void joinWaitsWhileAnotherMemberHoldsTheName() {
        FluxkeeperClient earlier = scene.lastingClient();
        Group.of("/names").join(earlier, "a", "earlier".getBytes(UTF_8)).block(SOON);
        Mono<Membership> later =
                Group.of("/names").join(client, "a", "later".getBytes(UTF_8)).cache();
        Disposable waiting = later.subscribe();
        Mono<Membership> givenUp = Group.of("/names").join(client, "a", null);
        givenUp.subscribe().dispose();
        assertThat(client.raw().get("/names/a").block(SOON).data()).asString().isEqualTo("earlier");
        assertThat(waiting.isDisposed()).isFalse();
        earlier.close().block(SOON);
        Membership membership = later.block(SOON);
        assertThat(client.raw().get("/names/a").block(SOON).data()).asString().isEqualTo("later");
        membership.leave().block(SOON);
        assertThat(client.raw().exists("/names/a").block(SOON)).isNull();
    }

    @Test
    void joiningCanBeCancelledAtAnyMoment() {
        Random random = new Random(5);
        client.raw().create("/fickle", null).block(SOON);
        for (int i = 0; i < 100; i++) {
            Disposable joining = Group.of("/fickle")
                    .join(client, "m" + i, null)
                    .subscribe(joined -> joined.leave().subscribe());
            Mono.delay(Duration.ofNanos(random.nextInt(60_000_000))).subscribe(now -> joining.dispose());
        }
        Mono.delay(Duration.ofMillis(60)).block(SOON);
        scene.expectNothingLeftAt("/fickle");
    }

    @Test
    void dataThatAreTooLargeAreRefusedAndTheMemberStays() {
        FluxkeeperClient owner = scene.lastingClient(Duration.ofSeconds(1));
        Membership a = Group.of("/large").join(owner, "a", "1".getBytes(UTF_8)).block(SOON);
        assertThatThrownBy(() -> a.update(new byte[3_000_000]).block(SOON)).isInstanceOf(BadRequestException.class);
        client.raw().delete("/large/a").block(SOON);
        await().until(() -> client.raw().exists("/large/a").block(SOON) != null);
        assertThat(client.raw().get("/large/a").block(SOON).data()).asString().isEqualTo("1");
        a.leave().block(SOON);
        a.over().block(SOON);
    }

    @Test
    void membershipFailsWhenItsClientIsClosed() {
        FluxkeeperClient owner = scene.lastingClient();
        Membership a = Group.of("/told").join(owner, "a", null).block(SOON);
        owner.close().block(SOON);
        assertThatThrownBy(() -> a.over().block(SOON)).isInstanceOf(ClientClosedException.class);
    }

    /** Curator deserializes all payloads of a service into a single class. */
    public static final class Details {
        public String zone = "";
    }

    @Test
    void curatorReadsEveryInstanceOfAService() throws Exception {
        ServiceDirectory services = ServiceDirectory.of("/curators").payloadsOf(Details.class.getName());
        JsonNode plain = new ObjectMapper().readTree("{\"zone\":\"a\"}");
        services.register(client, new ServiceInstance("web", "plain", "10.0.0.1", 80, null, plain, true))
                .block(SOON);
        services.register(client, ServiceInstance.of("web", "none", "10.0.0.2", 80))
                .block(SOON);
        JsonInstanceSerializer<Details> curator = new JsonInstanceSerializer<>(Details.class);
        List<Member> members = Group.of("/curators/web").members(client).blockFirst(SOON);
        assertThat(curator.deserialize(members.get(0).data()).getPayload()).isNull();
        assertThat(curator.deserialize(members.get(1).data()).getPayload().zone).isEqualTo("a");
        assertThat(services.instances(client, "web")
                        .blockFirst(SOON)
                        .get(1)
                        .payload()
                        .get("zone"))
                .isEqualTo(plain.get("zone"));

        JsonNode text = new ObjectMapper().readTree("[1]");
        assertThatThrownBy(
                        () -> services.register(client, new ServiceInstance("web", "wrong", "h", 80, null, text, true))
                                .block(SOON))
                .hasMessageEndingWith(
                        "the payload of wrong must be null or an instance of " + Details.class.getName() + ", not [1]");
    }

    @Test
    void misuseFailsWithAClearMessage() {
        assertThatThrownBy(() -> Group.of("/a").join(client, "b/c", null).block(SOON))
                .hasMessageContaining("a name must be a single path segment, not \"b/c\"");
        assertThatThrownBy(() -> Group.of("a").members(client).blockFirst(SOON)).hasMessageContaining("a");
    }

    @Test
    void callsAreSpreadOverInstances() {
        ServiceDirectory services = ServiceDirectory.of("/services");
        ServicePicker turns = services.picker(client, "web", Choice.ROUND_ROBIN);
        Mono<ServiceInstance> first = turns.pick().cache();
        Disposable waiting = first.subscribe();
        client.raw().sync().block(SOON);
        assertThat(waiting.isDisposed()).isFalse();
        for (int i = 1; i <= 3; i++) {
            services.register(client, ServiceInstance.of("web", "i" + i, "10.0.0." + i, 80))
                    .block(SOON);
        }
        assertThat(first.block(SOON).id()).isEqualTo("i1");
        // as Curator 5 writes it
        String curators = "{\"name\":\"web\",\"id\":\"i4\",\"address\":\"10.0.0.4\",\"port\":80,\"sslPort\":null,"
                + "\"payload\":{\"@class\":\"com.example.Details\",\"zone\":\"a\"},\"registrationTimeUTC\":1766300000000,"
                + "\"serviceType\":\"DYNAMIC\",\"uriSpec\":null,\"enabled\":true}";
        client.raw().create("/services/web/i4", curators.getBytes(UTF_8)).block(SOON);
        client.raw()
                .create("/services/web/other", "no instance".getBytes(UTF_8))
                .block(SOON);
        List<ServiceInstance> instances = services.instances(client, "web").blockFirst(SOON);
        assertThat(instances).extracting(ServiceInstance::id).containsExactly("i1", "i2", "i3", "i4");
        assertThat(instances.get(3).payload().get("zone").asText()).isEqualTo("a");

        await().until(() ->
                Flux.range(0, 4).concatMap(i -> turns.pick()).distinct().count().block(SOON) == 4);
        turns.dispose();

        ServicePicker least = services.picker(client, "web", Choice.LEAST_LOADED);
        Sinks.Empty<Void> end = Sinks.empty();
        List<String> called = new CopyOnWriteArrayList<>();
        for (int i = 0; i < 3; i++) {
            least.call(instance -> {
                        called.add(instance.id());
                        return end.asMono();
                    })
                    .subscribe();
        }
        await().until(() -> called.size() == 3);
        String free = least.pick().block(SOON).id();
        assertThat(called).doesNotHaveDuplicates().doesNotContain(free);
        end.tryEmitEmpty();
        least.dispose();
    }
}
