package io.fluxkeeper.client.cli;

import io.fluxkeeper.core.znode.ZnodePath;

/** The znodes that the service keeps for itself, which commands neither copy nor delete. */
final class ServiceZnodes {
    static final ZnodePath TOP = ZnodePath.of("/zookeeper");

    private ServiceZnodes() {}

    /** Below a root such as {@code /app}, {@code /zookeeper} is a znode like any other. */
    static boolean contain(ZnodePath root, ZnodePath path) {
        return TOP.contains(root.resolve(path));
    }
}
