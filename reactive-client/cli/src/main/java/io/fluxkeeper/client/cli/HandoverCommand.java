package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.BadRequestException;
import io.fluxkeeper.client.NotReachableException;
import io.fluxkeeper.client.PeerStatus;
import io.fluxkeeper.client.cli.Service.Answer;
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
            "Lets another peer lead, as the leader does when it stops. Writes wait for that moment.",
            "Name the leader with --connect. For operators, once the ensemble has users.",
            ""
        })
final class HandoverCommand extends ServiceCommand {
    /** Between two looks for the new leader. */
    private static final Duration LOOK = Duration.ofMillis(20);

    @Option(
            names = "--to",
            order = 1,
            paramLabel = "ID",
            converter = PeerConverter.class,
            description = "The peer that should lead. Default: any that has everything.")
    private @Nullable PeerId to;

    @Override
    int run(Service service) throws InterruptedException {
        List<PeerStatus> before = service.statusOfAllPeers();
        PeerStatus old = find(before, status -> status.role().equals("LEADING") && status.serving())
                .orElse(null);
        if (old == null) {
            surroundings().console().complain(whoLeads(before));
            return before.stream().allMatch(peer -> peer.status() == null) ? Cli.NOT_REACHABLE : Cli.REFUSED;
        }
        ServerReply.Status led = Objects.requireNonNull(old.status());
        long begun = System.nanoTime();
        Answer<ServerReply.HandedOver> answer = service.awaitEnd(
                service.ask(old.address(), client -> client.peer().handOver(to)));
        if (answer.failure() != null) {
            throw answer.failure() instanceof BadRequestException refused && Failures.isUnknownThere(refused)
                    ? new IllegalStateException(PeerFailures.inWords(refused))
                    : Exceptions.propagate(answer.failure());
        }
        PeerId leader = awaitLeader(service, led.epoch());
        long millis = (System.nanoTime() - begun) / 1_000_000;
        print(
                () -> "peer " + leader + " leads",
                () -> new JsonLine()
                        .put("from", led.peer().value())
                        .put("to", leader.value())
                        .put("millis", millis));
        if (to != null && !to.equals(leader)) {
            surroundings().console().complain("peer " + to + " was not ready in time, so another one leads");
            return Cli.REFUSED;
        }
        return Cli.OK;
    }

    private static Optional<PeerStatus> find(List<PeerStatus> peers, Predicate<ServerReply.Status> wanted) {
        return peers.stream()
                .filter(peer -> peer.status() != null && wanted.test(peer.status()))
                .findFirst();
    }

    private static String whoLeads(List<PeerStatus> peers) {
        return find(peers, status -> status.serving() && status.leader() != null)
                .map(peer ->
                        "peer " + Objects.requireNonNull(peer.status()).leader() + " leads; name it with --connect too")
                .orElse("no peer named by --connect knows who leads");
    }

    /** @param epoch of the old one: each leader has a higher one */
    private PeerId awaitLeader(Service service, long epoch) throws InterruptedException {
        long begun = System.nanoTime();
        while (System.nanoTime() - begun < service.timeout().toNanos()) {
            Optional<PeerStatus> knows = find(
                    service.statusOfAllPeers(),
                    status -> status.serving() && status.leader() != null && status.epoch() > epoch);
            if (knows.isPresent()) {
                return Objects.requireNonNull(
                        Objects.requireNonNull(knows.get().status()).leader());
            }
            Thread.sleep(LOOK.toMillis());
        }
        throw new NotReachableException("leadership was handed over, but no peer serves yet", null);
    }

    /** A peer's id, as in the configuration. */
    static final class PeerConverter implements ITypeConverter<PeerId> {
        @Override
        public PeerId convert(String text) {
            try {
                return new PeerId(Integer.parseInt(text));
            } catch (IllegalArgumentException wrong) {
                throw new TypeConversionException("a peer's id is 1 to " + PeerId.MAX + ", not '" + text + "'");
            }
        }
    }
}
