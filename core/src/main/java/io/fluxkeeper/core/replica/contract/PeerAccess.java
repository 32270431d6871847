package io.fluxkeeper.core.replica.contract;

/**
 * The access control settings in one peer's configuration. All other access control settings are replicated.
 *
 * @param restricted whether the configuration names operators or requires authentication
 * @param peerPortExposed whether other machines can reach the peer port without a certificate
 */
public record PeerAccess(boolean restricted, boolean peerPortExposed) {
    public static final PeerAccess DEFAULT = new PeerAccess(false, false);
}
