package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.cli.BlockingClient.PeerResponse;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.protocol.ServerReply.ConnectedClient;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.IdentityFormat;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "clients",
        sortOptions = false,
        description = {
            "Lists the clients of the peers named by --connect, oldest connection first.",
            "If the ensemble has users, you must authenticate as an operator.",
            ""
        })
final class ClientsCommand extends ServiceCommand {
    private static final List<String> HEADER =
            List.of("PEER", "ADDRESS", "PROTOCOL", "SINCE", "SESSION", "REQUESTS", "WATCHES", "IDENTITIES");

    @Option(names = "--all", description = MemberQueries.ALL)
    private boolean all;

    @Override
    int run(BlockingClient service) throws InterruptedException {
        List<PeerResponse<List<ConnectedClient>>> peers = all
                ? MemberQueries.askAll(service, peer -> peer.clients().collectList())
                : service.queryEach(client -> client.admin().peer().clients().collectList());
        List<List<String>> rows = new ArrayList<>(List.of(HEADER));
        for (PeerResponse<List<ConnectedClient>> peer : peers) {
            for (ConnectedClient client : peer.value() == null ? List.<ConnectedClient>of() : peer.value()) {
                if (environment().json()) {
                    print(() -> "", () -> json(peer.address(), client));
                } else {
                    rows.add(row(peer.address(), client));
                }
            }
        }
        if (!environment().json()) {
            OutputFormat.table(rows).forEach(environment().console().out()::println);
        }
        return PeerFailures.report(peers, environment().console());
    }

    /** Formats the client's identities for JSON output. */
    static List<String> identities(ConnectedClient client) {
        return withoutAddress(client).map(ClientsCommand::describe).toList();
    }

    /** Formats the client's identities for a table cell. */
    static String identitiesCell(ConnectedClient client) {
        return identitiesCell(withoutAddress(client).toList());
    }

    static String identitiesCell(List<Identity> identities) {
        return orNone(identities.stream()
                .map(who -> who.id().isEmpty() ? who.scheme() : IdentityFormat.format(who))
                .toList());
    }

    /** Returns the client's identities except {@code ip}, because the address has a separate column. */
    private static Stream<Identity> withoutAddress(ConnectedClient client) {
        return client.identities().stream().filter(who -> !who.scheme().equals("ip"));
    }

    static String describe(Identity who) {
        return who.id().isEmpty() ? who.scheme() : who.scheme() + ":" + who.id();
    }

    private static List<String> sessions(ConnectedClient client) {
        return client.sessions().stream().map(SessionId::toString).toList();
    }

    private static String orNone(List<String> words) {
        return words.isEmpty() ? "-" : String.join(",", words);
    }

    private static List<String> row(String peer, ConnectedClient client) {
        return List.of(
                peer,
                String.valueOf(client.address()),
                client.protocol(),
                Instant.ofEpochMilli(client.since()).toString(),
                orNone(sessions(client)),
                Long.toString(client.requests()),
                Integer.toString(client.watches()),
                identitiesCell(client));
    }

    private static JsonLine json(String peer, ConnectedClient client) {
        return new JsonLine()
                .put("peer", peer)
                .put("connection", client.connection())
                .put("address", client.address())
                .put("protocol", client.protocol())
                .put("since", client.since())
                .put("sessions", sessions(client))
                .put("requests", client.requests())
                .put("watches", client.watches())
                .put(
                        "identities",
                        client.identities().stream()
                                .map(ClientsCommand::describe)
                                .toList());
    }
}
