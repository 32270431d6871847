package io.fluxkeeper.samples.benchmark;

import io.fluxkeeper.samples.benchmark.LoadProcess.Answer;
import io.fluxkeeper.samples.processes.ProcessGroup;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.HdrHistogram.Histogram;

/** A running service in a comparison: its ensemble, and a process that generates load on command. */
final class RunningService implements AutoCloseable {
    private final ProcessGroup group;
    private final List<ProcessHandle> servers;
    private final EnsembleLauncher.Running ensemble;
    private final StartCost startCost;
    private final LoadChild load;

    private final List<Double> rates = new ArrayList<>();
    private final Histogram latencies = new Histogram(3);
    private long nanos;
    private long serverCpuBefore;
    private long compilerBefore;
    private long clientCpuMicros;
    private long writtenBytes;
    private double pausedMillis;

    /**
     * The results of one workload in one launch.
     *
     * @param rates operations/s of each round
     * @param serverCpuMicros CPU time per operation, summed over all servers
     * @param withoutCompilerMicros server CPU time per operation, excluding JIT compilation
     * @param clientCpuMicros client CPU time per operation
     * @param pausedPercent the share of time spent in GC pauses, averaged over the servers; negative if unknown
     * @param writtenBytes bytes written to disk per operation, by all servers; negative if unknown
     * @param peakMegabytes peak resident memory of each server since its start
     */
    record Launch(
            List<Double> rates,
            Histogram latencies,
            double serverCpuMicros,
            double withoutCompilerMicros,
            double clientCpuMicros,
            double pausedPercent,
            double writtenBytes,
            List<Long> peakMegabytes) {}

    private RunningService(ProcessGroup group, EnsembleLauncher.Running ensemble, StartCost startCost, LoadChild load) {
        this.group = group;
        this.ensemble = ensemble;
        this.servers = ensemble.handles();
        this.startCost = startCost;
        this.load = load;
    }

    static RunningService start(ServiceSpec competitor, Options options) throws IOException, InterruptedException {
        ProcessGroup group = new ProcessGroup("fluxkeeper-comparison");
        try {
            EnsembleLauncher.Running ensemble = competitor.ensemble().start(group);
            StartCost startCost = StartCost.measure(ensemble, group);
            LoadChild load = LoadChild.start(competitor, options.serverHeap, LoadProcess.class);
            return new RunningService(group, ensemble, startCost, load);
        } catch (IOException | InterruptedException | RuntimeException failed) {
            group.close();
            throw failed;
        }
    }

    StartCost startCost() {
        return startCost;
    }

    /** Sets up the connections and znodes for a workload, replacing those of the previous workload. */
    void prepare(Options stage) throws IOException {
        load.send(String.join(
                LoadProcess.SEPARATOR, stage.loadProcessArgs(ensemble.addresses(), ensemble.certificate())));
    }

    /** Runs the load for the given time without recording results. */
    void warmUp(long millis) throws IOException {
        run(millis);
    }

    private Answer run(long millis) throws IOException {
        return Answer.parse(load.send(Long.toString(millis)));
    }

    /**
     * Resets the counters and starts measuring. Server CPU time between rounds is included, because servers may defer
     * work for seconds.
     */
    void startMeasuring() {
        rates.clear();
        latencies.reset();
        nanos = 0;
        clientCpuMicros = 0;
        writtenBytes = 0;
        pausedMillis = 0;
        serverCpuBefore = ResourceUsage.cpuMicros(servers);
        compilerBefore = ResourceUsage.compilerMicros(servers);
    }

    void round(long millis) throws IOException, InterruptedException {
        long client = ResourceUsage.cpuMicros(List.of(load.handle()));
        long written = DiskCounter.writtenBytes(group.directory());
        paused();
        Answer answer = run(millis);
        pausedMillis += paused();
        settle();

        clientCpuMicros += ResourceUsage.cpuMicros(List.of(load.handle())) - client;
        writtenBytes += written < 0 ? -1 : DiskCounter.writtenBytes(group.directory()) - written;
        nanos += answer.nanos();
        latencies.add(answer.latencies());
        rates.add(answer.latencies().getTotalCount() * 1e9 / answer.nanos());
    }

    /** Lets the servers finish their deferred work before another service is measured. */
    void settle() throws InterruptedException {
        Settling.await(() -> ResourceUsage.cpuMicros(servers), Thread::sleep);
    }

    /** The total GC pause time of all servers since the last call. */
    private double paused() throws IOException {
        double sum = 0;
        for (GcLog log : ensemble.pauses()) {
            sum += log.pausedMillis();
        }
        return sum;
    }

    Launch measured() {
        double operations = Math.max(1, latencies.getTotalCount());
        long serverCpuMicros = ResourceUsage.cpuMicros(servers) - serverCpuBefore;
        long compilerMicros = ResourceUsage.compilerMicros(servers) - compilerBefore;
        return new Launch(
                List.copyOf(rates),
                latencies.copy(),
                serverCpuMicros / operations,
                (serverCpuMicros - compilerMicros) / operations,
                clientCpuMicros / operations,
                ensemble.pauses().isEmpty() ? -1 : pausedMillis * 1e6 * 100 / (nanos * (double) servers.size()),
                writtenBytes / operations,
                servers.stream()
                        .map(server -> ResourceUsage.peakMegabytes(server.pid()))
                        .toList());
    }

    @Override
    public void close() throws IOException, InterruptedException {
        load.close();
        group.close();
    }
}
