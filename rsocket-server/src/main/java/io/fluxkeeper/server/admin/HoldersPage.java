package io.fluxkeeper.server.admin;

import io.fluxkeeper.client.inspect.LockReader;
import io.fluxkeeper.client.inspect.Participant;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import reactor.core.publisher.Mono;

/** {@code /holders?path=/a}: the holders and waiters of a lock, like {@code fluxkeeper holders}. */
public record HoldersPage(AdminQuery adminQuery) implements AdminEndpoint {
    private static final int ITEMS_MAX = 100;

    /**
     * The request fails if the lock znode has more children than this. Finding the holder requires reading all
     * children, because children are listed by name and the holder's name need not come first.
     */
    private static final int CHILDREN_MAX = 20_000;

    @Override
    public Mono<AdminResponse> answer(AdminRequest query) {
        query.allowOnly(Set.of("path"));
        ZnodePath path = query.znode("path");
        ReplicaLister lister = new ReplicaLister(adminQuery, CHILDREN_MAX);
        return new LockReader(lister, ITEMS_MAX)
                .read(path)
                .map(lock -> json(lock.first(), lock.size()))
                // A free lock has no znode. Only a missing ancestor that it would have left shows that the path is
                // wrong.
                .onErrorResume(
                        lister::isMissing,
                        free -> new ReplicaLister(adminQuery, Integer.MAX_VALUE)
                                .list(LockReader.lastingAncestor(path), null, 1, false)
                                .map(exists -> json(List.of(), 0)));
    }

    private static AdminResponse json(List<Participant> participants, long count) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("items", participants.stream().map(HoldersPage::item).toList());
        json.put("more", count - participants.size());
        return AdminResponse.json(json);
    }

    private static Map<String, Object> item(Participant participant) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("holds", participant.holds());
        json.put("since", participant.since());
        json.put("name", participant.name());
        json.put("session", participant.owner().toString());
        return json;
    }
}
