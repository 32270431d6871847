package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.BadRequestException;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.PointInTime;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import reactor.core.publisher.Mono;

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
            paramLabel = PastPoint.LABEL,
            converter = PastPointConverter.AnyZxid.class,
            description = "Print the data that the znode had at this point: " + PastPoint.FORMS + ".")
    private @Nullable PastPoint at;

    @ArgGroup
    private @Nullable FreshnessOptions freshness;

    @Parameters(
            paramLabel = "PATH",
            converter = Arguments.PathConverter.class,
            description = "The path of the znode to read.")
    private ZnodePath path = ZnodePath.ROOT;

    @Spec
    private @Nullable CommandSpec spec;

    /** @param fromUndoLog whether the stat's fields about children are those of another time */
    private record Value(ServerReply.Data reply, boolean fromUndoLog) {}

    @Override
    int run(BlockingClient service) throws InterruptedException {
        if (raw && (withStat || environment().json())) {
            throw new ParameterException(
                    Objects.requireNonNull(spec).commandLine(), "--raw cannot be combined with --json or --stat");
        }
        Freshness wanted = FreshnessOptions.of(freshness, this);
        if (at != null) {
            FreshnessOptions.requireFitForPast(wanted, Objects.requireNonNull(spec));
        }
        FluxkeeperClient client = service.forReads(wanted);
        Value value = service.await(
                at == null
                        ? client.raw().get(path.value(), wanted).map(current -> new Value(current, false))
                        : pastValue(client, at.point()));
        mentionDoubt();
        ServerReply.Data reply = value.reply();
        byte[] data = reply.data();
        if (!raw) {
            printData(data, () -> json(value));
            if (withStat && !environment().json()) {
                List<String> stat =
                        value.fromUndoLog() ? OutputFormat.ofPast(reply.stat()) : OutputFormat.of(reply.stat());
                stat.forEach(environment().console().out()::println);
            }
        } else if (data != null) {
            environment().console().out().writeVerbatim(data);
        }
        return Cli.OK;
    }

    /** The other commands reject a zxid that may be a time of day. This one has always accepted it, so it only warns. */
    private void mentionDoubt() {
        Zxid zxid = at == null ? null : at.point().zxid();
        String doubt = at == null ? null : at.doubt();
        if (doubt != null && zxid != null && zxid.epoch() > 1) {
            environment().console().printError("read as a zxid: " + doubt);
        }
    }

    /**
     * The change log is asked first, because it also has ephemeral znodes and works without an undo log. If the undo log does
     * not have the value either, the change log's error stands.
     */
    private Mono<Value> pastValue(FluxkeeperClient client, PointInTime point) {
        Mono<Value> fromUndoLog = client.asOf(point)
                .entries(path.value(), 0, true)
                .single()
                .map(PastEntries::znode)
                .map(then -> new Value(new ServerReply.Data(then.stat().mzxid(), then.data(), then.stat()), true));
        Zxid zxid = point.zxid();
        if (zxid == null) {
            return fromUndoLog;
        }
        return client.raw()
                .getAt(path.value(), zxid)
                .map(logged -> new Value(logged, false))
                .onErrorResume(
                        failure -> Failures.hasCode(failure, ErrorCode.BAD_ARGUMENTS),
                        lost -> fromUndoLog.onErrorMap(
                                failure ->
                                        failure instanceof RefusedException || failure instanceof BadRequestException,
                                failure -> lost));
    }

    private JsonLine json(Value value) {
        ServerReply.Data reply = value.reply();
        JsonLine line = new JsonLine()
                .put("path", path.value())
                .put("zxid", reply.zxid().toString())
                .putData(reply.data());
        if (!withStat) {
            return line.put("version", reply.stat().version());
        }
        return value.fromUndoLog() ? line.putPastStat(reply.stat()) : line.putStat(reply.stat());
    }
}
