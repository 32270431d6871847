package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;

import io.fluxkeeper.core.protocol.ServerReply;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;

/** One of the {@link Machines}: an address, a disk, and at most one peer, which the operator's commands restart. */
final class Machine {
    private static final String SERVER = "fluxkeeper server ";
    /** Exit code without a diagnosis: the peer did not stop in time, which can happen on a busy machine. */
    private static final int FAILED = 70;

    /** How long to wait for a peer that may rightly never serve. Longer than three new peers need to bootstrap. */
    private static final Duration CHANCE = Duration.ofSeconds(Integer.getInteger("mistakes.chanceSeconds", 12));

    private static final String LISTENS = ": clients at ";
    private static final Pattern ID = Pattern.compile("--id (\\d+)");

    final int number;
    final int peerPort;
    final int clientPort;
    private final Machines all;
    private final Path disk;
    private List<String> program = ServerProcess.PROGRAM;
    private @Nullable ServerProcess peer;
    private boolean stopped;

    Machine(Machines all, int number, int peerPort, int clientPort, Path disk) {
        this.all = all;
        this.number = number;
        this.peerPort = peerPort;
        this.clientPort = clientPort;
        this.disk = disk;
    }

    /** Runs the command. A peer keeps running in the background; any other command runs to completion. */
    void run(String command) {
        if (!command.startsWith(SERVER)) {
            List<String> words = onDisk(command);
            int code = Command.run(words);
            if (code != 0) {
                throw new AssertionError(words + " ended with code " + code);
            }
            return;
        }
        if (isUp()) {
            throw new AssertionError(this + " runs a peer already");
        }
        List<String> flags = new ArrayList<>(onDisk(all.translate(command.substring(SERVER.length()), this)));
        flags.addAll(List.of("--consensus", all.consensus()));
        Matcher id = ID.matcher(command);
        ServerProcess started = ServerProcess.of(
                id.find() ? Integer.parseInt(id.group(1)) : 1,
                clientAddress(),
                data(),
                disk.resolve("peer.log"),
                flags);
        started.runs(program);
        started.start();
        peer = started;
        stopped = false;
    }

    /** Stops the peer gracefully if it is running, then runs the command. */
    void restart(String command) {
        stop();
        run(command);
    }

    /** Splits a command into arguments, and maps every path to this machine's disk. */
    private List<String> onDisk(String command) {
        return Arrays.stream(command.split(" "))
                .map(word -> word.startsWith("/") ? disk + word : word)
                .toList();
    }

    /** Replaces the packaged jar with another program from the next start. */
    void runs(List<String> other) {
        program = other;
    }

    /** Sends SIGTERM, unless the peer has already exited. */
    void stop() {
        if (isUp()) {
            stopped = true;
            int code = peer().terminate();
            boolean slow = code == FAILED && said().lines().noneMatch(line -> line.startsWith("fluxkeeper: "));
            if (slow) {
                System.out.println(this + " took too long to stop, and ended like one that was killed");
            } else if (code != 0) {
                throw new AssertionError(this + " ended with code " + code + ":\n" + said());
            }
        }
    }

    /** Sends SIGKILL. */
    void kill() {
        stopped = true;
        peer().kill();
    }

    boolean isUp() {
        return peer != null && peer.isAlive();
    }

    /** Whether the most recently started peer has exited on its own. */
    boolean endedByItself() {
        return peer != null && !peer.isAlive() && !stopped;
    }

    ServerProcess peer() {
        if (peer == null) {
            throw new AssertionError("no peer was started on " + this);
        }
        return peer;
    }

    Optional<ServerReply.Status> status() {
        return isUp() ? peer().status() : Optional.empty();
    }

    boolean serves() {
        return status().filter(ServerReply.Status::serving).isPresent();
    }

    void awaitServing() {
        try {
            Awaitility.await(this + " serves")
                    .atMost(SOON)
                    .pollInterval(Duration.ofMillis(50))
                    .until(() -> serves() || endedByItself());
        } catch (ConditionTimeoutException late) {
            throw new AssertionError(late.getMessage() + all.saidByAll(), late);
        }
        if (endedByItself()) {
            throw new AssertionError(this + " ended by itself:" + all.saidByAll());
        }
    }

    /**
     * Waits until the peer serves, exits, or {@link #CHANCE} has passed with all peers up.
     *
     * @return whether it serves
     */
    boolean servesInTime() {
        return servesWithin(CHANCE);
    }

    /** @param time the timeout, counted from when every started peer is listening */
    boolean servesWithin(Duration time) {
        all.awaitListening();
        return isTrueWithin(time, this::serves);
    }

    /** Whether the peer's {@code status} eventually recommends the flag. */
    boolean advises(String flag) {
        all.awaitListening();
        return isTrueWithin(
                CHANCE,
                () -> status().map(ServerReply.Status::note)
                        .filter(note -> note.contains(flag))
                        .isPresent());
    }

    private boolean isTrueWithin(Duration time, Callable<Boolean> condition) {
        try {
            Awaitility.await(this + " does that, or ends")
                    .atMost(time)
                    .pollInterval(Duration.ofMillis(50))
                    .until(() -> endedByItself() || condition.call());
        } catch (ConditionTimeoutException waitsForSomething) {
            return false;
        }
        return !endedByItself();
    }

    /** Whether the peer is listening for clients or has exited. */
    boolean hasStarted() {
        return !isUp() || said().contains(LISTENS);
    }

    /** Returns the peer's output since its last start, or an empty string if none was started. */
    String said() {
        return peer == null ? "" : peer.outputSinceStart();
    }

    /** Returns the directory that {@code /var/lib/fluxkeeper} maps to. */
    Path data() {
        return disk.resolve(Machines.DATA.substring(1));
    }

    /** Copies the data directory, like a file-level backup. The peer must be stopped. */
    void copyData(Path to) {
        if (isUp()) {
            throw new AssertionError(this + " runs");
        }
        copy(data(), to);
    }

    /** Replaces the data directory with a copy. The peer must be stopped. */
    void setBackTo(Path copy) {
        emptyData();
        copy(copy, data());
    }

    /** Simulates a disk replacement. */
    void emptyData() {
        if (isUp()) {
            throw new AssertionError(this + " runs");
        }
        run("rm -rf " + Machines.DATA);
    }

    private static void copy(Path from, Path to) {
        try {
            Files.createDirectories(to.getParent());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        int code = Command.run(List.of("cp", "-a", from.toString(), to.toString()));
        if (code != 0) {
            throw new AssertionError("copying " + from + " ended with code " + code);
        }
    }

    String clientAddress() {
        return "127.0.0.1:" + clientPort;
    }

    @Override
    public String toString() {
        return "machine " + number;
    }
}
