package io.fluxkeeper.core.znode;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Validates the ACLs that clients send, and expands the {@code auth} scheme in them. */
public final class Acls {
    /**
     * A placeholder scheme. When a client sets an ACL, an {@code auth} entry is replaced by one entry for each of the
     * client's authenticated identities.
     */
    private static final String AUTH = "auth";

    private Acls() {}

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
            case "digest" ->
                id.matches("[^:]*:[^:]+") ? null : "the id for scheme 'digest' must be NAME:HASH, not " + id;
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

    /** Returns the identities that {@code auth} expands to. IP addresses are excluded: they identify no user. */
    private static List<Identity> authenticated(List<Identity> identities) {
        return identities.stream()
                .filter(identity -> !identity.equals(Identity.ANYONE)
                        && !identity.equals(Identity.SUPER)
                        && !identity.scheme().equals("ip"))
                .toList();
    }
}
