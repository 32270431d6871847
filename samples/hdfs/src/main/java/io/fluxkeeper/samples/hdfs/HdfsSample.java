package io.fluxkeeper.samples.hdfs;

import static io.fluxkeeper.samples.systems.Story.await;
import static io.fluxkeeper.samples.systems.Story.check;

import io.fluxkeeper.samples.systems.Distribution;
import io.fluxkeeper.samples.systems.Peers;
import io.fluxkeeper.samples.systems.Story;
import io.fluxkeeper.samples.systems.ZooKeeperWithStandby;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * Two HDFS NameNodes elect the active one through three Fluxkeeper peers. The sample writes files, kills the Fluxkeeper
 * leader, and then kills the active NameNode and its failover controller. Exits with code 0 if the standby took over
 * and every file reads back intact.
 */
public final class HdfsSample {
    private static final Duration RUN_TIMEOUT = Duration.ofMinutes(8);
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final String ROOT = "/hadoop-ha";
    private static final String LOCK = ROOT + "/" + Settings.NAME_SERVICE + "/ActiveStandbyElectorLock";
    private static final int FILE_BYTES = 5_000_000;

    private final Story story;
    private final Peers peers;
    private final Hdfs hdfs;
    private final List<Path> written = new ArrayList<>();

    private HdfsSample(Story story, Peers peers, Hdfs hdfs) {
        this.story = story;
        this.peers = peers;
        this.hdfs = hdfs;
    }

    public static void main(String[] args) {
        Story.tell(
                "hdfs",
                RUN_TIMEOUT,
                List.of(args).contains(ZooKeeperWithStandby.FLAG) ? HdfsSample::takeOver : HdfsSample::run);
    }

    private static void takeOver(Story story) throws Exception {
        Path jars = Distribution.jarsOf(HdfsSample.class);
        try (ZooKeeperWithStandby site = new ZooKeeperWithStandby(story, jars);
                Hdfs hdfs = Hdfs.start(jars, site.connectString())) {
            site.takeOver(1);
            hdfs.shell("-mkdir", "/after");
            story.say("HDFS has kept its active NameNode, which has created a directory.");
        }
    }

    private static void run(Story story) throws Exception {
        Path jars = Distribution.jarsOf(HdfsSample.class);
        try (Peers peers = Peers.start(story, "fluxkeeper-hdfs-peers")) {
            story.say("Creating an HDFS file system with ha.zookeeper.quorum=%s ...", peers.connectString());
            try (Hdfs hdfs = Hdfs.start(jars, peers.connectString())) {
                new HdfsSample(story, peers, hdfs).runScenario();
            }
        }
        story.say("All processes stopped, their data removed.");
    }

    private void runScenario() throws IOException, InterruptedException {
        await("a NameNode is active", TIMEOUT, () -> !active().isEmpty());
        story.say("Two NameNodes, two fail-over controllers and a DataNode are running; %s is active.", active());
        write("before");
        killLeader();
        write("between");
        killActive();
        write("after");
        for (Path file : written) {
            readBack(file);
        }
        story.say("All files were read back unchanged. Nothing was lost.");
        story.say("HDFS keeps these znodes in Fluxkeeper:");
        peers.subtree(ROOT).print(story);
    }

    /** Kills the Fluxkeeper leader. The failover controllers' sessions survive, so HDFS does not fail over. */
    private void killLeader() throws InterruptedException {
        Set<String> kept = peers.killLeader(ROOT, Duration.ofMillis(Settings.SESSION_TIMEOUT_MILLIS));
        check(kept.contains(LOCK), "no failover controller held the lock %s", LOCK);
        story.say("%s still holds the lock: no session was lost, and nothing failed over.", active());
    }

    private void killActive() throws InterruptedException {
        String active = active();
        story.say("Killing %s and its fail-over controller, as if their machine had crashed ...", active);
        hdfs.kill(active);
        await("the standby takes over", TIMEOUT, () -> !active().isEmpty() && !active().equals(active));
        story.say("%s is active.", active());
    }

    /** Returns the active NameNode according to the lock znode, or an empty string while the lock is free. */
    private String active() {
        String holder = peers.subtree(LOCK).text(LOCK);
        return holder == null
                ? ""
                : Settings.NAME_NODES.stream()
                        .filter(holder::contains)
                        .findFirst()
                        .orElse("");
    }

    private void write(String name) throws IOException, InterruptedException {
        Path file = hdfs.directory().resolve(name);
        byte[] content = new byte[FILE_BYTES];
        new Random(name.hashCode()).nextBytes(content);
        Files.write(file, content);
        hdfs.shell("-put", file.toString(), "/" + name);
        written.add(file);
        story.say("Wrote /%s, %,d bytes.", name, FILE_BYTES);
    }

    private void readBack(Path file) throws IOException, InterruptedException {
        Path copy = file.resolveSibling(file.getFileName() + ".read");
        hdfs.shell("-get", "/" + file.getFileName(), copy.toString());
        long difference = Files.mismatch(file, copy);
        check(difference < 0, "/%s differs from the written data at byte %d", file.getFileName(), difference);
        story.say("Read /%s.", file.getFileName());
    }
}
