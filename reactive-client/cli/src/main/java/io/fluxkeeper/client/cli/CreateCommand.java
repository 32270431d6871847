package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.CreateSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.SessionState;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import reactor.core.Disposable;

@Command(
        name = "create",
        sortOptions = false,
        description = {"Creates a znode and prints its path.", ""})
final class CreateCommand extends ServiceCommand {
    @Option(
            names = {"-e", "--ephemeral"},
            order = 1,
            description = "Create an ephemeral znode, which exists until you interrupt this command or exit"
                    + " 'fluxkeeper shell'.")
    private boolean ephemeral;

    @Option(
            names = {"-s", "--sequential"},
            order = 2,
            description = "Append an increasing ten-digit sequence number to the znode's name.")
    private boolean sequential;

    @Option(
            names = {"-p", "--parents"},
            order = 3,
            description = "Create missing parents, with no data. They get the ACL of --acl, or else inherit theirs.")
    private boolean parents;

    @Option(
            names = "--container",
            order = 4,
            description = "Create a container znode, which is deleted automatically after its last child is deleted.")
    private boolean container;

    @Option(
            names = "--or-get",
            order = 7,
            description = "If the znode already exists, leave it unchanged and print its path.")
    private boolean orGet;

    @Option(
            names = "--long",
            order = 8,
            description = "Use a 23-digit sequence number that stays unique even if the parent is recreated."
                    + " Requires --sequential.")
    private boolean longNumber;

    @Option(
            names = "--ttl",
            order = 6,
            paramLabel = "TIME",
            converter = Arguments.TtlConverter.class,
            description = "Delete the znode once it has no children and has not been modified for this long,"
                    + " such as 30s, 10m or 7d.")
    private @Nullable Duration timeToLive;

    @Option(
            names = "--acl",
            order = 5,
            paramLabel = AclText.FORM,
            hideParamSyntax = true,
            converter = AclText.Converter.class,
            description = "The znode's ACL, in the syntax of the setacl command. Default: the parent's.")
    private @Nullable AclText acl;

    @Mixin
    private ValueOptions source = new ValueOptions();

    @Parameters(
            index = "0",
            paramLabel = "PATH",
            converter = Arguments.DataConverter.class,
            description = "The path of the new znode. With --sequential, the sequence number is appended to this"
                    + " path, and the path may end with /.")
    private String path = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "DATA",
            converter = Arguments.DataConverter.class,
            description = "The znode's data, stored as UTF-8. Use - to read standard input. Default: no data.")
    private @Nullable String data;

    @Spec
    private @Nullable CommandSpec spec;

    @Override
    int run(BlockingClient service) throws InterruptedException {
        check();
        byte[] value = source.bytes(data, environment());
        service.begin(); // restart the timeout: reading the data must not count against it
        FluxkeeperClient client = service.forWrites();
        if (acl != null) {
            AclWarnings.check(
                    sequential ? path + "0" : path,
                    acl.acl(),
                    service,
                    environment().console());
        }
        CreateSpec wanted = wanted().data(value);
        ServerReply.Created created;
        try {
            created = service.awaitWrite(client.raw().create(parents ? wanted.withParents() : wanted));
        } catch (NoNodeException noParent) {
            if (parents) {
                throw noParent;
            }
            environment().console().printError(noParent.getMessage() + "; use --parents to create missing parents");
            return Cli.REFUSED;
        }
        print(created);
        return ephemeral && !environment().outlivesCommand() ? hold(client, service) : Cli.OK;
    }

    private void print(ServerReply.Created created) {
        print(
                created.path()::value,
                () -> new JsonLine()
                        .put("path", created.path().value())
                        .put("zxid", created.zxid().toString())
                        .putStat(created.stat()));
    }

    /** Keeps the session, and thus the ephemeral znode, alive until interrupted. */
    private int hold(FluxkeeperClient client, BlockingClient service) throws InterruptedException {
        Console console = environment().console();
        console.out().flush();
        Disposable notice = console.delayedNotice("keeping the ephemeral znode until this command is interrupted")
                .subscribe();
        reportOutages(client);
        SessionState last;
        try {
            last = service.awaitEnd(client.sessionStates().last());
        } finally {
            notice.dispose();
        }
        String how = last instanceof SessionState.Expired ? "EXPIRED" : "CLOSED";
        console.printError("SESSION_EXPIRED: the session has ended (" + how + "), so the ephemeral znode is deleted");
        return Cli.REFUSED;
    }

    /**
     * Validates the options and the path. A converter cannot validate the path, because the rules depend on the create
     * mode.
     */
    private void check() {
        if (container && (ephemeral || sequential)) {
            String other = ephemeral ? "--ephemeral" : "--sequential";
            throw new ParameterException(
                    Objects.requireNonNull(spec).commandLine(), "--container cannot be combined with " + other);
        }
        try {
            Long ttl = timeToLive == null ? null : timeToLive.toMillis();
            new Operation.Create(path, new byte[0], mode(), null, ttl, wanted().options());
        } catch (IllegalArgumentException wrong) {
            String message = "PATH: " + wrong.getMessage() + Arguments.PathConverter.hint(path);
            throw new ParameterException(Objects.requireNonNull(spec).commandLine(), message, wrong);
        }
    }

    private CreateSpec wanted() {
        CreateSpec wanted = CreateSpec.of(path).mode(mode()).acl(aclOrNull()).timeToLive(timeToLive);
        wanted = orGet ? wanted.orGet() : wanted;
        return longNumber ? wanted.withLongNumber() : wanted;
    }

    private @Nullable List<Acl> aclOrNull() {
        return acl == null ? null : acl.acl();
    }

    private CreateMode mode() {
        if (container) {
            return CreateMode.CONTAINER;
        }
        if (ephemeral) {
            return sequential ? CreateMode.EPHEMERAL_SEQUENTIAL : CreateMode.EPHEMERAL;
        }
        return sequential ? CreateMode.PERSISTENT_SEQUENTIAL : CreateMode.PERSISTENT;
    }
}
