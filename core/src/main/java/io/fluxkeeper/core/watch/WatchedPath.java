package io.fluxkeeper.core.watch;

/**
 * A watch, as shown to operators.
 *
 * @param kind the name of a stream's scope, or of a {@link ZooKeeperWatches.WatchKind}
 */
public record WatchedPath(String path, String kind) {}
