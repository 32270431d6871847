package io.fluxkeeper.server.front;

import io.fluxkeeper.core.memory.FairShare;
import io.fluxkeeper.core.memory.WatchBudget;
import io.fluxkeeper.core.znode.Identity;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number of handshakes and connections, and the memory that connections take. {@link FairShare} divides the
 * handshake limit, the sockets and the memory among client addresses. Every event loop calls this class when a connection begins,
 * authenticates or ends.
 */
public final class Admission {
    /**
     * The measured heap size of an idle connection with a session, plus its {@link RequestBudget#ALLOWANCE_BYTES}.
     */
    public static final int RSOCKET_CONNECTION_BYTES = 14 << 10;

    /** Like {@link #RSOCKET_CONNECTION_BYTES}, for a connection on the ZooKeeper port. */
    public static final int ZOOKEEPER_CONNECTION_BYTES = 6 << 10;

    /** The extra memory of a TLS connection. */
    private static final int TLS_BYTES = 8 << 10;

    /** The object overhead of an identity, excluding its characters. */
    private static final int IDENTITY_OVERHEAD_BYTES = 64;

    /**
     * The memory allowed for the identities of a typical client. The fixed charge for a connection includes this
     * allowance, so only the excess is charged separately.
     */
    private static final int INCLUDED_IDENTITY_BYTES = 512;

    private static final class Usage {
        int handshakes;
        int connections;
        long bytes;

        int sockets() {
            return handshakes + connections;
        }
    }

    private final ClientLimits limits;
    private final FileLimit files;
    private final long bytesMax;
    private final Usage total = new Usage();
    private final Map<InetAddress, Usage> byAddress = new HashMap<>();

    /** The part of the watch budget that connections have borrowed. */
    private WatchBudget.@Nullable Account loan;

    private long loanBytes;
    private long loanBytesMax;

    public Admission(ClientLimits limits, FileLimit files) {
        this(limits, files, limits.connectionBytesMax());
    }

    Admission(ClientLimits limits, FileLimit files, long bytesMax) {
        this.limits = limits;
        this.files = files;
        this.bytesMax = bytesMax;
    }

    /**
     * Lets the connections of ZooKeeper clients that exceed their own budget borrow from the watch budget, since the
     * watches of those clients need little of it. Call before the first connection.
     */
    public synchronized void borrowFrom(WatchBudget watches) {
        loan = watches.newAccount();
        loanBytesMax = WatchBudget.loanMax(watches.max());
    }

    /**
     * Counts a new handshake. The reason for a rejection can be sent only after the handshake, so an address that is at
     * a limit on connections still gets one at a time.
     *
     * @return null on success, or the reason for the rejection, in which case nothing is counted
     */
    public synchronized @Nullable String beginHandshake(InetAddress address) {
        Usage own = usageOf(address);
        if (!FairShare.admits(limits.handshakesMax(), total.handshakes, own.handshakes, 1)) {
            return total.handshakes + " connections have not completed their SETUP (handshakesMax); make clients"
                    + " connect more slowly, or to other peers";
        }
        String refused = own.handshakes == 0 && total.sockets() < files.socketsMax() ? null : checkSockets(own);
        if (refused == null) {
            add(address, 1, 0, 0);
        }
        return refused;
    }

    public synchronized void endHandshake(InetAddress address) {
        add(address, -1, 0, 0);
    }

    /** Creates the ticket that accounts for one connection from {@link Ticket#enter} until {@link Ticket#leave}. */
    public Ticket ticket(InetAddress address) {
        return new Ticket(address);
    }

    /** How many connections to the ZooKeeper port one address can have in a budget and a loan of these sizes. */
    public static long zooKeeperConnectionsIn(long budgetBytes, long loanBytes, boolean tls) {
        return (FairShare.unreserved(budgetBytes) + loanBytes) / (ZOOKEEPER_CONNECTION_BYTES + (tls ? TLS_BYTES : 0));
    }

    public synchronized int connections() {
        return total.connections;
    }

    public synchronized int handshakes() {
        return total.handshakes;
    }

    /** The memory currently charged to connections. */
    public synchronized long bytes() {
        return total.bytes + loanBytes;
    }

    /** Returns why the address may not open another socket; null if it may. */
    private @Nullable String checkSockets(Usage own) {
        int perAddressMax = limits.connectionsPerAddressMax();
        if (perAddressMax > 0 && own.sockets() >= perAddressMax) {
            return "the client's IP address has reached its limit of " + perAddressMax + " connections to this peer;"
                    + " share connections, or raise limits.connectionsPerAddressMax";
        }
        if (!FairShare.admits(files.socketsMax(), total.sockets(), own.sockets(), 1)) {
            return "this peer has " + total.sockets() + " client connections, and its limit of " + files.max()
                    + " open files allows no more; try another peer, or raise this peer's ulimit -n";
        }
        return null;
    }

