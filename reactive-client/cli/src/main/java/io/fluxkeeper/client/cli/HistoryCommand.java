package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.ZnodeHistory;
import io.fluxkeeper.client.options.Times;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.PastEvent;
import io.fluxkeeper.core.protocol.PastReach;
import io.fluxkeeper.core.protocol.PastTimeline;
import io.fluxkeeper.core.protocol.PointInTime;
import io.fluxkeeper.core.protocol.TimelineQuery;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "history",
        sortOptions = false,
        description = {"Lists a znode's current value and its retained past values, newest first.", ""},
        footer = {
            "",
            "To restore a znode with its descendants:",
            "fluxkeeper revert PATH --to ZXID",
            "To restore only its value:",
            "fluxkeeper get --raw --at ZXID PATH > old && fluxkeeper put PATH --file old"
        })
final class HistoryCommand extends ServiceCommand {
    private static final List<String> HEADER = List.of("ZXID", "CHANGE", "TIME", "VERSION", "BYTES", "DATA");

    @Option(
            names = {"-n", "--count"},
            order = 1,
            paramLabel = "N",
            converter = Arguments.CountConverter.class,
            description = "List at most this many changes, up to 1000. Default: ${DEFAULT-VALUE}")
    private long count = 20;

    @Option(
            names = "--at",
            order = 2,
            paramLabel = "ZXID",
            converter = Arguments.ZxidConverter.class,
            description = "Leave out the changes after this zxid.")
    private @Nullable Zxid at;

    @Option(names = "--reach", order = 3, description = "Print only how far back the subtree can be read and reverted.")
    private boolean onlyReach;

    @Option(
            names = "--timeline",
            order = 4,
            description = "List the deletions and changes of the whole subtree, and how to revert each.")
    private boolean timeline;

    @Option(
            names = "--since",
            order = 5,
            paramLabel = "TIME",
            converter = MillisConverter.class,
            description = "Start the timeline at an age or a time, such as 1h or 14:05.")
    private @Nullable Long sinceMillis;

    @Option(
            names = "--until",
            order = 6,
            paramLabel = "TIME",
            converter = MillisConverter.class,
            description = "End the timeline at an age or a time.")
    private @Nullable Long untilMillis;

    @Option(names = "--unfold", order = 7, description = "List each run of steady activity in the timeline.")
    private boolean unfold;

    @Spec
    private @Nullable CommandSpec spec;

    @Parameters(
            paramLabel = "PATH",
            converter = Arguments.PathConverter.class,
            description = "The path of an existing or deleted znode.")
    private ZnodePath path = ZnodePath.ROOT;

