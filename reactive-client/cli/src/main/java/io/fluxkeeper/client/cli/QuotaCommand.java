package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.Quota;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.znode.QuotaLimits;
import io.fluxkeeper.core.znode.QuotaUse;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "quota",
        sortOptions = false,
        description = {"Prints the quota of a subtree and its usage, or changes the quota.", ""},
        footer = {
            "",
            "The service rejects writes that would exceed the --znodes or --bytes limit.",
            "Limits that are not given stay unchanged. To remove a limit, set it to none."
        })
final class QuotaCommand extends ServiceCommand {
    private static final List<String> HEADER = List.of("", "THERE ARE", "SOFT LIMIT", "LIMIT");
    private static final String NONE = "-";

    /** The limits to change; a null field leaves that limit unchanged. */
    private static final class Limits {
        @Option(
                names = "--znodes",
                order = 1,
                paramLabel = "N",
                converter = Arguments.LimitConverter.class,
                description = "The maximum number of znodes in the subtree, including its root.")
        private @Nullable Long znodes;

        @Option(
                names = "--bytes",
                order = 2,
                paramLabel = "N",
                converter = Arguments.SizeLimitConverter.class,
                description = "The maximum total size of the subtree's data, in bytes or with a unit, such as 5MB.")
        private @Nullable Long bytes;

        @Option(
                names = "--soft-znodes",
                order = 3,
                paramLabel = "N",
                converter = Arguments.LimitConverter.class,
                description = "Soft limit: the server logs a warning if the subtree has more znodes than this.")
        private @Nullable Long softZnodes;

        @Option(
                names = "--soft-bytes",
                order = 4,
                paramLabel = "N",
                converter = Arguments.SizeLimitConverter.class,
                description = "Soft limit: the server logs a warning if the subtree has more bytes of data than this.")
        private @Nullable Long softBytes;

        QuotaLimits in(QuotaLimits before) {
            return new QuotaLimits(
                    either(softZnodes, before.softCount()),
                    either(softBytes, before.softBytes()),
                    either(znodes, before.hardCount()),
                    either(bytes, before.hardBytes()));
        }

        private static @Nullable Long either(@Nullable Long wanted, @Nullable Long before) {
            return wanted == null ? before : wanted == Arguments.LimitConverter.NONE ? null : wanted;
        }
    }

    /** Mutually exclusive options: either change limits or remove them all. */
    private static final class Change {
        @ArgGroup(exclusive = false)
        private @Nullable Limits limits;

        @Option(names = "--delete", order = 5, description = "Delete the subtree's quota, with all its limits.")
        private boolean delete;
    }

    @ArgGroup
    private Change change = new Change();

    @Parameters(
            paramLabel = "PATH",
            converter = Arguments.PathConverter.class,
            description = "The root of the subtree.")
    private ZnodePath path = ZnodePath.ROOT;

    @Override
    int run(BlockingClient service) throws InterruptedException {
        Limits limits = change.limits;
        if (change.delete) {
            service.awaitWrite(
                    service.forWrites().admin().deleteQuota(path.value()).thenReturn(path));
            return Cli.OK;
        } else if (limits != null) {
            FluxkeeperClient client = service.forWrites();
            QuotaLimits before = service.await(
                    client.admin().quota(path.value()).map(Quota::limits).defaultIfEmpty(QuotaLimits.NONE));
            try {
                service.awaitDone(
                        client.admin().setQuota(path.value(), limits.in(before).requireOrdered()));
            } catch (IllegalArgumentException wrong) {
                throw Failures.refused(ErrorCode.BAD_ARGUMENTS, path, String.valueOf(wrong.getMessage()));
            }
        }
        Quota quota = service.awaitNullable(service.forReads().admin().quota(path.value()));
        if (quota == null) {
            environment().console().printError("NO_NODE: " + path + " has no quota");
            return Cli.REFUSED;
        }
        printLines(() -> table(quota), () -> json(quota));
        if (limits != null) {
            warnIfExceeded(
                    "znodes",
                    quota.use().count(),
                    quota.limits().hardCount(),
                    quota.limits().softCount());
            warnIfExceeded(
                    "bytes",
                    quota.use().bytes(),
                    quota.limits().hardBytes(),
                    quota.limits().softBytes());
        }
        return Cli.OK;
    }

    private void warnIfExceeded(String unit, long used, @Nullable Long hard, @Nullable Long soft) {
        String usage = "warning: " + path + " already has " + used + " " + unit + ", above its ";
        if (hard != null && used > hard) {
            environment().console().printError(usage + "limit of " + hard + "; writes that add " + unit + " will fail");
        } else if (soft != null && used > soft) {
            environment().console().printError(usage + "soft limit of " + soft);
        }
    }

    private static List<String> table(Quota quota) {
        QuotaLimits limits = quota.limits();
        QuotaUse use = quota.use();
        return OutputFormat.table(List.of(
                HEADER,
                List.of("znodes", Long.toString(use.count()), text(limits.softCount()), text(limits.hardCount())),
                List.of("bytes", Long.toString(use.bytes()), text(limits.softBytes()), text(limits.hardBytes()))));
    }

    private static String text(@Nullable Long limit) {
        return limit == null ? NONE : limit.toString();
    }

    private JsonLine json(Quota quota) {
        JsonLine line = new JsonLine()
                .put("path", path.value())
                .put("znodes", quota.use().count())
                .put("bytes", quota.use().bytes());
        put(line, "softZnodesMax", quota.limits().softCount());
        put(line, "softBytesMax", quota.limits().softBytes());
        put(line, "znodesMax", quota.limits().hardCount());
        put(line, "bytesMax", quota.limits().hardBytes());
        return line;
    }

    private static void put(JsonLine line, String name, @Nullable Long limit) {
        if (limit == null) {
            line.put(name, (String) null);
        } else {
            line.put(name, limit.longValue());
        }
    }
}
