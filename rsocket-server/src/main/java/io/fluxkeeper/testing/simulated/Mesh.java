package io.fluxkeeper.testing.simulated;

import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.PeerMessage;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The links between simulated peers. Each pair of peers has one link, which is reconnected whenever it closes. */
final class Mesh {
    private static final long REDIAL_NANOS_MAX = Duration.ofMillis(200).toNanos();

    /**
     * The interval between keep-alive checks. A connection between peers is closed after two consecutive failed checks.
     */
    private static final long KEEP_ALIVE_NANOS = Duration.ofSeconds(3).toNanos();

    /** The demand of both lanes of a real link. Further frames wait at the sender, which discards them when it closes the link. */
    private static final int FRAMES_IN_FLIGHT_MAX = 16 + 4;

    private final World world;
    private final Map<Long, PeerConnection> links = new TreeMap<>();
    private long lastNumber;

    Mesh(World world) {
        this.world = world;
    }

    /** Connects the two peers, retrying until they are connected or one of them is killed. */
    void keepLinked(ReplicaHost one, ReplicaHost other) {
        if (one.process().isTerminated() || other.process().isTerminated()) {
            return;
        }
        world.timeline().after(world.random().nextLong(REDIAL_NANOS_MAX), () -> {
            if (canCommunicate(one, other) && one.wants(other.id()) && other.wants(one.id())) {
                new PeerConnection(++lastNumber, one, other).open();
            } else {
                keepLinked(one, other);
            }
        });
    }

    private boolean canCommunicate(ReplicaHost one, ReplicaHost other) {
        return delivers(one, other) && delivers(other, one);
    }

    private boolean delivers(ReplicaHost from, ReplicaHost to) {
        return from.process().isRunning()
                && to.process().isRunning()
                && world.network()
                        .delivers(from.process().machine(), to.process().machine());
    }

    /** Closes the peer's links to those peers that it no longer wants to be linked with. */
    void closeUnwanted(ReplicaHost by) {
        openEndsAt(by).stream().filter(end -> !by.wants(end.partner.id())).forEach(PeerConnection.End::close);
    }

    /** The peers that can answer a request of this peer now. */
    List<ReplicaHost> partners(ReplicaHost of) {
        return openEndsAt(of).stream()
                .map(end -> end.partner)
                .filter(partner -> canCommunicate(of, partner))
                .toList();
    }

    private List<PeerConnection.End> openEndsAt(ReplicaHost host) {
        return links.values().stream()
                .map(link -> link.endAt(host))
                .filter(end -> end.host == host && !end.closed)
                .toList();
    }

    void send(ReplicaHost from, ReplicaEffect.SendFrame frame) {
        PeerConnection link = links.get(frame.link());
        if (link != null) {
            link.endAt(from).send(frame.messages());
        }
    }

    void disconnect(ReplicaHost by, long number) {
        PeerConnection link = links.get(number);
        if (link != null) {
            link.endAt(by).close();
        }
    }

    /**
     * Returns the peer at the other end of the numbered {@code PeerConnection}, or null if that peer is unreachable.
     */
    @Nullable ReplicaHost partner(ReplicaHost of, long number) {
        PeerConnection link = links.get(number);
        return link != null && link.isReachable() ? link.endAt(of).partner : null;
    }

    private final class PeerConnection {
        private final long number;
        private final End first;
        private final End second;

        PeerConnection(long number, ReplicaHost one, ReplicaHost other) {
            this.number = number;
            this.first = new End(one, other);
            this.second = new End(other, one);
        }

        void open() {
            links.put(number, this);
            for (End end : List.of(first, second)) {
                end.host.submit(new Input.LinkUp(end.partner.id(), number, end.partner.supportedVersion()));
            }
            keepAlive();
        }

        End endAt(ReplicaHost host) {
            return host == first.host ? first : second;
        }

        boolean isReachable() {
            return canCommunicate(first.host, second.host);
        }

        private void keepAlive() {
            first.closeIfSilent();
            second.closeIfSilent();
            if (links.containsKey(number)) {
                world.timeline().after(KEEP_ALIVE_NANOS, this::keepAlive);
            }
        }

        private final class End {
            private final ReplicaHost host;
            private final ReplicaHost partner;
            private final Wire out;
            private boolean closed;
            private boolean silent;

            End(ReplicaHost host, ReplicaHost partner) {
                this.host = host;
                this.partner = partner;
                this.out = world.network()
                        .wire(
                                host.process(),
                                partner.process(),
                                () -> endAt(partner).close());
            }

            void send(List<PeerMessage> messages) {
                out.send(() -> endAt(partner).receive(messages));
            }

            private void receive(List<PeerMessage> messages) {
                if (!closed) {
                    messages.forEach(message -> host.submit(new Input.Received(partner.id(), number, message)));
                }
            }

            void closeIfSilent() {
                boolean wasSilent = silent;
                silent = !delivers(partner, host);
                if (silent && wasSilent) {
                    close();
                }
            }

            void close() {
                if (closed) {
                    return;
                }
                closed = true;
                out.discardBeyond(FRAMES_IN_FLIGHT_MAX);
                out.close();
                host.submit(new Input.LinkDown(partner.id(), number));
                if (endAt(partner).closed) {
                    links.remove(number);
                    keepLinked(host, partner);
                }
            }
        }
    }
}
