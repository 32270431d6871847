package example;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.TypedZnode;
import java.time.Duration;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Prints the current limits, and then every change of them. */
public final class Configuration {
    record Limits(int requests, int connections) {}

    private Configuration() {}

    public static void main(String[] addresses) {
        Mono<FluxkeeperClient> connecting = FluxkeeperClient.builder()
                .addresses(addresses) // "10.0.0.1:7400", "10.0.0.2:7400", "10.0.0.3:7400"
                .sessionTimeout(Duration.ofSeconds(10))
                .connect();
        Flux.usingWhen(connecting, Configuration::limits, FluxkeeperClient::close)
                .doOnNext(System.out::println)
                .blockLast();
    }

    static Flux<Limits> limits(FluxkeeperClient client) {
        TypedZnode<Limits> limits = client.at("/config").as(Limits.class);
        return limits.values().map(stored -> stored.orElse(new Limits(100, 10))); // empty while there is no znode
    }
}
