package io.fluxkeeper.samples.benchmark;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * A child process that generates load on one ensemble with one client library. An input line holds either the options
 * of the next workload, or the length of a round in milliseconds; each is answered by one result line. The process
 * exits at the end of its input, so it never outlives its parent.
 */
public final class LoadProcess {
    /** The prefix of every result line. */
    static final String ANSWER = "load: ";

    /** Separates the options in an input line. It is a tab, because a path may contain spaces. */
    static final String SEPARATOR = "\t";

    private LoadProcess() {}

    /**
     * Runs the load generator.
     *
     * @param args one argument, the name of a {@link Client} constant
     */
    public static void main(String[] args) {
        System.setProperty("reactor.netty.ioWorkerCount", "2");
        try {
            serve(Client.valueOf(args[0]));
        } catch (IOException | InterruptedException | RuntimeException | LinkageError failed) {
            System.out.println(ANSWER + "failed: " + failed);
            System.exit(1);
        }
        System.exit(0);
    }

    private static void serve(Client client) throws IOException, InterruptedException {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        String line = input.readLine();
        while (line != null) {
            Options options = Options.parse(line.split(SEPARATOR));
            ZnodeLoad znodes = new ZnodeLoad(options, options.connect, client);
            znodes.fill();
            Load load = znodes.load();
            System.out.println(ANSWER + "ready");
            for (line = input.readLine(); line != null && !line.contains(SEPARATOR); line = input.readLine()) {
                System.out.println(ANSWER + round(load, Long.parseLong(line)));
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
