package io.fluxkeeper.samples.kafka;

import static io.fluxkeeper.samples.systems.Story.await;
import static io.fluxkeeper.samples.systems.Story.check;

import io.fluxkeeper.samples.systems.Distribution;
import io.fluxkeeper.samples.systems.Peers;
import io.fluxkeeper.samples.systems.Story;
import io.fluxkeeper.samples.systems.ZooKeeperWithStandby;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.NewTopic;

/**
 * Two Kafka brokers keep their metadata in three Fluxkeeper peers. While numbers are produced and consumed, the sample
 * kills the Fluxkeeper leader and then Kafka's controller. Exits with code 0 if every acknowledged number is stored
 * exactly once.
 */
public final class KafkaSample {
    private static final Duration RUN_TIMEOUT = Duration.ofMinutes(6);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    /** The parent of all of Kafka's znodes. */
    private static final String ROOT = "/kafka";

    private static final String CONTROLLER = ROOT + "/controller";
    private static final String TOPIC = "numbers";
    private static final int PARTITIONS = 4;
    private static final int WRITES_BETWEEN_KILLS = 1000;

    private final Story story;
    private final Peers peers;
    private final Brokers brokers;
    private final Admin admin;

    private KafkaSample(Story story, Peers peers, Brokers brokers, Admin admin) {
        this.story = story;
        this.peers = peers;
        this.brokers = brokers;
        this.admin = admin;
    }

    public static void main(String[] args) {
        Story.tell(
                "kafka",
                RUN_TIMEOUT,
                List.of(args).contains(ZooKeeperWithStandby.FLAG) ? KafkaSample::takeOver : KafkaSample::run);
    }

    private static void takeOver(Story story) throws Exception {
        Path jars = Distribution.jarsOf(KafkaSample.class);
        try (ZooKeeperWithStandby site = new ZooKeeperWithStandby(story, jars);
                Brokers brokers = Brokers.start(jars, site.connectString() + ROOT);
                Admin admin =
                        Admin.create(Map.of(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, brokers.bootstrapServers()))) {
            site.takeOver(Brokers.COUNT + 1);
            admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) Brokers.COUNT)))
                    .all()
                    .get();
            story.say("Kafka has kept its controller, which has created a topic.");
        }
    }

    private static void run(Story story) throws Exception {
        Path jars = Distribution.jarsOf(KafkaSample.class);
        try (Peers peers = Peers.start(story, "fluxkeeper-kafka-peers")) {
            String zooKeeper = peers.connectString() + ROOT;
            story.say("Starting two Kafka brokers with zookeeper.connect=%s ...", zooKeeper);
            try (Brokers brokers = Brokers.start(jars, zooKeeper);
                    Admin admin = Admin.create(
                            Map.of(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, brokers.bootstrapServers()))) {
                new KafkaSample(story, peers, brokers, admin).runScenario();
            }
        }
        story.say("All processes stopped, their data removed.");
    }

    private void runScenario() throws Exception {
        admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) Brokers.COUNT)))
                .all()
                .get();
        story.say("Created the topic %s: %d partitions, each replicated on both brokers.", TOPIC, PARTITIONS);
        try (Numbers numbers = Numbers.produce(brokers.bootstrapServers(), TOPIC, PARTITIONS);
                Readers readers = Readers.follow(brokers.bootstrapServers(), TOPIC)) {
            awaitMore(numbers, readers);
            killLeader(numbers, readers);
            killController(numbers, readers);
            int count = numbers.stop();
            await("the consumer has read all numbers", TIMEOUT, () -> readers.seen() == count);
            story.say("The consumer group has read all %d numbers.", count);
            readAgain(count);
        }
        story.say("Kafka keeps %d znodes in Fluxkeeper:", peers.subtree(ROOT).size());
        peers.subtree(ROOT).print(story);
    }

    /** Waits until another {@code WRITES_BETWEEN_KILLS} numbers are produced and consumed. */
    private void awaitMore(Numbers numbers, Readers readers) throws InterruptedException {
        int before = numbers.acknowledged();
        await("more numbers are acknowledged", TIMEOUT, () -> numbers.acknowledged() >= before + WRITES_BETWEEN_KILLS);
        await("more numbers are read", TIMEOUT, () -> readers.seen() >= before + WRITES_BETWEEN_KILLS);
        story.say("%d numbers produced, %d consumed.", numbers.acknowledged(), readers.seen());
    }

    /** Kills the Fluxkeeper leader. The brokers' sessions survive, so Kafka does not fail over. */
    private void killLeader(Numbers numbers, Readers readers) throws InterruptedException {
        Set<String> kept = peers.killLeader(ROOT, Brokers.SESSION_TIMEOUT);
        check(
                kept.size() == Brokers.COUNT + 1,
                "expected an ephemeral znode for each broker and the controller, but found %s",
                kept);
        awaitMore(numbers, readers);
        story.say("No broker has lost its session: the ephemeral znodes %s are unchanged.", String.join(", ", kept));
    }

    private void killController(Numbers numbers, Readers readers) throws Exception {
        await("both brokers are in sync", TIMEOUT, () -> inSync(Brokers.COUNT));
        int controller = controller();
        story.say("Killing broker %d, Kafka's controller, with SIGKILL ...", controller);
        brokers.kill(controller);
        int other = Brokers.COUNT + 1 - controller;
        await("broker " + other + " is the controller", TIMEOUT, () -> controller() == other);
        await("broker " + other + " leads all partitions", TIMEOUT, () -> inSync(1));
        story.say("Broker %d has taken over.", other);
        awaitMore(numbers, readers);
    }

    private int controller() {
        String controller = peers.subtree(CONTROLLER).text(CONTROLLER);
        if (controller == null) {
            throw new IllegalStateException("Kafka has no controller in znode " + CONTROLLER);
        }
        return Integer.parseInt(controller.replaceAll(".*\"brokerid\":(\\d+).*", "$1"));
    }

    /** Whether every partition has a leader and the given number of in-sync replicas. */
    private boolean inSync(int replicas) throws ExecutionException, InterruptedException {
        return admin.describeTopics(List.of(TOPIC)).allTopicNames().get().values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .allMatch(partition ->
                        partition.leader() != null && partition.isr().size() == replicas);
    }

    /** The final check: rereads the whole topic from the surviving broker. */
    private void readAgain(int count) {
        List<List<Integer>> found = Readers.readAgain(brokers.bootstrapServers(), TOPIC, PARTITIONS);
        List<List<Integer>> expected = IntStream.range(0, PARTITIONS)
                .mapToObj(partition -> IntStream.range(0, count)
                        .filter(number -> number % PARTITIONS == partition)
                        .boxed()
                        .toList())
                .toList();
        check(found.equals(expected), "%d numbers were acknowledged, but the topic contains: %s", count, found);
        story.say("Reread the topic and found all %d numbers, each once and in order. Nothing was lost.", count);
    }
}
