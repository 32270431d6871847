package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.protocol.WatchScope;
import io.fluxkeeper.core.znode.ZnodePath;
import org.jspecify.annotations.Nullable;

/** Keeps the RESET and EXACT markers from a program, which would act on their empty path and data. Not thread-safe. */
final class MarkerFilter {
    private final EventProgram program;
    private final ZnodePath path;
    private final WatchScope scope;
    private final Console console;

    private boolean resetting;

    /** The latest event since the reset. It waits for the next one, because the last event gets the marker's position. */
    private @Nullable TreeEvent held;

    MarkerFilter(EventProgram program, ZnodePath path, WatchScope scope, Console console) {
        this.program = program;
        this.path = path;
        this.scope = scope;
        this.console = console;
    }

    /** Whether the program has yet to see part of the current state. */
    boolean isResetting() {
        return resetting;
    }

    /** Handles the next event, and returns false if the program ran and failed. */
    boolean accept(TreeEvent event) throws InterruptedException {
        TreeEvent previous = held;
        held = null;
        if (event instanceof TreeEvent.Reset) {
            resetting = true;
            console.printError("some changes are no longer available; continuing with the current data"
                    + (scope == WatchScope.ZNODE ? "" : ", without the deletions in between (see --markers)"));
            return true;
        }
        if (!resetting) {
            return program.run(event, event.position());
        }
        if (event instanceof TreeEvent.Exact) {
            resetting = false;
            if (previous == null && scope != WatchScope.CHILDREN) { // the watched znode itself is missing
                previous = new TreeEvent.Changed(event.zxid(), event.position(), EventType.DELETED, path, null, null);
            }
        } else {
            held = event;
        }
        return previous == null || program.run(previous, resetting ? null : event.position());
    }
}
