package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperException;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.znode.ZnodePath;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

@Command(
        name = "purge",
        sortOptions = false,
        description = {
            "Permanently erases the past of a subtree, for example after a secret has leaked.",
            PurgeCommand.LIMITS,
            PurgeCommand.SIDE_EFFECT,
            PurgeCommand.ANCESTORS,
            ""
        })
final class PurgeCommand extends ServiceCommand {
    static final String LIMITS = "Current values and old backups are not erased."
            + " Each running peer cleans its files within about ten minutes.";
    static final String SIDE_EFFECT =
            "The change log is emptied: the history of every znode starts anew, and watches that lag behind are reset.";

    static final String ANCESTORS =
            "Its ancestors can then no longer be listed or reverted as they were before, so finish any revert first.";

    @Option(
            names = {"-y", "--yes"},
            order = 1,
            description = "Purge without asking. Required without a terminal.")
    private boolean yes;

    @Option(names = "--force", order = 2, description = "Purge even if no trace of PATH is found.")
    private boolean force;

    @Parameters(
            paramLabel = "PATH",
            converter = Arguments.PathConverter.class,
            description = "The root of the subtree, which need not exist any more.")
    private ZnodePath path = ZnodePath.ROOT;

    @Override
    int run(BlockingClient service) throws InterruptedException {
        Console console = environment().console();
        if (!force && !hasTrace(service)) {
            console.printError("nothing was purged: " + path
                    + " does not exist, and is in neither the change log nor the undo log."
                    + " Check the spelling, or pass --force");
            return Cli.REFUSED;
        }
        console.printError(LIMITS);
        console.printError(SIDE_EFFECT);
        console.printError(ANCESTORS);
        if (!yes) {
            Prompt prompt = environment().root().prompt();
            if (prompt == null) {
                console.printError("nothing was purged; without a terminal, confirm with --yes");
                return Cli.USAGE;
            }
            if (!prompt.confirm("Permanently erase the past of " + path + " and its descendants?")) {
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

    /** A mistyped path would leave the secret in place, and still empty the change log. */
    private boolean hasTrace(BlockingClient service) throws InterruptedException {
        FluxkeeperClient client = service.forWrites();
        Mono<Boolean> inHistory = client.at(path.value())
                .history(null, 1)
                .map(history -> !history.revisions().isEmpty());
        // Whatever is missing now and can be read in the past has been deleted, and the timeline lists that delete.
        Mono<Boolean> inUndoLog = client.timeline(path.value()).map(events -> !events.isEmpty());
        // If the past cannot be read, the purge itself decides whether it is allowed.
        return service.awaitEnd(Flux.concat(client.raw().exists(path.value()).hasElement(), inHistory, inUndoLog)
                .hasElement(true)
                .onErrorReturn(FluxkeeperException.class, true));
    }
}
