package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.RetryableException;
import io.fluxkeeper.client.cli.BlockingClient.PeerResponse;
import io.fluxkeeper.core.TerminalOutput;
import io.fluxkeeper.core.protocol.ClientRequest.MeasureLoad;
import io.fluxkeeper.core.protocol.LoadMeasure;
import io.fluxkeeper.core.protocol.ServerReply.Load;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

@Command(
        name = "top",
        sortOptions = false,
        description = {
            "Shows the clients and paths that cause the most load on each member.",
            "On a terminal, it refreshes until you press Ctrl-C; otherwise it prints once.",
            "If the ensemble has users, you must authenticate as an operator.",
            ""
        })
final class TopCommand extends ServiceCommand {
    private static final Duration INTERVAL_DEFAULT = Duration.ofSeconds(2);
    private static final byte[] CLEAR_SCREEN = "\033[H\033[2J".getBytes(StandardCharsets.US_ASCII);

    @Option(
            names = "--sort",
            order = 1,
            paramLabel = "MEASURE",
            converter = MeasureConverter.class,
            description = "Rank by requests (the default), reads, writes, rejected, connects or bytes.")
    private LoadMeasure sort = LoadMeasure.REQUESTS;

    @Option(
            names = {"-n", "--top"},
            order = 2,
            paramLabel = "N",
            defaultValue = "10",
            converter = SurveyCommand.TopConverter.class,
            description = "The maximum number of clients, and of paths, to show. Default: ${DEFAULT-VALUE}")
    private int top = 10;

    @Option(
            names = "--window",
            order = 3,
            paramLabel = "TIME",
            defaultValue = MeasureLoad.SECONDS_DEFAULT + "s",
            converter = WindowConverter.class,
            description = "How far to look back, from 1s to 1m. Default: ${DEFAULT-VALUE}")
    private Duration window = Duration.ofSeconds(MeasureLoad.SECONDS_DEFAULT);

    @Option(names = "--once", order = 4, description = "Print one report and exit, like --count 1.")
    private boolean once;

    @Option(
            names = "--count",
            order = 5,
            paramLabel = "N",
            converter = Arguments.CountConverter.class,
            description = "Exit after this many reports.")
    private @Nullable Long count;

    @Option(
            names = "--interval",
            order = 6,
            paramLabel = "TIME",
            converter = Arguments.TimeConverter.class,
            description = "Repeat the report after this pause, also without a terminal. Default: 2s")
    private @Nullable Duration interval;

    @Option(
            names = "--direct",
            order = 7,
            description = "Ask only the peers named by --connect. This works without a quorum.")
    private boolean direct;

    @Spec
    private @Nullable CommandSpec spec;

    @Override
    int run(BlockingClient service) throws InterruptedException {
        if (once && (count != null || interval != null)) {
            throw new ParameterException(
                    Objects.requireNonNull(spec).commandLine(), "--once cannot be combined with --count or --interval");
        }
        boolean onScreen =
                !environment().json() && ShellCommand.isTerminal(environment().console());
        long reports = count != null ? count : once || interval == null && !onScreen ? 1 : Long.MAX_VALUE;
        boolean redraws = onScreen && reports > 1 && !"dumb".equals(System.getenv("TERM"));
        List<PeerResponse<Load>> peers = ask(service);
        int code = show(peers, redraws);
        // A rejection by every peer, such as NO_AUTH, would only repeat.
        if (peers.stream().allMatch(peer -> peer.value() == null)) {
            return code;
        }
        for (long shown = 1; shown < reports && !isOutputClosed(); shown++) {
            Thread.sleep((interval == null ? INTERVAL_DEFAULT : interval).toMillis());
            if (!redraws && !environment().json()) {
                environment().console().out().println("");
            }
            try {
                code = show(ask(service), redraws);
            } catch (RetryableException outage) {
                // An overloaded ensemble may miss a round, and that is when the operator needs the next one.
                code = Failures.report(outage, environment().console());
            }
        }
        return code;
    }

    private List<PeerResponse<Load>> ask(BlockingClient service) throws InterruptedException {
        return direct
                ? service.queryEach(client -> client.admin().peer().load(window))
                : MemberQueries.askAll(service, peer -> peer.load(window));
    }

    private int show(List<PeerResponse<Load>> peers, boolean redraws) {
        TerminalOutput out = environment().console().out();
        if (redraws) {
            out.writeVerbatim(CLEAR_SCREEN);
        }
        LoadRanking ranking = LoadRanking.of(peers, sort, top);
        if (environment().json()) {
            LoadJson.lines(ranking).forEach(line -> out.printlnVerbatim(line.toString()));
        } else {
            LoadTables.lines(ranking).forEach(out::println);
        }
        return PeerFailures.report(peers, environment().console());
    }

    static final class MeasureConverter implements ITypeConverter<LoadMeasure> {
        @Override
        public LoadMeasure convert(String text) {
            try {
                return LoadMeasure.valueOf(text.toUpperCase(Locale.ROOT));
            } catch (IllegalArgumentException unknown) {
                throw new TypeConversionException(
                        "the measure must be requests, reads, writes, rejected, connects or bytes, not '" + text + "'");
            }
        }
    }

    static final class WindowConverter implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            Duration window = new Arguments.TimeConverter().convert(text);
            if (window.toMillis() % 1_000 != 0
                    || window.toSeconds() < 1
                    || window.toSeconds() > MeasureLoad.SECONDS_MAX) {
                throw new TypeConversionException(
                        "the window must be 1 to " + MeasureLoad.SECONDS_MAX + " whole seconds, not '" + text + "'");
            }
            return window;
        }
    }
}
