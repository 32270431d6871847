package io.fluxkeeper.client.connection;

import io.netty.util.NetUtil;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A peer's client address.
 *
 * @param host a host name or IP address; an IPv6 address has no brackets
 * @param port 1 to 65535
 * @param ips the host's addresses to dial, at most one of each IP family; empty to look the host up when connecting. TLS
 *     verifies {@code host} either way
 * @param shared whether the host name stands for other peers too, so that only {@code ips} tells this peer from them
 */
public record Address(String host, int port, List<InetAddress> ips, boolean shared) {
    public Address(String host, int port) {
        this(host, port, List.of(), false);
    }

    public Address {
        ips = List.copyOf(ips);
        if (host.isEmpty()) {
            throw new IllegalArgumentException("an address must be HOST:PORT; the host is missing");
        }
        if (port < 1 || port > 65_535) {
            throw new IllegalArgumentException("a port must be 1..65535, not " + port);
        }
    }

    /**
     * Parses {@code HOST:PORT} or {@code [IPv6]:PORT}.
     *
     * @throws IllegalArgumentException if the text is invalid
     */
    public static Address parse(String text) {
        int colon = text.lastIndexOf(':');
        if (colon < 0) {
            throw new IllegalArgumentException("an address must be HOST:PORT, not \"" + text + "\"");
        }
        String host = text.substring(0, colon);
        boolean bracketed = host.startsWith("[") && host.endsWith("]");
        if (!bracketed && host.indexOf(':') >= 0) {
            throw new IllegalArgumentException(
                    "an IPv6 address must be written as [ADDRESS]:PORT, not \"" + text + "\"");
        }
        try {
            return new Address(
                    bracketed ? host.substring(1, host.length() - 1) : host,
                    Integer.parseInt(text.substring(colon + 1)));
        } catch (NumberFormatException notANumber) {
            throw new IllegalArgumentException("the port is missing or not a number in \"" + text + "\"", notANumber);
        }
    }

    /**
     * Returns the peers that this host name stands for, given its IP addresses. Each address is a peer, but an IPv4 and an
     * IPv6 address are paired, so that an unreachable family costs a connection only a head start. A pair need not lead to
     * the same peer; {@link #reversed} prefers the other one.
     */
    @SuppressWarnings("MixedMutabilityReturnType")
    public List<Address> peersAt(List<InetAddress> all) {
        if (all.isEmpty()) {
            return List.of(this);
        }
        List<InetAddress> first = ofFamily(all, true);
        List<InetAddress> second = ofFamily(all, false);
        int count = Math.max(first.size(), second.size());
        List<Address> peers = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            List<InetAddress> pair = new ArrayList<>(2);
            if (i < first.size()) {
                pair.add(first.get(i));
            }
            if (i < second.size()) {
                pair.add(second.get(i));
            }
            peers.add(new Address(host, port, pair, count > 1));
        }
        return peers;
    }

    /**
     * Returns the addresses of the family that is listed first, or those of the other. They are sorted, because name servers
     * rotate their answers.
     */
    public static List<InetAddress> ofFamily(List<InetAddress> all, boolean first) {
        return all.stream()
                .filter(ip -> (ip instanceof Inet6Address == all.get(0) instanceof Inet6Address) == first)
                .distinct()
                .sorted(Comparator.comparing(InetAddress::getAddress, Arrays::compareUnsigned))
                .toList();
    }

    /** Returns an equal address that tries the other IP family first. */
    Address reversed() {
        return ips.size() == 2 ? new Address(host, port, List.of(ips.get(1), ips.get(0)), shared) : this;
    }

    /** Whether both have the same host and port, whichever peer of that host they are. */
    boolean hasNameOf(Address other) {
        return host.equals(other.host) && port == other.port;
    }

    // equals and hashCode are explicit to speed up command-line startup: a record's default implementations make the
    // JVM generate classes at run time.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Address address
                && hasNameOf(address)
                && shared == address.shared
                && (!shared || Set.copyOf(ips).equals(Set.copyOf(address.ips)));
    }

    @Override
    public int hashCode() {
        return 31 * host.hashCode() + port;
    }

    @Override
    public String toString() {
        String peer = shared ? NetUtil.toAddressString(ips.get(0)) : host;
        return peer.indexOf(':') >= 0 ? "[" + peer + "]:" + port : peer + ":" + port;
    }
}
