package io.fluxkeeper.samples.benchmark;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * The {@link LoadChild} of the closed-loop workloads. For each workload, the input has a line with its options, a line
 * for each round with its length in milliseconds, and {@link #FINISH}.
 */
public final class LoadProcess {
    /** Separates the options in an input line. It is a tab, because a path may contain spaces. */
    static final String SEPARATOR = "\t";

    /** Ends a workload. The answer is the result of {@link ZnodeLoad#verify}. */
    static final String FINISH = "finish";

    private LoadProcess() {}

    /**
     * Runs the load generator.
     *
     * @param args one argument, the name of a {@link Client} constant
     */
    public static void main(String[] args) {
        LoadChild.run(args, LoadProcess::serve);
    }

    private static void serve(Client client, BufferedReader input) throws IOException, InterruptedException {
        Options previous = null;
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            Options options = Options.parse(line.split(SEPARATOR));
            ZnodeLoad znodes = new ZnodeLoad(options, options.connect, client);
            if (previous == null || !options.sharesTreeWith(previous)) {
                znodes.fill();
            }
            Load load = znodes.load();
            LoadChild.answer("ready");
            for (String next = input.readLine(); next != null && !next.equals(FINISH); next = input.readLine()) {
                LoadChild.answer(round(load, Long.parseLong(next)));
            }
            String report = znodes.verify();
            znodes.close();
            LoadChild.answer(report);
            previous = options;
        }
    }

    private static Answer round(Load load, long millis) throws InterruptedException {
        Histogram latencies = new Histogram(3);
        long begun = System.nanoTime();
        load.start();
        TimeUnit.MILLISECONDS.sleep(millis);
        load.check();
        load.stop();
        long nanos = System.nanoTime() - begun;
        load.drainInto(latencies);
        return new Answer(nanos, latencies);
    }

    /** The client library and protocol that generate the load. */
    enum Client {
        FLUXKEEPER,
        ZOOKEEPER,
        ETCD;

        LoadConnection connect(String address, @Nullable Path tokenFile) {
            return switch (this) {
                case FLUXKEEPER -> new FluxkeeperConnection(address, tokenFile);
                case ZOOKEEPER -> new ZooKeeperConnection(address);
                case ETCD -> new EtcdConnection(address);
            };
        }
    }

    /**
     * The result of one round.
     *
     * @param nanos the time from the start of the round to its last response
     * @param latencies the latencies of all operations, in nanoseconds
     */
    record Answer(long nanos, Histogram latencies) {
        static Answer parse(String text) {
            String[] parts = text.split(" ");
            try {
                byte[] bytes = Base64.getDecoder().decode(parts[1]);
                return new Answer(
                        Long.parseLong(parts[0]), Histogram.decodeFromCompressedByteBuffer(ByteBuffer.wrap(bytes), 0));
            } catch (java.util.zip.DataFormatException | RuntimeException wrong) {
                throw new IllegalStateException("cannot parse the load generator's output: " + text, wrong);
            }
        }

        @Override
        public String toString() {
            ByteBuffer buffer = ByteBuffer.allocate(latencies.getNeededByteBufferCapacity());
            int length = latencies.encodeIntoCompressedByteBuffer(buffer);
            return nanos + " " + Base64.getEncoder().encodeToString(Arrays.copyOf(buffer.array(), length));
        }
    }
}