    private Usage usageOf(InetAddress address) {
        Usage usage = byAddress.get(address);
        return usage == null ? new Usage() : usage;
    }

    private synchronized void add(InetAddress address, int handshakes, int connections, long bytes) {
        Usage own = byAddress.computeIfAbsent(address, any -> new Usage());
        for (Usage usage : List.of(total, own)) {
            usage.handshakes += handshakes;
            usage.connections += connections;
            usage.bytes += bytes;
        }
        if (own.handshakes == 0 && own.connections == 0) {
            byAddress.remove(address);
        }
    }

    /**
     * Charges connections and memory to the ticket and its address, if the limits allow.
     *
     * @return null on success, or the reason for the rejection, in which case nothing is charged
     */
    private synchronized @Nullable String tryCharge(Ticket ticket, int connections, long bytes) {
        Usage own = usageOf(ticket.address);
        int max = limits.connectionsMax();
        if (max > 0 && total.connections + connections > max) {
            return "this peer has reached its limit of " + max + " connections; try another peer, or raise"
                    + " limits.connectionsMax";
        }
        String noSocket = connections == 0 ? null : checkSockets(own);
        if (noSocket != null) {
            return noSocket;
        }
        if (FairShare.admits(bytesMax, total.bytes, own.bytes, bytes)) {
            add(ticket.address, 0, connections, bytes);
            ticket.bytes += bytes;
        } else if (ticket.mayBorrow && loan != null && loanBytes + bytes <= loanBytesMax && loan.tryCharge(bytes)) {
            add(ticket.address, 0, connections, 0);
            loanBytes += bytes;
            ticket.borrowedBytes += bytes;
        } else {
            return "the memory for connections is used up (" + total.connections + " connections use " + bytes()
                    + " of " + (bytesMax + loanBytes) + " bytes); try another peer, or give this peer a larger heap";
        }
        return null;
    }

    private synchronized void release(Ticket ticket) {
        add(ticket.address, 0, -1, -ticket.bytes);
        if (loan != null) {
            loan.release(ticket.borrowedBytes);
            loanBytes -= ticket.borrowedBytes;
        }
    }

    /**
     * The memory charged to one connection. Confined to its event loop. Each charging method returns null on success,
     * or the reason for the rejection.
     */
    public final class Ticket {
        private final InetAddress address;
        private boolean entered;
        private boolean mayBorrow;
        private long bytes;
        private long borrowedBytes;
        private List<Identity> measured = List.of();
        private int identityBytes;
        private int chargedIdentityBytes = INCLUDED_IDENTITY_BYTES;

        private Ticket(InetAddress address) {
            this.address = address;
        }

        public @Nullable String enter(int connectionBytes) {
            String refused = tryCharge(this, 1, connectionBytes);
            entered = refused == null;
            return refused;
        }

        public @Nullable String enterAsZooKeeperClient() {
            mayBorrow = true;
            return enter(ZOOKEEPER_CONNECTION_BYTES);
        }

        public @Nullable String chargeTls() {
            return grow(TLS_BYTES);
        }

        /**
         * Charges the memory of the identities that the client has added since the last call. The call is fast if no
         * identity was added.
         */
        @SuppressWarnings("ReferenceEquality") // the list is replaced whenever it changes
        public @Nullable String chargeIdentities(List<Identity> identities) {
            if (identities != measured) {
                measured = identities;
                identityBytes = identities.stream()
                        .mapToInt(each -> IDENTITY_OVERHEAD_BYTES
                                + each.scheme().length()
                                + each.id().length())
                        .sum();
            }
            if (identityBytes <= chargedIdentityBytes) {
                return null;
            }
            String refused = grow(2L * (identityBytes - chargedIdentityBytes)); // a character may take two bytes
            if (refused == null) {
                chargedIdentityBytes = identityBytes;
            }
            return refused;
        }

        /** The size of the client's identities, as measured by the last {@link #chargeIdentities}. */
        public int identityBytes() {
            return identityBytes;
        }

        private @Nullable String grow(long more) {
            if (!entered) {
                return null; // already closed
            }
            return tryCharge(this, 0, more);
        }

        public void leave() {
            if (entered) {
                entered = false;
                release(this);
            }
        }
    }
}
