package io.fluxkeeper.core.znode;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Access control lists as clients write them: what is wrong with one, and whom it means. */
public final class Acls {
    /** Stands for everything that was proved of whoever writes the list. */
    private static final String AUTH = "auth";

    private Acls() {}

    /** In one sentence; null for nothing. @param who everything that was proved of whoever writes it */
    public static @Nullable String whatIsWrong(List<Acl> acl, List<Identity> who) {
        if (acl.isEmpty()) {
            return "an ACL has one line or more; leave it out to let everybody do everything";
        }
        for (Acl line : acl) {
            String wrong = whatIsWrong(line.identity(), who);
            if (wrong != null) {
                return wrong;
            }
        }
        return null;
    }

    private static @Nullable String whatIsWrong(Identity identity, List<Identity> who) {
        String id = identity.id();
        return switch (identity.scheme()) {
            case "world" -> identity.equals(Identity.ANYONE) ? null : "the scheme world has the id anyone, not " + id;
            case "digest" ->
                id.matches("[^:]*:[^:]+") ? null : "the scheme digest has an id such as NAME:HASH, not " + id;
            case "ip" ->
                AccessRules.isNetwork(id)
                        ? null
                        : "the scheme ip has an address or a network such as 10.0.0.0/8, not " + id;
            case Users.SCHEME -> Users.whatIsWrongWithName(id);
            case "sasl", "x509" -> id.isEmpty() ? "the scheme " + identity.scheme() + " needs an id" : null;
            case AUTH ->
                proved(who).isEmpty() ? "the scheme auth stands for who you are, and you have not proved that" : null;
            default ->
                "there is no scheme " + identity.scheme() + "; there are world, auth, digest, ip, sasl, user and"
                        + " x509";
        };
    }

    /**
     * Without duplicates, and with whoever writes it in the place of {@code auth}; which stays where nothing was proved of
     * them.
     */
    public static List<Acl> resolved(List<Acl> acl, List<Identity> who) {
        Set<Acl> resolved = new LinkedHashSet<>();
        for (Acl line : acl) {
            List<Identity> proved = line.identity().scheme().equals(AUTH) ? proved(who) : List.of();
            if (proved.isEmpty()) {
                resolved.add(line);
            }
            proved.forEach(identity -> resolved.add(new Acl(line.permissions(), identity)));
        }
        return new ArrayList<>(resolved);
    }

    /** An address proves nothing about who is there. */
    private static List<Identity> proved(List<Identity> who) {
        return who.stream()
                .filter(identity -> !identity.equals(Identity.ANYONE)
                        && !identity.equals(Identity.SUPER)
                        && !identity.scheme().equals("ip"))
                .toList();
    }
}
