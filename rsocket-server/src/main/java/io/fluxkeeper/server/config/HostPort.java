package io.fluxkeeper.server.config;

import java.net.InetSocketAddress;

/**
 * A host and a port.
 *
 * @param host a name or an IP address; IPv6 without brackets
 * @param port 0 to 65535; 0 selects a free port
 */
public record HostPort(String host, int port) {
    public HostPort {
        if (host.isBlank()) {
            throw new IllegalArgumentException("the host of an address must not be empty");
        }
        if (port < 0 || port > 65_535) {
            throw new IllegalArgumentException("a port must be 0 to 65535, not " + port);
        }
    }

    /** Resolves the host immediately. */
    public InetSocketAddress socketAddress() {
        return new InetSocketAddress(host, port);
    }

    /** Returns an address that is resolved on each use, for remote hosts whose IP address may change. */
    public InetSocketAddress unresolved() {
        return InetSocketAddress.createUnresolved(host, port);
    }

    @Override
    public String toString() {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }
}
