package io.fluxkeeper.server.recipe;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.WatchSpec;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.server.SinglePeerEnsemble;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.reactivestreams.Publisher;
import org.reactivestreams.tck.PublisherVerification;
import org.reactivestreams.tck.TestEnvironment;
import reactor.core.publisher.Flux;

/**
 * Runs the Reactive Streams TCK against a peer. The TCK is written for TestNG and reports the rules that it cannot test
 * as skipped, so this class calls the required and stochastic rules itself. A rule that skips itself fails.
 */
@Tag("slow")
class ReactiveStreamsTckTest {
    /** More than any rule consumes. */
    private static final int ZNODES = 100;

    private static final long QUIET_MILLIS = 50;
    private static final long DROP_REFERENCES_MILLIS = 2_000;

    @AutoClose
    private static final SinglePeerEnsemble SCENE = new SinglePeerEnsemble();

    private final FluxkeeperClient client = SCENE.lastingClient(Duration.ofMinutes(1));

    @TestFactory
    Stream<DynamicTest> watch() {
        WatchSpec spec = WatchSpec.children("/watched").after(fill("/watched"));
        return rules(source -> source.watch(spec));
    }

    @TestFactory
    Stream<DynamicTest> observe() {
        fill("/observed");
        return rules(source -> source.observe(ObserveSpec.subtree("/observed").includingData()));
    }

    /** Creates a znode with children, and returns the zxid before the first child. */
    private Zxid fill(String path) {
        Zxid before = client.at(path).create("").block(SOON).stat().czxid();
        Flux.range(0, ZNODES).flatMap(i -> client.at(path + "/" + i).create("")).blockLast(SOON);
        return before;
    }

    private Stream<DynamicTest> rules(Function<FluxkeeperClient, Flux<TreeEvent>> stream) {
        FluxkeeperClient closed = SCENE.lastingClient();
        closed.close().block(SOON);
        List<Method> rules = Stream.of(PublisherVerification.class.getMethods())
                .filter(method -> method.getName().matches("(required|stochastic)_.*"))
                .sorted(Comparator.comparing(Method::getName))
                .toList();
        assertThat(rules).hasSizeGreaterThan(20);
        return rules.stream()
                .map(rule -> DynamicTest.dynamicTest(
                        rule.getName(),
                        () -> rule.invoke(new Verification(stream.apply(client), stream.apply(closed)))));
    }

    private static final class Verification extends PublisherVerification<TreeEvent> {
        private final Flux<TreeEvent> endless;
        private final Flux<TreeEvent> failing;

        Verification(Flux<TreeEvent> endless, Flux<TreeEvent> failing) {
            super(new PatientEnvironment(), DROP_REFERENCES_MILLIS);
            this.endless = endless;
            this.failing = failing;
        }

        /** Passes the subscriber's demand through unchanged. */
        @Override
        public Publisher<TreeEvent> createPublisher(long elements) {
            return endless.take(elements, false);
        }

        @Override
        public Publisher<TreeEvent> createFailedPublisher() {
            return failing;
        }
    }

    /** Waits long for an expected signal, but only briefly to see that none comes. */
    private static final class PatientEnvironment extends TestEnvironment {
        PatientEnvironment() {
            super(SOON.toMillis(), QUIET_MILLIS, QUIET_MILLIS);
        }

        @Override
        public void verifyNoAsyncErrors(long delay) {
            super.verifyNoAsyncErrors(QUIET_MILLIS);
        }
    }
}
