package io.fluxkeeper.core.protocol;

import io.fluxkeeper.core.SessionId;

/**
 * Identifies a write, so that it is applied exactly once and in session order.
 *
 * @param session a session attached to this connection
 * @param cxid the write's sequence number in the session, from 1; a retry must use the same number
 * @param acked the cxid up to which the client has received all replies; 0 for none
 */
public record WriteStamp(SessionId session, long cxid, long acked) {
    public WriteStamp {
        if (session == null) {
            throw new IllegalArgumentException("required field 'session' is missing");
        }
        if (cxid < 1) {
            throw new IllegalArgumentException("write stamp field 'cxid' must be at least 1, not " + cxid);
        }
        if (acked < 0 || acked >= cxid) {
            throw new IllegalArgumentException(
                    "write stamp field 'acked' (" + acked + ") must be at least 0 and less than 'cxid' (" + cxid + ")");
        }
    }
}
