package io.fluxkeeper.core.replica.write;

import io.fluxkeeper.core.znode.MemberList;
import org.jspecify.annotations.Nullable;

/** Compares a new member list with the addresses at which the peers run. */
@FunctionalInterface
public interface AddressCheck {
    /** Returns an error message if the list has a wrong address for a running peer; otherwise null. */
    @Nullable String conflictWith(MemberList next);
}
