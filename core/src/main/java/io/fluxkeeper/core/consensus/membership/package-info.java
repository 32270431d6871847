/**
 * Ensemble membership and voting rights: bootstrap, joint consensus, detection of copied or rolled-back data
 * directories, and unsafe recovery. Shared by Zab and Multi-Paxos.
 */
@NullMarked
package io.fluxkeeper.core.consensus.membership;

import org.jspecify.annotations.NullMarked;
