package io.fluxkeeper.client.cli;

import io.fluxkeeper.core.znode.ZnodePath;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "mv",
        sortOptions = false,
        description = {
            "Moves a znode and its descendants in one transaction, with their ACLs and kinds.",
            "Refuses a subtree that has ephemeral znodes, or that does not fit into one transaction.",
            ""
        })
final class MoveCommand extends ServiceCommand {
    @Parameters(
            index = "0",
            paramLabel = "FROM",
            converter = Arguments.PathConverter.class,
            description = "The znode to move.")
    private ZnodePath from = ZnodePath.ROOT;

    @Parameters(
            index = "1",
            paramLabel = "TO",
            converter = Arguments.PathConverter.class,
            description = "Its new path, which must not exist, and whose parent must.")
    private ZnodePath to = ZnodePath.ROOT;

    @Override
    int run(BlockingClient service) throws InterruptedException {
        int moved = service.awaitWrite(service.forWrites().at(from.value()).moveTo(to.value()));
        print(
                () -> OutputFormat.znodes(moved) + " moved",
                () -> new JsonLine()
                        .put("from", from.value())
                        .put("to", to.value())
                        .put("moved", moved));
        return Cli.OK;
    }
}
