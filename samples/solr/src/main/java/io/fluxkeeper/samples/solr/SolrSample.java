package io.fluxkeeper.samples.solr;

import static io.fluxkeeper.samples.systems.Story.await;
import static io.fluxkeeper.samples.systems.Story.check;

import com.fasterxml.jackson.databind.JsonNode;
import io.fluxkeeper.samples.systems.Distribution;
import io.fluxkeeper.samples.systems.NumberFeed;
import io.fluxkeeper.samples.systems.Peers;
import io.fluxkeeper.samples.systems.Story;
import io.fluxkeeper.samples.systems.Subtree;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Two SolrCloud nodes keep their metadata in three Fluxkeeper peers. While documents are indexed and searched, the
 * sample kills the Fluxkeeper leader and then Solr's overseer node. Exits with code 0 if every acknowledged document is
 * found exactly once.
 */
public final class SolrSample {
    private static final Duration RUN_TIMEOUT = Duration.ofMinutes(8);
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    /** The parent of all of Solr's znodes. */
    private static final String ROOT = "/solr";

    private static final String OVERSEER = ROOT + "/overseer_elect/leader";
    private static final String COLLECTION = "numbers";
    private static final int SHARDS = 2;
    private static final int WRITES_BETWEEN_KILLS = 1000;

    private final Story story;
    private final Peers peers;
    private final Nodes nodes;
    private final Numbers numbers;

    private SolrSample(Story story, Peers peers, Nodes nodes) {
        this.story = story;
        this.peers = peers;
        this.nodes = nodes;
        this.numbers = new Numbers(nodes.addresses(), COLLECTION);
    }

    public static void main(String[] args) {
        Story.tell("solr", RUN_TIMEOUT, SolrSample::run);
    }

    private static void run(Story story) throws Exception {
        Path jars = Distribution.jarsOf(SolrSample.class);
        try (Peers peers = Peers.start(story, "fluxkeeper-solr-peers")) {
            String zooKeeper = peers.connectString() + ROOT;
            story.say("Starting two Solr nodes with zkHost=%s ...", zooKeeper);
            try (Nodes nodes = Nodes.start(jars, zooKeeper)) {
                new SolrSample(story, peers, nodes).runScenario();
            }
        }
        story.say("All processes stopped, their data removed.");
    }

    private void runScenario() throws IOException, InterruptedException {
        showEnsemble("green");
        nodes.create(COLLECTION, SHARDS, Nodes.COUNT);
        story.say("Created the collection %s: %d shards, each replicated on both nodes.", COLLECTION, SHARDS);
        try (NumberFeed feed = NumberFeed.into(numbers::index)) {
            awaitMore(feed);
            killLeader(feed);
            killOverseer(feed);
            searchAll(feed.stop());
        }
        Subtree kept = peers.subtree(ROOT);
        story.say("Solr keeps %d znodes in Fluxkeeper:", kept.size());
        kept.print(story);
    }

    /**
     * Checks and prints Solr's ZooKeeper status page, which queries each server with four-letter words.
     *
     * @param color the expected status: green if all servers are up, yellow if one is down
     */
    private void showEnsemble(String color) throws IOException, InterruptedException {
        JsonNode status = numbers.zooKeeperStatus();
        check(
                status.path("status").asText().equals(color),
                "Solr's ZooKeeper status page is not %s: %s",
                color,
                status);
        check(
                status.path("details").size() == Peers.COUNT,
                "Solr's ZooKeeper status page does not list all peers: %s",
                status);
        story.say("Solr's ZooKeeper status page is %s:", color);
        for (JsonNode server : status.path("details")) {
            story.detail(
                    "%s  %s",
                    server.path("host").asText(), server.path("zk_server_state").asText("down"));
        }
    }

    /** Waits until another {@code WRITES_BETWEEN_KILLS} documents are indexed and searchable. */
    private void awaitMore(NumberFeed feed) throws IOException, InterruptedException {
        int before = feed.taken();
        await("more documents are indexed", TIMEOUT, () -> feed.taken() >= before + WRITES_BETWEEN_KILLS);
        await("more documents are found", TIMEOUT, () -> numbers.found() >= before + WRITES_BETWEEN_KILLS);
        story.say("%d documents indexed, %d found.", feed.taken(), numbers.found());
    }

    /** Kills the Fluxkeeper leader. The Solr nodes' sessions survive, so Solr does not fail over. */
    private void killLeader(NumberFeed feed) throws IOException, InterruptedException {
        int kept = peers.killLeader(ROOT, Nodes.SESSION_TIMEOUT).size();
        awaitMore(feed);
        story.say("No node has lost its session: %d ephemeral znodes are unchanged.", kept);
        showEnsemble("yellow");
    }

    private void killOverseer(NumberFeed feed) throws IOException, InterruptedException {
        int overseer = overseer();
        story.say("Killing node %d, Solr's overseer, with SIGKILL ...", overseer);
        nodes.kill(overseer);
        int other = Nodes.COUNT + 1 - overseer;
        await("node " + other + " is the overseer", TIMEOUT, () -> overseer() == other);
        await("node " + other + " leads all shards", TIMEOUT, () -> leadsAll(other));
        story.say("Node %d has taken over.", other);
        awaitMore(feed);
    }

    private int overseer() {
        return IntStream.rangeClosed(1, Nodes.COUNT)
                .filter(id -> nodes.isNamed(id, text(OVERSEER)))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no Solr node is the overseer"));
    }

    private boolean leadsAll(int id) {
        return IntStream.rangeClosed(1, SHARDS)
                .mapToObj(shard -> text(ROOT + "/collections/" + COLLECTION + "/leaders/shard" + shard + "/leader"))
                .allMatch(leader -> nodes.isNamed(id, leader));
    }

    private String text(String path) {
        String text = peers.subtree(path).text(path);
        return text == null ? "" : text;
    }

    /** The final check: searches for all documents on the surviving node. */
    private void searchAll(int count) throws IOException, InterruptedException {
        numbers.commit();
        Set<Integer> expected = IntStream.range(0, count).boxed().collect(Collectors.toSet());
        Set<Integer> found = numbers.all(count + 1);
        check(found.equals(expected), "%d documents were indexed, but a query returned: %s", count, found);
        check(numbers.found() == count, "some of the %d documents are duplicated", count);
        int withSeven = numbers.countWithDigit(7);
        long expectedWithSeven = expected.stream()
                .filter(number -> Integer.toString(number).contains("7"))
                .count();
        check(
                withSeven == expectedWithSeven,
                "expected %d numbers with the digit 7, but found %d",
                expectedWithSeven,
                withSeven);
        story.say(
                "All %d documents were found exactly once, %d of them with the digit 7. Nothing was lost.",
                count, withSeven);
    }
}
