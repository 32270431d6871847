package io.fluxkeeper.core.znode;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * An IPv4 or IPv6 address or CIDR range, such as {@code 10.0.0.0/8} or {@code 2001:db8::/32}. Only numeric addresses
 * are parsed; there is never a DNS lookup.
 */
final class IpRange {
    private static final int GROUPS = 8;

    /** The prefix of IPv4-mapped IPv6 addresses. */
    private static final byte[] MAPPED = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, (byte) 0xff, (byte) 0xff};

    private final byte[] address;
    private final int bits;

    private IpRange(byte[] address, int bits) {
        this.address = address;
        this.bits = bits;
    }

    /** Returns null if the text is neither an address nor a range. */
    static @Nullable IpRange parse(String text) {
        int slash = text.indexOf('/');
        byte[] address = address(slash < 0 ? text : text.substring(0, slash));
        if (address == null) {
            return null;
        }
        int all = address.length * Byte.SIZE;
        int bits = slash < 0 ? all : number(text.substring(slash + 1), 10, all);
        return bits < 0 ? null : new IpRange(address, bits);
    }

    /** Whether this range contains the other. An IPv4-mapped IPv6 address counts as its IPv4 address. */
    boolean contains(IpRange other) {
        byte[] theirs = other.address;
        if (theirs.length != address.length || other.bits < bits) {
            return false;
        }
        for (int bit = 0; bit < bits; bit += Byte.SIZE) {
            int mask = bits - bit >= Byte.SIZE ? 0xff : 0xff << Byte.SIZE - (bits - bit) & 0xff;
            if (((address[bit / Byte.SIZE] ^ theirs[bit / Byte.SIZE]) & mask) != 0) {
                return false;
            }
        }
        return true;
    }

    private static byte @Nullable [] address(String text) {
        int zone = text.indexOf('%'); // the zone id of a link-local address
        String numbers = zone < 0 ? text : text.substring(0, zone);
        return numbers.indexOf(':') < 0 ? parseIpv4(numbers) : parseIpv6(numbers);
    }

    private static byte @Nullable [] parseIpv4(String text) {
        String[] parts = text.split("\\.", -1);
        byte[] address = new byte[4];
        if (parts.length != address.length) {
            return null;
        }
        for (int i = 0; i < parts.length; i++) {
            int part = number(parts[i], 10, 255);
            if (part < 0) {
                return null;
            }
            address[i] = (byte) part;
        }
        return address;
    }

    private static byte @Nullable [] parseIpv6(String text) {
        int gap = text.indexOf("::");
        byte[] head = groups(gap < 0 ? text : text.substring(0, gap));
        byte[] tail = gap < 0 ? new byte[0] : groups(text.substring(gap + 2));
        if (head == null || tail == null) {
            return null;
        }
        int missing = 2 * GROUPS - head.length - tail.length;
        if (gap < 0 ? missing != 0 : missing < 2) {
            return null;
        }
        byte[] address = Arrays.copyOf(head, 2 * GROUPS);
        System.arraycopy(tail, 0, address, address.length - tail.length, tail.length);
        boolean mapped = Arrays.equals(address, 0, MAPPED.length, MAPPED, 0, MAPPED.length);
        return mapped ? Arrays.copyOfRange(address, MAPPED.length, address.length) : address;
    }

    /**
     * Parses the colon-separated groups of an IPv6 address. The last group may be an IPv4 address, which counts as two
     * groups.
     */
    private static byte @Nullable [] groups(String text) {
        if (text.isEmpty()) {
            return new byte[0];
        }
        String[] parts = text.split(":", -1);
        if (parts.length > GROUPS) {
            return null;
        }
        byte[] bytes = new byte[0];
        for (int i = 0; i < parts.length; i++) {
            byte[] four = i == parts.length - 1 && parts[i].indexOf('.') >= 0 ? parseIpv4(parts[i]) : null;
            int group = four == null ? number(parts[i], 16, 0xffff) : 0;
            if (group < 0) {
                return null;
            }
            byte[] next = four != null ? four : new byte[] {(byte) (group >> Byte.SIZE), (byte) group};
            bytes = Arrays.copyOf(bytes, bytes.length + next.length);
            System.arraycopy(next, 0, bytes, bytes.length - next.length, next.length);
        }
        return bytes;
    }

    /** Parses an unsigned ASCII number from 0 to {@code max}; returns -1 if the text is not such a number. */
    private static int number(String text, int radix, int max) {
        if (text.isEmpty() || text.length() > 4) {
            return -1;
        }
        int value = 0;
        for (int i = 0; i < text.length(); i++) {
            int digit = text.charAt(i) < 128 ? Character.digit(text.charAt(i), radix) : -1;
            if (digit < 0) {
                return -1;
            }
            value = value * radix + digit;
        }
        return value <= max ? value : -1;
    }
}
