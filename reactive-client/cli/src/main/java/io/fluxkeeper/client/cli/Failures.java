package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.BadRequestException;
import io.fluxkeeper.client.FluxkeeperException;
import io.fluxkeeper.client.ListingEndedException;
import io.fluxkeeper.client.NotReachableException;
import io.fluxkeeper.client.OutcomeUnknownException;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.RetryableException;
import io.fluxkeeper.client.SubscriberStalledException;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.ZnodePath;
import reactor.core.Exceptions;

/** Turns a failure into a message and an exit code. */
final class Failures {
    private Failures() {}

    /** Prints the failure and returns the exit code for it. */
    static int report(Throwable thrown, Console console) {
        Throwable failure = Exceptions.unwrap(thrown);
        if (failure instanceof InterruptedException) {
            return Cli.INTERRUPTED;
        }
        console.printError(describe(failure));
        return exitCode(failure);
    }

    /** Like {@link #report}, for a request that has failed after the same command has changed something. */
    static int reportAfterWrite(Throwable failure, Console console) {
        // A peer's "nothing was applied" refers to a single request, but a user would take it for the whole command.
        console.printError("the command has made a change, but its next request failed: "
                + describe(failure).replace("; nothing was applied", ""));
        return exitCode(failure);
    }

    /** Whether the ensemble or the client rejected a request with this code. */
    static boolean hasCode(Throwable failure, ErrorCode code) {
        return failure instanceof RefusedException refused && refused.code() == code
                || failure instanceof BadRequestException bad && bad.code() == code;
    }

    static boolean isDenial(Throwable failure) {
        return hasCode(failure, ErrorCode.NO_AUTH);
    }

    /** Returns a command's own refusal, which is reported like one of the service. */
    static RefusedException refused(ErrorCode code, ZnodePath path, String why) {
        return new RefusedException(ServerReply.Refused.at(Zxid.ZERO, code, path.value(), why));
    }

    private static int exitCode(Throwable failure) {
        if (failure instanceof NotReachableException || failure instanceof OutcomeUnknownException) {
            return Cli.NOT_REACHABLE;
        }
        // A retryable failure that has no error code arose in the client: no peer responded to the request.
        if (failure instanceof RetryableException busy && busy.code() == null) {
            return Cli.NOT_REACHABLE;
        }
        return Cli.REFUSED;
    }

    static String describe(Throwable failure) {
        String message = failure.getMessage() == null ? failure.toString() : failure.getMessage();
        if (failure instanceof ListingEndedException ended && ended.after() != null) {
            return message + " (--after " + ended.after() + ")";
        }
        if (failure instanceof RefusedException refused && refused.path() != null) {
            String path = refused.path();
            return message.contains(path) ? message : message + " (" + path + ")";
        }
        if (failure instanceof SubscriberStalledException stalled && stalled.position() != null) {
            return "SUBSCRIBER_STALLED: " + message + "; resume with --from " + stalled.position();
        }
        return failure instanceof FluxkeeperException ? message : "unexpected error: " + message;
    }
}
