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
    private long networkBytes;
    private double pausedMillis;
    private double longestPauseMillis;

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
     * @param networkBytes bytes sent over the loopback interface per operation; negative if unknown
     * @param longestPauseMillis the longest GC pause of any server, also between rounds; negative if unknown
     */
    record Launch(
            List<Double> rates,
            Histogram latencies,
            double serverCpuMicros,
            double withoutCompilerMicros,
            double clientCpuMicros,
            double pausedPercent,
            double writtenBytes,
            List<Long> peakMegabytes,
            double networkBytes,
            double longestPauseMillis) {}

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

    /**
     * Ends the workload with its final checks, and closes its connections.
     *
     * @return a sentence about those checks; empty if the workload has nothing to report
     */
    String finish() throws IOException {
        return load.send(LoadProcess.FINISH);
    }

    /** Sets up the connections and znodes for a workload. The previous workload must be finished. */
    void prepare(Options stage) throws IOException {
        load.send(
                String.join(LoadProcess.SEPARATOR, stage.loadProcessArgs(ensemble.addresses(), ensemble.tokenFile())));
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
    void startMeasuring() throws IOException {
        paused();
        longestPauseMillis = 0;
        networkBytes = 0;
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
        long sent = LoopbackCounter.sentBytes();
        Answer answer = run(millis);
        networkBytes += sent < 0 ? -1 : LoopbackCounter.sentBytes() - sent;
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

    /** The total GC pause time of all servers since the last call. Also notes the longest pause. */
    private double paused() throws IOException {
        double sum = 0;
        for (GcLog log : ensemble.pauses()) {
            for (GcLog.Pause pause : log.drain().pauses()) {
                sum += pause.millis();
                longestPauseMillis = Math.max(longestPauseMillis, pause.millis());
            }
        }
        return sum;
    }

    Launch measured() throws IOException {
        paused();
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
                        .toList(),
                networkBytes / operations,
                ensemble.pauses().isEmpty() ? -1 : longestPauseMillis);
    }

    @Override
    public void close() throws IOException, InterruptedException {
        load.close();
        group.close();
    }
}
