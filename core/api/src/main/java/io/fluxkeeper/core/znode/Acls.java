package io.fluxkeeper.core.znode;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Validates the ACLs that clients send, and expands the {@code auth} scheme in them. */
public final class Acls {
    /**
     * A placeholder scheme. When a client sets an ACL, an {@code auth} entry is replaced by one entry for each of the
     * client's authenticated identities.
     */
    public static final String AUTH = "auth";

    /** Grants nothing. An empty list would be open to all. */
    public static final List<Acl> NOBODY = List.of(new Acl(0, Identity.ANYONE));

    private static final String DIGEST = "digest";

    private Acls() {}

    /** Returns the ACL with an explicit entry for a znode that is open to all. */
    public static List<Acl> explicit(@Nullable List<Acl> acl) {
        return acl == null || acl.isEmpty() ? List.of(Acl.OPEN) : acl;
    }

    /** Whether the other ACL grants everything that this one does. */
    public static boolean isWithin(List<Acl> acl, List<Acl> other) {
        return acl.stream().allMatch(entry -> (entry.permissions() & ~granted(other, entry.identity())) == 0);
    }

    /** Returns the permissions that the ACL grants to this identity, or to everybody. */
    public static int granted(List<Acl> acl, Identity identity) {
        int permissions = 0;
        for (Acl entry : acl) {
            if (entry.identity().equals(identity) || entry.identity().equals(Identity.ANYONE)) {
                permissions |= entry.permissions();
            }
        }
        return permissions;
    }

    /** Returns an ACL with the permissions that both grant. */
    public static List<Acl> common(List<Acl> one, List<Acl> other) {
        if (one.equals(other)) {
            return one;
        }
        int toEverybody = granted(one, Identity.ANYONE) & granted(other, Identity.ANYONE);
        List<Acl> both = Stream.concat(one.stream(), other.stream())
                .map(Acl::identity)
                .distinct()
                .map(who -> new Acl(granted(one, who) & granted(other, who), who))
                .filter(entry -> entry.permissions() != (entry.identity().equals(Identity.ANYONE) ? 0 : toEverybody))
                .toList();
        return both.isEmpty() ? NOBODY : both;
    }

    /** Whether the service has hidden password hashes in this ACL, so that a copy of it would lock their owners out. */
    public static boolean isMasked(List<Acl> acl) {
        return acl.stream()
                .map(Acl::identity)
                .anyMatch(who -> who.scheme().equals(DIGEST) && who.id().endsWith(":x"));
    }

    /** Returns the name in a {@code digest} identity; null for any other scheme. */
    public static @Nullable String digestName(Identity identity) {
        return identity.scheme().equals(DIGEST) ? identity.id().split(":", 2)[0] : null;
    }

    /**
     * Returns an error message, or null if the ACL is valid.
     *
     * @param identities the authenticated identities of the client that sets the ACL
     */
    public static @Nullable String validate(List<Acl> acl, List<Identity> identities) {
        if (acl.isEmpty()) {
            return "an ACL must have at least one entry; world:anyone:cdrwa allows all access";
        }
        for (Acl entry : acl) {
            String error = validate(entry.identity(), identities);
            if (error != null) {
                return error;
            }
        }
        return null;
    }

    private static @Nullable String validate(Identity identity, List<Identity> identities) {
        String id = identity.id();
        return switch (identity.scheme()) {
            case "world" ->
                identity.equals(Identity.ANYONE) ? null : "the id for scheme 'world' must be 'anyone', not " + id;
            case DIGEST -> id.matches("[^:]*:[^:]+") ? null : "the id for scheme 'digest' must be NAME:HASH, not " + id;
            case "ip" ->
                AccessRules.isNetwork(id)
                        ? null
                        : "the scheme ip has an address or a network such as 10.0.0.0/8, not " + id;
            case Users.SCHEME -> Users.validateName(id);
            case "sasl", "x509" -> id.isEmpty() ? "the scheme " + identity.scheme() + " needs an id" : null;
            case AUTH ->
                authenticated(identities).isEmpty() ? "the scheme 'auth' requires an authenticated client" : null;
            default ->
                "unknown scheme " + identity.scheme() + "; valid schemes: world, auth, digest, ip, sasl, user, x509";
        };
    }

    /**
     * Replaces each {@code auth} entry with the client's identities and removes duplicates. The {@code auth} entry
     * stays if the client has not authenticated.
     */
    public static List<Acl> resolved(List<Acl> acl, List<Identity> identities) {
        Set<Acl> resolved = new LinkedHashSet<>();
        for (Acl entry : acl) {
            List<Identity> authenticatedIds =
                    entry.identity().scheme().equals(AUTH) ? authenticated(identities) : List.of();
            if (authenticatedIds.isEmpty()) {
                resolved.add(entry);
            }
            authenticatedIds.forEach(identity -> resolved.add(new Acl(entry.permissions(), identity)));
        }
        return new ArrayList<>(resolved);
    }

    /**
     * Returns the identities that {@code auth} expands to. IP addresses are excluded: they identify no user. So is a digest with the name
     * of the client's user, which would keep working after that user's password has changed.
     */
    private static List<Identity> authenticated(List<Identity> identities) {
        return identities.stream()
                .filter(identity -> !identity.equals(Identity.ANYONE)
                        && !identity.equals(Identity.SUPER)
                        && !identity.scheme().equals("ip"))
                .filter(identity -> {
                    String name = digestName(identity);
                    return name == null || !identities.contains(new Identity(Users.SCHEME, name));
                })
                .toList();
    }
}
