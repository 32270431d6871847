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
 * The {@link LoadChild} of the closed-loop workloads. An input line holds either the options of the next workload, or
 * the length of a round in milliseconds.
 */
public final class LoadProcess {
    /** Separates the options in an input line. It is a tab, because a path may contain spaces. */
    static final String SEPARATOR = "\t";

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
        String line = input.readLine();
        while (line != null) {
            Options options = Options.parse(line.split(SEPARATOR));
            ZnodeLoad znodes = new ZnodeLoad(options, options.connect, client);
            znodes.fill();
            Load load = znodes.load();
            LoadChild.answer("ready");
            for (line = input.readLine(); line != null && !line.contains(SEPARATOR); line = input.readLine()) {
                LoadChild.answer(round(load, Long.parseLong(line)));
            }
            znodes.close();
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

        LoadConnection connect(String address, @Nullable Path ca) {
            return switch (this) {
                case FLUXKEEPER -> new FluxkeeperConnection(address, ca);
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
