package io.fluxkeeper.server.load;

import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Identity;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/**
 * Offers one connection's requests to the peer's sample. A request that is not sampled costs one random number and no
 * allocation. Each request is drawn independently, so a periodic pattern cannot hide between samples. Confined to the
 * connection's event loop.
 */
public final class LoadRecorder {
    // Costly requests weigh more than a small read, so that a few of them are not missed in a flood of reads.
    private static final double WRITE_WEIGHT = 8;
    private static final double CONNECT_WEIGHT = 32;
    private static final double BYTE_WEIGHT = 1.0 / 1_024;

    private final LoadMonitor monitor;
    private final SampledClient client;
    private final Supplier<List<Identity>> identities;
    private final SplittableRandom random;

    /** The list from which the client's description was made. */
    private List<Identity> described = List.of();

    LoadRecorder(
            LoadMonitor monitor, SampledClient client, Supplier<List<Identity>> identities, SplittableRandom random) {
        this.monitor = monitor;
        this.client = client;
        this.identities = identities;
        this.random = random;
    }

    /**
     * Counts a request and its reply.
     *
     * @param nanos the current time, which the caller has at hand; reading the clock would cost more than the rest
     */
    public void answered(LoadRequest request, int requestBytes, ServerReply reply, long nanos) {
        if (reply instanceof ServerReply.SessionOpened opened) {
            client.session = opened.session();
        }
        // A streamed count reports the memory of the subtree that it scans, but sends only a number.
        long readBytes = reply instanceof ServerReply.StreamedCount ? 0 : reply.readBytes();
        record(request, requestBytes + readBytes, reply instanceof ServerReply.Refused, nanos);
    }

    /** Counts a request that has no reply of the replica, such as the start of a watch. */
    public void record(LoadRequest request, long bytes, boolean rejected, long nanos) {
        offer(request, (request.isWrite() ? WRITE_WEIGHT : 1) + bytes * BYTE_WEIGHT, bytes, rejected, nanos);
    }

    void connectAttempted(boolean rejected, long nanos) {
        offer(LoadRequest.CONNECT, CONNECT_WEIGHT, 0, rejected, nanos);
    }

    private void offer(LoadRequest request, double weight, long bytes, boolean rejected, long nanos) {
        PrioritySample period = monitor.periodAt(nanos);
        double draw = random.nextDouble();
        if (draw < weight * period.threshold()) {
            describeClient();
            period.add(new Sample(
                    draw / weight,
                    weight,
                    nanos,
                    client,
                    request.loadKind(),
                    SampledPath.of(request.loadPath()),
                    bytes,
                    rejected));
        }
    }

    public void closed() {
        describeClient();
        client.connected = false;
    }

    @SuppressWarnings("ReferenceEquality") // the list is replaced whenever it changes
    private void describeClient() {
        List<Identity> current = identities.get();
        if (current != described) {
            described = current;
            client.setIdentities(current);
        }
    }
}
