package io.fluxkeeper.client.cli;

import io.fluxkeeper.core.znode.ZnodePath;

/** The reserved znodes, which commands neither copy nor delete. */
final class ReservedZnodes {
    static final ZnodePath TOP = ZnodePath.of("/zookeeper");

    private ReservedZnodes() {}

    /** Whether the path is reserved. Under a chroot such as {@code /app}, {@code /zookeeper} is an ordinary znode. */
    static boolean contain(ZnodePath root, ZnodePath path) {
        return TOP.contains(root.resolve(path));
    }
}
