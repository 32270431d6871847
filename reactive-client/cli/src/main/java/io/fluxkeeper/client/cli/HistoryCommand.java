package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.ZnodeHistory;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "history",
        sortOptions = false,
        description = {"Lists a znode's current value and its retained past values, newest first.", ""},
        footer = {
            "",
            "To restore a value:",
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

    @Parameters(
            paramLabel = "PATH",
            converter = Arguments.PathConverter.class,
            description = "The path of an existing or deleted znode.")
    private ZnodePath path = ZnodePath.ROOT;

    @Override
    int run(BlockingClient service) throws InterruptedException {
        ZnodeHistory history = service.await(service.forReads().at(path.value()).history(at, (int)
                Math.min(count, ClientRequest.GetHistory.LIMIT_MAX)));
        Console console = environment().console();
        String reach = "the history begins at zxid " + history.keptFrom();
        if (history.revisions().isEmpty()) {
            console.printError("no readable change of " + path + " was found; " + reach);
            return Cli.REFUSED;
        }
        if (environment().json()) {
            history.revisions().forEach(revision -> print(() -> "", () -> json(revision, history.keptFrom())));
        } else {
            List<List<String>> rows = new ArrayList<>(List.of(HEADER));
            history.revisions().forEach(revision -> rows.add(row(revision)));
            OutputFormat.table(rows).forEach(console.out()::println);
        }
        console.printError(
                history.next() == null ? reach : "there may be older values; continue with --at " + history.next());
        return Cli.OK;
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
