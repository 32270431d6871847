package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.EnsembleMembers;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.PeerOperations;
import io.fluxkeeper.client.PeerStatus;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.ServerReply.Member;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Shows or changes the membership of the ensemble. */
@Command(
        name = "ensemble",
        sortOptions = false,
        description = {
            "Prints the members of the ensemble, or changes them without a restart.",
            "Start each new peer, before or after this command, with all members listed in its --ensemble option.",
            "Shows the progress of a change until it is committed; Ctrl-C does not cancel the change.",
            "A replaced peer may still be copying the data then.",
            ""
        })
final class EnsembleCommand extends ServiceCommand {
    private static final List<String> HEADER = List.of("ID", "ADDRESS", "WANTED", "VOTES", "NOW");
    private static final String NONE = "-";
    private static final long POLL_MILLIS = 500;

    @Parameters(
            arity = "0..*",
            paramLabel = "ID=MEMBER",
            hideParamSyntax = true,
            description = "A peer id and its address, HOST:PEERPORT:CLIENTPORT; ID=none removes the peer."
                    + " Append :observer or :voter to set its role. By default, a new member is a voter"
                    + " and an existing member keeps its role.")
    private List<String> wanted = new ArrayList<>();

    @Option(names = "--all", description = "Remove all members that are not listed.")
    private boolean all;

    @Option(
            names = "--no-wait",
            description = "Exit once the membership change is recorded, without waiting for it to complete.")
    private boolean noWait;

    @Spec
    private @Nullable CommandSpec spec;

    @Override
    int run(BlockingClient service) throws InterruptedException {
        Map<Integer, String> changes = changes();
        FluxkeeperClient client = changes.isEmpty() ? service.forReads() : service.forWrites();
        if (!changes.isEmpty()) {
            EnsembleMembers members = client.admin().members();
            try {
                service.awaitDone(all ? members.replace(changes) : members.change(changes));
            } catch (IllegalArgumentException wrong) {
                throw usageError(String.valueOf(wrong.getMessage()));
            }
        }
        List<List<String>> shown = List.of();
        while (true) {
            ServerReply.Members present = service.await(client.admin().members().list());
            boolean done = changes.isEmpty() || noWait || isChangeComplete(present);
            Map<String, String> roles = roles(service, present);
            List<List<String>> rows = rows(present, roles);
            if (environment().json()) {
                if (done) {
                    present.members().forEach(member -> print(() -> "", () -> json(member, roles)));
                }
            } else if (!rows.equals(shown)) {
                OutputFormat.table(rows).forEach(environment().console().out()::println);
                shown = rows;
            }
            if (done) {
                printStoppablePeers(present, changes);
                return Cli.OK;
            }
            environment().console().out().flush();
            Thread.sleep(POLL_MILLIS);
        }
    }

    private Map<Integer, String> changes() {
        Map<Integer, String> changes = new TreeMap<>();
        for (String change : wanted) {
            int equals = change.indexOf('=');
            try {
                int id = Integer.parseInt(change, 0, Math.max(0, equals), 10);
                if (changes.put(id, change.substring(equals + 1)) != null) {
                    throw usageError("peer " + id + " is listed twice; list each peer id only once");
                }
            } catch (NumberFormatException noId) {
                throw usageError("a member must be ID=HOST:PEERPORT:CLIENTPORT or ID=none, not '" + change + "'");
            }
        }
        if (all && changes.isEmpty()) {
            throw usageError("--all requires the complete list of members");
        }
        return changes;
    }

    private ParameterException usageError(String what) {
        return new ParameterException(Objects.requireNonNull(spec).commandLine(), what);
    }

    private static boolean isChangeComplete(ServerReply.Members present) {
        return present.members().stream()
                .allMatch(member -> member.votes() == member.wanted().equals("voter"));
    }

    private void printStoppablePeers(ServerReply.Members present, Map<Integer, String> changes) {
        List<Integer> gone = new ArrayList<>();
        changes.forEach((id, memberAddress) -> {
            if (memberAddress.equals(EnsembleMembers.NONE)
                    && present.members().stream()
                            .noneMatch(member -> member.peer().value() == id && member.votes())) {
                gone.add(id);
            }
        });
        if (!gone.isEmpty() && !environment().json()) {
            environment()
                    .console()
                    .out()
                    .println("Peers that can be stopped: "
                            + String.join(
                                    ", ", gone.stream().map(String::valueOf).toList()));
        }
    }

    /** Returns the current role of each member, indexed by client address. */
    private static Map<String, String> roles(BlockingClient service, ServerReply.Members present)
            throws InterruptedException {
        Map<String, String> roles = new HashMap<>();
        for (BlockingClient.PeerResponse<ServerReply.Status> peer :
                MemberQueries.ask(service, present, PeerOperations::status)) {
            if (peer.value() != null) {
                roles.put(peer.address(), describe(peer.value()));
            }
        }
        // A member that runs an older release, or is not linked with the connected peer, is asked directly.
        List<String> clientAddresses = present.members().stream()
                .map(MemberQueries::clientAddress)
                .filter(Objects::nonNull)
                .filter(address -> !roles.containsKey(address))
                .toList();
        if (!clientAddresses.isEmpty()) {
            for (PeerStatus peer : service.statusOf(clientAddresses)) {
                ServerReply.Status status = peer.status();
                roles.put(peer.address(), status == null ? "not reached" : describe(status));
            }
        }
        return roles;
    }

    private static String describe(ServerReply.Status status) {
        return switch (status.role()) {
            case "LEADING" -> "leads";
            case "FOLLOWING" -> status.serving() ? "follows" : "catches up";
            case "LEARNING" -> "copies the state";
            default -> "looks for a leader";
        };
    }

    private static List<List<String>> rows(ServerReply.Members present, Map<String, String> roles) {
        List<List<String>> rows = new ArrayList<>(List.of(HEADER));
        for (Member member : present.members()) {
            String address = member.address();
            rows.add(List.of(
                    member.peer().toString(),
                    address == null ? NONE : address,
                    member.wanted(),
                    member.votes() ? "yes" : "no",
                    roles.getOrDefault(String.valueOf(MemberQueries.clientAddress(member)), NONE)));
        }
        return rows;
    }

    private static JsonLine json(Member member, Map<String, String> roles) {
        return new JsonLine()
                .put("id", member.peer().value())
                .put("address", member.address())
                .put("wanted", member.wanted())
                .put("votes", member.votes())
                .put("now", roles.get(String.valueOf(MemberQueries.clientAddress(member))));
    }
}
