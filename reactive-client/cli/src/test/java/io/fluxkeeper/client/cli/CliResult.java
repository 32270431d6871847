package io.fluxkeeper.client.cli;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** The exit code and output of one command-line invocation. */
record CliResult(int code, String out, String err) {
    /** Generous, because a busy test machine can exceed a delay that suits interactive use. */
    private static final Duration LONG = Duration.ofMinutes(1);

    static CliResult of(String... args) {
        return withInput("", args);
    }

    static CliResult withInput(String input, String... args) {
        return of(LONG, input, args);
    }

    /** @param silence the delay after which a command reports what it is waiting for */
    static CliResult of(Duration silence, String input, String... args) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Console console = new Console(
                new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)),
                new PrintStream(out, false, StandardCharsets.UTF_8),
                new PrintStream(err, false, StandardCharsets.UTF_8),
                new AtomicBoolean(),
                silence);
        int code = Cli.run(args, console);
        return new CliResult(code, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }

    /** A console for code under test that requires one but prints nothing. */
    static Console console() {
        return new Console(System.in, System.out, System.err, new AtomicBoolean(), LONG);
    }

    List<String> lines() {
        return out.lines().toList();
    }
}
