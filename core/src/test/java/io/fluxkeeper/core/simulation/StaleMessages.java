package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.consensus.PeerMessage;
import io.fluxkeeper.core.simulation.SimulatedNetwork.Direction;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Remembers the last message of each type on each link, to deliver a stale copy after the link has closed. The copy
 * arrives at the worst time, while the receiver awaits a response of that type from that peer, which random delays
 * almost never achieve.
 */
final class StaleMessages {
    /** @param incarnation identifies the receiving process; a later process never had that link */
    record Leftover(long link, int incarnation, PeerMessage message) {}

    private final int perThousand;
    private final SplittableRandom random;
    /** The last message on the current or most recent link, by direction and type. */
    private final TreeMap<Direction, Map<Class<?>, Leftover>> newest = new TreeMap<>();
    /** The last message on an earlier link, by direction and type. */
    private final TreeMap<Direction, Map<Class<?>, Leftover>> dead = new TreeMap<>();

    /** @param perThousand how many of 1,000 messages trigger a stale message; 0 disables recording */
    StaleMessages(int perThousand, SplittableRandom random) {
        this.perThousand = perThousand;
        this.random = random;
    }

    void arrived(Direction direction, long link, int incarnation, PeerMessage message) {
        if (perThousand == 0) {
            return;
        }
        Leftover before = newest.computeIfAbsent(direction, d -> new LinkedHashMap<>())
                .put(message.getClass(), new Leftover(link, incarnation, message));
        if (before != null && before.link() != link) {
            dead.computeIfAbsent(direction, d -> new LinkedHashMap<>()).put(message.getClass(), before);
        }
    }

    /**
     * Called when a message is sent; may return a stale message of a closed link to deliver in the opposite direction.
     */
    Optional<Leftover> meeting(Direction direction, long liveLink) {
        if (perThousand == 0 || random.nextInt(1_000) >= perThousand) {
            return Optional.empty();
        }
        List<Leftover> all = new ArrayList<>();
        Map<Class<?>, Leftover> older = dead.getOrDefault(direction, Map.of());
        newest.getOrDefault(direction, Map.of()).forEach((kind, last) -> {
            Leftover leftover = last.link() != liveLink ? last : older.get(kind);
            if (leftover != null) {
                all.add(leftover);
            }
        });
        return all.isEmpty() ? Optional.empty() : Optional.of(all.get(random.nextInt(all.size())));
    }
}
