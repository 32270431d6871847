package io.fluxkeeper.core.replica.contract;

/**
 * The access control settings in one peer's configuration. All other access control settings are replicated.
 *
 * @param restricted whether the configuration names operators or requires authentication
 * @param peerPortExposed whether other machines can reach the peer port without a certificate
 * @param strict whether ZooKeeper clients are denied the list of clients, events and counts from below unreadable znodes,
 *     and the deletion of znodes that are closed to them
 * @param readOnlyMode whether clients may ask for stale reads while this peer has no quorum
 * @param secret whether the peer has the ensemble's secret, whose holders are operators
 */
public record PeerAccess(
        boolean restricted, boolean peerPortExposed, boolean strict, boolean readOnlyMode, boolean secret) {
    public static final PeerAccess DEFAULT = new PeerAccess(false, false, true, false);

    /** Creates the settings of a peer without a secret. */
    public PeerAccess(boolean restricted, boolean peerPortExposed, boolean strict, boolean readOnlyMode) {
        this(restricted, peerPortExposed, strict, readOnlyMode, false);
    }
}
