package io.fluxkeeper.core.znode;

import io.fluxkeeper.core.TerminalOutput;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Formats and parses ACLs as comma-separated {@code SCHEME:ID:PERMISSIONS} entries, as in ZooKeeper's command line. An
 * id may contain commas, so a comma separates entries only if it follows the permissions or precedes a known scheme. If
 * this rule would split an id, the identity is written as a JSON string: {@code "sasl:a:r,b":cdrwa}.
 */
public final class AclFormat {
    private static final Pattern KNOWN_SCHEME = Pattern.compile("\\s*+(world|auth|digest|ip|sasl|user|x509):");

    private AclFormat() {}

    /** Formats an ACL so that {@link #parse} and {@link #parseLines} can read it back. */
    public static String format(List<Acl> acl) {
        return acl.stream()
                .map(entry -> isUnambiguous(entry) ? entry.text() : quoted(entry))
                .collect(Collectors.joining(","));
    }

    /** Formats one line per entry, safe to print on a terminal. {@link #parseLines} reads the lines back. */
    public static List<String> formatLines(List<Acl> acl) {
        return acl.stream()
                .map(entry ->
                        isUnambiguous(entry) && TerminalOutput.isSafe(entry.text()) ? entry.text() : quoted(entry))
                .toList();
    }

    /** @throws IllegalArgumentException naming the entry that is malformed */
    public static List<Acl> parse(String text) {
        return parseEntries(text, false);
    }

    /** Like {@link #parse}, but a line break after the permissions also separates entries. */
    public static List<Acl> parseLines(String text) {
        return parseEntries(text.stripTrailing(), true);
    }

    private static List<Acl> parseEntries(String text, boolean lines) {
        List<Acl> acl = new ArrayList<>();
        for (int start = 0; start <= text.length(); ) {
            start = IdentityFormat.skipWhitespace(text, start);
            int end = endOfEntry(text, start, lines);
            acl.add(parseEntry(text.substring(start, end)));
            start = end + 1;
        }
        return acl;
    }

    /** The index of the separator that ends the entry, or the length of the text. */
    private static int endOfEntry(String text, int start, boolean lines) {
        boolean quoted = text.startsWith("\"", start);
        boolean afterScheme = quoted;
        boolean inPermissions = false;
        for (int at = quoted ? IdentityFormat.endOfQuoted(text, start) : start; at < text.length(); at++) {
            char c = text.charAt(at);
            if (c == ',' && (inPermissions || !afterScheme || startsWithKnownScheme(text, at + 1))
                    || lines && inPermissions && (c == '\n' || c == '\r')) {
                return at;
            }
            inPermissions = c == ':' ? afterScheme : inPermissions && Acl.permissionOf(c) != 0;
            afterScheme |= c == ':';
        }
        return text.length();
    }

    private static boolean startsWithKnownScheme(String text, int at) {
        return KNOWN_SCHEME.matcher(text).region(at, text.length()).lookingAt();
    }

    private static Acl parseEntry(String entry) {
        int firstColon = entry.indexOf(':');
        int lastColon = entry.lastIndexOf(':');
        if (firstColon < 1 || lastColon == firstColon) {
            throw new IllegalArgumentException(
                    "'" + entry + "' is not SCHEME:ID:PERMISSIONS, as in world:anyone:r or auth::cdrwa");
        }
        Identity identity = IdentityFormat.parse(entry.substring(0, lastColon));
        return new Acl(parsePermissions(entry.substring(lastColon + 1)), identity);
    }

    /** Converts permission letters to a bit mask. As in ZooKeeper, an empty string is valid and grants nothing. */
    private static int parsePermissions(String letters) {
        int permissions = 0;
        for (int i = 0; i < letters.length(); i++) {
            int permission = Acl.permissionOf(letters.charAt(i));
            if (permission == 0) {
                throw new IllegalArgumentException(
                        "ACL permissions must use only the letters cdrwa (create, delete, read, write, admin), not '"
                                + letters + "'");
            }
            permissions |= permission;
        }
        return permissions;
    }

    private static boolean isUnambiguous(Acl entry) {
        String text = entry.text();
        return IdentityFormat.hasPlainScheme(entry.identity()) && endOfEntry(text, 0, true) == text.length();
    }

    private static String quoted(Acl entry) {
        String identity = IdentityFormat.plain(entry.identity());
        return IdentityFormat.quote(identity) + entry.text().substring(identity.length());
    }
}
