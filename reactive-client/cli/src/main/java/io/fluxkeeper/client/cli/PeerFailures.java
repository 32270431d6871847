package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.NotReachableException;
import io.fluxkeeper.client.cli.BlockingClient.PeerResponse;
import java.util.List;
import java.util.Objects;

/** Reports the failures of a request that was sent to every peer. */
final class PeerFailures {
    private PeerFailures() {}

    /**
     * Prints each failure, and returns the exit code: 0 if all peers answered, 3 if none was reachable, otherwise 1.
     */
    static <T> int report(List<PeerResponse<T>> answers, Console console) {
        int failed = 0;
        boolean refused = false;
        for (PeerResponse<T> answer : answers) {
            if (answer.value() == null) {
                failed++;
                refused |= !(answer.failure() instanceof NotReachableException);
                console.printError(answer.address() + ": " + describe(Objects.requireNonNull(answer.failure())));
            }
        }
        return failed == 0 ? Cli.OK : failed == answers.size() && !refused ? Cli.NOT_REACHABLE : Cli.REFUSED;
    }

    static String describe(Throwable failure) {
        return failure.getMessage() == null ? failure.toString() : failure.getMessage();
    }
}
