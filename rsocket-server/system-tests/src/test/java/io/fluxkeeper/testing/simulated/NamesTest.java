package io.fluxkeeper.testing.simulated;

import static io.fluxkeeper.testing.simulated.Jobs.simulate;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.TypedZnode;
import io.fluxkeeper.client.recipe.member.Group;
import io.fluxkeeper.client.recipe.member.ServiceDirectory;
import io.fluxkeeper.client.recipe.member.ServiceInstance;
import io.fluxkeeper.core.znode.ZnodeNames;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** A name is one segment, so no call that takes a name reaches another znode. */
class NamesTest {
    private static final String KEY = "acme/limit";

    @Test
    void aNameWithASlashIsRefusedAndAnEncodedOneIsItsOwnZnode() {
        simulate((ensemble, client) -> {
            TypedZnode<Integer> tenants = client.at("/tenants").as(Integer.class);
            TypedZnode<Integer> limit = tenants.child("acme").child("limit");
            ServiceDirectory services = ServiceDirectory.of("/tenants");
            ensemble.await(limit.put(100));

            List<Supplier<Mono<?>>> calls = List.of(
                    () -> tenants.child(KEY).put(0),
                    () -> client.at("/tenants").child(KEY).delete(),
                    () -> client.at("/").child("").put(0),
                    () -> Group.of("/tenants").join(client, KEY, 0),
                    () -> services.register(client, ServiceInstance.of(KEY, "one", "127.0.0.1", 80)),
                    () -> services.register(client, ServiceInstance.of("shop", KEY, "127.0.0.1", 80)),
                    () -> services.instances(client, KEY).next());
            assertThat(calls)
                    .allSatisfy(call -> assertThatThrownBy(() -> ensemble.await(call.get()))
                            .hasMessageContaining("ZnodeNames.encode"));
            ensemble.await(tenants.child(ZnodeNames.encode(KEY)).put(0));

            assertThat(ensemble.await(limit.get())).isEqualTo(100);
            assertThat(ensemble.await(client.at("/tenants")
                            .childNames()
                            .map(ZnodeNames::decode)
                            .collectList()))
                    .containsExactly("acme", KEY);
        });
    }
}
