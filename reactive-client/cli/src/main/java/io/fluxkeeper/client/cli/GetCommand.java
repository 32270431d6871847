package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.client.RawClient;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "get",
        sortOptions = false,
        description = {"Prints the data of a znode. Binary data is printed in base64, prefixed with 'base64:'.", ""})
final class GetCommand extends ServiceCommand {
    @Option(
            names = {"-s", "--stat"},
            order = 1,
            description = "Also print the znode's stat (metadata), after the data.")
    private boolean withStat;

    @Option(names = "--raw", order = 2, description = "Print the raw bytes, without a newline.")
    private boolean raw;

    @Option(
            names = "--at",
            order = 3,
            paramLabel = "ZXID",
            converter = Arguments.ZxidConverter.class,
            description = "Print the data that the znode had at this zxid; see the history command.")
    private @Nullable Zxid at;

    @ArgGroup
    private @Nullable FreshnessOptions freshness;

    @Parameters(
            paramLabel = "PATH",
            converter = Arguments.PathConverter.class,
            description = "The path of the znode to read.")
    private ZnodePath path = ZnodePath.ROOT;

    @Spec
    private @Nullable CommandSpec spec;

    @Override
    int run(BlockingClient service) throws InterruptedException {
        if (raw && (withStat || environment().json())) {
            throw new ParameterException(
                    Objects.requireNonNull(spec).commandLine(), "--raw cannot be combined with --json or --stat");
        }
        Freshness wanted = FreshnessOptions.of(freshness, this);
        if (at != null && wanted instanceof Freshness.AllowStale) {
            throw new ParameterException(
                    Objects.requireNonNull(spec).commandLine(), "--at cannot be combined with --allow-stale");
        }
        RawClient client = service.forReads(wanted).raw();
        ServerReply.Data reply =
                service.await(at == null ? client.get(path.value(), wanted) : client.getAt(path.value(), at));
        byte[] data = reply.data();
        if (!raw) {
            printData(data, () -> json(reply));
            if (withStat && !environment().json()) {
                OutputFormat.of(reply.stat()).forEach(environment().console().out()::println);
            }
        } else if (data != null) {
            environment().console().out().writeVerbatim(data);
        }
        return Cli.OK;
    }

    private JsonLine json(ServerReply.Data reply) {
        JsonLine line = new JsonLine()
                .put("path", path.value())
                .put("zxid", reply.zxid().toString())
                .putData(reply.data());
        return withStat
                ? line.putStat(reply.stat())
                : line.put("version", reply.stat().version());
    }
}
