package io.fluxkeeper.samples.kafka;

import io.fluxkeeper.samples.processes.ChildProcess;
import io.fluxkeeper.samples.processes.JavaProgram;
import io.fluxkeeper.samples.processes.Ports;
import io.fluxkeeper.samples.processes.ProcessGroup;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.stream.Collectors;

/** Local Kafka brokers in ZooKeeper mode, each in a separate process. */
final class Brokers implements AutoCloseable {
    static final int COUNT = 2;
    /** The remaining brokers take over from a dead broker after this timeout. */
    static final Duration SESSION_TIMEOUT = Duration.ofSeconds(6);

    private static final Duration START_TIME = Duration.ofSeconds(120);

    private final ProcessGroup group = new ProcessGroup("fluxkeeper-kafka-brokers");
    private final List<ChildProcess> brokers = new ArrayList<>();
    private final List<Integer> ports = Ports.free(COUNT);

    private Brokers() throws IOException {}

    /**
     * Starts brokers 1 to {@link #COUNT} and waits until they are ready.
     *
     * @param jars the directory with Kafka's jars
     * @param zooKeeper the connect string, including the chroot path for Kafka's metadata
     */
    static Brokers start(Path jars, String zooKeeper) throws IOException, InterruptedException {
        Brokers brokers = new Brokers();
        try {
            String classPath = JavaProgram.jarsOf(jars);
            for (int id = 1; id <= COUNT; id++) {
                brokers.startOne(id, classPath, zooKeeper);
            }
            for (ChildProcess broker : brokers.brokers) {
                broker.awaitReady(START_TIME);
            }
            return brokers;
        } catch (IOException | InterruptedException | RuntimeException failed) {
            brokers.close();
            throw failed;
        }
    }

    private void startOne(int id, String classPath, String zooKeeper) throws IOException {
        Path directory = Files.createDirectory(group.directory().resolve("broker-" + id));
        Path settings = directory.resolve("server.properties");
        try (Writer writer = Files.newBufferedWriter(settings)) {
            settings(id, directory, zooKeeper).store(writer, null);
        }
        // Processes that live for a minute start faster without the optimising compiler.
        List<String> jvmOptions = List.of("-Xmx384m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");
        JavaProgram kafka = new JavaProgram(classPath, jvmOptions, "kafka.Kafka", List.of(settings.toString()));
        brokers.add(group.start("broker " + id, kafka, "[KafkaServer id=" + id + "] started"));
    }

    private Properties settings(int id, Path directory, String zooKeeper) {
        Properties settings = new Properties();
        settings.put("broker.id", Integer.toString(id));
        settings.put("listeners", "PLAINTEXT://" + address(id));
        settings.put("log.dirs", directory.resolve("log").toString());
        settings.put("zookeeper.connect", zooKeeper);
        settings.put("zookeeper.session.timeout.ms", Long.toString(SESSION_TIMEOUT.toMillis()));
        // Replicate everything to both brokers, and let a single broker keep accepting writes.
        settings.put("offsets.topic.replication.factor", Integer.toString(COUNT));
        settings.put("transaction.state.log.replication.factor", Integer.toString(COUNT));
        settings.put("min.insync.replicas", "1");
        // Keep memory use and startup time low, for a small machine.
        settings.put("offsets.topic.num.partitions", "2");
        settings.put("group.initial.rebalance.delay.ms", "0");
        settings.put("log.cleaner.dedupe.buffer.size", "4000000");
        return settings;
    }

    private String address(int id) {
        return "127.0.0.1:" + ports.get(id - 1);
    }

    /** The {@code bootstrap.servers} value for Kafka clients. */
    String bootstrapServers() {
        return ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    }

    /** Kills a broker, as {@code kill -9} does. */
    void kill(int id) throws InterruptedException {
        brokers.get(id - 1).kill();
    }

    @Override
    public void close() throws IOException, InterruptedException {
        group.close();
    }
}
