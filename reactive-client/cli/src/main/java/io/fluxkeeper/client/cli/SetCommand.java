package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.Previous;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "set",
        sortOptions = false,
        description = {"Replaces the data of a znode and prints its new version.", ""})
final class SetCommand extends ServiceCommand {
    @Option(
            names = {"-v", "--version"},
            order = 1,
            paramLabel = "N",
            converter = Arguments.VersionConverter.class,
            description = "Replace the data only if the znode has this data version.")
    private int version = Operation.ANY_VERSION;

    @Option(
            names = "--previous",
            order = 2,
            description = "Print the previous data instead of the new version. Fails if that data exceeds 511 bytes.")
    private boolean previous;

    @Parameters(
            index = "0",
            paramLabel = "PATH",
            converter = Arguments.PathConverter.class,
            description = "The path of the znode to update.")
    private ZnodePath path = ZnodePath.ROOT;

    @Mixin
    private ValueOptions source = new ValueOptions();

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "DATA",
            converter = Arguments.DataConverter.class,
            description = "The new data, stored as UTF-8. Use - to read standard input.")
    private @Nullable String data;

    @Override
    int run(BlockingClient service) throws InterruptedException {
        byte[] value = source.requiredBytes(data, environment());
        service.begin(); // restart the timeout: reading the data must not count against it
        FluxkeeperClient client = service.forWrites();
        ServerReply.DataSet reply = service.awaitWrite(client.raw().set(path.value(), value, version, previous));
        Previous replaced = reply.previous();
        Supplier<JsonLine> json = () -> new JsonLine()
                .put("path", path.value())
                .put("zxid", reply.zxid().toString())
                .putStat(reply.stat())
                .putPrevious(replaced);
        if (replaced == null) {
            print(() -> "version " + reply.stat().version(), json);
        } else {
            printData(replaced.data(), json);
        }
        return Cli.OK;
    }
}
