package io.fluxkeeper.core.consensus.membership;

import io.fluxkeeper.core.Zxid;

/**
 * The configuration that a peer left for another peer's forced one. If the forced one is overruled, the peer can return to it.
 *
 * @param committed the end of the peer's committed log when it left
 */
public record DisplacedConfig(JointConfig members, Zxid committed) {}
