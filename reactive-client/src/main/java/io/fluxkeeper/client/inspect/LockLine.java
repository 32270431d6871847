package io.fluxkeeper.client.inspect;

import io.fluxkeeper.client.recipe.lock.Contender;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ListedChild;
import io.fluxkeeper.core.znode.Stat;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Those who hold a lock and those who wait, as their znodes say: ephemeral ones with a number, in the order of their creation. It
 * keeps the first ones, since nobody behind them changes what they are. Public for the server's console, not for applications.
 */
public final class LockLine {
    /** Where Curator's semaphore has a znode for each permit that is given out. */
    public static final String LEASES = "leases";

    /** Where those stand who want one. */
    public static final String LOCKS = "locks";

    /** Behind 2^31 - 1 numbers go on below zero. */
    private static final Pattern NUMBERED = Pattern.compile("(.*?)(?:(?<=-)-)?[0-9]{10}");

    /** How names of places that are shared end before their number: here, with Curator, and with Kazoo. */
    private static final List<String> SHARED = List.of("-shared-lock-", "__READ__", "__rlock__");

    /** In the names of znodes that only repeat a place for Curator. */
    private static final Pattern TWIN = Pattern.compile("^in[0-9a-f]+-twin-");

    private static final String PERMIT = "-permit-";
    private static final Comparator<Ticket> ORDER =
            Comparator.comparing((Ticket ticket) -> ticket.stat.czxid()).thenComparing(ticket -> ticket.name);

    /** @param since when it was taken, in milliseconds since 1970 @param name who it is for; empty if nobody has said */
    public record Place(boolean holds, long since, String name, SessionId owner) {}

    /** @param kind what its name has before the number */
    private record Ticket(String name, String kind, byte @Nullable [] data, Stat stat) {
        boolean isShared() {
            return SHARED.stream().anyMatch(kind::endsWith);
        }

        /** Permits are taken together, and all have the same data. */
        boolean isTakenWith(Ticket other) {
            return stat.czxid().equals(other.stat.czxid()) && Arrays.equals(data, other.data);
        }

        Place place(boolean holds) {
            return new Place(holds, stat.ctime(), inWords(data), stat.ephemeralOwner());
        }
    }

    private final Biggest<Ticket> first;
    private long size;

    /** @param max how many to keep */
    public LockLine(int max) {
        first = new Biggest<>(max, Collections.reverseOrder(ORDER));
    }

    /** Takes a child, if it is a place. */
    public void add(ListedChild child) {
        Stat stat = child.stat();
        var named = NUMBERED.matcher(child.name());
        if (stat != null
                && !stat.ephemeralOwner().equals(SessionId.NONE)
                && named.matches()
                && !TWIN.matcher(child.name()).find()) {
            size++;
            first.add(new Ticket(child.name(), named.group(1), child.data(), stat));
        }
    }

    /** How many there are, kept or not. */
    public long size() {
        return size;
    }

    /** The first ones, in their order. */
    public List<Place> places() {
        List<Ticket> tickets = first.all();
        List<Place> places = new ArrayList<>();
        boolean exclusive = false;
        for (int i = 0; i < tickets.size(); i++) {
            Ticket ticket = tickets.get(i);
            boolean holds = ticket.kind.endsWith(PERMIT)
                    ? isGranted(ticket, tickets)
                    : i == 0 || ticket.isShared() && !exclusive;
            exclusive |= !ticket.isShared();
            places.add(ticket.place(holds));
        }
        return places;
    }

    /** Whoever got its permits changes the data of the last one, by which the next one learns of it. */
    private static boolean isGranted(Ticket ticket, List<Ticket> all) {
        return all.stream().anyMatch(other -> other.isTakenWith(ticket) && other.stat.version() > 0);
    }

    /**
     * As places of a semaphore of Curator. Whoever is first among those who want a permit makes a znode for it, and waits until
     * there are few enough of them.
     *
     * @param wanting those who stand in line for it
     */
    public List<Place> leases(LockLine wanting) {
        List<Ticket> leases = first.all();
        List<Ticket> line = wanting.first.all();
        SessionId next = line.isEmpty() ? SessionId.NONE : line.get(0).stat.ephemeralOwner();
        Zxid since = line.isEmpty() ? Zxid.ZERO : line.get(0).stat.czxid();
        List<Place> places = new ArrayList<>();
        boolean isShown = false;
        for (Ticket lease : leases) {
            boolean waits = lease.stat.ephemeralOwner().equals(next)
                    && lease.stat.czxid().isAfter(since);
            isShown |= waits;
            places.add(lease.place(!waits));
        }
        line.subList(isShown ? 1 : 0, line.size()).forEach(ticket -> places.add(ticket.place(false)));
        return places;
    }

    /** On one line; empty for what is no text. */
    public static String inWords(byte @Nullable [] data) {
        String text = data == null ? null : Text.of(data);
        return text == null
                ? ""
                : Contender.nameIn(data).replaceAll("\\s+", " ").strip();
    }
}
