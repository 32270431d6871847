package io.fluxkeeper.core.consensus.membership;

/**
 * Identifies one boot of a peer on its data directory.
 *
 * @param number one higher than the previous boot's
 * @param nonce random, so that boots of two clones of a directory differ
 */
public record Boot(long number, int nonce) {}
