package io.fluxkeeper.server.config;

/**
 * The address of a member of the ensemble.
 *
 * @param host a name or an IP address; IPv6 without brackets
 * @param peerPort the port for other peers
 * @param clientPort the port for clients
 */
public record PeerAddress(String host, int peerPort, int clientPort) {
    public PeerAddress {
        new HostPort(host, peerPort);
        new HostPort(host, clientPort);
    }

    public HostPort forPeers() {
        return new HostPort(host, peerPort);
    }

    public HostPort forClients() {
        return new HostPort(host, clientPort);
    }

    @Override
    public String toString() {
        return forPeers() + ":" + clientPort;
    }
}
