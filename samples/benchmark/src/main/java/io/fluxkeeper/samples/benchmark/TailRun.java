package io.fluxkeeper.samples.benchmark;

import io.fluxkeeper.samples.benchmark.LoadProcess.Answer;
import java.io.IOException;

/** One service that {@link Tail} has started and filled, with its load generator. */
final class TailRun {
    private final EnsembleLauncher.Running ensemble;
    private final LoadChild load;

    /** The sets and gets per second, as {@link TailLoad} takes them. */
    private final String rates;

    private final long createNanos;
    private double earlierPauseMillis;

    /** Creates the tree. */
    TailRun(EnsembleLauncher.Running ensemble, LoadChild load, int keys, int sets, int gets) throws IOException {
        this.ensemble = ensemble;
        this.load = load;
        rates = sets + " " + gets + " ";
        createNanos = Long.parseLong(load.send(String.join(",", ensemble.addresses()) + " " + keys));
    }

    void warmUp(int seconds) throws IOException {
        if (seconds > 0) {
            load.send(rates + seconds);
        }
        earlierPauseMillis = longestPause();
    }

    TailResult measure(int seconds) throws IOException {
        long cpuBefore = ResourceUsage.cpuMicros(ensemble.handles());
        String[] answers = load.send(rates + seconds).split(TailLoad.SEPARATOR, -1);
        return new TailResult(
                Answer.parse(answers[0]).latencies(),
                Answer.parse(answers[1]).latencies(),
                longestPause(),
                (ResourceUsage.cpuMicros(ensemble.handles()) - cpuBefore) / 1e6 / seconds,
                createNanos / 1e9,
                earlierPauseMillis,
                ResourceUsage.peakMegabytes(ensemble.handles().get(0).pid()));
    }

    /** The longest GC pause of any server since the last call, in milliseconds. */
    private double longestPause() throws IOException {
        double longest = 0;
        for (GcLog log : ensemble.pauses()) {
            longest = Math.max(longest, log.pausesMillis().getMax());
        }
        return longest;
    }
}
