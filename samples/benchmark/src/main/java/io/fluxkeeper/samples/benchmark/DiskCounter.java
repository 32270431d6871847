package io.fluxkeeper.samples.benchmark;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * What a disk has been given to write, by all processes. A process's own count ({@code /proc/PID/io}) has a whole page of the
 * cache, which may be large, for each small write into it.
 */
final class DiskCounter {
    private static final int SECTORS_WRITTEN_FIELD = 6;
    private static final int SECTOR_BYTES = 512;

    private DiskCounter() {}

    /** Bytes so far, of the disk that has the directory; negative if not known, as outside Linux or without a block device. */
    static long writtenBytes(Path directory) {
        try {
            long device = (Long) Files.getAttribute(directory, "unix:dev");
            return writtenBytes(Files.readString(Path.of("/sys/dev/block", nameOf(device), "stat")));
        } catch (IOException | UnsupportedOperationException notCounted) {
            return -1;
        }
    }

    /** Its major and minor number. */
    static String nameOf(long device) {
        return (device >> 8 & 0xfff) + ":" + (device & 0xff | device >> 12 & 0xfff00);
    }

    /** @param stat as Linux has it for a block device */
    static long writtenBytes(String stat) {
        return Long.parseLong(stat.strip().split("\\s+")[SECTORS_WRITTEN_FIELD]) * SECTOR_BYTES;
    }
}
