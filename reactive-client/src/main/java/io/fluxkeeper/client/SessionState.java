package io.fluxkeeper.client;

import java.time.Duration;

/**
 * The state of a client's session.
 *
 * <p><b>Clocks.</b> The service measures the session timeout in ticks, from when its leader received the last
 * heartbeat. A paused leader counts fewer ticks, never more, and a new leader restarts the count. The client measures
 * the same timeout from when it <em>sent</em> the last acknowledged heartbeat, which is earlier. If both clocks run at
 * the same rate, the client's lease therefore runs out before the service can expire the session, and no lock has two
 * holders. Only durations are compared, never wall-clock times. The client uses the monotonic {@link System#nanoTime}.
 *
 * <p><b>Not covered.</b> Clock drift (100 ppm is one millisecond in ten seconds, so leave a margin); a suspended
 * machine, on which {@code nanoTime} stands still; and a process that pauses between checking its lease and acting on
 * it. To be safe in these cases too, send the zxid at which the lock was acquired as a fencing token, and have the
 * receiver reject requests with an older token.
 */
public sealed interface SessionState {
    /**
     * Whether this is a terminal state of the session. After expiry, a {@linkplain FluxkeeperClientBuilder#lasting
     * lasting} client becomes {@link Connected} in a new session.
     */
    default boolean isLast() {
        return false;
    }

    /** Connected in a new session. */
    record Connected() implements SessionState {}

    /**
     * The client is disconnected, and calls wait. The session's ephemeral znodes are guaranteed to exist until the
     * lease runs out, at which point this state is emitted again with a zero lease. From then on the session may expire
     * at any time, so you must have stopped acting on its locks.
     *
     * @param leaseLeft the remaining lease when this state is emitted; zero if it has run out or the client has no
     *     session. {@link FluxkeeperClient#leaseLeft} returns the current value
     */
    record Suspended(Duration leaseLeft) implements SessionState {}

    /** Connected again, in the same session; its ephemeral znodes still exist. */
    record ReAttached() implements SessionState {}

    /**
     * The session has expired. The client opens a new one, unless it was built with {@link
     * FluxkeeperClientBuilder#singleSession}.
     */
    record Expired() implements SessionState {
        @Override
        public boolean isLast() {
            return true;
        }
    }

    /** The application closed the client. */
    record Closed() implements SessionState {
        @Override
        public boolean isLast() {
            return true;
        }
    }
}
