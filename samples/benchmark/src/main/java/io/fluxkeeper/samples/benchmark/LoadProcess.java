package io.fluxkeeper.samples.benchmark;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import picocli.CommandLine;

/**
 * A child process that generates load on one ensemble with one client library. Each input line gives the length of a
 * round in milliseconds, and each round prints one result line. The process exits at the end of its input, so it never
 * outlives its parent.
 */
public final class LoadProcess {
    /** The prefix of every result line. */
    static final String ANSWER = "load: ";

    static final String READY = ANSWER + "ready";

    private LoadProcess() {}

    /** @param args the {@link Client}, followed by benchmark options that include {@code --connect} */
    public static void main(String[] args) throws Exception {
        System.setProperty("reactor.netty.ioWorkerCount", "2");
        Options options = new Options();
        new CommandLine(options)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .parseArgs(Arrays.copyOfRange(args, 1, args.length));
        try {
            ZnodeSource znodes =
                    Client.valueOf(args[0]) == Client.ZOOKEEPER ? new ZooKeeperLoad(options) : new ZnodeLoad(options);
            znodes.connect(options.connect);
            znodes.fill();
            serve(znodes.load());
        } catch (Exception failed) {
            System.out.println(ANSWER + "failed: " + failed);
            System.exit(1);
        }
        System.exit(0);
    }

    private static void serve(Load load) throws IOException, InterruptedException {
        System.out.println(READY);
        BufferedReader orders = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String millis = orders.readLine(); millis != null; millis = orders.readLine()) {
            System.out.println(ANSWER + round(load, Long.parseLong(millis)));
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
        ZOOKEEPER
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
