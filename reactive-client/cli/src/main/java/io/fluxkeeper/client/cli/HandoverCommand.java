package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.NotReachableException;
import io.fluxkeeper.client.PeerStatus;
import io.fluxkeeper.client.cli.BlockingClient.PeerResponse;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.protocol.ServerReply;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;
import reactor.core.Exceptions;

@Command(
        name = "handover",
        sortOptions = false,
        description = {
            "Transfers leadership to another peer. Writes pause briefly during the transfer.",
            "If the ensemble has users, you must authenticate as an operator.",
            ""
        })
final class HandoverCommand extends ServiceCommand {
    /** The interval at which to poll for the new leader. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    @Option(
            names = "--to",
            order = 1,
            paramLabel = "ID",
            converter = PeerConverter.class,
            description = "The id of the peer that should become leader. Default: any up-to-date peer.")
    private @Nullable PeerId to;

    @Override
    int run(BlockingClient service) throws InterruptedException {
        List<PeerStatus> before = service.statusOfAllPeers();
        PeerStatus old = find(before, status -> status.role().equals("LEADING") && status.serving())
                .or(() -> find(before, status -> status.serving() && status.leader() != null))
                .orElse(null);
        if (old == null) {
            environment().console().printError("no peer named by --connect knows the leader");
            return before.stream().allMatch(peer -> peer.status() == null) ? Cli.NOT_REACHABLE : Cli.REFUSED;
        }
        ServerReply.Status view = Objects.requireNonNull(old.status());
        PeerId from = Objects.requireNonNullElse(view.leader(), view.peer());
        long startNanos = System.nanoTime();
        // The request names the leader, because a load balancer may lead this connection to any peer.
        PeerResponse<ServerReply.HandedOver> answer =
                service.query(old, client -> client.admin().peer(from).handOver(to));
        if (answer.failure() != null) {
            throw Exceptions.propagate(answer.failure());
        }
        PeerId leader = awaitLeader(service, view.epoch());
        long millis = (System.nanoTime() - startNanos) / 1_000_000;
        print(
                () -> "peer " + leader + " leads",
                () -> new JsonLine()
                        .put("from", from.value())
                        .put("to", leader.value())
                        .put("millis", millis));
        if (to != null && !to.equals(leader)) {
            environment()
                    .console()
                    .printError("peer " + to + " was not ready to take over in time, so another peer became leader");
            return Cli.REFUSED;
        }
        return Cli.OK;
    }

    private static Optional<PeerStatus> find(List<PeerStatus> peers, Predicate<ServerReply.Status> wanted) {
        return peers.stream()
                .filter(peer -> peer.status() != null && wanted.test(peer.status()))
                .findFirst();
    }

    /**
     * Polls the peers until one reports a new leader, and returns that leader.
     *
     * @param epoch the old leader's epoch; the new leader has a higher one
     */
    private PeerId awaitLeader(BlockingClient service, long epoch) throws InterruptedException {
        long startNanos = System.nanoTime();
        while (System.nanoTime() - startNanos < service.timeout().toNanos()) {
            Optional<PeerStatus> reporter = find(
                    service.statusOfAllPeers(),
                    status -> status.serving() && status.leader() != null && status.epoch() > epoch);
            if (reporter.isPresent()) {
                return Objects.requireNonNull(
                        Objects.requireNonNull(reporter.get().status()).leader());
            }
            Thread.sleep(POLL_INTERVAL.toMillis());
        }
        throw new NotReachableException("leadership was transferred, but no peer is serving yet", null);
    }

    /** Parses a peer id. */
    static final class PeerConverter implements ITypeConverter<PeerId> {
        @Override
        public PeerId convert(String text) {
            try {
                return new PeerId(Integer.parseInt(text));
            } catch (IllegalArgumentException wrong) {
                throw new TypeConversionException("a peer id must be 1 to " + PeerId.MAX + ", not '" + text + "'");
            }
        }
    }
}
