package io.fluxkeeper.server.admin;

import io.fluxkeeper.server.zookeeper.HttpCommands;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** {@code /commands/NAME}: compatible with ZooKeeper's AdminServer. */
public record CommandsPage(AdminQuery adminQuery, HttpCommands commands) implements AdminEndpoint {
    /** The path prefix of all commands. */
    public static final String PATH = "/commands/";

    private static final String NOT_SERVING = "This ZooKeeper instance is not currently serving requests";

    @Override
    public Mono<AdminResponse> answer(AdminRequest query) {
        query.allowOnly(Set.of());
        String name = query.path().substring(PATH.length());
        String command = HttpCommands.canonicalName(name);
        if (command == null) {
            return Mono.just(AdminResponse.error(HttpResponseStatus.NOT_FOUND, "unknown command " + name));
        }
        return adminQuery
                .overview()
                .flatMap(overview -> overview.answersReads() || command.equals("ruok")
                        ? commands.answer(command, overview).map(AdminResponse::json)
                        : Mono.just(AdminResponse.json(HttpResponseStatus.SERVICE_UNAVAILABLE, notServing(command))));
    }

    private static Map<String, @Nullable Object> notServing(String command) {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("command", command);
        json.put("error", NOT_SERVING);
        return json;
    }

    /** {@code ruok} needs no authentication: probes use it, and it reveals only that the peer is running. */
    @Override
    public boolean isPublic(AdminRequest query) {
        return query.path().equals(PATH + "ruok");
    }
}
