package io.fluxkeeper.client.cli;

import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Acls;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import reactor.core.scheduler.Schedulers;

@Command(
        name = "setacl",
        sortOptions = false,
        description = {
            "Replaces the ACL of a znode, and prints the new ACL version.",
            "If descendants would stay more open, you must choose -R or --only.",
            ""
        },
        footer = {
            "",
            "Permissions: c (create children), d (delete children), r (read), w (write), a (change the ACL).",
            "Examples: auth::cdrwa gives full access to the identities you authenticated as"
                    + " (--auth); world:anyone:r gives read access to everyone."
        })
final class SetAclCommand extends ServiceCommand {
    /** Makes the options mutually exclusive, because an expected version describes only one znode. */
    private static final class Extent {
        @Option(
                names = {"-v", "--version"},
                order = 1,
                paramLabel = "N",
                converter = Arguments.VersionConverter.class,
                description = "Replace the ACL only if it has this version (the aversion field of the znode's stat).")
        private int version = Operation.ANY_VERSION;

        @Option(
                names = {"-R", "-r", "--recursive"},
                order = 2,
                description = "Also replace the ACLs of all descendants, and print the number of changed znodes.")
        private boolean recursive;
    }

    @ArgGroup
    private Extent extent = new Extent();

    @Option(names = "--only", order = 3, description = "Change this znode alone, even if descendants stay more open.")
    private boolean only;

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
        if (only && extent.recursive) {
            environment().console().printError("--only and --recursive are mutually exclusive");
            return Cli.USAGE;
        }
        List<Acl> stored = AclWarnings.check(
                path.value(), acl.acl(), service, environment().console());
        if (extent.recursive) {
            return setAll(service);
        }
        if (!only && !stored.contains(Acl.OPEN)) {
            requireNoneMoreOpen(service, stored);
        }
        ServerReply.AclSet reply =
                service.awaitWrite(service.forWrites().raw().setAcl(path.value(), acl.unlessOpen(), extent.version));
        print(
                () -> "version " + reply.stat().aversion(),
                () -> new JsonLine()
                        .put("path", path.value())
                        .put("zxid", reply.zxid().toString())
                        .putStat(reply.stat()));
        return Cli.OK;
    }

    private void requireNoneMoreOpen(BlockingClient service, List<Acl> stored) throws InterruptedException {
        SubtreeAcls.Found found = service.awaitEnd(SubtreeAcls.walk(service.forWrites(), path)
                        .skip(1)
                        .filter(descendant -> !Acls.isWithin(descendant.acl(), stored))
                        .next()
                        .singleOptional())
                .orElse(null);
        if (found != null) {
            String why = Acls.isMasked(found.acl())
                    ? "you may not see all ACLs at and below " + found.path() + ", so znodes may stay more open than "
                    : found.path() + " would stay more open than ";
            throw Failures.refused(
                    ErrorCode.INVALID_ACL,
                    path,
                    why + path + "; pass -R to change the subtree, or --only to change the znode alone");
        }
    }

    private int setAll(BlockingClient service) throws InterruptedException {
        Console console = environment().console();
        RecursiveSetAcl walk = new RecursiveSetAcl(service.forWrites(), path, acl.unlessOpen());
        long problems;
        try {
            problems = service.awaitEnd(walk.run()
                    .publishOn(Schedulers.boundedElastic())
                    .doOnNext(console::printError)
                    .count());
        } catch (InterruptedException | RuntimeException failure) {
            if (walk.changed() > 0) {
                console.printError("stopped after changing at least " + OutputFormat.znodes(walk.changed()));
            }
            throw failure;
        }
        print(
                () -> OutputFormat.znodes(walk.changed()) + " changed",
                () -> new JsonLine()
                        .put("path", path.value())
                        .put("changed", walk.changed())
                        .put("problems", problems));
        return problems == 0 ? Cli.OK : Cli.REFUSED;
    }
}
