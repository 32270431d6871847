package io.fluxkeeper.core.protocol;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import org.jspecify.annotations.Nullable;

/**
 * The freshness requirements of a read. A read is never older than what its caller has written or seen, and can be made
 * linearizable. The zxid of the reply identifies the state that was read.
 *
 * @param session a session attached to this connection; if null, {@code after} must be 0
 * @param after the cxid of the session's last write before this read; 0 for none
 * @param atLeast the highest zxid the caller has seen in a reply, error or event, or learned elsewhere; null for none
 * @param linearizable whether the read must see every write acknowledged to any client before the read was sent; this
 *     costs the leader one round trip to a quorum
 */
public record ReadStamp(
        @Nullable SessionId session,
        long after,
        @Nullable Zxid atLeast,
        // Omitted from the encoding when false, to keep ordinary read requests small.
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean linearizable) {
    public static final ReadStamp NONE = new ReadStamp(null, 0, null);

    public ReadStamp {
        if (after < 0) {
            throw new IllegalArgumentException("read stamp field 'after' must be at least 0, but is " + after);
        }
        if (session == null && after != 0) {
            throw new IllegalArgumentException(
                    "read stamp field 'after' must be 0 if field 'session' is not set, but is " + after);
        }
    }

    /** Creates the freshness requirements for a local, non-linearizable read. */
    public ReadStamp(@Nullable SessionId session, long after, @Nullable Zxid atLeast) {
        this(session, after, atLeast, false);
    }
}
