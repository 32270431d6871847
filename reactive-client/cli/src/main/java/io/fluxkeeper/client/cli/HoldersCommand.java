package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.cli.BlockingClient.PeerResponse;
import io.fluxkeeper.client.inspect.LockReader;
import io.fluxkeeper.client.inspect.Participant;
import io.fluxkeeper.client.inspect.Recipe;
import io.fluxkeeper.client.inspect.RecipeJson;
import io.fluxkeeper.client.inspect.RecipeSurvey;
import io.fluxkeeper.client.inspect.SessionLocations;
import io.fluxkeeper.client.inspect.SessionLocations.Location;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Json;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "holders",
        sortOptions = false,
        description = {
            "Shows who holds a lock, or all locks, elections, groups, services, queues and runs in a subtree.",
            "If PATH is a lock or election, lists its holders and waiters, and the connection that each one uses."
                    + " Otherwise searches the subtree for the recipes of Fluxkeeper and of Curator.",
            "If the ensemble has users, only an operator sees the clients' addresses.",
            ""
        })
final class HoldersCommand extends ServiceCommand {
    private static final List<String> HEADER =
            List.of("STATE", "SINCE", "NAME", "SESSION", "ADDRESS", "PEER", "IDENTITIES");

    private static final int CHARACTERS_MAX = 32 << 20;
    private static final int LISTINGS_AT_ONCE = 8;

    @Option(
            names = {"-n", "--top"},
            order = 1,
            paramLabel = "N",
            defaultValue = "20",
            converter = SurveyCommand.TopConverter.class,
            description = "Show only the first N holders, waiters or members of each recipe. Default: ${DEFAULT-VALUE}")
    private int top = 20;

    @Option(
            names = {"-R", "--recursive"},
            order = 2,
            description = "Search the subtree even if PATH itself is a lock.")
    private boolean recursive;

    @Option(
            names = "--limit",
            order = 3,
            paramLabel = "N",
            defaultValue = "1000",
            converter = SurveyCommand.TopConverter.class,
            description = "Stop the search after N recipes. Default: ${DEFAULT-VALUE}")
    private int limit = 1_000;

    @Parameters(
            paramLabel = "PATH",
            converter = Arguments.PathConverter.class,
            description = "The path of a lock or election, or the root of a subtree.")
    private ZnodePath path = ZnodePath.ROOT;

    @Override
    int run(BlockingClient service) throws InterruptedException {
        FluxkeeperClient client = service.forReads();
        ServerReply.Existence found = service.await(client.raw().existence(path.value(), Freshness.linearizable()));
        Stat stat = found.stat();
        if (stat == null) {
            if (service.awaitEnd(FreeLocks.mayInclude(client, path, service.timeout()))) {
                return showFree(service);
            }
            throw new NoNodeException(
                    ServerReply.Refused.at(found.zxid(), ErrorCode.NO_NODE, path.value(), path + " does not exist"));
        }
        if (!recursive && !stat.ephemeralOwner().equals(SessionId.NONE)) {
            byte[] data = service.await(client.raw().get(path.value())).data();
            return showLock(service, LockReader.ofEphemeral(stat, data));
        }
        ClientLister lister = new ClientLister(client);
        try {
            LockReader.Contenders lock = recursive ? null : service.awaitEnd(new LockReader(lister, top).read(path));
            if (lock != null && lock.size() > 0) {
                return showLock(service, lock);
            }
            RecipeSurvey.Limits limits =
                    new RecipeSurvey.Limits(limit, top, CHARACTERS_MAX, service.timeout(), LISTINGS_AT_ONCE);
            RecipeSurvey survey =
                    new RecipeSurvey(lister, limits, znode -> ReservedZnodes.contain(client.root(), znode));
            return showSubtree(service, service.awaitEnd(survey.run(path)));
        } catch (NoNodeException released) {
            return showFree(service);
        }
    }

    private int showFree(BlockingClient service) throws InterruptedException {
        return recursive ? Cli.OK : showLock(service, new LockReader.Contenders(List.of(), 0));
    }

