package io.fluxkeeper.server.config;

/** Which thread the replica runs on. */
public enum ReplicaThreading {
    /** {@link #SHARED} on two processors or fewer, otherwise {@link #OWN}. */
    AUTO,
    /** A dedicated thread, so that a long batch does not delay network I/O. */
    OWN,
    /** An event loop's thread, which saves context switches. */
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
