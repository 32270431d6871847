package io.fluxkeeper.server.recipe;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.server.EmbeddedEnsemble;
import io.fluxkeeper.testing.FluxkeeperExtension;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** Tests the lifecycle of a test class's ensemble and its clients. */
class ExtensionLifecycleTest {
    /** Runs one of the nested classes below, which are not run as tests on their own. */
    private static void run(Class<?> users, int tests, boolean parallel) {
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        LauncherFactory.create(LauncherConfig.builder()
                        .enableTestExecutionListenerAutoRegistration(false)
                        .build())
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(selectClass(users))
                                .configurationParameter("junit.jupiter.execution.parallel.enabled", "" + parallel)
                                .configurationParameter("junit.jupiter.execution.parallel.config.strategy", "fixed")
                                .configurationParameter(
                                        "junit.jupiter.execution.parallel.config.fixed.parallelism", "2")
                                .build(),
                        listener);
        assertThat(listener.getSummary().getFailures())
                .extracting(failure -> failure.getTestIdentifier().getDisplayName() + ": " + failure.getException())
                .isEmpty();
        assertThat(listener.getSummary().getTestsSucceededCount()).isEqualTo(tests);
    }

    @Test
    void nestedClassesShareTheEnsembleAndBeforeAllState() {
        run(WithNested.class, 3, false);
        assertThat(WithNested.ensembles).hasSize(1);
        assertThatThrownBy(WithNested.fluxkeeper::ensemble).isInstanceOf(IllegalStateException.class);
        EmbeddedEnsemble ensemble = WithNested.ensembles.iterator().next();
        assertThat(ensemble.peers()).allMatch(peer -> ensemble.peer(peer).isEmpty());
        assertThatThrownBy(() -> WithNested.client.raw().exists("/").block(SOON))
                .hasMessage("the client is closed");
    }

    static class WithNested {
        @RegisterExtension
        static final FluxkeeperExtension fluxkeeper = FluxkeeperExtension.peers(1);

        static final Set<EmbeddedEnsemble> ensembles = ConcurrentHashMap.newKeySet();
        static FluxkeeperClient client;

        @BeforeAll
        static void make() {
            client = fluxkeeper.client();
            client.raw().create("/made", null).block(SOON);
        }

        static void look() {
            ensembles.add(fluxkeeper.ensemble());
            assertThat(client.raw().exists("/made").block(SOON)).isNotNull();
            assertThat(fluxkeeper.client().raw().exists("/made").block(SOON)).isNotNull();
        }

        @Test
        void outer() {
            look();
        }

        @Nested
        class First {
            @Test
            void inner() {
                look();
            }
        }

        @Nested
        class Second {
            @Test
            void inner() {
                look();
            }
        }
    }

    @Test
    void concurrentTestsKeepTheirOwnClients() {
        run(AtTheSameTime.class, 2, true);
    }

    @Execution(ExecutionMode.CONCURRENT)
    static class AtTheSameTime {
        @RegisterExtension
        static final FluxkeeperExtension fluxkeeper = FluxkeeperExtension.peers(1);

        static final CyclicBarrier bothHaveClients = new CyclicBarrier(2);
        static final Set<FluxkeeperClient> clients = ConcurrentHashMap.newKeySet();

        /** The test that finishes first must close only its own client. */
        private static void use(boolean last) throws Exception {
            FluxkeeperClient client = fluxkeeper.client();
            clients.add(client);
            bothHaveClients.await(SOON.toSeconds(), TimeUnit.SECONDS);
            if (last) {
                FluxkeeperClient other = clients.stream()
                        .filter(each -> each != client)
                        .findFirst()
                        .orElseThrow();
                other.sessionStates().blockLast(SOON);
                client.raw().exists("/").block(SOON);
            }
        }

        @Test
        void one() throws Exception {
            use(false);
        }

        @Test
        void two() throws Exception {
            use(true);
        }
    }

    @Test
    void peersKilledByATestAreRestartedForTheNext() {
        run(Killing.class, 3, false);
    }

    static class Killing {
        @RegisterExtension
        static final FluxkeeperExtension fluxkeeper = FluxkeeperExtension.peers(3);

        private static void killOne() {
            assertThat(List.copyOf(fluxkeeper.ensemble().peers()))
                    .allMatch(peer -> fluxkeeper.ensemble().peer(peer).isPresent());
            fluxkeeper.killLeader();
            fluxkeeper.client().raw().exists("/").block(SOON);
        }

        @Test
        void one() {
            killOne();
        }

        @Test
        void two() {
            killOne();
        }

        @Test
        void three() {
            killOne();
            fluxkeeper.killLeader();
            assertThatThrownBy(fluxkeeper::client)
                    .hasMessage(
                            "2 of 3 peers have been killed, so the ensemble has no quorum; call restartKilled() first");
        }
    }
}