    private int showLock(BlockingClient service, LockReader.Contenders lock) throws InterruptedException {
        SessionLookup lookup = SessionLookup.of(
                service, lock.first().stream().map(Participant::owner).collect(Collectors.toSet()));
        List<List<String>> rows = new ArrayList<>(List.of(HEADER));
        for (Participant participant : lock.first()) {
            if (environment().json()) {
                print(() -> "", () -> json(participant, lookup.locations()));
            } else {
                rows.add(row(participant, lookup.locations()));
            }
        }
        Console console = environment().console();
        if (!environment().json()) {
            OutputFormat.table(rows).forEach(console.out()::println);
        }
        long more = lock.size() - lock.first().size();
        if (more > 0) {
            console.printError(more + " more holders or waiters are not shown; raise -n to see them");
        }
        return PeerFailures.report(lookup.peers(), console);
    }

    private static List<String> row(Participant participant, SessionLocations locations) {
        Location found = locations.found().get(participant.owner());
        return List.of(
                participant.state().label(),
                Instant.ofEpochMilli(participant.since()).toString(),
                participant.name().isEmpty() ? "-" : participant.name(),
                participant.owner().toString(),
                locations.address(participant.owner()),
                found == null ? "-" : found.peer(),
                found == null ? "-" : ClientsCommand.identitiesCell(found.client()));
    }

    private static JsonLine json(Participant participant, SessionLocations locations) {
        Location found = locations.found().get(participant.owner());
        return new JsonLine()
                .put("holds", participant.holds())
                .put("since", participant.since())
                .put("name", participant.name())
                .put("session", participant.owner().toString())
                .put("address", found == null ? null : found.client().address())
                .put("peer", found == null ? null : found.peer())
                .put("identities", found == null ? List.of() : ClientsCommand.identities(found.client()));
    }

    /** The addresses are an extra here, so a reader who may not list clients still succeeds. */
    private int showSubtree(BlockingClient service, RecipeSurvey.Report report) throws InterruptedException {
        SessionLookup lookup = SessionLookup.of(service, report.sessions());
        Console console = environment().console();
        if (environment().json()) {
            Json<Object> json = Json.of(Object.class);
            for (Recipe recipe : report.recipes()) {
                byte[] line = json.write(RecipeJson.of(recipe, lookup.locations()));
                console.out().printlnVerbatim(new String(line, StandardCharsets.UTF_8));
            }
        } else if (report.recipes().isEmpty() && !recursive) {
            // The path may be a free lock, for which scripts expect an empty table.
            OutputFormat.table(List.of(HEADER)).forEach(console.out()::println);
        } else {
            RecipeText text = new RecipeText(lookup.locations());
            report.recipes().forEach(recipe -> text.lines(recipe).forEach(console.out()::println));
        }
        for (PeerResponse<?> peer : lookup.peers()) {
            if (peer.failure() != null) {
                console.printError("the addresses of the clients of " + peer.address() + " are unknown: "
                        + PeerFailures.describe(peer.failure()));
            }
        }
        if (report.unreadable() > 0) {
            console.printError("skipped " + (report.unreadable() == 1 ? "1 znode" : report.unreadable() + " znodes")
                    + " that you may not read, and everything below");
        }
        if (report.cut() == null) {
            return Cli.OK;
        }
        console.printError("the list is incomplete: " + describe(report.cut(), service.timeout()));
        return Cli.REFUSED;
    }

    private String describe(RecipeSurvey.Cut cut, Duration timeout) {
        return switch (cut) {
            case RECIPES -> "the search stopped at --limit " + limit + "; raise it, or name a smaller subtree";
            case MEMORY -> "the search reached its memory limit; lower -n, or name a smaller subtree";
            case TIME ->
                "the search stopped after " + Arguments.TimeConverter.text(timeout)
                        + "; raise --timeout, or name a smaller subtree";
        };
    }
}
