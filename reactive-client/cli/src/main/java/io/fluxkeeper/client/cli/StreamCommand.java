package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.core.znode.ZnodePath;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import reactor.core.publisher.Flux;

/** A command that prints events as they come, one per line. */
abstract class StreamCommand extends ServiceCommand {
    /** Events to fetch ahead of printing. */
    private static final int AHEAD = 64;

    @Option(
            names = "--count",
            order = 8,
            paramLabel = "N",
            converter = Arguments.CountConverter.class,
            description = "Exit after this many events.")
    @Nullable Long count;

    @Parameters(
            index = "0",
            paramLabel = "PATH",
            converter = Arguments.PathConverter.class,
            description = "The path of the znode to watch. The znode does not have to exist yet.")
    ZnodePath path = ZnodePath.ROOT;

    /**
     * Sends one read to check that a peer responds within {@code --timeout}. The timeout cannot be applied to the
     * stream itself, because a healthy stream may have no event for a long time.
     *
     * @return the client to use for the stream
     */
    final FluxkeeperClient awaitPeer(BlockingClient service) throws InterruptedException {
        FluxkeeperClient client = service.forReads();
        service.awaitNullable(client.raw().exists(path.value()));
        reportOutages(client);
        return client;
    }

    /** Prints the events on the calling thread. Printing can block, so it must not run on the client's event loop. */
    final void printEvents(Flux<TreeEvent> events, boolean withData) {
        EventFormatter lines = new EventFormatter(withData);
        Flux<TreeEvent> wanted = count == null ? events : events.take(count);
        BlockingFluxIterator<TreeEvent> pulled = new BlockingFluxIterator<>(wanted, AHEAD);
        while (pulled.hasNext()) {
            TreeEvent event = pulled.next();
            print(() -> lines.text(event), () -> lines.json(event));
            if (isOutputClosed()) {
                return;
            }
        }
    }
}
