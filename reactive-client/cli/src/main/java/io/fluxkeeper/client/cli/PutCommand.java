package io.fluxkeeper.client.cli;

import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "put",
        sortOptions = false,
        description = {
            "Sets the data of a znode, creating it and its parents if necessary.",
            "Prints the new version, which is 0 for a new znode.",
            ""
        })
final class PutCommand extends ServiceCommand {
    @Mixin
    private ValueOptions source = new ValueOptions();

    @Parameters(
            index = "0",
            paramLabel = "PATH",
            converter = Arguments.PathConverter.class,
            description = "The path of the znode to write.")
    private ZnodePath path = ZnodePath.ROOT;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "DATA",
            converter = Arguments.DataConverter.class,
            description = "The data, stored as UTF-8. Use - to read standard input.")
    private @Nullable String data;

    @Override
    int run(BlockingClient service) throws InterruptedException {
        byte[] value = source.requiredBytes(data, environment());
        service.begin(); // restart the timeout: reading the data must not count against it
        Stat stat = service.awaitWrite(service.forWrites().at(path.value()).put(value));
        print(
                () -> "version " + stat.version(),
                () -> new JsonLine()
                        .put("path", path.value())
                        .put("zxid", stat.mzxid().toString())
                        .putStat(stat));
        return Cli.OK;
    }
}
