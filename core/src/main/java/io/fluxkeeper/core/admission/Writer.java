package io.fluxkeeper.core.admission;

import io.fluxkeeper.core.znode.AccessRules;
import io.fluxkeeper.core.znode.Identity;
import java.util.List;

/** The client that sent a write. */
record Writer(long connection, List<Identity> identities) {

    boolean operator() {
        return AccessRules.isSuper(identities);
    }

    /** The client's IP address; empty if unknown. */
    String address() {
        for (Identity identity : identities) {
            if (identity.scheme().equals("ip")) {
                return identity.id();
            }
        }
        return "";
    }
}
