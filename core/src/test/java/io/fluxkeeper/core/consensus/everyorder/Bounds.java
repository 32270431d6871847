package io.fluxkeeper.core.consensus.everyorder;

/**
 * The bounds of a search.
 *
 * @param leaders maximum number of candidacies, and so of epochs or ballots; at most 3
 * @param writes maximum number of writes; at most 3
 * @param changes maximum number of membership changes started; at most 3
 * @param disks maximum number of lost disks
 * @param steps maximum search depth
 */
record Bounds(int leaders, int writes, int changes, int disks, int steps) {}
