package io.fluxkeeper.server.admin;

import io.fluxkeeper.client.inspect.LockQueueView;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ListedChild;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** {@code /holders?path=/a}: the holders and waiters of a lock, like {@code fluxkeeper holders}. */
public record HoldersPage(AdminQuery adminQuery) implements AdminEndpoint {
    private static final int ITEMS_MAX = 100;
    private static final int PAGE_CHILDREN_MAX = 1_000;

    /**
     * The request fails if the lock znode has more children than this. Finding the holder requires reading all
     * children, because children are listed by name and the holder's name need not come first.
     */
    private static final int CHILDREN_MAX = 20_000;

    @Override
    public Mono<AdminResponse> answer(AdminRequest query) {
        query.allowOnly(Set.of("path"));
        ZnodePath path = query.znode("path");
        return readQueue(path)
                .flatMap(
                        queue -> queue.size() > 0 ? Mono.just(json(queue.participants(), queue.size())) : leases(path));
    }

    /**
     * Lists the holders and waiters of the Curator semaphore at this path. A semaphore keeps their znodes one level
     * deeper than a lock does.
     */
    private Mono<AdminResponse> leases(ZnodePath path) {
        return Mono.zip(
                readQueueIfExists(path.child(LockQueueView.LEASES)),
                readQueueIfExists(path.child(LockQueueView.LOCKS)),
                (granted, waiting) -> {
                    List<LockQueueView.Participant> participants =
                            granted.size() == 0 ? List.of() : granted.leases(waiting);
                    return json(participants, Math.max(participants.size(), granted.size()));
                });
    }

    private Mono<LockQueueView> readQueueIfExists(ZnodePath path) {
        return readQueue(path)
                .onErrorReturn(
                        AdminRequestException.having(HttpResponseStatus.NOT_FOUND), new LockQueueView(ITEMS_MAX));
    }

    private Mono<LockQueueView> readQueue(ZnodePath path) {
        return page(path, null)
                .expand(page -> page.more()
                        ? page(
                                path,
                                page.children().get(page.children().size() - 1).name())
                        : Mono.empty())
                .flatMapIterable(ServerReply.Listed::children)
                .collect(() -> new LockQueueView(ITEMS_MAX), LockQueueView::add);
    }

    /**
     * Lists one page of children, at first without their data. If the page has ephemeral znodes, lists it again with
     * the data, which contains the holders' names.
     */
    private Mono<ServerReply.Listed> page(ZnodePath path, @Nullable String after) {
        return list(path, after, false).flatMap(page -> {
            if (page.stat().numChildren() > CHILDREN_MAX) {
                return Mono.error(new AdminRequestException(path + " has more than " + CHILDREN_MAX
                        + " children, too many for the admin port to scan;"
                        + " if this znode is a lock, run `fluxkeeper holders`"));
            }
            return page.children().stream().anyMatch(HoldersPage::isEphemeral)
                    ? list(path, after, true)
                    : Mono.just(page);
        });
    }

    private Mono<ServerReply.Listed> list(ZnodePath path, @Nullable String after, boolean data) {
        return adminQuery
                .submit(new ClientRequest.ListChildren(path, after, PAGE_CHILDREN_MAX, data, ReadStamp.NONE))
                .cast(ServerReply.Listed.class);
    }

    private static boolean isEphemeral(ListedChild child) {
        Stat stat = child.stat();
        return stat != null && stat.ephemeralOwner().value() != 0;
    }

    private static AdminResponse json(List<LockQueueView.Participant> participants, long count) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("items", participants.stream().map(HoldersPage::item).toList());
        json.put("more", count - participants.size());
        return AdminResponse.json(json);
    }

    private static Map<String, Object> item(LockQueueView.Participant participant) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("holds", participant.holds());
        json.put("since", participant.since());
        json.put("name", participant.name());
        json.put("session", participant.owner().toString());
        return json;
    }
}
