package io.fluxkeeper.core.consensus.everyorder;

/** Formats peer names for traces. */
final class PeerNames {
    private PeerNames() {}

    static String name(int peer) {
        return String.valueOf((char) ('A' + peer));
    }

    static int peers(String names) {
        return names.chars().map(name -> 1 << name - 'A').sum();
    }

    static String names(int peers) {
        StringBuilder names = new StringBuilder();
        for (int peer = 0; peer < World.PEERS_MAX; peer++) {
            names.append((peers >> peer & 1) == 0 ? "" : name(peer));
        }
        return names.toString();
    }
}
