package io.fluxkeeper.server.client;

/** Collects several messages of a connection in one frame. See {@link ConnectionServices#beginFrame}. */
interface FrameFiller {
    /** Sends the collected messages, if there are any. */
    void flush();
}
