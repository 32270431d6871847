package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.ChildrenSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.PeerOperations;
import io.fluxkeeper.client.cli.BlockingClient.PeerResponse;
import io.fluxkeeper.client.inspect.LockQueueView;
import io.fluxkeeper.client.inspect.LockQueueView.Participant;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.ServerReply.ConnectedClient;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import reactor.core.publisher.Mono;

@Command(
        name = "holders",
        sortOptions = false,
        description = {
            "Lists the holders and waiters of a lock or election, and the connection that each one uses.",
            "Supports the locks, elections and semaphores of Fluxkeeper and of Curator.",
            "If the ensemble has users, you must authenticate as an operator.",
            ""
        })
final class HoldersCommand extends ServiceCommand {
    private static final List<String> HEADER =
            List.of("STATE", "SINCE", "NAME", "SESSION", "ADDRESS", "PEER", "IDENTITIES");

    @Option(
            names = {"-n", "--top"},
            order = 1,
            paramLabel = "N",
            defaultValue = "20",
            converter = SurveyCommand.TopConverter.class,
            description = "Show only the first N holders and waiters. Default: ${DEFAULT-VALUE}")
    private int top = 20;

    @Parameters(
            paramLabel = "PATH",
            converter = Arguments.PathConverter.class,
            description = "The path of the lock or election.")
    private ZnodePath path = ZnodePath.ROOT;

    /** The total number of holders and waiters, including those not shown. */
    private long size;

    /** Whether every member has listed its clients. Otherwise a session that was not found may still be connected. */
    private boolean askedAll;

    /** The peer and the connection that a session is using. */
    private record Found(String peer, ConnectedClient client) {}

    @Override
    int run(BlockingClient service) throws InterruptedException {
        List<Participant> all = read(service);
        List<Participant> shown = all.subList(0, Math.min(top, all.size()));
        Set<SessionId> owners = new HashSet<>();
        shown.forEach(participant -> owners.add(participant.owner()));
        Function<PeerOperations, Mono<List<ConnectedClient>>> ofOwners = peer -> peer.clients()
                .filter(connected -> connected.sessions().stream().anyMatch(owners::contains))
                .collectList();
        List<PeerResponse<List<ConnectedClient>>> peers = owners.isEmpty()
                ? List.of()
                : service.queryEach(client -> ofOwners.apply(client.admin().peer()));
        Map<SessionId, Found> where = new HashMap<>();
        long answered = locate(peers, where);
        if (answered > 0 && !where.keySet().containsAll(owners)) {
            List<PeerResponse<List<ConnectedClient>>> members = MemberQueries.askAll(service, ofOwners);
            askedAll = Math.max(answered, locate(members, where)) >= members.size();
        }
        print(shown, Math.max(size, all.size()) - shown.size(), where);
        return PeerFailures.report(peers, environment().console());
    }

    /** Records where each session is connected, and returns how many peers have answered. */
    private static long locate(List<PeerResponse<List<ConnectedClient>>> peers, Map<SessionId, Found> where) {
        for (PeerResponse<List<ConnectedClient>> peer : peers) {
            for (ConnectedClient client : peer.value() == null ? List.<ConnectedClient>of() : peer.value()) {
                client.sessions().forEach(session -> where.putIfAbsent(session, new Found(peer.address(), client)));
            }
        }
        return peers.stream().filter(peer -> peer.value() != null).count();
    }

    private List<Participant> read(BlockingClient service) throws InterruptedException {
        FluxkeeperClient client = service.forReads();
        ServerReply.Existence found = service.await(client.raw().existence(path.value(), Freshness.linearizable()));
        Stat stat = found.stat();
        if (stat == null) {
            throw new NoNodeException(
                    ServerReply.Refused.at(found.zxid(), ErrorCode.NO_NODE, path.value(), path + " does not exist"));
        }
        if (!stat.ephemeralOwner().equals(SessionId.NONE)) { // a single-znode election: the owner leads
            byte[] data = service.await(client.raw().get(path.value())).data();
            return List.of(new Participant(true, stat.ctime(), LockQueueView.holderName(data), stat.ephemeralOwner()));
        }
        LockQueueView queue = readQueue(service, client, path);
        LockQueueView leases = queue.size() > 0 ? queue : readQueue(service, client, path.child(LockQueueView.LEASES));
        size = queue.size();
        return queue.size() > 0
                ? queue.participants()
                : leases.leases(readQueue(service, client, path.child(LockQueueView.LOCKS)));
    }

    private LockQueueView readQueue(BlockingClient service, FluxkeeperClient client, ZnodePath parent)
            throws InterruptedException {
        LockQueueView queue = new LockQueueView(top);
        service.awaitEnd(client.raw()
                .list(ChildrenSpec.of(parent.value()), true)
                .doOnNext(queue::add)
                .onErrorComplete(NoNodeException.class)
                .then(Mono.just(queue)));
        return queue;
    }

    private void print(List<Participant> participants, long more, Map<SessionId, Found> where) {
        List<List<String>> rows = new ArrayList<>(List.of(HEADER));
        for (Participant participant : participants) {
            Found found = where.get(participant.owner());
            if (environment().json()) {
                print(() -> "", () -> json(participant, found));
            } else {
                rows.add(row(participant, found));
            }
        }
        if (!environment().json()) {
            OutputFormat.table(rows).forEach(environment().console().out()::println);
        }
        if (more > 0) {
            environment().console().printError(more + " more holders or waiters are not shown; raise -n to see them");
        }
    }

    private List<String> row(Participant participant, @Nullable Found found) {
        return List.of(
                participant.holds() ? "holds" : "waits",
                Instant.ofEpochMilli(participant.since()).toString(),
                participant.name().isEmpty() ? "-" : participant.name(),
                participant.owner().toString(),
                found == null
                        ? (askedAll ? "not connected" : "unknown")
                        : String.valueOf(found.client().address()),
                found == null ? "-" : found.peer(),
                found == null ? "-" : ClientsCommand.identitiesCell(found.client()));
    }

    private static JsonLine json(Participant participant, @Nullable Found found) {
        return new JsonLine()
                .put("holds", participant.holds())
                .put("since", participant.since())
                .put("name", participant.name())
                .put("session", participant.owner().toString())
                .put("address", found == null ? null : found.client().address())
                .put("peer", found == null ? null : found.peer())
                .put("identities", found == null ? List.of() : ClientsCommand.identities(found.client()));
    }
}
