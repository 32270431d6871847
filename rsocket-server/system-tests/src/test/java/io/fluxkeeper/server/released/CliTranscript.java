package io.fluxkeeper.server.released;

import io.fluxkeeper.client.cli.Cli;
import io.fluxkeeper.server.FluxkeeperServer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/**
 * A transcript of CLI commands run in sequence against a fresh peer. A line that starts with {@code $} is a command. It
 * is followed by its standard output, its standard error prefixed with {@code !}, and its exit code prefixed with
 * {@code =}. Values that vary between runs are replaced by {@code ZXID}, {@code TIME}, {@code ADDRESS},
 * {@code HASH} or {@code VERSION}.
 *
 * <p>A command's standard input follows it after {@code <}, with Java escapes. The argument {@code TOKEN} stands for
 * the operator token file.
 */
final class CliTranscript {
    private static final Duration SOON = Duration.ofSeconds(30);
    private static final String READS = " < ";

    /** @param code the exit code */
    record Ran(String command, List<String> output, List<String> complaints, int code) {
        List<String> lines() {
            List<String> lines = new ArrayList<>();
            lines.add("$ " + command);
            lines.addAll(output);
            complaints.forEach(line -> lines.add("! " + line));
            lines.add("= " + code);
            return lines;
        }
    }

    private CliTranscript() {}

    /**
     * Runs the commands of a transcript and records their results.
     *
     * @param args the transcript file
     */
    public static void main(String[] args) throws IOException {
        Path file = Path.of(args[0]);
        List<String> lines = new ArrayList<>();
        for (Ran ran : run(commands(Files.readAllLines(file)))) {
            lines.addAll(ran.lines());
        }
        Files.write(file, lines);
        System.exit(0); // the event loops would keep the JVM alive
    }

    static List<String> commands(List<String> transcript) {
        return transcript.stream()
                .filter(line -> line.startsWith("$ "))
                .map(line -> line.substring(2))
                .toList();
    }

    static List<Ran> read(List<String> transcript) {
        List<Ran> all = new ArrayList<>();
        String command = "";
        List<String> output = new ArrayList<>();
        List<String> complaints = new ArrayList<>();
        for (String line : transcript) {
            if (line.startsWith("$ ")) {
                command = line.substring(2);
            } else if (line.startsWith("! ")) {
                complaints.add(line.substring(2));
            } else if (line.startsWith("= ")) {
                all.add(new Ran(
                        command, List.copyOf(output), List.copyOf(complaints), Integer.parseInt(line.substring(2))));
                output.clear();
                complaints.clear();
            } else {
                output.add(line);
            }
        }
        return all;
    }

    static List<Ran> run(List<String> commands) {
        FluxkeeperServer server = FluxkeeperServer.builder().start().block(SOON);
        try {
            server.ready().block(SOON);
            String address = server.clientAddress().toString();
            awaitNewestSettings(address);
            Path token = server.dataDirectory().resolve("operator.token");
            return commands.stream()
                    .map(command -> run(command, address, token))
                    .toList();
        } finally {
            server.stop().block(SOON);
        }
    }

    /** A new ensemble accepts setting changes only after it raises its semantics version, shortly after startup. */
    static void awaitNewestSettings(String address) {
        long end = System.nanoTime() + SOON.toNanos();
        while (run("settings sessionsMax=100000", address, Path.of("")).code() != 0) {
            if (System.nanoTime() > end) {
                throw new IllegalStateException("the settings cannot be changed");
            }
        }
    }

    /** Runs a command that must succeed, and returns its output without masking anything. */
    static List<String> output(String command, String address) {
        Ran ran = run(command, address, Path.of(""), printed -> printed.lines().toList());
        if (ran.code() != 0) {
            throw new IllegalStateException(String.join("\n", ran.lines()));
        }
        return ran.output();
    }

    private static Ran run(String command, String address, Path token) {
        return run(command, address, token, printed -> masked(printed, address));
    }

    private static Ran run(String command, String address, Path token, Function<String, List<String>> lines) {
        String[] parts = command.split(READS, 2);
        List<String> words = new ArrayList<>(List.of("-c", address));
        words.addAll(List.of(parts[0].split(" ")));
        words.replaceAll(word -> word.equals("TOKEN") ? token.toString() : word);
        InputStream in = parts.length == 1
                ? InputStream.nullInputStream()
                : new ByteArrayInputStream(parts[1].translateEscapes().getBytes(StandardCharsets.UTF_8));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int code = Cli.run(
                words.toArray(String[]::new),
                in,
                new PrintStream(out, false, StandardCharsets.UTF_8),
                new PrintStream(err, false, StandardCharsets.UTF_8),
                new AtomicBoolean());
        return new Ran(
                command,
                lines.apply(out.toString(StandardCharsets.UTF_8)),
                lines.apply(err.toString(StandardCharsets.UTF_8)),
                code);
    }

    private static List<String> masked(String printed, String address) {
        return printed.replace(address, "ADDRESS")
                .replaceAll("\\d{4}-\\d\\d-\\d\\dT[0-9:.]+Z", "TIME")
                .replaceAll("(?<=\"[cm]time\":)\\d+", "\"TIME\"")
                .replaceAll("(?m)^\\d+:\\d+(\\+\\d+)?@[0-9a-f]{8}(?= )", "ZXID") // a position of watch
                .replaceAll("\\b\\d+:\\d+\\b", "ZXID")
                .replaceAll("@[0-9a-f]{8}(?=\")", "@HASH")
                .replaceAll("(?<=\"version\":)\"[^\"]+\"", "\"VERSION\"")
                .replaceAll("(?<=^fluxkeeper )(\\d\\S+|\\(built from source\\))", "VERSION")
                .replaceAll("(?m)(?<=^semanticsVersion {1,99})\\d+", "VERSION")
                .replaceAll("(?<=\"semanticsVersion\",\"value\":)\\d+", "\"VERSION\"")
                .replaceAll("(?<=\"time\":)\\d+(?=,\"(limitedBy|endTime)\")", "\"TIME\"")
                .replaceAll("(?<=\"endTime\":)\\d+", "\"TIME\"")
                .replaceAll("(?<=\"code\":\"|--confirm )[0-9a-f]{12}", "HASH")
                .replaceAll("(?<=-)\\d{23}\\b", "ZXID")
                .lines()
                .toList();
    }
}
