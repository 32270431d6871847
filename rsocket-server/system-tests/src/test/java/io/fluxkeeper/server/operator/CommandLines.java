package io.fluxkeeper.server.operator;

import io.fluxkeeper.client.cli.Cli;
import io.fluxkeeper.server.config.HostPort;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs CLI commands against the peers at the given address. */
public record CommandLines(String address) {
    CommandLines(List<HostPort> addresses) {
        this(addresses.stream().map(HostPort::toString).collect(Collectors.joining(",")));
    }

    /** The exit code and output of a command. */
    public record Run(int code, String out, String err) {
        List<String> lines() {
            return out.lines().toList();
        }
    }

    public Run run(String... words) {
        return withInput("", words);
    }

    public Run withInput(String input, String... words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int code = Cli.run(
                Stream.concat(Stream.of("-c", address), Stream.of(words)).toArray(String[]::new),
                new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)),
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8),
                new AtomicBoolean());
        return new Run(code, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }
}
