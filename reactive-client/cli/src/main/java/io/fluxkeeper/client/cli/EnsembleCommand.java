package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.EnsembleMembers;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ServerReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Shows or changes the membership of the ensemble. */
@Command(
        name = "ensemble",
        sortOptions = false,
        description = {
            "Prints the members of the ensemble, or changes them without a restart.",
            "Start each new peer, before or after this command, with all members listed in its --ensemble option.",
            "Shows the progress of a change until it is committed, for at most --timeout if that is given.",
            "Neither a timeout nor Ctrl-C cancels the change.",
            "A replaced peer may still be copying the data when the command ends.",
            ""
        })
final class EnsembleCommand extends ServiceCommand {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /** Without {@code --timeout}, how long to wait while no peer copies data. New peers may be started after the command. */
    private static final Duration STALL_MAX = Duration.ofMinutes(10);

    /** How long a poll may take even after the timeout, so that a dead member does not hide the result. */
    private static final Duration POLL_TIME_MIN = Duration.ofSeconds(4);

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

    private List<String> shown = List.of();

    @Override
    int run(BlockingClient service) throws InterruptedException {
        Map<Integer, String> changes = changes();
        if (changes.isEmpty()) {
            show(service.await(MemberTable.read(service, service.forReads(), Zxid.ZERO)), true);
            return Cli.OK;
        }
        long startNanos = System.nanoTime();
        FluxkeeperClient client = service.forWrites();
        EnsembleMembers members = client.admin().members();
        MembershipChange change = new MembershipChange(service.await(members.list()), changes, all);
        Mono<Zxid> write =
                (all ? members.replace(changes) : members.change(changes)).then(Mono.fromSupplier(client::lastSeen));
        Zxid written;
        try {
            changes.keySet().forEach(PeerId::new); // rejects an invalid id
            if (!change.unknown().isEmpty()) {
                environment()
                        .console()
                        .printError(
                                "nothing was changed: peer " + change.unknown().getFirst()
                                        + " is not a member; 'fluxkeeper ensemble' lists the members");
                return Cli.REFUSED;
            }
            written = service.awaitWrite(write);
        } catch (IllegalArgumentException wrong) {
            throw usageError(String.valueOf(wrong.getMessage()));
        }
        return follow(service, change, poll(service, client, change, written), startNanos);
    }

    /** The change may remove the only peer that accepts the command's credential, so the other members are asked too. */
    private static Mono<MemberTable> poll(
            BlockingClient service, FluxkeeperClient client, MembershipChange change, Zxid written) {
        Mono<MemberTable> elsewhere = Mono.defer(() -> service.queryAnonymously(
                change.remainingAddresses(), other -> MemberTable.read(service, other, written)));
        return Mono.firstWithValue(
                MemberTable.read(service, client, written),
                elsewhere.delaySubscription(POLL_INTERVAL, Schedulers.boundedElastic()));
    }

    private int follow(BlockingClient service, MembershipChange change, Mono<MemberTable> poll, long startNanos)
            throws InterruptedException {
        Console console = environment().console();
        boolean bounded = environment().root().hasTimeout() || noWait;
        long timeout = service.timeout().toNanos();
        long deadline = startNanos + (bounded ? timeout : STALL_MAX.toNanos());
        long answeredNanos = System.nanoTime();
        boolean explained = false;
        while (true) {
            long left = Math.max(POLL_TIME_MIN.toNanos(), Math.min(timeout, deadline - System.nanoTime()));
            MemberTable table = service.awaitEnd(poll.timeout(Duration.ofNanos(left))
                            .onErrorComplete()
                            .singleOptional())
                    .orElse(null);
            long now = System.nanoTime();
            if (table == null) {
                if (service.statusOfAllPeers().stream()
                        .anyMatch(peer -> peer.status() != null && change.isConfirmedBy(peer.status()))) {
                    printStoppable(change, List.of());
                    return Cli.OK;
                }
                if (now - deadline >= 0 || now - answeredNanos >= timeout) {
                    console.printError(
                            "the change is recorded, but no member tells this command whether it is complete; run"
                                    + " 'fluxkeeper ensemble' at one of "
                                    + String.join(",", change.remainingAddresses()));
                    return noWait ? Cli.OK : Cli.NOT_REACHABLE;
                }
            } else if (noWait || table.pending().isEmpty() || change.isOverriddenIn(table.list())) {
                return finish(change, table);
            } else {
                answeredNanos = now;
                show(table, false);
                if (!bounded && table.isCopying()) {
                    deadline = now + STALL_MAX.toNanos();
                } else if (now - deadline >= 0) {
                    console.printError("the change is recorded, but not complete: " + table.describePending()
                            + ". The ensemble keeps trying; to cancel the change, make the opposite one");
                    return Cli.NOT_REACHABLE;
                } else if (!explained && now - startNanos >= timeout) {
                    explained = true;
                    console.printError("the change is recorded, but " + table.describePending() + "; waiting for up to "
                            + Arguments.TimeConverter.text(STALL_MAX) + " (--timeout)");
                }
            }
            Thread.sleep(POLL_INTERVAL.toMillis());
        }
    }

    private int finish(MembershipChange change, MemberTable table) {
        Console console = environment().console();
        show(table, true);
        if (change.isOverriddenIn(table.list())) {
            console.printError("the change was recorded, but a later change has overridden it");
            return Cli.REFUSED;
        }
        printStoppable(change, table.pending());
        return Cli.OK;
    }

    private void printStoppable(MembershipChange change, List<ServerReply.Member> pending) {
        String stoppable = change.removed().stream()
                .filter(id -> pending.stream().noneMatch(member -> member.peer().value() == id))
                .map(String::valueOf)
                .collect(Collectors.joining(", "));
        if (!stoppable.isEmpty() && !environment().json()) {
            environment().console().out().println("Peers that can be stopped: " + stoppable);
        }
    }

    /** Prints the table if it has changed. JSON is printed only once, at the end. */
    private void show(MemberTable table, boolean last) {
        if (environment().json()) {
            if (last) {
                table.list().members().forEach(member -> print(() -> "", () -> table.json(member)));
            }
        } else if (!table.lines().equals(shown)) {
            shown = table.lines();
            shown.forEach(environment().console().out()::println);
            environment().console().out().flush();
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
}
