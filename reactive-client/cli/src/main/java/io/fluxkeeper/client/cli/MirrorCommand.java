package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.znode.AccessRules;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.link.file.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import reactor.core.publisher.Flux;

@Command(
        name = "mirror",
        sortOptions = false,
        description = {
            "Keeps a file equal to a znode's data, from the current value on.",
            "The file is replaced atomically, and keeps its owner, permissions and ACL.",
            "A new file is readable only by its owner, unless everybody may read the znode.",
            "If COMMAND is given, runs it for the first value and after each change of the file.",
            ""
        })
final class MirrorCommand extends ServiceCommand {
    @Option(names = "--once", order = 1, description = "Exit after the current value; exit with 1 if there is none.")
    private boolean once;

    @Option(
            names = "--delete",
            order = 2,
            description =
                    "Delete the file while the znode does not exist; it comes back with its permissions. By default, the file keeps its contents.")
    private boolean deletes;

    @Parameters(
            index = "0",
            paramLabel = "PATH",
            converter = Arguments.PathConverter.class,
            description = "The path of the znode.")
    private ZnodePath path = ZnodePath.ROOT;

    @Parameters(index = "1", paramLabel = "FILE", description = "The file; its directory must be writable.")
    private Path file = Path.of("");

    @Parameters(
            index = "2..*",
            paramLabel = "COMMAND",
            description = "The program that reloads the file, with its arguments. Put -- before the program name.")
    private List<String> command = new ArrayList<>();

    /** Whether the program has succeeded for the file's contents. An earlier process may have ended before it ran. */
    private boolean reloaded;

    @Override
    int run(BlockingClient service) throws InterruptedException {
        Console console = environment().console();
        if (file.toString().equals(DataOptions.STANDARD_INPUT)) {
            console.printError("FILE must be a path; to print the values, use observe --data");
            return Cli.USAGE;
        }
        FluxkeeperClient client = service.forReads();
        // A peer that lags must not turn the file back to an older value.
        service.await(client.raw().existence(path.value(), Freshness.linearizable()));
        reportOutages(client);
        try (BlockingFluxIterator<TreeEvent.OfZnode> states = new BlockingFluxIterator<>(states(client), 1)) {
            while (true) {
                boolean succeeded = apply(states.next(), service, console);
                if (once) {
                    return succeeded ? Cli.OK : Cli.REFUSED;
                }
            }
        } catch (IOException failure) {
            console.printError("cannot replace " + file + ": " + FileErrors.reason(failure));
            return Cli.OUTPUT_LOST;
        }
    }

    /** Emits the znode's state, in which a missing znode has no stat. A slow subscriber gets only the latest one. */
    private Flux<TreeEvent.OfZnode> states(FluxkeeperClient client) {
        return client.observe(new ObserveSpec(path, 0, true))
                .buffer(2, 1)
                .<TreeEvent.OfZnode>handle((pair, states) -> {
                    TreeEvent event = pair.get(pair.size() - 1);
                    if (event instanceof TreeEvent.OfZnode znode) {
                        states.next(znode);
                    } else if (event instanceof TreeEvent.Exact && pair.get(0) instanceof TreeEvent.Reset) {
                        states.next(new TreeEvent.Changed(
                                event.zxid(), event.position(), EventType.DELETED, path, null, null));
                    }
                })
                .onBackpressureLatest();
    }

    private boolean apply(TreeEvent.OfZnode state, BlockingClient service, Console console)
            throws IOException, InterruptedException {
        boolean missing = state.stat() == null;
        if (missing && !deletes || OutputFormat.lacksData(state)) {
            console.printError(path + (missing ? " does not exist or is unreadable" : " has damaged data") + ", so "
                    + file + " is left as it is");
            return false;
        }
        boolean closed = !missing
                && !Files.exists(file)
                && service.awaitEnd(service.forReads()
                        .raw()
                        .acl(path.value())
                        .map(access -> !AccessRules.isWorldReadable(access.acl()))
                        .onErrorReturn(true));
        boolean changed = new MirroredFile(file, closed)
                .update(missing ? null : Objects.requireNonNullElse(state.data(), new byte[0]));
        if (changed || !reloaded) {
            reloaded = command.isEmpty() || new EventProgram(command, false, console).run(state, state.position());
        }
        return reloaded;
    }
}
