package example;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.server.EmbeddedEnsemble;
import java.time.Duration;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** A web service with one client shared by all requests, and an embedded ensemble of three peers. */
@SpringBootApplication
public class Application {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    public static void main(String[] args) {
        SpringApplication.run(Application.class, args);
    }

    @Bean(destroyMethod = "") // the peers stop when the process exits
    EmbeddedEnsemble ensemble() {
        EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(3).block(TIMEOUT);
        ensemble.ready().block(TIMEOUT);
        return ensemble;
    }

    @Bean(destroyMethod = "") // the session ends when the ensemble stops
    FluxkeeperClient client(EmbeddedEnsemble ensemble) {
        String[] addresses = ensemble.addresses().stream().map(Object::toString).toArray(String[]::new);
        FluxkeeperClient client =
                FluxkeeperClient.builder().addresses(addresses).connect().block(TIMEOUT);
        client.at(Greeting.PATH).create("").block(TIMEOUT);
        return client;
    }
}
