package io.fluxkeeper.link;

import reactor.netty.resources.LoopResources;
import reactor.netty.tcp.TcpResources;

/**
 * Event loops, which also work if an application uses Netty 4.1 with a Reactor Netty made for 4.2: that version cannot
 * create them, but can use them.
 */
public final class Loops {
    private static final int SHARED_COUNT = LoopResources.DEFAULT_IO_WORKER_COUNT;

    private Loops() {}

    /** The loops shared by all of this process's connections through Reactor Netty. Never dispose of them. */
    public static LoopResources shared() {
        LoopResources shared = TcpResources.get();
        return canMakeLoops(shared) ? shared : SharedForOlderNetty.LOOPS;
    }

    /** New loops, on daemon threads; the caller disposes of them. @param name prefix of the threads' names */
    public static LoopResources create(String name, int count) {
        LoopResources created = LoopResources.create(name, count, true);
        return canMakeLoops(created) ? created : new OlderNettysLoops(name, count);
    }

    private static boolean canMakeLoops(LoopResources loops) {
        try {
            loops.onClient(LoopResources.DEFAULT_NATIVE);
            return true;
        } catch (NoClassDefFoundError olderNetty) {
            return false;
        }
    }

    /** Created on first use. */
    private static final class SharedForOlderNetty {
        static final LoopResources LOOPS = new OlderNettysLoops("fluxkeeper", SHARED_COUNT);
    }
}
