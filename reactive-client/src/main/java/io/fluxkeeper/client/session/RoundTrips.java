package io.fluxkeeper.client.session;

import io.fluxkeeper.client.connection.ClientLoop;
import io.fluxkeeper.client.connection.Link;
import io.fluxkeeper.client.connection.ReplyHandler;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The times that a peer took to answer a few status requests, one after the other. */
record RoundTrips(long shortestNanos, long medianNanos) {
    /** A smaller difference between two peers is not worth a move. */
    private static final long DIFFERENCE_NANOS_MIN = Duration.ofMillis(1).toNanos();

    /**
     * On a long path, the times may vary by a quarter without being taken for load. A busy machine adds a few milliseconds
     * to any path, whereas the median at an overloaded peer is typically twice its shortest time or more.
     */
    private static final int JITTER_DIVISOR = 4;

    private static final int SAMPLES = 7;

    /** A garbage collection or a burst of work can disturb one series of samples, so an unsteady one is repeated. */
    private static final int SERIES_MAX = 2;

    /** Times requests on the link, and passes on the result, or null if one fails. Runs on the link's event loop. */
    static void measure(ClientLoop loop, Link link, Consumer<@Nullable RoundTrips> done) {
        new Sampler(loop, link, done).send();
    }

    /** Whether the peer is so near that no other can be clearly nearer. */
    boolean isNearby() {
        return shortestNanos < DIFFERENCE_NANOS_MIN;
    }

    /** Whether the times agree. Distance delays every request equally, whereas the wait at a busy peer varies. */
    boolean isSteady() {
        return medianNanos - shortestNanos < Math.max(DIFFERENCE_NANOS_MIN, shortestNanos / JITTER_DIVISOR);
    }

    /** Compares this peer's median with the other's best time, so that noise speaks against a difference. */
    boolean isClearlyNearerThan(RoundTrips other) {
        return other.isSteady() && other.shortestNanos >= Math.max(2 * medianNanos, medianNanos + DIFFERENCE_NANOS_MIN);
    }

    private static final class Sampler implements ReplyHandler<ServerReply.Status> {
        private final ClientLoop loop;
        private final Link link;
        private final Consumer<@Nullable RoundTrips> done;
        private final long[] nanos = new long[SAMPLES];
        private int taken;
        private long sentNanos;

        Sampler(ClientLoop loop, Link link, Consumer<@Nullable RoundTrips> done) {
            this.loop = loop;
            this.link = link;
            this.done = done;
        }

        void send() {
            sentNanos = loop.nanos();
            link.request(Routes.ENSEMBLE_STATUS, new ClientRequest.EnsembleStatus(), 0, this);
        }

        @Override
        public void onReply(ServerReply.Status status, int any) {
            nanos[taken++ % SAMPLES] = loop.nanos() - sentNanos;
            if (taken % SAMPLES == 0) {
                Arrays.sort(nanos);
                RoundTrips series = new RoundTrips(nanos[0], nanos[SAMPLES / 2]);
                if (series.isSteady() || taken == SERIES_MAX * SAMPLES) {
                    done.accept(series);
                    return;
                }
            }
            send();
        }

        @Override
        public void onRefused(ServerReply.Refused refused, int any) {
            done.accept(null);
        }

        @Override
        public void onLost(Throwable cause, int any) {
            done.accept(null);
        }
    }
}
