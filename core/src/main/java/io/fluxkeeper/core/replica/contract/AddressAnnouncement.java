package io.fluxkeeper.core.replica.contract;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.PeerMessage;
import io.fluxkeeper.core.znode.MemberList;
import org.jspecify.annotations.Nullable;

/**
 * Announces the sender's address and member list. It is sent when a link comes up and when the list changes. It is not
 * sent to peers whose release is too old to support it.
 *
 * @param address the sender's entry in its {@code --ensemble}, or in the member list if it has been reached there, as {@code HOST:PEERPORT:CLIENTPORT}
 * @param listZxid the transaction that wrote the list; zero if none is stored, in which case the list is the sender's {@code --ensemble}, or null
 */
public record AddressAnnouncement(
        String address, Zxid listZxid, @Nullable MemberList list) implements PeerMessage {
    @Override
    public Lane lane() {
        return Lane.LIVE;
    }
}
