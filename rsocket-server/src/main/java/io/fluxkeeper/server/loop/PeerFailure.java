package io.fluxkeeper.server.loop;

/** Called when an essential part of the peer has failed, so that the whole peer must stop. */
@FunctionalInterface
public interface PeerFailure {
    /**
     * Called on the thread that failed. May be called more than once, and by several threads.
     *
     * @param part the thread's name, shown to the operator
     */
    void failed(String part, Throwable cause);
}
