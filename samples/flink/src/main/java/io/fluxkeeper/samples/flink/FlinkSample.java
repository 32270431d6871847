package io.fluxkeeper.samples.flink;

import static io.fluxkeeper.samples.systems.Story.await;
import static io.fluxkeeper.samples.systems.Story.check;

import io.fluxkeeper.samples.systems.Distribution;
import io.fluxkeeper.samples.systems.Peers;
import io.fluxkeeper.samples.systems.Story;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Two Flink JobManagers use three Fluxkeeper peers for leader election, job metadata and checkpoint locations. While
 * the job runs, the sample kills the Fluxkeeper leader and then the leading JobManager. Exits with code 0 if every
 * number was counted exactly once.
 */
public final class FlinkSample {
    private static final Duration RUN_TIMEOUT = Duration.ofMinutes(8);
    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final String ELECTION = Cluster.ROOT + "/default/leader";
    private static final int NUMBERS = 60_000;
    private static final int NUMBERS_PER_SECOND = 1000;
    private static final int CHECKPOINTS = 3;
    /** This module's jar, without its dependencies. */
    private static final String JOB_JAR = "count-job.jar";

    private final Story story;
    private final Peers peers;
    private final Cluster cluster;
    private final Rest rest;

    private FlinkSample(Story story, Peers peers, Cluster cluster) {
        this.story = story;
        this.peers = peers;
        this.cluster = cluster;
        this.rest = new Rest(cluster.restAddresses());
    }

    public static void main(String[] args) {
        Story.tell("flink", RUN_TIMEOUT, FlinkSample::run);
    }

    private static void run(Story story) throws Exception {
        Path jars = Distribution.jarsOf(FlinkSample.class);
        try (Peers peers = Peers.start(story, "fluxkeeper-flink-peers")) {
            story.say("Starting Flink with high-availability.zookeeper.quorum=%s ...", peers.connectString());
            try (Cluster cluster = Cluster.start(jars, peers.connectString())) {
                new FlinkSample(story, peers, cluster).runScenario();
            }
        }
        story.say("All processes stopped, their data removed.");
    }

    private void runScenario() throws IOException, InterruptedException {
        story.say(
                "JobManager %d leads, and the other is on standby. %d TaskManagers are running.",
                leader(), Cluster.TASK_MANAGERS);
        Path result = cluster.directory().resolve("result");
        cluster.submit(
                Distribution.besideJarOf(FlinkSample.class, JOB_JAR),
                CountJob.class,
                Integer.toString(NUMBERS),
                Integer.toString(NUMBERS_PER_SECOND),
                result.toUri().toString());
        awaitCheckpoints(
                "The job counts %,d numbers by their last digit, %,d per second.", NUMBERS, NUMBERS_PER_SECOND);
        killPeer();
        story.say("Flink's znodes in Fluxkeeper while a job runs:");
        peers.subtree(Cluster.ROOT).print(story);
        killJobManager();
        await("the job has finished", TIMEOUT, () -> rest.job().state().equals("FINISHED"));
        check(rest.job().restored() > 0, "the job did not resume from a checkpoint");
        verify(result);
    }

    /** Waits until the job has completed enough checkpoints, then prints the message. */
    private void awaitCheckpoints(String format, Object... args) throws InterruptedException {
        await("the job has completed checkpoints", TIMEOUT, () -> rest.job().checkpoints() >= CHECKPOINTS);
        story.say(format, args);
    }

    /** Kills the Fluxkeeper leader. The JobManagers' sessions survive, so the job keeps running. */
    private void killPeer() throws IOException, InterruptedException {
        int before = rest.job().checkpoints();
        peers.killLeader(ELECTION, Cluster.SESSION_TIMEOUT);
        await(
                "the job has completed more checkpoints",
                TIMEOUT,
                () -> rest.job().checkpoints() >= before + CHECKPOINTS);
        check(rest.job().restored() == 0, "the job was restarted unexpectedly");
        story.say(
                "No session was lost, and the job was not interrupted: it has completed %d checkpoints.",
                rest.job().checkpoints());
    }

    private void killJobManager() throws InterruptedException {
        int leader = leader();
        story.say("Killing JobManager %d, the leader, with SIGKILL ...", leader);
        cluster.killJobManager(leader);
        await("the standby leads", TIMEOUT, () -> leader() != leader);
        await("the job runs again", TIMEOUT, () -> rest.job().restored() > 0);
        story.say("JobManager %d leads, and the job has resumed from its last checkpoint.", leader());
    }

    /** Returns the id of the leading JobManager, according to the address that Flink has published in Fluxkeeper. */
    private int leader() {
        String address = peers.subtree(ELECTION).text(ELECTION + "/rest_server/connection_info");
        if (address == null) {
            throw new IllegalStateException("no JobManager is the leader");
        }
        List<String> all = cluster.restAddresses();
        return 1
                + IntStream.range(0, all.size())
                        .filter(i -> address.contains(all.get(i)))
                        .findFirst()
                        .orElseThrow(() -> new IllegalStateException("no JobManager is at " + address));
    }

    /** Checks that the job's output lists each digit once, with the exact count. */
    private void verify(Path result) throws IOException {
        List<String> found;
        try (Stream<Path> files = Files.walk(result)) {
            found = files.filter(file -> file.getFileName().toString().startsWith("part-"))
                    .flatMap(FlinkSample::lines)
                    .sorted()
                    .toList();
        }
        List<String> expected = IntStream.range(0, CountJob.DIGITS)
                .mapToObj(digit -> digit + "=" + NUMBERS / CountJob.DIGITS)
                .toList();
        check(found.equals(expected), "expected %s, but the job has counted %s", expected, found);
        story.say("The job has finished: %s.", String.join(", ", found));
        story.say("Each of the %,d numbers was counted exactly once.", NUMBERS);
    }

    private static Stream<String> lines(Path file) {
        try {
            return Files.readAllLines(file).stream();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
