package io.fluxkeeper.samples.benchmark;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Counts the bytes that all processes write to a disk. The per-process counter ({@code /proc/PID/io}) can overstate them: it
 * charges a whole page-cache page, which may be large, for each small write.
 */
final class DiskCounter {
    private static final int SECTORS_WRITTEN_FIELD = 6;
    private static final int SECTOR_BYTES = 512;

    private DiskCounter() {}

    /**
     * Bytes written so far to the disk that holds the directory. Negative if unknown, for example outside Linux or
     * without a block device.
     */
    static long writtenBytes(Path directory) {
        try {
            long device = (Long) Files.getAttribute(directory, "unix:dev");
            return writtenBytes(Files.readString(Path.of("/sys/dev/block", nameOf(device), "stat")));
        } catch (IOException | UnsupportedOperationException notCounted) {
            return -1;
        }
    }

    /** Formats a device number as {@code major:minor}. */
    static String nameOf(long device) {
        return (device >> 8 & 0xfff) + ":" + (device & 0xff | device >> 12 & 0xfff00);
    }

    /** Parses the number of bytes written from the contents of a Linux block device's {@code stat} file. */
    static long writtenBytes(String stat) {
        return Long.parseLong(stat.strip().split("\\s+")[SECTORS_WRITTEN_FIELD]) * SECTOR_BYTES;
    }
}
