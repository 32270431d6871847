package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.BadRequestException;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.past.UndoForecast;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.Optional;

/** Whether the undo log will keep the delete of a subtree. */
enum DeleteForecast {
    UNDOABLE,
    AT_RISK,
    /** The path is missing, or the peer does not tell. */
    NO_PAST;

    /** Warns if the delete may be permanent. */
    static DeleteForecast of(ZnodePath path, BlockingClient service, Console console) throws InterruptedException {
        try {
            Optional<String> obstacle = service.awaitEnd(
                    service.forWrites().raw().undoObstacle(path.value()).singleOptional());
            obstacle.ifPresent(why -> console.printError("WARNING: this delete may be permanent: " + why));
            return obstacle.isEmpty() ? UNDOABLE : AT_RISK;
        } catch (RefusedException | BadRequestException unreadable) {
            if (Failures.hasCode(unreadable, ErrorCode.PAST_INCOMPLETE) || Failures.isDenial(unreadable)) {
                console.printError("WARNING: this delete may be permanent: " + Failures.describe(unreadable));
                return AT_RISK;
            }
            return NO_PAST;
        } finally {
            service.begin();
        }
    }

    /** Returns whether the delete may go ahead without {@code --yes}. On a terminal, the user can agree to a permanent one. */
    boolean permits(ZnodePath path, BlockingClient service, CommandEnvironment environment)
            throws InterruptedException {
        if (this != AT_RISK || fitsNow(path, service)) {
            return true;
        }
        Prompt prompt = environment.root().prompt();
        if (prompt != null && prompt.confirm("Delete " + path + "?")) {
            return true;
        }
        environment
                .console()
                .printError("nothing was deleted" + (prompt == null ? "; without a terminal, confirm with --yes" : ""));
        return false;
    }

    /** A delete that is at risk only once the undo log fills up destroys nothing now. */
    private static boolean fitsNow(ZnodePath path, BlockingClient service) throws InterruptedException {
        FluxkeeperClient client = service.forWrites();
        try {
            return service.awaitEnd(client.raw()
                    .undoLimits()
                    .flatMap(limits -> UndoForecast.fitsNow(
                            limits,
                            client.asOf(client.lastSeen()).entries(path.value(), PastEntries.ALL_LEVELS, false)))
                    .onErrorReturn(
                            failure -> failure instanceof RefusedException || failure instanceof BadRequestException,
                            false));
        } finally {
            service.begin();
        }
    }
}
