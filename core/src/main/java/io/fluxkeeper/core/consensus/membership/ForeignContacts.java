package io.fluxkeeper.core.consensus.membership;

import io.fluxkeeper.core.PeerId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks recently rejected connections between this peer and peers of other ensembles. A foreign peer <em>claims</em>
 * this peer by connecting to it without being in this peer's configuration. Such a connection shows that the other
 * ensemble lists this peer's id and address as one of its members. Confined to the replica's thread.
 */
public final class ForeignContacts {
    /**
     * A placeholder for an unknown ensemble id. Used when another peer rejects this peer as a non-member without naming
     * its own ensemble.
     */
    public static final long NOT_A_MEMBER = 0;

    private record Contact(long ensembleId, boolean claims, long expiresAt) {
        boolean isForeign() {
            return ensembleId != NOT_A_MEMBER;
        }
    }

    /**
     * The latest rejected connection to or from each peer. The map's size is bounded by the number of valid peer ids.
     */
    private final Map<PeerId, Contact> contacts = new TreeMap<>();

    private long now;
    private long bootstrapNotBefore;

    private int leaseWaitTicks;
    private long leasesOverAt;
    private String leaseWaitNote = "";

    /** Gives the members of an existing ensemble this many ticks to connect before this peer bootstraps a new one. */
    public void delayBootstrap(int ticks) {
        bootstrapNotBefore = now + ticks;
    }

    /** Keeps this peer from taking part in a bootstrap until the old ensemble has been gone for this many ticks. */
    public void waitOutLeases(int ticks, String note) {
        leaseWaitTicks = ticks;
        leaseWaitNote = note;
        restartLeaseWait();
    }

    /** Call whenever the old ensemble may still be serving. */
    void restartLeaseWait() {
        leasesOverAt = now + leaseWaitTicks;
    }

    /**
     * Records a rejected connection with a peer of another ensemble.
     *
     * @param ticks how long to remember the rejection; another rejection restarts this period
     */
    public void recordContact(PeerId peer, long ensembleId, boolean claims, int ticks) {
        contacts.put(peer, new Contact(ensembleId, claims, now + ticks));
    }

    public void linked(PeerId peer) {
        contacts.remove(peer);
    }

    public void tick() {
        now++;
        contacts.values().removeIf(contact -> contact.expiresAt <= now);
        if (isClaimed()) {
            restartLeaseWait();
        }
    }

    /** The number of peers that are known to have another ensemble's data. */
    public int count() {
        return contacts.isEmpty()
                ? 0
                : (int) contacts.values().stream().filter(Contact::isForeign).count();
    }

    public boolean isClaimed() {
        return !contacts.isEmpty() && contacts.values().stream().anyMatch(Contact::claims);
    }

    boolean allowsBootstrap() {
        return now >= leasesOverAt && now >= bootstrapNotBefore && !isClaimed();
    }

    /** Why {@link #allowsBootstrap} is false. */
    String whyNoBootstrap() {
        return isClaimed()
                ? claim() + ", so this peer will not start a new ensemble. To rejoin, restart this peer with"
                        + " all members in --ensemble. To start a new ensemble, stop those peers first"
                : now < leasesOverAt
                        ? leaseWaitNote
                        : "waiting briefly for connections from an existing ensemble before starting a new one";
    }

    /**
     * Returns the message for a sole voter that has stopped serving because peers of another ensemble list it as their
     * member.
     */
    public String whySuspended() {
        return claim() + ", but this peer's data belongs to another ensemble. This peer has stopped serving. To"
                + " rejoin those peers, move this peer's data directory away and restart with all members in"
                + " --ensemble. To keep this peer's data instead, stop those peers";
    }

    private String claim() {
        List<PeerId> claimants = contacts.entrySet().stream()
                .filter(contact -> contact.getValue().claims)
                .map(Map.Entry::getKey)
                .toList();
        return "peers " + claimants + " count this peer as a member of their ensemble";
    }

    /** Returns a warning for the operator about recently rejected connections; null if there were none. */
    public @Nullable String warning() {
        if (contacts.isEmpty()) {
            return null;
        }
        if (count() == 0) {
            return "peers " + contacts.keySet() + " do not count this peer as a member. If this peer was"
                    + " removed, stop it now. If this peer is new, add it with `fluxkeeper ensemble` or list it"
                    + " in those peers' --ensemble";
        }
        List<String> peers = contacts.entrySet().stream()
                .filter(contact -> contact.getValue().isForeign())
                .map(contact ->
                        "peer " + contact.getKey() + " of ensemble " + Long.toHexString(contact.getValue().ensembleId))
                .toList();
        return "in contact with another ensemble (" + String.join(", ", peers)
                + "): check --ensemble and the data directory of each peer";
    }
}
