package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.SubscriberStalledException;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.WatchSpec;
import io.fluxkeeper.core.protocol.ChangePosition;
import io.fluxkeeper.core.protocol.WatchScope;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "watch",
        sortOptions = false,
        description = {
            "Prints every change of a znode, one per line, without gaps or repeats, even if peers fail.",
            "If the changes since --from are no longer retained, first prints the current znodes"
                    + " between a RESET line and an EXACT line.",
            "Runs until interrupted, or until --count events have been handled.",
            "If COMMAND is given, runs it once per change, sequentially, instead of printing the change.",
            ""
        },
        footer = {
            "",
            "COMMAND gets each change in the environment variables FLUXKEEPER_TYPE,",
            "FLUXKEEPER_PATH, FLUXKEEPER_VERSION, FLUXKEEPER_ZXID and FLUXKEEPER_POSITION.",
            "With --data, COMMAND gets the znode's data on standard input.",
            "If COMMAND fails, the watch prints an error and continues. In that case,",
            "fluxkeeper exits with code 1 when the watch ends.",
            "To keep a file equal to a znode, use the mirror command."
        })
final class WatchCommand extends StreamCommand {
    /** Which znodes to watch. */
    private static final class Scope {
        @Option(
                names = "--children",
                order = 1,
                description = "Watch the znode's children instead of the znode itself.")
        private boolean children;

        @Option(names = "--subtree", order = 2, description = "Watch the znode and everything below it.")
        private boolean subtree;
    }

    @ArgGroup
    private @Nullable Scope scope;

    @Option(
            names = "--from",
            order = 3,
            paramLabel = "POSITION",
            converter = Arguments.PositionConverter.class,
            description = "Resume after a position printed by an earlier watch, such as 4:17@9f3c01ab. A zxid without"
                    + " the @ suffix is also accepted, but"
                    + " then the watch cannot detect that the ensemble was wiped or restored. Default: now.")
    private @Nullable ChangePosition from;

    @Option(names = "--data", order = 9, description = "Also print the znode's new data for each change.")
    private boolean withData;

    @Option(
            names = "--markers",
            order = 9,
            description = "With --data, also run COMMAND for RESET and EXACT, which have no path and no data.")
    private boolean markers;

    @Parameters(
            index = "1..*",
            paramLabel = "COMMAND",
            description = "The program to run for each change, with its arguments. Put -- before the program name.")
    private List<String> command = new ArrayList<>();

    @Override
    int run(BlockingClient service) throws InterruptedException {
        WatchSpec spec = WatchSpec.of(path, watchScope());
        spec = from == null ? spec : spec.from(from);
        spec = withData ? spec.includingData() : spec;
        FluxkeeperClient client = awaitPeer(service);
        if (!command.isEmpty()) {
            return runForEach(client, spec);
        }
        printEvents(client.watch(spec), withData);
        return Cli.OK;
    }

    /**
     * Runs the program once for each event. If the program is so slow that the server drops the watch, starts a new
     * watch from the position of the last delivered event.
     */
    private int runForEach(FluxkeeperClient client, WatchSpec spec) throws InterruptedException {
        EventProgram program = new EventProgram(command, withData, environment().console());
        MarkerFilter filter =
                new MarkerFilter(program, path, watchScope(), environment().console());
        boolean succeeded = true;
        long left = count == null ? Long.MAX_VALUE : count;
        WatchSpec next = spec;
        while (true) {
            try (BlockingFluxIterator<TreeEvent> events =
                    new BlockingFluxIterator<>(client.watch(next), EventProgram.AHEAD)) {
                while ((left > 0 || filter.isResetting()) && events.hasNext()) {
                    TreeEvent event = events.next();
                    succeeded &= withData && !markers ? filter.accept(event) : program.run(event, event.position());
                    left--;
                }
                break;
            } catch (SubscriberStalledException stalled) {
                ChangePosition after = stalled.position();
                if (after == null) {
                    throw stalled;
                }
                next = next.from(after);
            }
        }
        return succeeded ? Cli.OK : Cli.REFUSED;
    }

    private WatchScope watchScope() {
        if (scope != null && scope.subtree) {
            return WatchScope.SUBTREE;
        }
        return scope != null && scope.children ? WatchScope.CHILDREN : WatchScope.ZNODE;
    }
}
