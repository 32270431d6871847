package io.fluxkeeper.server.migration;

import io.fluxkeeper.core.journal.DiskFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A file that keeps a ZooKeeper server from starting. It has the name of the newest possible transaction log, so
 * ZooKeeper must read it, and fails on its header. No file of ZooKeeper's is changed.
 *
 * @param logDir ZooKeeper's dataLogDir
 */
public record ZooKeeperFence(Path logDir) {
    static final String NAME = "log.7fffffffffffffff";

    private static final String TEXT =
            "Fluxkeeper keeps ZooKeeper from starting with this file. Deleting it can lose writes; see the manual.\n";

    private static final Pattern NEWEST_LOG = Pattern.compile("(?m)^newest log: ([0-7]\\p{XDigit}{15})$");

    private static final Pattern LAST_QUORUM = Pattern.compile("(?m)^last quorum: (\\S+)$");

    /** How far the take-over has come on this machine. It is the file's last line. */
    public enum Stage {
        FENCED,
        /** This server's files have ZooKeeper's last state. */
        SOURCE,
        /** The peer has served, so ZooKeeper's data is outdated. */
        COMPLETE
    }

    private Path directory() {
        return logDir.resolve(ZooKeeperData.INNER);
    }

    public Path file() {
        return directory().resolve(NAME);
    }

    public boolean isWritable() {
        return Files.isWritable(directory());
    }

    /** Whether the directory has transaction logs, from which ZooKeeper could start without the fence. */
    public boolean hasLogs() throws IOException {
        return !Files.notExists(directory())
                && !ZooKeeperData.files(directory(), ZooKeeperData.LOG).isEmpty();
    }

    /** Returns null if there is no fence. */
    public @Nullable Stage stage() throws IOException {
        if (Files.notExists(file())) {
            return null;
        }
        String text = Files.readString(file(), StandardCharsets.ISO_8859_1).strip();
        return Stream.of(Stage.values())
                .filter(stage -> text.endsWith(stage.name()))
                .findFirst()
                .orElseThrow(() -> new IOException(file() + " is damaged"));
    }

    /**
     * Fails if ZooKeeper has logged a transaction since it was fenced. With Netty, a starting server lists its logs
     * before it opens its ports, so it can look stopped and still miss the fence. Each run starts a new log.
     */
    public void requireUnbroken() throws IOException {
        if (newestLog() > newestLogWhenFenced()) {
            throw new IOException(
                    "ZooKeeper has accepted writes since it was fenced, and the take-over would lose them");
        }
    }

    private long newestLog() throws IOException {
        return ZooKeeperData.newestZxid(ZooKeeperData.files(directory(), ZooKeeperData.LOG), ZooKeeperData.LOG);
    }

    private long newestLogWhenFenced() throws IOException {
        Matcher line = NEWEST_LOG.matcher(Files.readString(file(), StandardCharsets.ISO_8859_1));
        if (!line.find()) {
            throw new IOException(file() + " is damaged");
        }
        return Long.parseLong(line.group(1), 16);
    }

    /** Returns the sentences to append to a message about an unfinished take-over; empty if there is no fence. */
    public String wayBack() {
        return Files.exists(file())
                ? ". ZooKeeper is fenced. If " + file()
                        + " ends with COMPLETE on any server, the peers have served: keep their data, and start a peer that waits"
                        + " without --take-over. To go back otherwise, stop all peers, empty their data directories, delete that file"
                        + " on every server, and start ZooKeeper"
                : "";
    }

    /** Returns the word that was passed to {@link #create}; empty if there was none. */
    public String lastQuorum() throws IOException {
        Matcher line = LAST_QUORUM.matcher(Files.readString(file(), StandardCharsets.ISO_8859_1));
        return line.find() ? line.group(1) : "";
    }

    /** @param lastQuorum a word that names the servers that served last, which a restarted peer could not find out */
    public void create(String lastQuorum) throws IOException {
        write(Stage.FENCED, lastQuorum);
    }

    /** Creates or replaces the file, atomically and durably. */
    public void write(Stage stage) throws IOException {
        write(stage, Files.exists(file()) ? lastQuorum() : "");
    }

    private void write(Stage stage, String lastQuorum) throws IOException {
        long newest = Files.exists(file()) ? newestLogWhenFenced() : newestLog();
        String text = TEXT + "newest log: " + HexFormat.of().toHexDigits(newest) + "\nlast quorum: " + lastQuorum + "\n"
                + stage + "\n";
        Path unfinished = directory().resolve("fluxkeeper.unfinished");
        Files.deleteIfExists(unfinished);
        Files.writeString(unfinished, text, StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC);
        Files.move(unfinished, file(), StandardCopyOption.ATOMIC_MOVE);
        new DiskFiles(directory()).syncDirectory();
    }
}
