package io.fluxkeeper.core.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.core.process.Launcher;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The journal on a real disk. */
@Tag("slow")
class DiskJournalIT implements JournalContract {
    @TempDir
    Path directory;

    @Override
    public FileSystemPort files() throws IOException {
        return new DiskFiles(directory.resolve("data"));
    }

    @Test
    void dataDirectoryAndFilesAreOwnerOnly() throws IOException {
        FileSystemPort files = files();
        TestJournal.founded(files).close();
        Path data = directory.resolve("data");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(data)))
                .isEqualTo("rwx------");
        for (String name : files.list()) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(data.resolve(name))))
                    .as(name)
                    .isEqualTo("rw-------");
        }
    }

    /** At startup the journal is loaded into the heap, at three times its size or more, and must fit in 256 MiB. */
    @Test
    void trimmingFreesMostOfTheCheckpointedJournal() throws IOException {
        FileSystemPort files = files();
        String payload = "x".repeat(100_000);
        try (TestJournal journal = TestJournal.open(files, JournalSettings.DEFAULT)) {
            for (int entry = 1; entry <= 600; entry++) {
                journal.appendEntry(payload);
                journal.journal.trim(Zxid.of(1, Math.max(1, entry - 10)));
            }
        }
        long left = 0;
        for (String segment : TestJournal.segments(files)) {
            left += Files.size(directory.resolve("data").resolve(segment));
        }
        assertThat(left).isLessThanOrEqualTo(40L << 20);
    }

    /** Preallocating zeros would double the disk writes, and large values account for most of them. */
    @Test
    void largeRecordsSkipPreallocation() throws IOException {
        FileSystemPort files = files();
        try (TestJournal journal = TestJournal.open(files, JournalSettings.DEFAULT)) {
            journal.appendEntry("small");
            assertThat(segmentBytes(files))
                    .as("with the zeros of a light load ahead")
                    .isEqualTo(1 << 20);
            for (int entry = 0; entry < 250; entry++) {
                journal.appendEntry("x".repeat(100_000));
                journal.journal.idle(Zxid.ZERO);
            }
            long without = segmentBytes(files);
            assertThat(without).as("without").isBetween(25_000_000L, 26_000_000L);
            for (int entry = 0; entry < 50; entry++) {
                journal.appendEntry("small again");
            }
            journal.journal.idle(Zxid.ZERO);
            assertThat(segmentBytes(files)).as("with zeros again").isGreaterThan(without + (1 << 20));
        }
    }

    private long segmentBytes(FileSystemPort files) throws IOException {
        long bytes = 0;
        for (String segment : TestJournal.segments(files)) {
            bytes += Files.size(directory.resolve("data").resolve(segment));
        }
        return bytes;
    }

    @Test
    void directoryStaysLockedUntilReleased() throws IOException {
        FileSystemPort files = files();
        Closeable lock = files.tryLock("peer.lock");
        assertThat(lock).isNotNull();
        assertThat(files.tryLock("peer.lock")).isNull();
        lock.close();
        Closeable again = files.tryLock("peer.lock");
        assertThat(again).isNotNull();
        again.close();
    }

    /** Closing a second channel on the lock file would make the operating system release the lock. */
    @Test
    void lockSurvivesASecondAttemptFromTheSameProcess() throws Exception {
        FileSystemPort files = files();
        try (Closeable lock = files.tryLock("peer.lock")) {
            assertThat(files.tryLock("peer.lock")).isNull();
            assertThat(canAnotherProcessLock(directory.resolve("data").resolve("peer.lock")))
                    .isFalse();
        }
        assertThat(canAnotherProcessLock(directory.resolve("data").resolve("peer.lock")))
                .isTrue();
    }

    /** A new file may reuse the deleted file's inode, and so its identity. */
    @Test
    void leakedLockDoesNotBlockANewFile() throws IOException {
        FileSystemPort files = files();
        for (int i = 0; i < 50; i++) {
            assertThat(files.tryLock("forgotten")).isNotNull();
            files.delete("forgotten");
            System.gc();
        }
    }

    private static boolean canAnotherProcessLock(Path file) throws Exception {
        String source = "import java.nio.channels.FileChannel; import java.nio.file.*;"
                + "class Ask { public static void main(String[] file) throws Exception {"
                + "FileChannel channel = FileChannel.open(Path.of(file[0]), StandardOpenOption.WRITE);"
                + "System.exit(channel.tryLock() == null ? 3 : 4); } }";
        Path program = Files.writeString(file.resolveSibling("Ask.java"), source);
        ChildProcess.Result result = Launcher.java(program, file).run();
        Files.delete(program);
        assertThat(result.code()).as(result.output()).isBetween(3, 4);
        return result.code() == 4;
    }
}
