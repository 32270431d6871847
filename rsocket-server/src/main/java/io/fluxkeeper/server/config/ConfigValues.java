package io.fluxkeeper.server.config;

import io.fluxkeeper.core.ByteSizes;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Acls;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.IdentityFormat;
import io.fluxkeeper.server.front.AccessSettings;
import io.fluxkeeper.server.front.PortKind;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocketFactory;

/**
 * Parsers for configuration values. Each throws IllegalArgumentException for invalid input, often without a message.
 */
final class ConfigValues {
    /**
     * The longest allowed duration, one year. It exceeds any useful timeout, and cannot overflow when converted to
     * nanoseconds.
     */
    private static final Duration DURATION_MAX = Duration.ofHours(8_760);

    private static final Pattern QUANTITY = Pattern.compile("(\\d{1,18}) ?([A-Za-z]*)");

    /**
     * The schemes allowed in {@code access.super}. Clients cannot authenticate with any other scheme, so an entry with
     * another scheme would never make a client an operator.
     */
    private static final Set<String> OPERATOR_SCHEMES = Set.of("digest", "sasl", "user", "x509");

    private static final Pattern ORIGIN =
            Pattern.compile("\\*|null|[a-z][a-z0-9+.-]*://([a-z0-9._-]+|\\[[0-9a-f:.]+])(:(\\d{1,5}|\\*))?");

    /** The ZooKeeper four-letter words that a peer supports. */
    static final List<String> WORDS = List.of(
            "ruok", "srvr", "stat", "mntr", "conf", "isro", "cons", "envi", "wchs", "dirs", "dump", "wchc", "wchp",
            "srst", "crst");

    static final List<String> TLS_PROTOCOLS = List.of("TLSv1.3", "TLSv1.2");

    private ConfigValues() {}

    static int count(String text, int min) {
        int value = number(text);
        require(value >= min);
        return value;
    }

    static boolean parseBoolean(String text) {
        boolean yes = text.equalsIgnoreCase("true");
        require(yes || text.equalsIgnoreCase("false"));
        return yes;
    }

    static PeerId peerId(String text) {
        return new PeerId(number(text));
    }

    static SortedSet<PeerId> peerIds(String text) {
        SortedSet<PeerId> ids = new TreeSet<>();
        for (String id : text.split(",", -1)) {
            require(ids.add(peerId(id.strip())));
        }
        return ids;
    }

    /**
     * Parses a path and expands a leading {@code ~} to the home directory. The shell does not do this in
     * {@code --data=~/fk} or in a configuration file.
     */
    static Path path(String text) {
        require(!text.isBlank());
        return text.equals("~") || text.startsWith("~/")
                ? Path.of(System.getProperty("user.home") + text.substring(1))
                : Path.of(text);
    }

    static Duration duration(String text) {
        Matcher quantity = QUANTITY.matcher(text);
        require(quantity.matches());
        long amount = Long.parseLong(quantity.group(1));
        Duration unit = switch (quantity.group(2).toLowerCase(Locale.ROOT)) {
            case "ms" -> Duration.ofMillis(1);
            case "s" -> Duration.ofSeconds(1);
            case "m", "min" -> Duration.ofMinutes(1);
            case "h" -> Duration.ofHours(1);
            default -> throw new IllegalArgumentException("a duration must end with ms, s, m or h");
        };
        require(amount <= DURATION_MAX.dividedBy(unit));
        return unit.multipliedBy(amount);
    }

    static String text(Duration duration) {
        long millis = duration.toMillis();
        if (millis % 60_000 == 0 && millis > 0) {
            return millis / 60_000 + "m";
        }
        return millis % 1_000 == 0 ? millis / 1_000 + "s" : millis + "ms";
    }

    static long rate(String text) {
        long bytes = ByteSizes.parse(text);
        require(bytes >= 1 << 10);
        return bytes;
    }

    static HostPort hostPort(String text) {
        int colon = text.lastIndexOf(':');
        require(colon > 0);
        return new HostPort(host(text.substring(0, colon)), port(text.substring(colon + 1)));
    }

    static PeerAddress peerAddress(String text) {
        int clientColon = text.lastIndexOf(':');
        require(clientColon > 0);
        int peerColon = text.lastIndexOf(':', clientColon - 1);
        require(peerColon > 0);
        return new PeerAddress(
                host(text.substring(0, peerColon)),
                port(text.substring(peerColon + 1, clientColon)),
                port(text.substring(clientColon + 1)));
    }

