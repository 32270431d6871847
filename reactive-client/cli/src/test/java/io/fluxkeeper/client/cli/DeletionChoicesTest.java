package io.fluxkeeper.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.past.Deletion;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeletionChoicesTest {
    @ParameterizedTest
    @CsvSource({"1, 1:7-1:9", "' 2 ', 1:5-1:9", "0,", "3,", "y,", "'',", ",", "99999999999,"})
    void onlyTheNumberOfARangeChoosesIt(@Nullable String answer, @Nullable String chosen) throws InterruptedException {
        Console console = new Console(
                InputStream.nullInputStream(), System.out, System.err, new AtomicBoolean(), Console.NOTICE_DELAY);
        List<Deletion> ranges = List.of(Deletion.parse("1:7-1:9"), Deletion.parse("1:5-1:9"));

        assertThat(DeletionChoices.ask(new Prompt(console, question -> answer), ranges))
                .isEqualTo(chosen == null ? null : Deletion.parse(chosen));
    }
}
