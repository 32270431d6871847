package io.fluxkeeper.server.zookeeper.compared;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A Kafka broker in a separate process, started from the jars that the samples use. */
final class RealKafka implements AutoCloseable {
    private static final Path JARS = Path.of("../samples/distributions/kafka/target/jars");
    private static final int MINUTES_MAX = 5;

    private final Path directory;
    private final String address;
    private final Process broker;

    RealKafka(Path directory, int port, String zooKeeper) throws IOException {
        assertThat(JARS).as("after mvn -f samples/distributions/kafka package").isDirectory();
        this.directory = directory;
        this.address = "127.0.0.1:" + port;
        Path settings = Files.write(
                directory.resolve("server.properties"),
                List.of(
                        "broker.id=1",
                        "listeners=PLAINTEXT://" + address,
                        "log.dirs=" + directory.resolve("kafka"),
                        "log.cleaner.enable=false",
                        "auto.create.topics.enable=false",
                        "zookeeper.session.timeout.ms=40000",
                        "zookeeper.connect=" + zooKeeper + "/kafka"));
        broker = java("broker", "kafka.Kafka", settings.toString());
    }

    private Process java(String name, String... program) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx384m",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                JARS + "/*"));
        command.addAll(List.of(program));
        return new ProcessBuilder(command)
                .redirectOutput(directory.resolve(name + ".out").toFile())
                .redirectError(directory.resolve(name + ".log").toFile())
                .start();
    }

    /**
     * Creates a topic named after the word, sends the word to every topic, and returns each topic's contents as a line.
     */
    List<String> use(String word) throws IOException, InterruptedException {
        Process user = java(word, "system-tests/src/test/resources/kafka/KafkaUser.java", address, word);
        try {
            assertThat(user.waitFor(MINUTES_MAX, TimeUnit.MINUTES) && user.exitValue() == 0)
                    .as("Kafka's client succeeds; the logs are in %s", directory)
                    .isTrue();
            return Files.readAllLines(directory.resolve(word + ".out"));
        } finally {
            user.destroyForcibly();
        }
    }

    @Override
    public void close() {
        broker.destroyForcibly().onExit().join();
    }
}
