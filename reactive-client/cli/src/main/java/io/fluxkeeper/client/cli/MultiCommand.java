package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ApiCodec;
import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.protocol.MalformedRequestException;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.OperationResult;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.TransactionScript;
import io.fluxkeeper.core.znode.Acl;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "multi",
        sortOptions = false,
        description = {"Runs several operations in one atomic transaction, and prints each result.", ""},
        footer = {
            "",
            "The JSON argument is a request body of the znode.multi API, with base64 data:",
            "  {\"operations\": [{\"op\": \"create\", \"path\": \"/a\", \"data\": \"aGk=\"}, ...]}",
            "For a conditional transaction, use the request body of znode.when:",
            "  {\"when\": [{\"is\": \"absent\", \"path\": \"/a\"}], \"then\": [...], \"otherwise\": [...]}"
        })
final class MultiCommand extends ServiceCommand {
    @Mixin
    private DataOptions source = new DataOptions();

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "JSON",
            converter = Arguments.DataConverter.class,
            description = "The operations, as JSON. Use - to read standard input.")
    private @Nullable String json;

    @Spec
    private @Nullable CommandSpec spec;

    @Override
    int run(BlockingClient service) throws InterruptedException {
        if (!source.isGiven(json)) {
            throw usageError("Missing required parameter: 'JSON', or --file FILE");
        }
        TransactionScript instructions = read(source.bytes(json, environment()));
        List<Operation> all = Stream.of(instructions.operations(), instructions.then(), instructions.otherwise())
                .flatMap(branch -> orNothing(branch).stream())
                .toList();
        checkEphemerals(all);
        service.begin(); // restart the timeout: reading the input must not count against it
        Set<List<Acl>> checked = new HashSet<>();
        for (Operation operation : all) {
            List<Acl> acl = operation.newAcl();
            if (acl != null && checked.add(acl)) {
                String suffix = operation instanceof Operation.Create create
                                && create.mode().isSequential()
                        ? "0"
                        : "";
                AclWarnings.check(
                        operation.target() + suffix, acl, service, environment().console());
            }
        }
        FluxkeeperClient client = service.forWrites();
        List<Operation> operations = instructions.operations();
        if (operations == null) {
            return choose(instructions, client, service);
        }
        try {
            ServerReply.MultiDone done = service.awaitWrite(client.raw().multi(operations));
            done.results().forEach(result -> print(result, done.zxid()));
            return Cli.OK;
        } catch (RefusedException refused) {
            if (refused.failedOperation() == null) {
                throw refused;
            }
            String where = " (operations[" + refused.failedOperation() + "])";
            environment().console().printError(refused.getMessage() + where);
            return Cli.REFUSED;
        }
    }

    private int choose(TransactionScript instructions, FluxkeeperClient client, BlockingClient service)
            throws InterruptedException {
        List<Condition> when = Objects.requireNonNull(instructions.when());
        ServerReply.Chosen chosen = service.awaitWrite(
                client.raw().when(when, orNothing(instructions.then()), orNothing(instructions.otherwise())));
        print(
                () -> chosen.held() ? "then" : "otherwise",
                () -> new JsonLine()
                        .put("held", chosen.held())
                        .put("zxid", chosen.zxid().toString()));
        chosen.results().forEach(result -> print(result, chosen.zxid()));
        if (!chosen.held() && instructions.otherwise() == null) {
            environment()
                    .console()
                    .printError(
                            "nothing was applied, because a condition is false; add \"otherwise\": [] to accept that");
            return Cli.REFUSED;
        }
        return Cli.OK;
    }

    private TransactionScript read(byte @Nullable [] bytes) {
        try {
            return ApiCodec.of(ApiCodec.Format.JSON).readInstructions(Objects.requireNonNull(bytes));
        } catch (MalformedRequestException malformed) {
            throw usageError("JSON: " + malformed.getMessage());
        }
    }

    /** A lock is only warned of, because a script may use it to apply the other operations while the lock is free. */
    private void checkEphemerals(List<Operation> all) {
        if (environment().outlivesCommand()) {
            return;
        }
        String advice = "; run multi inside 'fluxkeeper shell', which keeps its session open";
        if (all.stream()
                .anyMatch(each ->
                        each instanceof Operation.Create create && create.mode().isEphemeral())) {
            throw usageError("JSON: an ephemeral znode would be deleted when this command exits" + advice);
        }
        if (all.stream()
                .anyMatch(each -> each instanceof RecipeOperation.Lock || each instanceof RecipeOperation.Join)) {
            environment().console().printError("warning: a lock or join lasts only until this command exits" + advice);
        }
    }

    private static List<Operation> orNothing(@Nullable List<Operation> operations) {
        return operations == null ? List.of() : operations;
    }

    private ParameterException usageError(String message) {
        return new ParameterException(Objects.requireNonNull(spec).commandLine(), message);
    }

    private void print(OperationResult result, Zxid zxid) {
        JsonLine line = new JsonLine();
        String text;
        if (result instanceof OperationResult.Created created) {
            text = created.path().value();
            line.put("op", "create").put("path", text).putStat(created.stat());
        } else if (result instanceof OperationResult.DataSet set) {
            text = "version " + set.stat().version();
            line.put("op", "set").putStat(set.stat()).putPrevious(set.previous());
        } else if (result instanceof OperationResult.AclSet set) {
            text = "version " + set.stat().aversion();
            line.put("op", "setAcl").putStat(set.stat());
        } else if (result instanceof OperationResult.SubtreeDeleted deleted) {
            text = deleted.deleted() + " deleted" + (deleted.more() ? ", more remain" : "");
            line.put("op", "deleteSubtree").put("deleted", deleted.deleted()).put("more", deleted.more());
        } else if (result instanceof OperationResult.Deleted deleted) {
            text = "deleted";
            line.put("op", "delete").putPrevious(deleted.previous());
        } else if (result instanceof OperationResult.Added added) {
            text = Long.toString(added.value());
            line.put("op", "add").put("value", added.value());
        } else {
            text = "checked";
            line.put("op", "check");
        }
        print(() -> text, () -> line.put("zxid", zxid.toString()));
    }
}
