package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.core.protocol.PastEntry;
import io.fluxkeeper.core.protocol.PastZnode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

@Command(
        name = "diff",
        sortOptions = false,
        preprocessor = PointOptionAlias.class,
        description = {
            "Lists the znodes of a subtree that were added, deleted or changed since a point in time.",
            "Exits with 0 whether or not there are differences, and with 1 if the list is incomplete.",
            ""
        })
final class DiffCommand extends ServiceCommand {
    /** How many znodes to read ahead. The number is small, because each carries two values. */
    private static final int AHEAD = 8;

    @Option(
            names = "--at",
            order = 1,
            required = true,
            paramLabel = PastPoint.LABEL,
            converter = PastPointConverter.class,
            description = "The point to compare with: " + PastPoint.FORMS + ".")
    private @Nullable PastPoint at;

    @Parameters(
            paramLabel = "PATH",
            converter = Arguments.PathConverter.class,
            description = "The root of the subtree, which may have been deleted.")
    private ZnodePath path = ZnodePath.ROOT;

    @Override
    int run(BlockingClient service) throws InterruptedException {
        FluxkeeperClient client = service.forReads();
        Flux<ZnodeDiff> all = client.asOf(Objects.requireNonNull(at).point())
                .diff(path.value())
                .flatMapSequential(entry -> withCurrentData(client, entry), AHEAD);
        boolean whole = true;
        try (BlockingFluxIterator<ZnodeDiff> diffs = new BlockingFluxIterator<>(all, AHEAD)) {
            if (!diffs.hasNext()) {
                PastEntries.requireExists(service, path);
            }
            while (diffs.hasNext() && !isOutputClosed()) {
                ZnodeDiff diff = diffs.next();
                if (diff.entry().status() == PastEntry.Status.KNOWN) {
                    printLines(diff::lines, diff::json);
                } else {
                    environment().console().printError(Failures.describe(PastEntries.failure(diff.entry())));
                    whole = false;
                }
            }
        }
        return whole ? Cli.OK : Cli.REFUSED;
    }

    /** If the znode has been written, deleted or closed since it was compared, only the size of its data is shown. */
    private static Mono<ZnodeDiff> withCurrentData(FluxkeeperClient client, PastEntry entry) {
        PastZnode now = entry.now();
        ZnodeDiff withoutData = new ZnodeDiff(entry, now);
        if (now == null || entry.sameData()) {
            return Mono.just(withoutData);
        }
        return client.raw()
                .get(entry.path().value())
                .filter(current -> current.stat().mzxid().equals(now.stat().mzxid()))
                .map(current -> new ZnodeDiff(entry, now.withData(current.data())))
                .onErrorComplete(RefusedException.class)
                .defaultIfEmpty(withoutData);
    }
}
