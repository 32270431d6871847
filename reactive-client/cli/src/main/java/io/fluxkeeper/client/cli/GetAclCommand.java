package io.fluxkeeper.client.cli;

import io.fluxkeeper.core.protocol.PastZnode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.AclFormat;
import io.fluxkeeper.core.znode.Acls;
import io.fluxkeeper.core.znode.ZnodePath;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "getacl",
        sortOptions = false,
        description = {"Prints the ACL of a znode, in the syntax of the setacl command.", ""})
final class GetAclCommand extends ServiceCommand {
    @Mixin
    private AtOption at = new AtOption();

    @Parameters(paramLabel = "PATH", converter = Arguments.PathConverter.class, description = "The path of the znode.")
    private ZnodePath path = ZnodePath.ROOT;

    @Override
    int run(BlockingClient service) throws InterruptedException {
        PastZnode then = at.read(service, path);
        if (then != null) {
            printLines(
                    () -> AclFormat.formatLines(Acls.explicit(then.acl())),
                    () -> new JsonLine()
                            .put("path", path.value())
                            .put("zxid", then.stat().mzxid().toString())
                            .put("acl", AclText.of(then.acl()))
                            .putPastStat(then.stat()));
            return Cli.OK;
        }
        ServerReply.Access reply = service.await(service.forReads().raw().acl(path.value()));
        String acl = AclText.of(reply.acl());
        printLines(
                () -> AclFormat.formatLines(Acls.explicit(reply.acl())),
                () -> new JsonLine()
                        .put("path", path.value())
                        .put("zxid", reply.zxid().toString())
                        .put("acl", acl)
                        .putStat(reply.stat()));
        return Cli.OK;
    }
}
