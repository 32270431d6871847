package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.PointInTime;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "find",
        sortOptions = false,
        description = {"Prints the paths in a subtree that meet all of the given conditions.", ""})
final class FindCommand extends ServiceCommand {
    @Option(
            names = "--name",
            order = 1,
            paramLabel = "TEXT",
            description = "The name contains this text, in any case. With * or ?, the whole name must match.")
    private String name = "";

    @Option(names = "--contains", order = 2, paramLabel = "TEXT", description = "The data contains exactly this text.")
    private @Nullable String content;

    @Option(
            names = "--newer",
            order = 3,
            paramLabel = "WHEN",
            converter = PastPointConverter.class,
            description = "The data was last written after this point: an age such as 10m or 7d, a time, or a zxid.")
    private @Nullable PastPoint newer;

    @Option(
            names = "--older",
            order = 4,
            paramLabel = "WHEN",
            converter = PastPointConverter.class,
            description = "The data was last written at or before this point.")
    private @Nullable PastPoint older;

    @Parameters(
            paramLabel = "PATH",
            converter = Arguments.PathConverter.class,
            description = "The root of the subtree.")
    private ZnodePath path = ZnodePath.ROOT;

    private int code = Cli.OK;

    @Override
    int run(BlockingClient service) throws InterruptedException {
        if (name.contains("/")) {
            throw Failures.refused(
                    ErrorCode.BAD_ARGUMENTS, path, "--name takes a name, without a slash; give the directory as PATH");
        }
        FluxkeeperClient client = service.forReads();
        Predicate<String> named = namePattern().asMatchPredicate();
        SubtreeWalker.Visitor visitor = (_, znode, stat, listed) -> {
            if (ReservedZnodes.contain(client.root(), znode) && !ReservedZnodes.contain(client.root(), path)) {
                return;
            }
            if (stat == null) {
                environment().console().printError("NO_AUTH: " + znode + " and everything below it was not searched");
                code = Cli.REFUSED;
            } else if (named.test(znode.name()) && hasAge(stat) && hasContent(client, znode, stat, listed)) {
                print(
                        znode::value,
                        () -> new JsonLine().put("path", znode.value()).putStat(stat));
            }
        };
        ServerReply.Data top = service.await(client.raw().get(path.value()));
        visitor.onZnode(new SubtreeWalker.Branch(path), path, top.stat(), top.data());
        new SubtreeWalker(client, content != null, visitor).run(path);
        return code;
    }

    private Pattern namePattern() {
        String glob = name.contains("*") || name.contains("?") ? name : "*" + name + "*";
        String regex = glob.codePoints()
                .mapToObj(each -> each == '*' ? ".*" : each == '?' ? "." : Pattern.quote(Character.toString(each)))
                .collect(Collectors.joining());
        return Pattern.compile(regex, Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE | Pattern.DOTALL);
    }

    private boolean hasAge(Stat stat) {
        return (newer == null || isAfter(stat, newer.point())) && (older == null || !isAfter(stat, older.point()));
    }

    private static boolean isAfter(Stat stat, PointInTime point) {
        Zxid zxid = point.zxid();
        return zxid == null
                ? stat.mtime() > Objects.requireNonNull(point.timeMillis())
                : stat.mzxid().isAfter(zxid);
    }

    /** A listing leaves out a value that is too large for it. */
    private boolean hasContent(FluxkeeperClient client, ZnodePath znode, Stat stat, byte @Nullable [] listed) {
        if (content == null) {
            return true;
        }
        byte[] data = listed != null || stat.dataLength() == 0
                ? listed
                : client.raw()
                        .get(znode.value())
                        .onErrorComplete(NoNodeException.class)
                        .mapNotNull(ServerReply.Data::data)
                        .block();
        return data != null && new String(data, StandardCharsets.UTF_8).contains(content);
    }
}
