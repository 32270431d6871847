package io.fluxkeeper.server.fault;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * One row of {@link FloodIT}: a request that a client repeats on several connections.
 *
 * @param kind the route, operation code, word or page that this row covers
 * @param accepted whether an idle peer accepts the request; checked, so that a row cannot silently test nothing
 * @param prelude sent on each connection before the flood, one request at a time
 * @param repeats the most requests of one connection
 */
record Flood(
        Port port,
        String kind,
        String variant,
        boolean accepted,
        Request request,
        List<Step> prelude,
        int connections,
        int repeats) {

    /** Exceeds the limit of pending requests per connection. */
    private static final int REPEATS = 2_500;

    enum Port {
        RSOCKET,
        ZOOKEEPER,
        WORDS,
        ADMIN
    }

    /** Makes the body of a request. */
    interface Request {
        byte[] next(Sender sender);
    }

    record Step(String kind, Request request) {}

    /** The state of the connection that a request is made for. */
    static final class Sender {
        private static final AtomicLong UNIQUE = new AtomicLong();

        /** The largest body that the transport accepts, less some room for fields. */
        final int bytesMax;

        String session = "";
        private long cxid;

        Sender(int bytesMax) {
            this.bytesMax = bytesMax;
        }

        long nextCxid() {
            return ++cxid;
        }

        long unique() {
            return UNIQUE.incrementAndGet();
        }

        /** A valid path that fills the request, and does not exist. */
        String longestPath() {
            return "/" + unique() + "p".repeat(bytesMax);
        }
    }

    static Flood of(Port port, String kind, String variant, boolean accepted, Request request) {
        return new Flood(port, kind, variant, accepted, request, List.of(), port == Port.RSOCKET ? 8 : 6, REPEATS);
    }

    Flood on(int count) {
        return new Flood(port, kind, variant, accepted, request, prelude, count, repeats);
    }

    Flood times(int count) {
        return new Flood(port, kind, variant, accepted, request, prelude, connections, count);
    }

    Flood after(int count, String otherKind, Request other) {
        List<Step> steps = new ArrayList<>(prelude);
        steps.addAll(Collections.nCopies(count, new Step(otherKind, other)));
        return new Flood(port, kind, variant, accepted, request, steps, connections, repeats);
    }

    String name() {
        return port + " " + kind + (accepted ? " accepted: " : " refused: ") + variant;
    }
}
