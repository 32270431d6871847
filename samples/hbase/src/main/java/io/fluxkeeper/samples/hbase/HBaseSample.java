package io.fluxkeeper.samples.hbase;

import static io.fluxkeeper.samples.systems.Story.await;
import static io.fluxkeeper.samples.systems.Story.check;

import io.fluxkeeper.samples.systems.Distribution;
import io.fluxkeeper.samples.systems.NumberFeed;
import io.fluxkeeper.samples.systems.Peers;
import io.fluxkeeper.samples.systems.Story;
import io.fluxkeeper.samples.systems.Subtree;
import io.fluxkeeper.samples.systems.ZooKeeperWithStandby;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * An HBase master and its region servers coordinate through three Fluxkeeper peers. While rows are written and scanned,
 * the sample kills the Fluxkeeper leader and then the region server that hosts {@code hbase:meta}. Exits with code 0 if
 * every acknowledged row is present.
 */
public final class HBaseSample {
    private static final Duration RUN_TIMEOUT = Duration.ofMinutes(8);
    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final int WRITES_BETWEEN_KILLS = 1000;

    private final Story story;
    private final Peers peers;
    private final Servers servers;
    private final Numbers numbers;

    private HBaseSample(Story story, Peers peers, Servers servers, Numbers numbers) {
        this.story = story;
        this.peers = peers;
        this.servers = servers;
        this.numbers = numbers;
    }

    public static void main(String[] args) {
        Story.tell(
                "hbase",
                RUN_TIMEOUT,
                List.of(args).contains(ZooKeeperWithStandby.FLAG) ? HBaseSample::takeOver : HBaseSample::run);
    }

    private static void takeOver(Story story) throws Exception {
        Path jars = Distribution.jarsOf(HBaseSample.class);
        try (ZooKeeperWithStandby site = new ZooKeeperWithStandby(story, jars);
                Servers _ = Servers.start(jars, site.connectString());
                Numbers numbers = Numbers.create(site.connectString());
                NumberFeed feed = NumberFeed.into(numbers::put)) {
            site.takeOver(3); // the master and two region servers
            int count = feed.stop();
            check(numbers.scan().size() == count, "some of the %d acknowledged rows are missing", count);
            story.say("HBase has kept its master, its region servers and all %d rows.", count);
        }
    }

    private static void run(Story story) throws Exception {
        Path jars = Distribution.jarsOf(HBaseSample.class);
        try (Peers peers = Peers.start(story, "fluxkeeper-hbase-peers")) {
            String zooKeeper = peers.connectString();
            story.say("Starting an HBase master and two region servers with hbase.zookeeper.quorum=%s ...", zooKeeper);
            try (Servers servers = Servers.start(jars, zooKeeper);
                    Numbers numbers = Numbers.create(zooKeeper)) {
                new HBaseSample(story, peers, servers, numbers).runScenario();
            }
        }
        story.say("All processes stopped, their data removed.");
    }

    private void runScenario() throws IOException, InterruptedException {
        story.say("Created a table of %d regions.", Numbers.REGIONS);
        try (NumberFeed feed = NumberFeed.into(numbers::put)) {
            awaitMore(feed);
            killLeader(feed);
            killRegionServer(feed);
            int count = feed.stop();
            Set<Integer> expected = IntStream.range(0, count).boxed().collect(Collectors.toSet());
            Set<Integer> found = numbers.scan();
            check(found.equals(expected), "%d rows were acknowledged, but a scan returned: %s", count, found);
            story.say("All %d rows were read back unchanged. Nothing was lost.", count);
        }
        Subtree kept = peers.subtree(Servers.ROOT);
        story.say("HBase keeps %d znodes in Fluxkeeper:", kept.size());
        kept.print(story);
    }

    /** Waits until another {@code WRITES_BETWEEN_KILLS} rows are written and visible to a scan. */
    private void awaitMore(NumberFeed feed) throws IOException, InterruptedException {
        int before = feed.taken();
        await("more rows are written", TIMEOUT, () -> feed.taken() >= before + WRITES_BETWEEN_KILLS);
        int written = feed.taken();
        int scanned = numbers.scan().size();
        check(scanned >= written, "%d rows were written, but a scan returned only %d", written, scanned);
        story.say("%d rows written, %d scanned.", written, scanned);
    }

    /** Kills the Fluxkeeper leader. HBase's sessions survive, so HBase does not fail over. */
    private void killLeader(NumberFeed feed) throws IOException, InterruptedException {
        Set<String> kept = peers.killLeader(Servers.ROOT, Servers.SESSION_TIMEOUT);
        awaitMore(feed);
        story.say("No server has lost its session: the ephemeral znodes %s are unchanged.", String.join(", ", kept));
    }

    private void killRegionServer(NumberFeed feed) throws IOException, InterruptedException {
        int victim = numbers.regionServerOfMeta();
        story.say("Killing the region server at port %d, which hosts hbase:meta, with SIGKILL ...", victim);
        servers.killRegionServer(victim);
        await(
                "the other region server hosts all regions",
                TIMEOUT,
                () -> !numbers.regionServers().contains(victim));
        story.say("The other region server has taken over all regions.");
        awaitMore(feed);
    }
}