    /** Parses {@code 1=host:peerPort:clientPort,2=…}. */
    static SortedMap<PeerId, PeerAddress> ensemble(String text) {
        SortedMap<PeerId, PeerAddress> ensemble = new TreeMap<>();
        for (String member : text.split(",", -1)) {
            int equals = member.indexOf('=');
            require(equals > 0);
            PeerId id = peerId(member.substring(0, equals).strip());
            PeerAddress address = peerAddress(member.substring(equals + 1).strip());
            require(ensemble.put(id, address) == null);
        }
        return ensemble;
    }

    /** Normalizes origins to the form that browsers send: lower case, without the scheme's default port. */
    static SortedSet<String> origins(String text) {
        SortedSet<String> origins = new TreeSet<>();
        for (String part : text.split(",", -1)) {
            String origin = part.strip().toLowerCase(Locale.ROOT).replaceFirst("/$", "");
            require(ORIGIN.matcher(origin).matches());
            origins.add(origin.replaceFirst("^(http://.*):80$|^(https://.*):443$", "$1$2"));
        }
        return origins;
    }

    /** Parses the hosts of a certificate. A name may start with a wildcard label. */
    static List<String> certifiedHosts(String text) {
        List<String> hosts = new ArrayList<>();
        for (String part : text.split(",", -1)) {
            String host = part.strip().replaceFirst("^\\[(.*)]$", "$1");
            if (host.contains(":")) {
                InetAddress _ = Inet6Address.ofLiteral(host);
            } else {
                require(host.matches("(\\*\\.)?[\\w.-]+"));
            }
            hosts.add(host);
        }
        return hosts;
    }

    static Set<PortKind> portKinds(String text) {
        Set<PortKind> ports = EnumSet.noneOf(PortKind.class);
        for (String part : text.split(",", -1)) {
            String name = part.strip().toUpperCase(Locale.ROOT);
            ports.addAll(name.equals("ALL") ? EnumSet.allOf(PortKind.class) : Set.of(PortKind.valueOf(name)));
        }
        return ports;
    }

    static Set<Identity> identities(String text) {
        Set<Identity> identities = new LinkedHashSet<>();
        for (Identity identity : IdentityFormat.parseList(text)) {
            require(OPERATOR_SCHEMES.contains(identity.scheme())
                    && Acls.validate(List.of(new Acl(Acl.ALL, identity)), List.of()) == null);
            identities.add(identity);
        }
        return identities;
    }

    static Set<String> requiredSchemes(String text) {
        return new LinkedHashSet<>(subset(text, AccessSettings.AUTHENTICATING_SCHEMES));
    }

    static List<String> words(String text) {
        if (text.equalsIgnoreCase("off")) {
            return List.of();
        }
        return subset(text, WORDS);
    }

    static List<String> cipherSuites(String text) {
        return subset(text, List.of(((SSLSocketFactory) SSLSocketFactory.getDefault()).getSupportedCipherSuites()));
    }

    static List<String> subset(String text, Collection<String> allowed) {
        List<String> items =
                Stream.of(text.split(",", -1)).map(String::strip).distinct().toList();
        require(allowed.containsAll(items));
        return items;
    }

    static String password(String text) {
        require(!text.isEmpty());
        return text;
    }

    /** Parses a host that is given without a port. Brackets around an IPv6 address are optional. */
    static String listenHost(String text) {
        String host = text.startsWith("[") ? host(text) : text;
        require(host.matches("[\\w.-]+|(\\p{XDigit}*:){2,7}[\\p{XDigit}.]*(%[\\w.-]+)?"));
        return host;
    }

    private static String host(String text) {
        boolean bracketed = text.startsWith("[") && text.endsWith("]");
        String host = bracketed ? text.substring(1, text.length() - 1) : text;
        require(bracketed || host.indexOf(':') < 0);
        require(host.equals(host.strip()));
        return host;
    }

    /** Parses an integer. Unlike {@code parseInt}, rejects a leading plus sign. */
    private static int number(String text) {
        require(!text.startsWith("+"));
        return Integer.parseInt(text);
    }

    private static int port(String text) {
        require(text.length() <= 5);
        return number(text);
    }

    private static void require(boolean allowed) {
        if (!allowed) {
            throw new IllegalArgumentException();
        }
    }
}
