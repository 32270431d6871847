package io.fluxkeeper.core.replica.write;

import io.fluxkeeper.core.memory.FairShare;
import io.fluxkeeper.core.protocol.OperationResult;
import io.fluxkeeper.core.protocol.Previous;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.replica.contract.ResponseSize;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Limits the bytes of recorded replies that are resent per tick. Each retry of an applied write is answered with a new
 * copy of the recorded reply. A retry may be only a few bytes long while its reply takes a megabyte, so unlimited
 * retries could exhaust the heap.
 */
public final class ReplyResendThrottle {
    private final ReplicaContext context;
    private final Map<Long, Long> bytesByConnection = new HashMap<>();
    private final Set<Long> throttled = new HashSet<>();
    private long bytes;
    private long tick;

    public ReplyResendThrottle(ReplicaContext context) {
        this.context = context;
    }

    /**
     * Whether the connection hit the limit in this tick. If so, the caller rejects the connection's further sequenced
     * writes without looking up their recorded replies.
     */
    public boolean isThrottled(long connection) {
        return !throttled.isEmpty() && tick == context.tick && throttled.contains(connection);
    }

    public boolean admit(long connection, ServerReply reply) {
        long size = sizeOf(reply);
        if (size <= ResponseSize.UNCOUNTED_BYTES_MAX) {
            return true;
        }
        if (tick != context.tick) {
            tick = context.tick;
            bytes = 0;
            bytesByConnection.clear();
            throttled.clear();
        }
        long budget = context.config.bounds().answerBytesMax();
        if (bytes > 0 && !FairShare.admits(budget, bytes, bytesByConnection.getOrDefault(connection, 0L), size)) {
            throttled.add(connection);
            return false;
        }
        bytes += size;
        bytesByConnection.merge(connection, size, Long::sum);
        return true;
    }

    private static long sizeOf(ServerReply reply) {
        if (reply instanceof ServerReply.MultiDone done) {
            return sizeOf(done.results());
        } else if (reply instanceof ServerReply.Chosen chosen) {
            return sizeOf(chosen.results());
        } else if (reply instanceof ServerReply.Created created) {
            return created.path().value().length();
        } else if (reply instanceof ServerReply.Refused refused) {
            return 2L * refused.message().length(); // the reply contains the path both in the message and as a field
        }
        return 0;
    }

    private static long sizeOf(List<OperationResult> results) {
        long size = (long) results.size() * ServerReply.READ_BYTES;
        for (OperationResult result : results) {
            if (result instanceof OperationResult.Created created) {
                size += created.path().value().length();
            } else if (result instanceof OperationResult.DataSet set) {
                size += sizeOf(set.previous());
            } else if (result instanceof OperationResult.Deleted deleted) {
                size += sizeOf(deleted.previous());
            }
        }
        return size;
    }

    private static long sizeOf(@Nullable Previous previous) {
        return previous == null ? 0 : Previous.BYTES_MAX;
    }
}
