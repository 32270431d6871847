package io.fluxkeeper.core.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;

/** How a journal on a separate disk uses the data disk. The test runs the background fsyncs itself. */
class SplitDirectoriesTest {
    private final FaultyFiles data = new FaultyFiles();
    private final FaultyFiles journal = new FaultyFiles();
    private final Queue<Runnable> background = new ArrayDeque<>();
    private final Queue<Callable<?>> duringFsync = new ArrayDeque<>();
    private final FileSystemPort files =
            new SplitDirectories(watched(FileSystemPort.class, data), journal, background::add);

    /** Wraps the target so that the test can act after a file's fsync but before the call returns. */
    private <T> T watched(Class<T> type, T target) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    Object result;
                    try {
                        result = method.invoke(target, arguments);
                    } catch (ReflectiveOperationException failed) {
                        throw failed.getCause();
                    }
                    if (method.getName().equals("force") && !duringFsync.isEmpty()) {
                        duringFsync.remove().call();
                    }
                    return result instanceof FileSystemPort.OpenFile file
                            ? watched(FileSystemPort.OpenFile.class, file)
                            : result;
                }));
    }

    private static void writeAndRest(TestJournal peer) throws IOException {
        peer.appendEntries(1);
        peer.journal.idle(peer.last());
    }

    private List<SyncMarker.Slot> slots() throws IOException {
        return SyncMarker.read(data, TestJournal.SELF);
    }

    @Test
    void appendRollTrimAndIdleDoNotWaitForADataDirectoryFsync() throws IOException {
        TestJournal peer = TestJournal.founded(files);
        int before = data.forces();

        peer.appendEntries(100);
        int segments = TestJournal.segments(journal).size();
        peer.journal.trim(peer.last());
        writeAndRest(peer);
        writeAndRest(peer);

        assertThat(TestJournal.segments(journal)).hasSizeLessThan(segments);
        assertThat(data.forces()).isEqualTo(before);
        assertThat(background).hasSize(1);
        background.remove().run();
        assertThat(data.forces()).isEqualTo(before + 1);
    }

    @Test
    void promisesAndNewDataDirectoryFilesAreDurableImmediately() throws IOException {
        for (int seed = 0; seed < 10; seed++) {
            FaultyFiles disk = new FaultyFiles();
            FileSystemPort both = new SplitDirectories(disk, new FaultyFiles(), background::add);
            TestJournal peer = TestJournal.founded(both);
            writeAndRest(peer);

            peer.append(List.of(new DurableRecord.Epochs(7, 1)));
            peer.journal.distrustState();
            disk.crash(new SplittableRandom(seed));

            assertThat(SyncMarker.read(disk, TestJournal.SELF).get(0).state().accepted())
                    .isEqualTo(7);
            assertThat(disk.list()).contains("state.distrusted");
        }
    }

    @Test
    void journalRolledBackByOneBatchDemotesThePeerToLearner() throws IOException {
        TestJournal peer = TestJournal.founded(files);
        peer.appendEntries(3);
        FaultyFiles older = journal.copy();
        peer.appendEntries(1);
        data.killProcess();

        assertThat(TestJournal.read(new SplitDirectories(data, older, background::add))
                        .membership())
                .isEqualTo(Membership.LEARNER);
    }

    @Test
    void syncMarkerWriteDuringFsyncDoesNotOverwriteTheDurableSlot() throws IOException {
        TestJournal peer = TestJournal.founded(files);
        writeAndRest(peer);
        SyncMarker.Slot safe = slots().get(1);
        duringFsync.add(() -> peer.appendEntry("meanwhile"));
        background.remove().run();

        writeAndRest(peer);
        assertThat(slots()).contains(safe);
        background.remove().run();
        peer.appendEntries(1);
        assertThat(slots()).doesNotContain(safe);
    }

    @Test
    void anFsyncThatFailsInTheBackgroundFailsTheNextWrite() throws IOException {
        TestJournal peer = TestJournal.founded(files);
        writeAndRest(peer);
        data.failForce(1);
        background.remove().run();

        assertThatThrownBy(() -> peer.appendEntries(1)).isInstanceOf(IOException.class);
    }
}
