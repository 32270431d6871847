package io.fluxkeeper.server.config;

/** Which thread the replica runs on. */
public enum ReplicaThreading {
    /** {@link #SHARED} if the JVM has at most two CPUs, otherwise {@link #OWN}. */
    AUTO,
    /** The replica runs on a dedicated thread, so that a long batch does not delay network I/O. */
    OWN,
    /** The replica shares the thread of a network event loop, which saves context switches. */
    SHARED;

    static ReplicaThreading of(String text) {
        for (ReplicaThreading threading : values()) {
            if (text.equalsIgnoreCase(threading.name())) {
                return threading;
            }
        }
        throw new IllegalArgumentException("replica.thread must be auto, own or shared, not \"" + text + "\"");
    }
}
