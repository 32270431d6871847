package io.fluxkeeper.client.connection;

import org.jspecify.annotations.Nullable;

/**
 * A peer's client address.
 *
 * @param host a host name or IP address; an IPv6 address has no brackets
 * @param port 1 to 65535
 */
public record Address(String host, int port) {
    public Address {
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

    // equals and hashCode are explicit to speed up command-line startup: a record's default implementations make the
    // JVM generate classes at run time.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Address address && host.equals(address.host) && port == address.port;
    }

    @Override
    public int hashCode() {
        return 31 * host.hashCode() + port;
    }

    @Override
    public String toString() {
        return host.indexOf(':') >= 0 ? "[" + host + "]:" + port : host + ":" + port;
    }
}
