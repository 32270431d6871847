package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.core.protocol.PastZnode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "stat",
        sortOptions = false,
        description = {"Prints the stat (metadata) of a znode.", ""})
final class StatCommand extends ServiceCommand {
    @ArgGroup
    private @Nullable FreshnessOptions freshness;

    @Mixin
    private AtOption at = new AtOption();

    @Parameters(paramLabel = "PATH", converter = Arguments.PathConverter.class, description = "The path of the znode.")
    private ZnodePath path = ZnodePath.ROOT;

    @Spec
    private @Nullable CommandSpec spec;

    @Override
    int run(BlockingClient service) throws InterruptedException {
        Freshness wanted = FreshnessOptions.of(freshness, this);
        if (at.point() != null) {
            FreshnessOptions.requireFitForPast(wanted, Objects.requireNonNull(spec));
        }
        PastZnode then = at.read(service, path);
        if (then != null) {
            printLines(
                    () -> OutputFormat.ofPast(then.stat()),
                    () -> new JsonLine()
                            .put("path", path.value())
                            .put("zxid", then.stat().mzxid().toString())
                            .putPastStat(then.stat()));
            return Cli.OK;
        }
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
