package example;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.server.EmbeddedEnsemble;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Exposes one znode over HTTP. */
@RestController
class Greeting {
    static final String PATH = "/greeting";

    private final FluxkeeperClient client;
    private final EmbeddedEnsemble ensemble;

    Greeting(FluxkeeperClient client, EmbeddedEnsemble ensemble) {
        this.client = client;
        this.ensemble = ensemble;
    }

    @GetMapping(PATH)
    Mono<String> get() {
        return client.at(PATH).text();
    }

    /** Sets the value and responds with the znode's new version. */
    @PutMapping(PATH)
    Mono<Integer> set(@RequestBody String greeting) {
        return client.at(PATH).set(greeting).map(Stat::version);
    }

    /** Streams the current value, then every change. */
    @GetMapping(path = PATH + "/changes", produces = MediaType.TEXT_EVENT_STREAM_VALUE)
    Flux<String> changes() {
        return client.observe(ObserveSpec.znode(PATH).includingData())
                .ofType(TreeEvent.OfZnode.class)
                .map(TreeEvent.OfZnode::text);
    }

    /** Simulates a leader crash to demonstrate failover, and responds with the id of the stopped peer. */
    @DeleteMapping("/leader")
    Mono<String> killLeader() {
        PeerId leader = ensemble.leader().orElseThrow();
        return ensemble.kill(leader).thenReturn(leader.toString());
    }
}
