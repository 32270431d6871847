package example;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.member.Choice;
import io.fluxkeeper.client.recipe.member.Group;
import io.fluxkeeper.client.recipe.member.Member;
import io.fluxkeeper.client.recipe.member.Membership;
import io.fluxkeeper.client.recipe.member.ServiceDirectory;
import io.fluxkeeper.client.recipe.member.ServiceInstance;
import io.fluxkeeper.client.recipe.member.ServicePicker;
import java.util.List;
import java.util.function.Function;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Workers that know each other, and a service with several instances. */
public final class MemberExamples {
    private MemberExamples() {}

    /** Registers a worker for as long as you subscribe. */
    public static Flux<Void> work(FluxkeeperClient client, String name) {
        return Flux.usingWhen(Group.of("/workers").join(client, name, null), Membership::over, Membership::leave);
    }

    /** The names of all workers, now and after each change. */
    public static Flux<List<String>> workers(FluxkeeperClient client) {
        return Group.of("/workers")
                .members(client)
                .map(workers -> workers.stream().map(Member::name).toList());
    }

    /** Registers an instance of a service, and calls one. */
    public static Mono<String> callOne(FluxkeeperClient client, Function<ServiceInstance, Mono<String>> call) {
        ServiceDirectory services = ServiceDirectory.of("/services");
        ServicePicker picker = services.picker(client, "billing", Choice.LEAST_LOADED); // one per application
        return services.register(client, ServiceInstance.of("billing", "billing-1", "10.0.0.1", 8080))
                .thenMany(picker.call(call))
                .next();
    }
}
