package io.fluxkeeper.core.replica.contract;

/**
 * What the configuration of one peer says about access control. The rest of it is replicated state.
 *
 * @param restricted whether the configuration names operators or requires authentication
 * @param peerPortExposed whether other machines can reach the peer port without a certificate
 */
public record PeerAccess(boolean restricted, boolean peerPortExposed) {
    public static final PeerAccess DEFAULT = new PeerAccess(false, false);
}
