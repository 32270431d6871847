package io.fluxkeeper.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;

/** Tests when each connection attempt starts, and what happens to the attempts that lose. */
class HappyEyeballsTest {
    private static final Duration HEAD_START = Duration.ofMillis(250);

    private final Map<String, Way> ways = new TreeMap<>();
    private final List<String> told = new ArrayList<>();
    private @Nullable Runnable timer;

    /** A connection attempt in progress, whose outcome the test decides. */
    private static final class Way {
        private final Consumer<String> reached;
        private final Consumer<Throwable> failed;
        private boolean givenUp;

        Way(Consumer<String> reached, Consumer<Throwable> failed) {
            this.reached = reached;
            this.failed = failed;
        }
    }

    private HappyEyeballs<String, String> begin(String... names) {
        Iterator<String> each = List.of(names).iterator();
        HappyEyeballs<String, String> tries = new HappyEyeballs<>(
                each::next,
                names.length,
                HEAD_START,
                (delay, task) -> {
                    assertThat(delay).isEqualTo(HEAD_START);
                    timer = task;
                    return () -> timer = null;
                },
                this::go,
                new HappyEyeballs.Listener<>() {
                    @Override
                    public void reached(String way, String result) {
                        told.add(way + " reached " + result);
                    }

                    @Override
                    public void failed(String way, Throwable why, boolean last) {
                        told.add(way + " failed" + (last ? ", the last" : ""));
                    }
                });
        tries.begin();
        return tries;
    }

    private Disposable go(String name, Consumer<String> reached, Consumer<Throwable> failed) {
        Way way = new Way(reached, failed);
        ways.put(name, way);
        return () -> way.givenUp = true;
    }

    private void headStartIsOver() {
        Runnable due = timer;
        timer = null;
        due.run();
    }

    @Test
    void secondAddressRacesAnUnresponsiveFirstAndTheLoserIsCancelled() {
        begin("a", "b", "c");
        assertThat(ways).containsOnlyKeys("a");
        headStartIsOver();
        assertThat(ways).containsOnlyKeys("a", "b");
        ways.get("b").reached.accept("x");
        assertThat(told).containsExactly("b reached x");
        assertThat(ways.get("a").givenUp).isTrue();
        assertThat(timer).as("nobody else is tried").isNull();
    }

    @Test
    void nextAddressIsTriedImmediatelyAfterAFailure() {
        begin("a", "b", "c");
        ways.get("a").failed.accept(new Exception());
        assertThat(ways).containsOnlyKeys("a", "b");
        ways.get("b").failed.accept(new Exception());
        assertThat(timer).as("there is nobody behind the last").isNull();
        ways.get("c").failed.accept(new Exception());
        assertThat(told).containsExactly("a failed", "b failed", "c failed, the last");
    }

    @Test
    void slowAttemptCanStillSucceedAfterTheOthersFail() {
        begin("a", "b");
        headStartIsOver();
        ways.get("b").failed.accept(new Exception());
        ways.get("a").reached.accept("x");
        assertThat(told).containsExactly("b failed", "a reached x");
    }

    @Test
    void disposeCancelsAllAttempts() {
        HappyEyeballs<String, String> tries = begin("a", "b");
        tries.dispose();
        assertThat(timer).isNull();
        assertThat(ways.get("a").givenUp).isTrue();
        ways.get("a").failed.accept(new Exception());
        assertThat(ways).containsOnlyKeys("a");
        assertThat(told).isEmpty();
    }
}
