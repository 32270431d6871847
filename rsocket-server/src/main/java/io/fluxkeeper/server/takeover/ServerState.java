package io.fluxkeeper.server.takeover;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * A ZooKeeper server's answers to {@code srvr} and {@code mntr}.
 *
 * @param served whether the peer has ever seen the server serve
 * @param version three numbers, or {@link #NO_VERSION}
 * @param connections the number of client connections, or {@link #UNCOUNTED}
 * @param watches the number of watches, or {@link #UNCOUNTED}
 */
record ServerState(Mode mode, boolean served, String version, long connections, long watches) {
    static final String NO_VERSION = "unknown";
    static final long UNCOUNTED = -1;
    static final ServerState STOPPED = new ServerState(Mode.STOPPED, false, NO_VERSION, UNCOUNTED, UNCOUNTED);

    enum Mode {
        LEADER,
        FOLLOWER,
        OBSERVER,
        STANDALONE,
        /** The server is starting, has no quorum, or is read-only. */
        NOT_SERVING,
        /** The server accepts connections, but does not answer. */
        SILENT,
        /** The server runs, but has never admitted this peer: it has too many connections, or refuses the certificate. */
        UNKNOWN,
        STOPPED;

        boolean serves() {
            return this == LEADER || this == FOLLOWER || this == OBSERVER || this == STANDALONE;
        }

        boolean mayServe() {
            return serves() || this == UNKNOWN;
        }
    }

    /** The state of the same server once it gives no figures. */
    ServerState withoutFigures(Mode now) {
        return new ServerState(now, served, NO_VERSION, UNCOUNTED, UNCOUNTED);
    }

    /** Whether the version is known to answer {@code exists}, and to send watch events, without checking the ACL. */
    boolean hasOpenExists() {
        return !version.equals(NO_VERSION) && (isBefore(3, 8, 4) || (!isBefore(3, 9, 0) && isBefore(3, 9, 2)));
    }

    private boolean isBefore(int... release) {
        int[] own =
                Stream.of(version.split("\\.", -1)).mapToInt(Integer::parseInt).toArray();
        return Arrays.compare(own, release) < 0;
    }

    String encode() {
        return mode + " " + served + " " + version + " " + connections + " " + watches;
    }

    static ServerState decode(List<String> fields) {
        return new ServerState(
                Mode.valueOf(fields.get(0)),
                Boolean.parseBoolean(fields.get(1)),
                fields.get(2).matches("\\d{1,4}(\\.\\d{1,4}){2}") ? fields.get(2) : NO_VERSION,
                Long.parseLong(fields.get(3)),
                Long.parseLong(fields.get(4)));
    }
}
