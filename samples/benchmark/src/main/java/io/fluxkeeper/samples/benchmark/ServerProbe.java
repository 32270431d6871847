package io.fluxkeeper.samples.benchmark;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** Shows what one server stores and does in the background. */
interface ServerProbe {
    /** Counters since the server's start. A product has 0 for the work that it does not know. */
    record Counters(double scrubSteps, double scrubPasses, double checkpointSeconds, long snapshotBytes) {
        static final Counters ZERO = new Counters(0, 0, 0, 0);
    }

    /** The zxids at which a peer's logs begin, or "" if it does not tell. They change once a log is full. */
    record LogStarts(String undoLog, String changeLog) {}

    Path directory();

    Counters counters() throws IOException;

    /** Empty if the product has no such logs, and thus no state file or scrubber either. */
    Optional<LogStarts> logStarts() throws IOException;

    /** Reads a backup, discards it, and returns its size in bytes. */
    long backUp() throws IOException;

    /** The total size of the files in the data directory whose names have this prefix. */
    default long fileBytes(String prefix) {
        return fileBytes(directory().toFile(), prefix);
    }

    /** Unlike {@code Files.walk}, this tolerates files that the server deletes meanwhile. */
    private static long fileBytes(File file, String prefix) {
        File[] children = file.listFiles();
        if (children == null) {
            return file.getName().startsWith(prefix) ? file.length() : 0;
        }
        return Stream.of(children).mapToLong(child -> fileBytes(child, prefix)).sum();
    }
}
