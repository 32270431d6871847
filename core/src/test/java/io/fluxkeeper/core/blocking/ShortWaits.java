package io.fluxkeeper.core.blocking;

import reactor.blockhound.BlockHound;
import reactor.blockhound.BlockingMethod;
import reactor.blockhound.BlockingOperationError;
import reactor.blockhound.integration.BlockHoundIntegration;

/**
 * The blocking calls allowed on non-blocking threads in the tests of all modules: briefly held locks inside libraries.
 * Any other blocking call is an error, and is also printed if it waited for a lock.
 */
public final class ShortWaits implements BlockHoundIntegration {
    /** ZooKeeper's client reads certificates and takes locks on its own event loops, which run none of our code. */
    private static final String ZOOKEEPER_THREAD_PREFIX = "zkNetty-";

    @Override
    public void applyTo(BlockHound.Builder builder) {
        // Jackson builds each type's deserializer once per process, under a lock. Building them all up front would add
        // more to every client's startup time.
        builder.allowBlockingCallsInside(
                "com.fasterxml.jackson.databind.deser.DeserializerCache", "_createAndCacheValueDeserializer");
        // RSocket removes a closed connection's keep-alive task from the timer queue. Reactor itself allows the same
        // for adding tasks.
        builder.allowBlockingCallsInside("java.util.concurrent.ScheduledThreadPoolExecutor$DelayedWorkQueue", "remove");
        // RSocket allocates its keep-alive frames on Reactor's timer threads, which share Netty's allocator.
        builder.allowBlockingCallsInside("io.netty.buffer.AdaptivePoolingAllocator", "allocate");
        // Flux.toIterable wakes the iterating thread under a lock.
        builder.allowBlockingCallsInside(
                "reactor.core.publisher.BlockingIterable$SubscriberIterator", "signalConsumer");
        // The Reactive Streams TCK's subscriber passes each signal to the test thread through a queue with a lock.
        builder.allowBlockingCallsInside("org.reactivestreams.tck.TestEnvironment$Receptacle", "add");
        builder.allowBlockingCallsInside("org.reactivestreams.tck.TestEnvironment$Receptacle", "complete");
        builder.allowBlockingCallsInside("org.reactivestreams.tck.TestEnvironment$Promise", "complete");
        builder.blockingMethodCallback(ShortWaits::refuse);
    }

    /**
     * An error thrown while acquiring a lock can leave the lock unusable forever. Every thread that needs it then
     * hangs, without explanation if the error was swallowed.
     */
    private static void refuse(BlockingMethod method) {
        if (Thread.currentThread().getName().startsWith(ZOOKEEPER_THREAD_PREFIX)) {
            return;
        }
        BlockingOperationError error = new BlockingOperationError(method);
        if (method.getName().equals("park")) {
            error.printStackTrace();
        }
        throw error;
    }
}
