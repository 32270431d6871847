package io.fluxkeeper.core.consensus.zab;

import io.fluxkeeper.core.consensus.PeerRole;

/** One of Zab's three roles. A role handles every message and event. */
interface ZabRole extends PeerRole, ZabMessage.Handler {
    /** The vote that this role sends to peers that are LOOKING. */
    ZabMessage.Vote vote();
}
