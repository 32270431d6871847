package io.fluxkeeper.server.admin;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** {@code /disks}: the free space and latency of each peer's journal disk, queried over its link, or else through its client port. */
public record DisksPage(MemberAddresses members, PeersByClient peers) implements AdminEndpoint {
    private static final Duration PEER_TIMEOUT = Duration.ofSeconds(2);

    @Override
    public Mono<AdminResponse> answer(AdminRequest query) {
        query.allowOnly(Set.of());
        return members.list()
                .flatMapSequential(
                        member -> members.ask(member.getKey(), Routes.PEER_MEASURE, ServerReply.Relayed::measured)
                                .map(measured -> json(member.getValue(), measured))
                                .switchIfEmpty(disk(member.getValue(), query.token())))
                .collectList()
                .map(AdminResponse::json);
    }

    private Mono<Map<String, @Nullable Object>> disk(String address, @Nullable String token) {
        return peers.query(
                        address,
                        token,
                        client -> Mono.usingWhen(
                                client.withoutSession().connect(),
                                connected -> connected.admin().peer().measure(),
                                FluxkeeperClient::close))
                .map(measured -> json(address, measured))
                .transform(Timeouts.after(PEER_TIMEOUT, Mono.fromSupplier(() -> failure(address, "no answer"))))
                .onErrorResume(failed -> Mono.just(failure(address, failed.getMessage())));
    }

    private static Map<String, @Nullable Object> json(String address, ServerReply.Measured measured) {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("address", address);
        json.put("freeBytes", measured.freeBytes() < 0 ? null : measured.freeBytes());
        json.put("appendMicros", measured.appends() == 0 ? null : measured.appendMicros());
        return json;
    }

    private static Map<String, @Nullable Object> failure(String address, @Nullable String why) {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("address", address);
        json.put("failure", why);
        return json;
    }
}
