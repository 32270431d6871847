package io.fluxkeeper.server.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Collects the reports of Netty's leak detector, which the build runs at the paranoid level. */
public final class LeakCollector {
    private static final List<String> LEAKS = new CopyOnWriteArrayList<>();

    static {
        ByteBufUtil.setLeakListener((type, records) -> LEAKS.add(type + " " + records));
    }

    private LeakCollector() {}

    /**
     * Call once before the test to start listening, and once after it. Leaks appear only after a garbage collection.
     */
    public static void requireNoLeak() {
        WeakReference<Object> collected = new WeakReference<>(new Object());
        TestPeer.await().until(() -> {
            System.gc();
            return collected.get() == null;
        });
        // The detector reports leaks when the next buffer is allocated.
        for (int i = 0; i < 10; i++) {
            ByteBufAllocator.DEFAULT.buffer(16).release();
        }
        assertThat(LEAKS).isEmpty();
    }
}
