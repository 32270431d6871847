package io.fluxkeeper.core.znode;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Evaluates ACLs. All peers must reach the same result, so nothing here may depend on the local machine. */
public final class AccessRules {
    private static final String IP = "ip";

    private AccessRules() {}

    /**
     * Whether the ACL grants the permission to the client.
     *
     * @param acl null means open to all. As in ZooKeeper, an empty ACL is also open to all; an older version may have
     *     stored such an ACL
     * @param permission a bit mask of {@link Acl#READ} and the other permissions; the client needs only one of them
     * @param identities the client's authenticated identities
     */
    public static boolean allow(@Nullable List<Acl> acl, int permission, List<Identity> identities) {
        if (acl == null || acl.isEmpty() || isSuper(identities)) {
            return true;
        }
        for (Acl entry : acl) {
            if ((entry.permissions() & permission) != 0 && matches(entry.identity(), identities)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether the client has the permission. If {@code enforced} is false, all access is allowed, except that the ACL
     * of user accounts ({@link Users}) is still checked.
     */
    public static boolean allow(@Nullable List<Acl> acl, int permission, List<Identity> identities, boolean enforced) {
        return acl == null || !enforced && !Users.isAccountAcl(acl) || allow(acl, permission, identities);
    }

    /** Whether the client is a superuser, to whom no ACL applies. */
    public static boolean isSuper(List<Identity> identities) {
        for (Identity identity : identities) {
            if (identity.equals(Identity.SUPER)) {
                return true;
            }
        }
        return false;
    }

    /** Whether the text is a valid IP address or network for an ACL entry. */
    public static boolean isNetwork(String text) {
        return IpRange.parse(text) != null;
    }

    private static boolean matches(Identity allowed, List<Identity> identities) {
        if (allowed.equals(Identity.ANYONE)) {
            return true;
        }
        for (Identity identity : identities) {
            if (identity.equals(allowed) || isWithin(allowed, identity)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isWithin(Identity allowed, Identity identity) {
        if (!allowed.scheme().equals(IP) || !identity.scheme().equals(IP)) {
            return false;
        }
        IpRange network = IpRange.parse(allowed.id());
        IpRange address = IpRange.parse(identity.id());
        return network != null && address != null && network.contains(address);
    }

    /** Whether the ACL lets every client read. */
    public static boolean isWorldReadable(@Nullable List<Acl> acl) {
        return allow(acl, Acl.READ, List.of(Identity.ANYONE), true);
    }
}
