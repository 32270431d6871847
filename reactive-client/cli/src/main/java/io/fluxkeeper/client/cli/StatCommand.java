package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "stat",
        sortOptions = false,
        description = {"Prints the stat (metadata) of a znode.", ""})
final class StatCommand extends ServiceCommand {
    @ArgGroup
    private @Nullable FreshnessOptions freshness;

    @Parameters(paramLabel = "PATH", converter = Arguments.PathConverter.class, description = "The path of the znode.")
    private ZnodePath path = ZnodePath.ROOT;

    @Override
    int run(BlockingClient service) throws InterruptedException {
        Freshness wanted = FreshnessOptions.of(freshness, this);
        ServerReply.Existence reply =
                service.await(service.forReads(wanted).raw().existence(path.value(), wanted));
        Stat stat = reply.stat();
        if (stat == null) {
            environment().console().printError("NO_NODE: " + path + " does not exist");
            return Cli.REFUSED;
        }
        printLines(
                () -> OutputFormat.of(stat),
                () -> new JsonLine()
                        .put("path", path.value())
                        .put("zxid", reply.zxid().toString())
                        .putStat(stat));
        return Cli.OK;
    }
}
