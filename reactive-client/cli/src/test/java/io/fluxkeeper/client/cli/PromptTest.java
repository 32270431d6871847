package io.fluxkeeper.client.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class PromptTest {
    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
    private final PrintStream stream = new PrintStream(printed, true, UTF_8);
    private final Console console =
            new Console(InputStream.nullInputStream(), stream, stream, new AtomicBoolean(), Console.NOTICE_DELAY);

    @Test
    void anUnansweredQuestionIsDeclinedAndNamesTheOption() throws InterruptedException {
        Prompt prompt = new Prompt(console, question -> new SynchronousQueue<String>().take(), Duration.ofMillis(10));

        assertThat(prompt.confirm("Erase?")).isFalse();

        assertThat(printed.toString(UTF_8)).contains("no answer", "--yes");
        assertThat(Prompt.TIMEOUT).isLessThan(Duration.ofMinutes(1));
    }

    @Test
    void onlyAYesAgrees() throws InterruptedException {
        assertThat(new Prompt(console, question -> " Yes").confirm("Erase?")).isTrue();
        assertThat(new Prompt(console, question -> "").confirm("Erase?")).isFalse();
        assertThat(new Prompt(console, question -> null).confirm("Erase?")).isFalse();
        assertThat(printed.size()).isZero();
    }
}
