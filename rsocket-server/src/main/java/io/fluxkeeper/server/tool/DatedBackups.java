package io.fluxkeeper.server.tool;

import io.fluxkeeper.core.TerminalOutput;
import io.fluxkeeper.core.backup.BackupWriter;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The directory of {@code backup --keep}. The names of its backups sort by time. */
record DatedBackups(Path directory) {
    private static final String NAME = "fluxkeeper-\\d{8}T\\d{6}Z\\.backup";

    Path fileAt(Instant time) {
        String digits = time.truncatedTo(ChronoUnit.SECONDS).toString().replaceAll("[-:]", "");
        return directory.resolve("fluxkeeper-" + digits + ".backup");
    }

    /**
     * Deletes the backups before a new one until {@code keep} remain with it. Those of other ensembles stay, so that an ensemble
     * that has started empty cannot push out the backups of the lost one. So do later ones, whose dates may be right.
     *
     * @param newest a backup that is verified and durable
     */
    void prune(Path newest, int keep, TerminalOutput out) throws IOException {
        List<Path> older;
        try (Stream<Path> files = Files.list(directory)) {
            older = files.filter(file -> String.valueOf(file.getFileName()).matches(NAME) && file.compareTo(newest) < 0)
                    .filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
                    .sorted(Comparator.reverseOrder())
                    .toList();
        }
        byte[] ownHeader = headerOf(newest);
        int kept = 1;
        for (Path file : older) {
            if (!Files.isReadable(file)) {
                out.println("left " + file + " alone, because this user may not read it");
            } else if (!Arrays.equals(headerOf(file), ownHeader)) {
                out.println("left " + file + " alone, because it is not a backup of this ensemble");
            } else if (++kept > keep) {
                Files.delete(file);
                out.println("deleted " + file);
            }
        }
    }

    private static byte[] headerOf(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(BackupWriter.HEADER_BYTES);
        }
    }
}
