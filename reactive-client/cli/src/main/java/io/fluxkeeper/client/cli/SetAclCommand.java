package io.fluxkeeper.client.cli;

import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "setacl",
        sortOptions = false,
        description = {"Replaces the ACL of a znode, and prints the new ACL version.", ""},
        footer = {
            "",
            "Permissions: c (create children), d (delete children), r (read), w (write), a (change the ACL).",
            "Examples: auth::cdrwa gives full access to the identities you authenticated as"
                    + " (--auth); world:anyone:r gives read access to everyone."
        })
final class SetAclCommand extends ServiceCommand {
    @Option(
            names = {"-v", "--version"},
            order = 1,
            paramLabel = "N",
            converter = Arguments.VersionConverter.class,
            description = "Replace the ACL only if it has this version (the aversion field of the znode's stat).")
    private int version = Operation.ANY_VERSION;

    @Parameters(
            index = "0",
            paramLabel = "PATH",
            converter = Arguments.PathConverter.class,
            description = "The path of the znode.")
    private ZnodePath path = ZnodePath.ROOT;

    @Parameters(
            index = "1",
            paramLabel = AclText.FORM,
            hideParamSyntax = true,
            converter = AclText.Converter.class,
            description = "The new ACL.")
    private AclText acl = new AclText(List.of(Acl.OPEN));

    @Override
    int run(BlockingClient service) throws InterruptedException {
        ServerReply.AclSet reply =
                service.awaitWrite(service.forWrites().raw().setAcl(path.value(), acl.unlessOpen(), version));
        print(
                () -> "version " + reply.stat().aversion(),
                () -> new JsonLine()
                        .put("path", path.value())
                        .put("zxid", reply.zxid().toString())
                        .putStat(reply.stat()));
        return Cli.OK;
    }
}
