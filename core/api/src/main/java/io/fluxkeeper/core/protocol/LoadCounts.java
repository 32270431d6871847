package io.fluxkeeper.core.protocol;

/**
 * The requests that a peer has answered within a time window.
 *
 * @param requests all requests, including heartbeats and connection attempts
 * @param reads the requests that read or watch znodes
 * @param writes the requests that go through the log, including those that open or close a session
 * @param rejected the requests that got an error of any kind
 * @param connects the connection attempts
 * @param bytes the size of the requests, plus the size of the data that they read
 */
public record LoadCounts(long requests, long reads, long writes, long rejected, long connects, long bytes) {
    public static final LoadCounts ZERO = new LoadCounts(0, 0, 0, 0, 0, 0);
}
