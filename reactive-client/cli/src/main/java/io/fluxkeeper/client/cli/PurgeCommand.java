package io.fluxkeeper.client.cli;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.znode.ZnodePath;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "purge",
        sortOptions = false,
        description = {
            "Erases the past of a subtree for good, for example after a secret has leaked.",
            PurgeCommand.LIMITS,
            PurgeCommand.SIDE_EFFECT,
            ""
        })
final class PurgeCommand extends ServiceCommand {
    static final String LIMITS = "Current values, old backups and the journal's files are not erased.";
    static final String SIDE_EFFECT =
            "The change log is emptied: the history of every znode starts anew, and watches that lag behind are reset.";

    @Option(
            names = {"-y", "--yes"},
            order = 1,
            description = "Purge without asking. Required without a terminal.")
    private boolean yes;

    @Parameters(
            paramLabel = "PATH",
            converter = Arguments.PathConverter.class,
            description = "The root of the subtree, which need not exist any more.")
    private ZnodePath path = ZnodePath.ROOT;

    @Override
    int run(BlockingClient service) throws InterruptedException {
        Console console = environment().console();
        console.printError(LIMITS);
        console.printError(SIDE_EFFECT);
        if (!yes) {
            Prompt prompt = environment().root().prompt();
            if (prompt == null) {
                console.printError("nothing was purged; without a terminal, confirm with --yes");
                return Cli.USAGE;
            }
            if (!prompt.confirm("Erase the past of " + path + " and its descendants for good?")) {
                console.printError("nothing was purged");
                return Cli.REFUSED;
            }
        }
        Zxid zxid = service.awaitWrite(service.forWrites().admin().purge(path.value()));
        print(
                () -> "purged; the past of " + path + " now begins at zxid " + zxid,
                () -> new JsonLine().put("path", path.value()).put("zxid", zxid.toString()));
        return Cli.OK;
    }
}
