package io.fluxkeeper.server.admin;

import io.fluxkeeper.client.past.Deletion;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.PastEvent;
import io.fluxkeeper.core.znode.ZnodePath;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import reactor.core.publisher.Mono;

/** {@code /deletion?path=/a&zxid=4:17}: the point before the deletion of a subtree began. */
public record DeletionPage(LocalPast past) implements AdminEndpoint {
    private record Found(String path, String at, long znodes, String deletion) {}

    private record InDoubt(String error, String extended) {}

    @Override
    public Duration timeout() {
        return LocalPast.READ_TIMEOUT.plusSeconds(1);
    }

    @Override
    public Mono<AdminResponse> answer(AdminRequest query) {
        query.allowOnly(Set.of("path", "zxid"));
        ZnodePath path = query.requiredZnode("path");
        Zxid deleted = query.zxid("zxid");
        if (Zxid.ZERO.equals(deleted)) {
            throw new AdminRequestException("zxid must be that of the transaction that deleted " + path);
        }
        return past.exclusively(() -> LocalPast.bounded(Deletion.ofRoot(past.pages(path), deleted)))
                .map(event -> response(path, event))
                .switchIfEmpty(Mono.error(() -> new AdminRequestException(
                        HttpResponseStatus.NOT_FOUND,
                        "found no deletion of " + path + " in its past; choose a point at which it existed")));
    }

    private static AdminResponse response(ZnodePath path, PastEvent event) {
        String range = Deletion.of(event).toString();
        List<String> others = event.possibleStarts().stream()
                .map(start -> start + "-" + event.last())
                .toList();
        if (others.isEmpty()) {
            return AdminResponse.json(new Found(path.value(), PastJson.point(event.before()), event.count(), range));
        }
        String error = "the start of the deletion of " + path + " is in doubt; pick " + range + " or "
                + String.join(" or ", others);
        return AdminResponse.json(HttpResponseStatus.CONFLICT, new InDoubt(error, others.getLast()));
    }
}
