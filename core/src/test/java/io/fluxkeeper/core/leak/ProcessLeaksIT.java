package io.fluxkeeper.core.leak;

import static io.fluxkeeper.core.timeout.Waits.NEVER;
import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.core.process.Launcher;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

class ProcessLeaksIT {
    private static ChildProcess started;

    private static ChildProcess sleep() {
        return Launcher.command("sleep", NEVER.toSeconds()).start();
    }

    static class Leaking {
        @Test
        void starts() {
            started = sleep();
        }
    }

    static class ClosingAtTheEnd {
        @AutoClose
        static final AutoCloseable LAST = () -> started.close();

        @Nested
        class Inner {
            @Test
            void starts() {
                started = sleep();
            }
        }
    }

    @Test
    void aProcessThatIsLeftRunningFailsItsClassAndIsKilled() {
        var failures = NestedRun.failuresOf(Leaking.class);

        try (ChildProcess leaked = started) {
            assertThat(failures).singleElement().asString().contains("Leaking", "process " + leaked.pid(), "sleep");
            assertThat(leaked.onExit()).succeedsWithin(SOON);
        }
    }

    @Test
    void aClassAnswersOnlyForWhatItHasStartedAndNotClosed() {
        try (ChildProcess earlier = sleep()) {
            assertThat(NestedRun.failuresOf(ClosingAtTheEnd.class)).isEmpty();
            assertThat(earlier.isAlive()).isTrue();
        }
    }
}
