package example;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.TreeEvent;
import java.time.Duration;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Prints a configuration znode, then every later version of it. */
public final class Configuration {
    private Configuration() {}

    public static void main(String[] addresses) {
        Mono<FluxkeeperClient> connecting = FluxkeeperClient.builder()
                .addresses(addresses) // "10.0.0.1:7400", "10.0.0.2:7400", "10.0.0.3:7400"
                .sessionTimeout(Duration.ofSeconds(10))
                .connect();
        Flux.usingWhen(connecting, Configuration::versions, FluxkeeperClient::close)
                .doOnNext(System.out::println)
                .blockLast();
    }

    /** The current version and all later ones, in order; "" for a deletion. Waits while there is none. */
    static Flux<String> versions(FluxkeeperClient client) {
        return client.observe(ObserveSpec.znode("/config").includingData())
                .ofType(TreeEvent.OfZnode.class)
                .map(TreeEvent.OfZnode::text);
    }
}
