package io.fluxkeeper.core.consensus;

/**
 * Identifies one boot of a peer on its data directory.
 *
 * @param number one higher than the previous boot's
 * @param bits random, so that boots of two clones of a directory differ
 */
public record Start(long number, int bits) {}
