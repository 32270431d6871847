package io.fluxkeeper.core.admission;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.admission.Verdict.Rejection;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.WriteStamp;
import java.util.List;

/**
 * Limits the size of the reply table while the ensemble's semantics version does not support evicting replies. Once the
 * table is at the limit, a session may only make small writes, one at a time. Each such write acknowledges the
 * session's previous reply, which frees that reply, so the session holds only one small reply.
 */
final class UnevictedReplies {
    private static final int SMALL_BYTES_MAX = 1_024;
    private static final int REFUSAL_BYTES = 200;
    private static final int RESULT_BYTES = 80;
    private static final int PREVIOUS_VALUE_BYTES = 600;

    /** The maximum number of times that an error reply contains the path: once as a field and twice in the message. */
    private static final int PATHS_IN_REFUSAL = 3;

    private final long bytesMax;
    private final Rejection rejection;

    UnevictedReplies(long bytesMax) {
        this.bytesMax = bytesMax;
        this.rejection = new Rejection(
                ErrorCode.TOO_BUSY,
                "",
                "Unacknowledged replies have reached their limit of " + bytesMax + " bytes, so sessions can only make"
                        + " small writes, one at a time. Run `fluxkeeper settings semanticsVersion="
                        + SemanticsVersion.REPLY_EVICTION + "` to let the ensemble evict old replies");
    }

    /** Estimates the reply's size, as the larger of the success and error replies. */
    static long estimate(List<Operation> operations) {
        long results = 0;
        long longestPath = 0;
        for (int i = 0; i < operations.size(); i++) {
            Operation operation = operations.get(i);
            int path = operation.target().length();
            longestPath = Math.max(longestPath, path);
            results += RESULT_BYTES
                    + (operation instanceof Operation.Create ? path : 0)
                    + (operation.returnsPrevious() ? PREVIOUS_VALUE_BYTES : 0);
        }
        return Math.max(results, REFUSAL_BYTES + PATHS_IN_REFUSAL * longestPath);
    }

    static boolean isSmall(long bytes) {
        return bytes <= SMALL_BYTES_MAX;
    }

    boolean admits(WriteStamp stamp, long bytes, long used) {
        return used + bytes <= bytesMax || (isSmall(bytes) && stamp.acked() == stamp.cxid() - 1);
    }

    Rejection rejection() {
        return rejection;
    }
}
