package io.fluxkeeper.server.load;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Identity;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Keeps a sample of the last minute's requests, in all protocols. It is always on, so that a report includes a client
 * that left before anybody looked. Thread-safe.
 *
 * <p>Heavy-hitter counters such as Space-Saving would need a table for each measure, window and level of the tree, and
 * could not tell which client requests which path. One sample answers all of those questions.
 */
public final class LoadMonitor {
    static final int PERIOD_SECONDS = 5;

    /** Enough for the longest window, even if the current period has just begun. */
    static final int PERIODS_MAX = ClientRequest.MeasureLoad.SECONDS_MAX / PERIOD_SECONDS + 1;

    /** Bounds the threads and the temporary memory of the reports that are being computed. */
    static final int REPORTS_MAX = 4;

    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(PERIOD_SECONDS);

    private final LongSupplier nanoTime;
    private final long startNanos;
    private final AtomicInteger reports = new AtomicInteger();
    private volatile PrioritySample current;

    // These fields are guarded by this object's lock.
    private final ArrayDeque<PrioritySample> periods = new ArrayDeque<>();
    private final SplittableRandom seeds;
    private long connections;

    public LoadMonitor() {
        this(System::nanoTime, new SplittableRandom());
    }

    LoadMonitor(LongSupplier nanoTime, SplittableRandom seeds) {
        this.nanoTime = nanoTime;
        this.seeds = seeds;
        this.startNanos = nanoTime.getAsLong();
        this.current = new PrioritySample(startNanos + PERIOD_NANOS);
        periods.add(current);
    }

    /** Counts a new connection, and returns the recorder for its requests. */
    public LoadRecorder connected(String protocol, InetSocketAddress address, Supplier<List<Identity>> identities) {
        LoadRecorder recorder = newRecorder(protocol, address, identities);
        recorder.connectAttempted(false, nanoTime.getAsLong());
        return recorder;
    }

    /** Counts a connection that the peer has turned away. */
    public void refused(String protocol, InetSocketAddress address) {
        LoadRecorder recorder = newRecorder(protocol, address, List::of);
        recorder.connectAttempted(true, nanoTime.getAsLong());
        recorder.closed();
    }

    private synchronized LoadRecorder newRecorder(
            String protocol, InetSocketAddress address, Supplier<List<Identity>> identities) {
        return new LoadRecorder(this, new SampledClient(++connections, protocol, address), identities, seeds.split());
    }

    PrioritySample periodAt(long nanos) {
        PrioritySample period = current;
        return nanos - period.endNanos < 0 ? period : beginPeriod(nanos);
    }

    private synchronized PrioritySample beginPeriod(long nanos) {
        if (nanos - current.endNanos >= 0) { // another event loop may have been faster
            current = new PrioritySample(nanos + PERIOD_NANOS);
            periods.add(current);
            if (periods.size() > PERIODS_MAX) {
                periods.remove();
            }
        }
        return current;
    }

    /**
     * Emits a {@link ServerReply.Load} with all paths, or a rejection if too many reports are being computed. The work
     * takes milliseconds, so it runs on a worker thread.
     */
    public Mono<ServerReply> report(Zxid applied, PeerId self, int seconds) {
        return Mono.using(
                reports::incrementAndGet,
                open -> open > REPORTS_MAX
                        ? Mono.just(ServerReply.Refused.of(
                                applied,
                                ErrorCode.TOO_BUSY,
                                "this peer is already computing " + REPORTS_MAX + " load reports; try again later"))
                        : Mono.<ServerReply>fromSupplier(() -> compute(applied, self, seconds))
                                .subscribeOn(Schedulers.boundedElastic()),
                open -> reports.decrementAndGet());
    }

    ServerReply.Load compute(Zxid applied, PeerId self, int seconds) {
        long now = nanoTime.getAsLong();
        long window = Math.min(TimeUnit.SECONDS.toNanos(seconds), now - startNanos);
        int millis = (int) Math.max(1, TimeUnit.NANOSECONDS.toMillis(window));
        return LoadReport.of(applied, self, System.currentTimeMillis(), millis, estimates(now - window));
    }

    List<Estimate> estimates(long sinceNanos) {
        List<PrioritySample> all;
        synchronized (this) {
            all = List.copyOf(periods);
        }
        List<Estimate> estimates = new ArrayList<>();
        all.forEach(period -> estimates.addAll(period.estimates(sinceNanos)));
        return estimates;
    }
}
