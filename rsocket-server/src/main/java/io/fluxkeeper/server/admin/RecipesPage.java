package io.fluxkeeper.server.admin;

import io.fluxkeeper.client.inspect.RecipeJson;
import io.fluxkeeper.client.inspect.RecipeSurvey;
import io.fluxkeeper.client.inspect.SessionLocations;
import io.fluxkeeper.client.inspect.SessionLocations.Location;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.server.admin.AdminEndpoint.AdminResponse;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** {@code /recipes?path=/a}: the locks, groups, queues and runs in a subtree, like {@code fluxkeeper holders -R}. */
public record RecipesPage(AdminQuery adminQuery, MemberAddresses members) implements AdminEndpoint {
    private static final int ITEMS_MAX = 500;
    private static final int PARTICIPANTS_MAX = 10;
    private static final int CHARACTERS_MAX = 1 << 20;
    private static final ZnodePath RESERVED = ZnodePath.of("/zookeeper");

    /** Together with the search's time limit, this stays below the request timeout. */
    private static final Duration LOOKUP_TIMEOUT = Duration.ofMillis(1_500);

    @Override
    public Mono<AdminResponse> answer(AdminRequest query) {
        query.allowOnly(Set.of("path", "limit"));
        int limit = (int) query.number("limit", 1, ITEMS_MAX, ITEMS_MAX);
        // One listing at a time leaves the replica to its clients in between.
        RecipeSurvey.Limits limits =
                new RecipeSurvey.Limits(limit, PARTICIPANTS_MAX, CHARACTERS_MAX, SubtreeScan.TIME_MAX, 1);
        return new RecipeSurvey(new ReplicaLister(adminQuery, Integer.MAX_VALUE), limits, RESERVED::contains)
                .run(query.znode("path"))
                .flatMap(report -> locate(report.sessions()).map(locations -> json(report, locations)));
    }

    /** Asks one member after the other, because a peer relays only a few requests at once. */
    private Mono<SessionLocations> locate(Set<SessionId> sessions) {
        Map<SessionId, Location> found = new ConcurrentHashMap<>();
        return members.list()
                .concatMap(member -> found.size() == sessions.size()
                        ? Mono.just(true)
                        : members.clients(member.getKey())
                                .doOnNext(client -> client.sessions().stream()
                                        .filter(sessions::contains)
                                        .forEach(
                                                session -> found.put(session, new Location(member.getValue(), client))))
                                .then(Mono.just(true))
                                .transform(Timeouts.after(LOOKUP_TIMEOUT.dividedBy(2)))
                                .onErrorReturn(false))
                .reduce(true, Boolean::logicalAnd)
                .transform(Timeouts.after(LOOKUP_TIMEOUT, Mono.just(false)))
                .map(complete -> new SessionLocations(found, complete));
    }

    private static AdminResponse json(RecipeSurvey.Report report, SessionLocations locations) {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put(
                "items",
                report.recipes().stream()
                        .map(recipe -> RecipeJson.of(recipe, locations))
                        .toList());
        Map<String, List<String>> identities = new TreeMap<>();
        locations
                .found()
                .forEach((session, location) -> identities.put(
                        session.toString(),
                        location.client().identities().stream()
                                .map(who -> who.scheme() + ":" + who.id())
                                .toList()));
        json.put("identities", identities);
        json.put("complete", report.cut() == null);
        json.put("stoppedBy", report.cut() == null ? null : report.cut().name().toLowerCase(Locale.ROOT));
        json.put("now", System.currentTimeMillis());
        return AdminResponse.json(json);
    }
}
