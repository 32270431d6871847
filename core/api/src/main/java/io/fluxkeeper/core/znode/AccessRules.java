package io.fluxkeeper.core.znode;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Whom an access control list allows what. All peers must come to the same, so nothing here depends on the machine. */
public final class AccessRules {
    private static final String IP = "ip";

    private AccessRules() {}

    /**
     * Whether somebody may do that.
     *
     * @param acl null for open to all; an empty one, which older versions took, is open too, as in ZooKeeper
     * @param permission one of {@link Acl#READ} and the others, or a sum of those of which one is enough
     * @param who everything that was proved of whoever asks
     */
    public static boolean allow(@Nullable List<Acl> acl, int permission, List<Identity> who) {
        if (acl == null || acl.isEmpty() || isSuper(who)) {
            return true;
        }
        for (Acl line : acl) {
            if ((line.permissions() & permission) != 0 && matches(line.identity(), who)) {
                return true;
            }
        }
        return false;
    }

    /** As the other one, also where lists are not enforced: that of {@link Users} is in any case. */
    public static boolean allow(@Nullable List<Acl> acl, int permission, List<Identity> who, boolean enforced) {
        return acl == null || !enforced && !Users.isClosed(acl) || allow(acl, permission, who);
    }

    /** Whether no list counts for whoever asks. */
    public static boolean isSuper(List<Identity> who) {
        for (Identity identity : who) {
            if (identity.equals(Identity.SUPER)) {
                return true;
            }
        }
        return false;
    }

    /** Whether it is an address, or a network, that a line of a list may name. */
    public static boolean isNetwork(String text) {
        return Network.parse(text) != null;
    }

    private static boolean matches(Identity allowed, List<Identity> who) {
        if (allowed.equals(Identity.ANYONE)) {
            return true;
        }
        for (Identity identity : who) {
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
        Network network = Network.parse(allowed.id());
        Network address = Network.parse(identity.id());
        return network != null && address != null && network.contains(address);
    }
}
