package io.fluxkeeper.server.admin;

import io.fluxkeeper.client.options.Times;
import io.fluxkeeper.client.past.UndoForecast;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.PastEntry;
import io.fluxkeeper.core.protocol.PointInTime;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.TimelineQuery;
import io.fluxkeeper.core.znode.ZnodePath;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * {@code /past?path=/a&at=4:17}: how far back a subtree's past reaches, and one page of the subtree as it was, or of its differences
 * from today. DELETE purges the subtree's past.
 */
public record PastPage(AdminQuery adminQuery, LocalPast past) implements AdminEndpoint {
    /** How far the caller's clock may be ahead of this peer's. */
    private static final Duration CLOCK_SKEW = Duration.ofSeconds(3);

    /** The maximum bytes of znode data in one response. Each entry gets an equal share. */
    private static final int DATA_BYTES_MAX = 256 << 10;

    private static final int ITEMS_MAX = 100;

    @Override
    public Duration timeout() {
        return LocalPast.READ_TIMEOUT.plusSeconds(1);
    }

    @Override
    public Mono<AdminResponse> answer(AdminRequest query) {
        if (query.number("timeline", 0, 1, 0) == 1) {
            return timeline(query);
        }
        query.allowOnly(Set.of("path", "at", "depth", "changed", "after", "limit", "offset", "timeline", "forecast"));
        ZnodePath path = query.znode("path");

        if (query.number("forecast", 0, 1, 0) == 1) {
            query.allowOnly(Set.of("path", "forecast"));
            return LocalPast.bounded(UndoForecast.obstacle(past.pages(path)).singleOptional())
                    .map(obstacle -> AdminResponse.json(new Forecast(obstacle.orElse(null))));
        }

        PointInTime at = query.text("at") == null ? null : pointInTime(query, "at");

        int depth = (int) query.number("depth", 0, Integer.MAX_VALUE, -1);
        boolean changed = query.number("changed", 0, 1, 0) == 1;
        int limit = (int) query.number("limit", 1, ITEMS_MAX, ITEMS_MAX);
        int offset = (int) query.number("offset", 0, Integer.MAX_VALUE, 0);
        ClientRequest.GetPast request = AdminRequestException.validated(() -> new ClientRequest.GetPast(
                path,
                at,
                depth < 0 ? null : depth,
                changed,
                query.text("after"),
                offset,
                DATA_BYTES_MAX / limit,
                ReadStamp.NONE));
        return LocalPast.bounded(past.pages(path).one(request))
                .map(page -> AdminResponse.json(json(page, changed, limit)));
    }

    private Mono<AdminResponse> timeline(AdminRequest query) {
        query.allowOnly(Set.of("path", "timeline", "from", "to", "fold"));
        Long from = millis(query, "from");
        Long to = millis(query, "to");
        boolean folded = query.number("fold", 0, 1, 0) == 1;
        TimelineQuery rows = AdminRequestException.validated(() -> new TimelineQuery(from, to, folded));
        return LocalPast.bounded(past.pages(query.znode("path")).timeline(rows))
                .map(summary -> AdminResponse.json(PastJson.timeline(summary, System.currentTimeMillis())));
    }

    /** Parses an optional age or time, which may lie in the future. */
    private static @Nullable Long millis(AdminRequest query, String name) {
        String text = query.text(name);
        try {
            return text == null ? null : Times.parse(text, Instant.now(), null).toEpochMilli();
        } catch (IllegalArgumentException | DateTimeException | ArithmeticException wrong) {
            throw new AdminRequestException(name
                    + " must be a time like 2026-05-04T09:30:00Z, yesterday 23:50 UTC or 10m, not \"" + text + "\"");
        }
    }

    private static Map<String, @Nullable Object> json(ServerReply.Past page, boolean changed, int limit) {
        List<PastEntry> all = page.entries().stream()
                .filter(entry -> !changed || entry.differs())
                .toList();
        ZnodePath missing = page.missing();
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("at", PastJson.point(page.at()));
        json.put("now", System.currentTimeMillis());
        json.put("reach", PastJson.reach(page.reach()));
        json.put("missing", missing == null ? null : missing.value());
        json.put(
                "items",
                all.stream()
                        .limit(limit)
                        .map(entry -> PastJson.entry(entry, changed))
                        .toList());
        json.put("next", all.size() > limit ? all.get(limit - 1).path().value() : page.next());
        return json;
    }

    @Override
    public boolean canChange() {
        return true;
    }

    @Override
    public Mono<AdminResponse> change(AdminWrite change) {
        if (!change.method().equals(HttpMethod.DELETE)) {
            throw change.wrongMethod("GET and DELETE");
        }
        change.query().allowOnly(Set.of("path"));
        ZnodePath path = change.query().requiredZnode("path");
        Mono<ServerReply> purge = adminQuery.submit(
                new ClientRequest.Multi(List.of(new RecipeOperation.Purge(path)), null), change.who());
        return hasTrace(path)
                .flatMap(known -> purge.map(reply -> AdminResponse.json(new Purged(
                        path.value(),
                        reply.zxid().toString(),
                        known ? null : "found no trace of " + path + ", now or in the past; check its spelling"))));
    }

    /** A mistyped path leaves the secret in place. The change log is not enough, because every purge empties it. */
    private Mono<Boolean> hasTrace(ZnodePath path) {
        Mono<Boolean> inChangeLog = adminQuery
                .submit(new ClientRequest.GetHistory(path, null, 1, 0, 1, ReadStamp.NONE))
                .map(history -> !((ServerReply.History) history).entries().isEmpty());
        // Without an undo log, the purge of any path erases all earlier values.
        Mono<Boolean> inUndoLog = LocalPast.bounded(past.pages(path).timeline())
                .map(events -> !events.isEmpty())
                .onErrorReturn(AdminRequestException.having(HttpResponseStatus.GONE), true);
        return Flux.just(adminQuery.znode(path).hasElement(), inChangeLog, inUndoLog)
                .concatMap(found -> found.onErrorReturn(false))
                .hasElement(true);
    }

    private record Forecast(@Nullable String obstacle) {}

    private record Purged(
            String path, String zxid, @Nullable String warning) {}

    /** Parses a required parameter as a zxid, an age or a past time. A time must name its zone, since the caller's is unknown. */
    static PointInTime pointInTime(AdminRequest query, String name) {
        String text = query.required(name);
        try {
            if (text.matches("[0-9]+:[0-9]+|0[xX].+")) {
                return PointInTime.of(Zxid.parse(text));
            }
            Instant time = Times.parse(text, Instant.now(), null);
            Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
            if (time.isAfter(now.plus(CLOCK_SKEW))) {
                throw new AdminRequestException(text + " is in the future; " + name + " must be a time up to " + now);
            }
            return PointInTime.ofEpochMillis(time.toEpochMilli());
        } catch (IllegalArgumentException | DateTimeException | ArithmeticException wrong) {
            throw new AdminRequestException(name
                    + " must be a zxid like 4:17 or a time like 2026-05-04T09:30:00Z, yesterday 23:50 UTC or 10m, not \""
                    + text + "\"");
        }
    }
}
