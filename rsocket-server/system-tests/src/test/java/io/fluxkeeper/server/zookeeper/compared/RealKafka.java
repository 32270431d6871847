package io.fluxkeeper.server.zookeeper.compared;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.core.process.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/** A Kafka broker in a separate process, started from the jars that the samples use. */
final class RealKafka implements AutoCloseable {
    private static final Path JARS = Path.of("../samples/distributions/kafka/target/jars");

    private final Path directory;
    private final String address;
    private final ChildProcess broker;

    RealKafka(Path directory, int port, String zooKeeper, List<String> moreSettings, List<String> jvmOptions)
            throws IOException {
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
        Files.write(settings, moreSettings, StandardOpenOption.APPEND);
        broker = java("broker", jvmOptions, "kafka.Kafka", settings).start();
    }

    private Launcher java(String name, Object... program) {
        return Launcher.java("-Xmx384m", "-XX:TieredStopAtLevel=1", "-cp", JARS + "/*", List.of(program))
                .outputTo(directory.resolve(name + ".out"))
                .errorsTo(directory.resolve(name + ".log"));
    }

    /**
     * Creates a topic named after the word, sends the word to every topic, and returns each topic's contents as a line.
     */
    List<String> use(String word) {
        ChildProcess.Result user = java(word, "system-tests/src/test/resources/kafka/KafkaUser.java", address, word)
                .run(SOON);
        assertThat(user.code())
                .as("Kafka's client succeeds; the logs are in %s", directory)
                .isZero();
        return user.output().lines().toList();
    }

    @Override
    public void close() {
        broker.close();
    }
}
