package io.fluxkeeper.server.zookeeper;

/** The input violates the ZooKeeper protocol, so the connection is closed. */
final class MalformedFrameException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    MalformedFrameException(String message) {
        super(message, null, false, false);
    }
}
