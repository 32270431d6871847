package io.fluxkeeper.link;

import reactor.netty.resources.LoopResources;
import reactor.netty.tcp.TcpResources;

/**
 * Provides event loops, even if an application combines Netty 4.1 with a Reactor Netty built for Netty 4.2. In that
 * combination, Reactor Netty can use event loops but cannot create them.
 */
public final class Loops {
    private static final int SHARED_COUNT = LoopResources.DEFAULT_IO_WORKER_COUNT;

    private Loops() {}

    /**
     * Returns the event loops that all Reactor Netty connections in this process share. Callers must never dispose of
     * these loops.
     */
    public static LoopResources shared() {
        LoopResources shared = TcpResources.get();
        return canMakeLoops(shared) ? shared : SharedForOlderNetty.LOOPS;
    }

    /**
     * Creates loops on daemon threads; the caller must dispose of them.
     *
     * @param name the prefix of the thread names
     */
    public static LoopResources create(String name, int count) {
        LoopResources created = LoopResources.create(name, count, true);
        return canMakeLoops(created) ? created : new Netty41Loops(name, count);
    }

    private static boolean canMakeLoops(LoopResources loops) {
        try {
            loops.onClient(LoopResources.DEFAULT_NATIVE);
            return true;
        } catch (NoClassDefFoundError olderNetty) {
            return false;
        }
    }

    /** Holds the shared event loops for Netty 4.1, so that they are created only on first use. */
    private static final class SharedForOlderNetty {
        static final LoopResources LOOPS = new Netty41Loops("fluxkeeper", SHARED_COUNT);
    }
}
