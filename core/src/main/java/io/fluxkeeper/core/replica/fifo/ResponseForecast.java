package io.fluxkeeper.core.replica.fifo;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.FifoRequest;
import io.fluxkeeper.core.replica.contract.ResponseSize;
import io.fluxkeeper.core.replica.read.ZooKeeperQueries;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.znode.Identity;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Predicts the size of a read's response from the current tree and from one connection's unanswered writes. */
final class ResponseForecast {
    /** The forecast for a response that is too large or too costly to predict. */
    static final long UNKNOWN = Long.MAX_VALUE;

    private record PendingValue(int writes, int bytesMax) {
        @Nullable PendingValue plus(PendingValue other) {
            int sum = writes + other.writes;
            return sum == 0 ? null : new PendingValue(sum, Math.max(bytesMax, other.bytesMax));
        }
    }

    /**
     * The sizes of the values in unanswered writes, by znode path. Values too small to count against the response
     * budget are omitted.
     */
    private final Map<String, PendingValue> values = new HashMap<>();

    /** An estimated upper bound on the bytes that pending create requests can add to a list of children. */
    private long nameBytes;

    void submitted(FifoRequest request) {
        count(request, 1);
    }

    void answered(FifoRequest request) {
        count(request, -1);
    }

    private void count(FifoRequest request, int sign) {
        if (request instanceof FifoRequest.Write write) {
            for (int i = 0; i < write.operations().size(); i++) {
                Operation operation = write.operations().get(i);
                if (operation instanceof Operation.SetData set) {
                    countValue(set.target(), set.data(), sign);
                } else if (operation instanceof Operation.Create create) {
                    countValue(create.target(), create.data(), sign);
                    nameBytes += (long) sign
                            * (ServerReply.NAME_BYTES + create.target().length());
                }
            }
        }
    }

    private void countValue(String path, byte @Nullable [] data, int sign) {
        if (data != null && data.length > ResponseSize.UNCOUNTED_BYTES_MAX) {
            values.merge(path, new PendingValue(sign, data.length), PendingValue::plus);
        }
    }

    /**
     * Predicts how many bytes the request's response will take from the response budget. Returns {@link #UNKNOWN} if
     * the size cannot be predicted.
     */
    long bytesOf(FifoRequest.LocalRequest request, StateMachine state, List<Identity> identities) {
        long bytes = 0;
        if (request instanceof FifoRequest.Read read) {
            bytes = bytesOf(read.request(), state, identities);
        } else if (request instanceof FifoRequest.ReadAll all) {
            for (ClientRequest.ReadRequest read : all.requests()) {
                long more = bytesOf(read, state, identities);
                if (more > ZooKeeperQueries.LISTED_BYTES_MAX - bytes) {
                    return UNKNOWN;
                }
                bytes += ServerReply.READ_BYTES + more;
            }
        } else if (!(request instanceof FifoRequest.SmallLocalRequest)) {
            return UNKNOWN;
        }
        return bytes <= ResponseSize.UNCOUNTED_BYTES_MAX ? 0 : bytes;
    }

    private long bytesOf(ClientRequest.ReadRequest read, StateMachine state, List<Identity> identities) {
        if (read instanceof ClientRequest.GetData get) { // only look up the size: a real read could load a blob
            Znode znode = state.tree().get(get.path().value());
            PendingValue pending = values.get(get.path().value());
            return Math.max(znode == null ? 0 : znode.dataLength(), pending == null ? 0 : pending.bytesMax);
        } else if (read instanceof ClientRequest.Exists) {
            return 0;
        }
        ServerReply reply = state.read(read, ZooKeeperQueries.LISTED_BYTES_MAX, identities);
        return reply instanceof ServerReply.Refused refused && refused.code() == ErrorCode.REPLY_TOO_LARGE
                ? UNKNOWN
                : reply.readBytes() + (read instanceof ClientRequest.Children ? nameBytes : 0);
    }
}
