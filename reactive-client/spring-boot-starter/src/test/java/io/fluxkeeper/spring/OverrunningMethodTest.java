package io.fluxkeeper.spring;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static io.fluxkeeper.spring.Stage.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.spring.LeaderOnlyTest.Jobs;
import io.fluxkeeper.spring.leader.Leadership;
import io.fluxkeeper.testing.FluxkeeperExtension;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import reactor.core.scheduler.Schedulers;

/** Tests a leader-only method that ignores its interrupt and still runs when its instance is elected again. */
@Tag("slow")
class OverrunningMethodTest {
    @RegisterExtension
    static final FluxkeeperExtension service = FluxkeeperExtension.peers(1);

    @Test
    void aMethodThatOutlastsItsTermDoesNotGetTheNextOne() {
        FluxkeeperClient client = service.client(Duration.ofSeconds(4));
        CompletableFuture<Void> begun = new CompletableFuture<>();
        CompletableFuture<Void> reelected = new CompletableFuture<>();
        CompletableFuture<Boolean> gotTerm = new CompletableFuture<>();
        try (ConfigurableApplicationContext instance = new SpringApplicationBuilder(Jobs.class, Stage.Starter.class)
                .properties("spring.main.web-application-type=none")
                .initializers(context -> context.getBeanFactory().registerSingleton("client", client))
                .run()) {
            Leadership leadership = instance.getBean(Leadership.class);
            Jobs jobs = instance.getBean(Jobs.class);
            eventually(() -> assertThat(leadership.term("default")).isPresent());
            Schedulers.boundedElastic()
                    .schedule(() -> jobs.run(() -> {
                        begun.complete(null);
                        reelected.join();
                        gotTerm.complete(leadership.term("default").isPresent());
                    }));
            try {
                assertThat(begun).succeedsWithin(SOON);
                service.expireSession(client);
                eventually(() -> assertThat(jobs.changes()).containsSequence(true, false, true));
                eventually(() -> assertThat(leadership.term("default")).isPresent());
            } finally {
                reelected.complete(null);
            }

            assertThat(gotTerm).succeedsWithin(SOON).isEqualTo(false);
        }
    }
}