    /** Parses an age or a time. A zxid is not accepted, so 14:05 is unambiguous. */
    static final class MillisConverter implements CommandLine.ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            try {
                return Times.parse(text.strip(), new PastPointConverter().now(), ZoneId.systemDefault())
                        .toEpochMilli();
            } catch (DateTimeException | ArithmeticException malformed) {
                throw new CommandLine.TypeConversionException(
                        "a time must be an age (10m), a time of day (14:05) or a date (2026-01-31 14:05 UTC), not '"
                                + text + "'");
            }
        }
    }

    @Override
    int run(BlockingClient service) throws InterruptedException {
        if (timeline) {
            return printTimeline(service);
        }
        if (sinceMillis != null || untilMillis != null || unfold) {
            throw new CommandLine.ParameterException(
                    Objects.requireNonNull(spec).commandLine(), "--since, --until and --unfold require --timeline");
        }
        if (onlyReach) {
            return printReach(service);
        }
        ZnodeHistory history = service.await(service.forReads().at(path.value()).history(at, (int)
                Math.min(count, ClientRequest.GetHistory.LIMIT_MAX)));
        Console console = environment().console();
        String reach = "the history begins at zxid " + history.keptFrom();
        if (history.revisions().isEmpty()) {
            console.printError("no readable change of " + path + " was found; " + reach);
            mentionReach(service);
            return Cli.REFUSED;
        }
        if (environment().json()) {
            history.revisions().forEach(revision -> print(() -> "", () -> json(revision, history.keptFrom())));
        } else {
            List<List<String>> rows = new ArrayList<>(List.of(HEADER));
            history.revisions().forEach(revision -> rows.add(row(revision)));
            OutputFormat.table(rows).forEach(console.out()::println);
        }
        if (history.next() == null) {
            console.printError(reach);
            mentionReach(service);
        } else {
            // Scripts read the next zxid from the end of standard error.
            mentionReach(service);
            console.printError("there may be older values; continue with --at " + history.next());
        }
        return Cli.OK;
    }

    private int printTimeline(BlockingClient service) throws InterruptedException {
        CommandLine command = Objects.requireNonNull(spec).commandLine();
        if (onlyReach || at != null || command.getParseResult().hasMatchedOption("--count")) {
            throw new CommandLine.ParameterException(
                    command, "--timeline cannot be combined with --reach, --at or --count");
        }
        if (sinceMillis != null && untilMillis != null && sinceMillis > untilMillis) {
            throw new CommandLine.ParameterException(command, "--since must not be later than --until");
        }
        Console console = environment().console();
        TimelineQuery query = new TimelineQuery(sinceMillis, untilMillis, !unfold);
        PastTimeline summary = ProgressReport.await(
                service, console, service.forReads().timeline(path.value(), query), () -> "reading the timeline");
        List<PastEvent> events = summary.events();
        if (events.isEmpty()) {
            console.printError("no readable deletion or change in " + path + " was found");
        } else if (environment().json()) {
            events.forEach(event -> print(() -> "", () -> Timeline.json(event)));
        } else {
            Timeline.lines(events, !unfold).forEach(console.out()::println);
            Timeline.advice(events, !unfold).forEach(console::printError);
        }
        if (summary.omitted() > 0) {
            console.printError("older and smaller events are not listed (" + summary.omitted()
                    + "); narrow the path, or the time with --since and --until");
        }
        mentionReach(service);
        return events.isEmpty() ? Cli.REFUSED : Cli.OK;
    }

    private static List<String> restorePoints(PastReach reach) {
        return Objects.requireNonNullElse(reach.restorePoints(), List.<PastReach.RestorePoints>of()).stream()
                .map(points -> "every "
                        + Duration.ofMillis(points.periodMillis())
                                .toString()
                                .substring(2)
                                .toLowerCase(Locale.ROOT) + " from " + Instant.ofEpochMilli(points.fromMillis()))
                .toList();
    }

    private int printReach(BlockingClient service) throws InterruptedException {
        CommandLine command = Objects.requireNonNull(spec).commandLine();
        if (at != null || command.getParseResult().hasMatchedOption("--count")) {
            throw new CommandLine.ParameterException(command, "--reach cannot be combined with --at or --count");
        }
        PastReach reach = service.await(service.forReads().pastReach(path.value()));
        ZnodePath limitedBy = reach.limitedBy();
        print(
                () -> describe(reach),
                () -> new JsonLine()
                        .put("path", path.value())
                        .put("zxid", reach.zxid().toString())
                        .put("time", reach.timeMillis())
                        .put("limitedBy", limitedBy == null ? null : limitedBy.value())
                        .put("restorePoints", restorePoints(reach)));
        if (service.awaitNullable(service.forReads().raw().exists(path.value())) == null) {
            environment().console().printError(path + " does not exist now; check the spelling, unless it was deleted");
        }
        return Cli.OK;
    }

    private void mentionReach(BlockingClient service) throws InterruptedException {
        PastReach reach = PastEntries.reachIfKnown(service, path);
        if (reach != null) {
            environment().console().printError(describe(reach));
        }
    }

    private String describe(PastReach reach) {
        return path + " can be read and reverted back to "
                + PastPoint.text(PointInTime.ofEpochMillis(reach.timeMillis()))
                + " (zxid " + reach.zxid() + ")"
                + (reach.limitedBy() == null
                        ? ""
                        : "; older versions at or below " + reach.limitedBy() + " were dropped or purged")
                + (reach.restorePoints() == null
                        ? ""
                        : "; earlier restore points: " + String.join(", ", restorePoints(reach)));
    }

    private static List<String> row(ZnodeHistory.Revision revision) {
        Stat stat = revision.stat();
        byte[] data = revision.preview();
        return List.of(
                revision.zxid().toString(),
                revision.type().name(),
                stat == null
                        ? "-"
                        : Instant.ofEpochMilli(stat.mtime())
                                .truncatedTo(ChronoUnit.SECONDS)
                                .toString(),
                stat == null ? "-" : Integer.toString(stat.version()),
                stat == null ? "-" : Integer.toString(stat.dataLength()),
                data == null ? "-" : OutputFormat.preview(data));
    }

    /**
     * Formats a revision as JSON. Truncated data is omitted, so that a script cannot mistake it for the whole value.
     */
    private JsonLine json(ZnodeHistory.Revision revision, Zxid keptFrom) {
        JsonLine line = new JsonLine()
                .put("path", path.value())
                .put("zxid", revision.zxid().toString())
                .put("type", revision.type().name())
                .putStat(revision.stat())
                .put("keptFrom", keptFrom.toString());
        return revision.isWhole() ? line.putData(revision.preview()) : line;
    }
}
