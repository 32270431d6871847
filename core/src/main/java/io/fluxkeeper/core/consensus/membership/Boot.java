package io.fluxkeeper.core.consensus.membership;

/**
 * Identifies one boot of a peer on its data directory.
 *
 * @param number one higher than the previous boot's
 * @param nonce a random value that distinguishes boots with the same number on two clones of a directory
 */
public record Boot(long number, int nonce) {}
