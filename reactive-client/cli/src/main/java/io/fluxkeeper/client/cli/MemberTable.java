package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.PeerStatus;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.ServerReply.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * The members and what each is doing.
 *
 * @param statuses by client address; a member that was not reached is missing
 */
record MemberTable(ServerReply.Members list, Map<String, ServerReply.Status> statuses) {
    private static final List<String> HEADER = List.of("ID", "ADDRESS", "WANTED", "VOTES", "NOW");
    private static final String NONE = "-";
    private static final Duration STATUS_WAIT_MAX = Duration.ofSeconds(3);

    /** Reads the table through a client, at a peer that has applied {@code atLeast}. Empty if its peer has not. */
    static Mono<MemberTable> read(BlockingClient service, FluxkeeperClient client, Zxid atLeast) {
        return client.admin()
                .members()
                .list()
                .filter(list -> !atLeast.isAfter(list.zxid()))
                .flatMap(list -> Flux.fromIterable(list.members())
                        .flatMap(member -> status(service, client, member), MemberQueries.IN_FLIGHT_MAX)
                        .collectMap(Map.Entry::getKey, Map.Entry::getValue)
                        .map(statuses -> new MemberTable(list, statuses)));
    }

    private static Mono<Map.Entry<String, ServerReply.Status>> status(
            BlockingClient service, FluxkeeperClient client, Member member) {
        String address = MemberQueries.clientAddress(member);
        if (address == null) {
            return Mono.empty();
        }
        return client.admin()
                .peer(member.peer())
                .status()
                // A member that is not linked with the connected peer is asked directly.
                .onErrorResume(failure -> Mono.defer(() -> service.statusOf(address))
                        .subscribeOn(Schedulers.boundedElastic()) // loads the TLS files
                        .mapNotNull(PeerStatus::status))
                .timeout(STATUS_WAIT_MAX, Mono.empty())
                .map(status -> Map.entry(address, status));
    }

    /** The members that have yet to gain or lose their vote. */
    List<Member> pending() {
        return list.members().stream()
                .filter(member -> member.votes() != member.wanted().equals("voter"))
                .toList();
    }

    /** Whether a future voter is receiving the data, which takes as long as the tree's size demands. */
    boolean isCopying() {
        return pending().stream()
                .filter(member -> !member.votes())
                .map(this::statusOf)
                .anyMatch(status -> status != null && status.leader() != null && !status.serving());
    }

    String describePending() {
        return pending().stream()
                .map(member -> "peer " + member.peer()
                        + (member.votes()
                                ? " still votes"
                                : " has no vote yet (" + Objects.requireNonNullElse(role(member), "no address") + ")"))
                .collect(Collectors.joining(", "));
    }

    List<String> lines() {
        List<List<String>> rows = new ArrayList<>(List.of(HEADER));
        for (Member member : list.members()) {
            rows.add(List.of(
                    member.peer().toString(),
                    Objects.requireNonNullElse(member.address(), NONE),
                    member.wanted(),
                    member.votes() ? "yes" : "no",
                    Objects.requireNonNullElse(role(member), NONE)));
        }
        return OutputFormat.table(rows);
    }

    JsonLine json(Member member) {
        return new JsonLine()
                .put("id", member.peer().value())
                .put("address", member.address())
                .put("wanted", member.wanted())
                .put("votes", member.votes())
                .put("now", role(member));
    }

    private ServerReply.@Nullable Status statusOf(Member member) {
        return statuses.get(String.valueOf(MemberQueries.clientAddress(member)));
    }

    private @Nullable String role(Member member) {
        ServerReply.Status status = statusOf(member);
        if (status == null) {
            return member.address() == null ? null : "not reached";
        }
        return switch (status.role()) {
            case "LEADING" -> "leads";
            case "FOLLOWING" -> status.serving() ? "follows" : "catches up";
            case "LEARNING" -> "copies the state";
            default -> "looks for a leader";
        };
    }
}
