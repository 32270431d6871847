package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.ObserveSpec;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "observe",
        sortOptions = false,
        description = {
            "Prints a znode and everything below it, then every change, one per line.",
            "The initial state is printed between a RESET line and an EXACT line.",
            "Runs until interrupted, or until --count lines are printed.",
            ""
        })
final class ObserveCommand extends StreamCommand {
    @Option(
            names = "--depth",
            order = 1,
            paramLabel = "N",
            converter = Arguments.LevelsConverter.class,
            description = "Include only this many levels below PATH; 0 includes only PATH itself.")
    private @Nullable Integer depth;

    @Option(names = "--data", order = 9, description = "Print the data of each znode.")
    private boolean withData;

    @Override
    int run(BlockingClient service) throws InterruptedException {
        printEvents(awaitPeer(service).observe(new ObserveSpec(path, depth, withData)), withData);
        return Cli.OK;
    }
}
