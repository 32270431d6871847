package io.fluxkeeper.server.admin;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.SessionState;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.WatchSpec;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * {@code /changes?path=/a}: streams the changes to a subtree as server-sent events. The first event gives the starting
 * zxid, so a client that reads the tree after that event misses nothing. If the client is slow, it receives only the
 * last of several changes to a znode. The stream ends when this peer stops serving, because it cannot move to another.
 *
 * @param token this peer's operator token, used to connect to the peer's client port
 */
public record ChangesPage(AdminQuery adminQuery, PeersByClient peers, String token) implements AdminEndpoint {
    /** The heartbeat interval. Heartbeats detect a client that has disconnected. */
    private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(15);

    private static final byte[] HEARTBEAT = ":\n\n".getBytes(StandardCharsets.UTF_8);

    @Override
    public Mono<AdminResponse> answer(AdminRequest query) {
        query.allowOnly(Set.of("path"));
        ZnodePath path = query.znode("path");
        return adminQuery
                .submit(new ClientRequest.Sync(ReadStamp.NONE))
                .map(synced -> new AdminResponse(
                        HttpResponseStatus.OK,
                        "text/event-stream",
                        event(synced.zxid(), "BEGIN", null, null),
                        changes(path, synced.zxid())));
    }

    private Flux<byte[]> changes(ZnodePath path, Zxid after) {
        Flux<byte[]> events = Flux.usingWhen(
                peers.connectAsOperator(token),
                client -> client.watch(
                                WatchSpec.subtree(path.value()).after(after).conflate())
                        .map(ChangesPage::event)
                        .takeUntilOther(client.sessionStates().ofType(SessionState.Suspended.class)),
                FluxkeeperClient::close);
        Flux<byte[]> heartbeats =
                Flux.interval(HEARTBEAT_INTERVAL).onBackpressureDrop().map(passed -> HEARTBEAT);
        return events.publish(shared -> shared.mergeWith(heartbeats.takeUntilOther(shared.ignoreElements())));
    }

    private static byte[] event(TreeEvent event) {
        if (event instanceof TreeEvent.OfZnode znodeEvent) {
            String type =
                    event instanceof TreeEvent.Changed changed ? changed.type().name() : "PRESENT";
            return event(event.zxid(), type, znodeEvent.path(), znodeEvent.stat());
        }
        return event(event.zxid(), event instanceof TreeEvent.Reset ? "RESET" : "EXACT", null, null);
    }

    private static byte[] event(Zxid zxid, String type, @Nullable ZnodePath path, @Nullable Stat stat) {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("zxid", zxid.toString());
        json.put("type", type);
        if (path != null) {
            json.put("path", path.value());
            json.put("stat", stat == null ? null : PeerJson.stat(stat));
        }
        return ("data: " + new String(JsonBody.bytes(json), StandardCharsets.UTF_8) + "\n")
                .getBytes(StandardCharsets.UTF_8);
    }
}
