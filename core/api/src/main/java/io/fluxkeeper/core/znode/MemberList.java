package io.fluxkeeper.core.znode;

import io.fluxkeeper.core.PeerId;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Map.Entry;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The desired members of the ensemble, which an operator writes to the znode {@link #PATH}, one line per peer.
 *
 * <pre>
 * 4=10.0.0.4:7501:7401
 * 5=10.9.0.5:7501:7401:observer
 * </pre>
 *
 * While that znode does not exist, the members are the peers in {@code --ensemble}.
 *
 * @param peers the members by id; at least one must be a voter
 */
public record MemberList(SortedMap<PeerId, Member> peers) {
    public static final String PATH = "/zookeeper/members";

    private static final String OBSERVER = "observer";
    private static final String FORM =
            "a member must be ID=HOST:PEERPORT:CLIENTPORT, followed by :observer if it does not vote";
    private static final int ADDRESS_CHARACTERS_MAX = 300;
    private static final int PORT_MAX = 65_535;

    /**
     * @param host a host name or IP address; an IPv6 address is in brackets
     * @param peerPort the port for other peers
     * @param clientPort the port for clients
     * @param votes true for a voter, false for an observer
     */
    public record Member(String host, int peerPort, int clientPort, boolean votes) {
        /** Formats the address as in {@code --ensemble}. */
        public String address() {
            return forPeers() + ":" + clientPort;
        }

        public String forPeers() {
            return host + ":" + peerPort;
        }

        @Override
        public String toString() {
            return votes ? address() : address() + ":" + OBSERVER;
        }
    }

    /** @throws IllegalArgumentException if there is no voter, or two peers share an address */
    public MemberList {
        peers = Collections.unmodifiableSortedMap(new TreeMap<>(peers));
        if (peers.values().stream().noneMatch(Member::votes)) {
            throw new IllegalArgumentException("the ensemble must keep at least one voting member");
        }
        Map<String, PeerId> peersByAddress = new HashMap<>();
        for (Entry<PeerId, Member> peer : peers.entrySet()) {
            PeerId other = peersByAddress.put(peer.getValue().forPeers(), peer.getKey());
            if (other != null) {
                throw new IllegalArgumentException("peers " + other + " and " + peer.getKey()
                        + " cannot both have the address " + peer.getValue().forPeers());
            }
        }
    }

    /** Returns the address of every member as {@code HOST:PEERPORT:CLIENTPORT}. */
    public SortedMap<PeerId, String> addresses() {
        SortedMap<PeerId, String> addresses = new TreeMap<>();
        peers.forEach((peer, member) -> addresses.put(peer, member.address()));
        return addresses;
    }

    public SortedSet<PeerId> voters() {
        SortedSet<PeerId> voters = new TreeSet<>(peers.keySet());
        voters.removeIf(peer -> !votes(peer));
        return voters;
    }

    private boolean votes(PeerId peer) {
        Member member = peers.get(peer);
        return member != null && member.votes();
    }

    public byte[] toBytes() {
        StringBuilder text = new StringBuilder();
        peers.forEach(
                (peer, member) -> text.append(peer).append('=').append(member).append('\n'));
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }

    /** @throws IllegalArgumentException if the data is not a valid member list */
    public static MemberList of(byte @Nullable [] data) {
        SortedMap<PeerId, Member> peers = new TreeMap<>();
        String text = data == null ? "" : new String(data, StandardCharsets.UTF_8);
        for (String line : text.lines().toList()) {
            int equals = line.indexOf('=');
            PeerId peer = equals < 0 ? null : peer(line.substring(0, equals));
            if (peer == null) {
                throw new IllegalArgumentException(FORM + ", not " + shortened(line));
            }
            if (peers.put(peer, member(peer, line.substring(equals + 1))) != null) {
                throw new IllegalArgumentException("peer " + peer + " is listed twice in the member list");
            }
        }
        return new MemberList(peers);
    }

    /**
     * Parses the part of a member's line after {@code ID=}.
     *
     * @throws IllegalArgumentException if the text is not a valid member
     */
    public static Member member(PeerId peer, String text) {
        boolean observes = text.endsWith(":" + OBSERVER);
        String address = observes ? text.substring(0, text.length() - OBSERVER.length() - 1) : text;
        int last = address.lastIndexOf(':');
        int middle = last < 0 ? -1 : address.lastIndexOf(':', last - 1);
        String host = middle < 0 ? "" : address.substring(0, middle);
        boolean bare = host.indexOf(':') >= 0 && !(host.startsWith("[") && host.endsWith("]"));
        if (host.isEmpty() || bare || text.length() > ADDRESS_CHARACTERS_MAX || !isPrintable(host)) {
            throw new IllegalArgumentException(FORM + ", not " + shortened(peer + "=" + text));
        }
        if (host.equals("0.0.0.0") || host.equals("[::]")) {
            throw new IllegalArgumentException(
                    host + " is a wildcard address: give an address at which others can reach peer " + peer);
        }
        return new Member(
                host, port(address.substring(middle + 1, last)), port(address.substring(last + 1)), !observes);
    }

    private static boolean isPrintable(String host) {
        return host.chars().allMatch(c -> c > ' ' && c < 0x7f && c != ',' && c != '=');
    }

    private static int port(String text) {
        int port = number(text);
        if (port < 1 || port > PORT_MAX) {
            throw new IllegalArgumentException("a port must be 1 to " + PORT_MAX + ", not " + shortened(text));
        }
        return port;
    }

    private static @Nullable PeerId peer(String text) {
        int id = number(text);
        return id < 1 || id > PeerId.MAX ? null : new PeerId(id);
    }

    /** Parses a number of up to five digits; returns -1 if the text is not such a number. */
    private static int number(String text) {
        boolean digits = !text.isEmpty() && text.length() <= 5 && text.chars().allMatch(c -> c >= '0' && c <= '9');
        return digits ? Integer.parseInt(text) : -1;
    }

    private static String shortened(String text) {
        return text.length() <= 100 ? text : text.substring(0, 100) + " …";
    }
}
