package io.fluxkeeper.server.config;

import org.jspecify.annotations.Nullable;

/**
 * The address advertised to clients, which may differ from the bind address.
 *
 * @param off whether no address is advertised
 * @param address the address to advertise. If it is null and {@code off} is false, the peer's own address is advertised
 * @param onlyIfListed whether the peer advertises only if the ensemble already lists addresses
 */
public record Advertised(boolean off, @Nullable HostPort address, boolean onlyIfListed) {
    /** The default: an ensemble that advertises continues to, and a new one does not start. */
    static final Advertised KEEP = new Advertised(false, null, true);

    /** Advertises the peer's address from the ensemble configuration. */
    public static final Advertised AUTO = new Advertised(false, null);

    static final Advertised OFF = new Advertised(true, null);

    public Advertised(boolean off, @Nullable HostPort address) {
        this(off, address, false);
    }

    /** Returns the address to advertise, with {@code own} as the default; null if advertising is off. */
    public @Nullable HostPort or(HostPort own) {
        return off ? null : address == null ? own : address;
    }

    static Advertised parse(String text) {
        if (text.equalsIgnoreCase("auto")) {
            return AUTO;
        } else if (text.equalsIgnoreCase("off")) {
            return OFF;
        } else if (text.equalsIgnoreCase("keep")) {
            return KEEP;
        }
        HostPort address = ConfigValues.hostPort(text);
        if (address.port() == 0) {
            throw new IllegalArgumentException();
        }
        return new Advertised(false, address);
    }
}
