package io.fluxkeeper.server.admin;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ListedChild;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * {@code /find?name=lock&path=/a}: searches below {@code path} for znodes whose names contain the search text
 * {@code name}, ignoring case. If the search text has slashes, the match may extend into the names of the znode's
 * ancestors. If the search text is the full path of a znode, that znode is listed first, even if the search stops
 * early.
 */
public record FindPage(AdminQuery adminQuery) implements AdminEndpoint {
    private static final int ITEMS_MAX = 100;
    private static final int ZNODES_MAX = 200_000;

    /**
     * The maximum total length of the paths that a search keeps in memory. Both the matches and the paths still to be
     * searched count.
     */
    private static final int CHARACTERS_MAX = 2 << 20;

    private static final int PAGE_SIZE = 1_000;

    @Override
    public Mono<AdminResponse> answer(AdminRequest query) {
        query.allowOnly(Set.of("name", "path"));
        String name = query.text("name");
        if (name == null || name.isEmpty()) {
            throw new AdminRequestException("the name parameter is required, as in /find?name=lock");
        }
        Search search = new Search(name.toLowerCase(Locale.ROOT));
        ZnodePath top = query.znode("path");
        return adminQuery
                .inspect(replica -> isPathBelow(top, name) ? replica.znode(name) : null)
                .doOnNext(exact -> search.found.add(name))
                .thenMany(Flux.just(new PendingListing(top, null)).expand(search::follow))
                .then(Mono.fromSupplier(search::result));
    }

    private static boolean isPathBelow(ZnodePath top, String text) {
        try {
            ZnodePath path = new ZnodePath(text);
            return top.contains(path) && !top.equals(path);
        } catch (IllegalArgumentException notAPath) {
            return false;
        }
    }

    /**
     * A page of children still to be searched.
     *
     * @param after the last child already searched; null for the first page
     */
    private record PendingListing(
            ZnodePath parent, @Nullable String after) {}

    /** A breadth-first search with one listing in flight at a time. */
    private final class Search {
        private final String part;
        private final long until = System.nanoTime() + SubtreeScan.TIME_MAX.toNanos();
        private final Set<String> found = new LinkedHashSet<>();
        private int scanned;
        private long characters;
        private int listings = 1;

        Search(String part) {
            this.part = part;
        }

        Flux<PendingListing> follow(PendingListing listing) {
            if (isFull()) {
                return Flux.empty();
            }
            return adminQuery
                    .submit(new ClientRequest.ListChildren(
                            listing.parent, listing.after, PAGE_SIZE, false, ReadStamp.NONE))
                    .cast(ServerReply.Listed.class)
                    .onErrorComplete(this::isConcurrentDelete)
                    .flatMapIterable(listed -> scan(listing, listed))
                    .doOnTerminate(() -> listings--);
        }

        /**
         * Whether the path contains the search text. At least part of the match must be in the znode's own name;
         * otherwise every descendant of a matching znode would match too.
         */
        private boolean matches(String path, String name) {
            int from = Math.max(0, path.length() - name.length() - part.lastIndexOf('/') - 1);
            return path.substring(from).toLowerCase(Locale.ROOT).contains(part);
        }

        private boolean isConcurrentDelete(Throwable error) {
            return scanned > 0
                    && error instanceof AdminRequestException rejected
                    && rejected.status().equals(HttpResponseStatus.NOT_FOUND);
        }

        private boolean isFull() {
            return found.size() >= ITEMS_MAX
                    || scanned >= ZNODES_MAX
                    || characters > CHARACTERS_MAX
                    || System.nanoTime() - until > 0;
        }

        @SuppressWarnings("MixedMutabilityReturnType")
        private List<PendingListing> scan(PendingListing listing, ServerReply.Listed listed) {
            List<PendingListing> next = new ArrayList<>();
            for (ListedChild child : listed.children()) {
                if (characters > CHARACTERS_MAX) {
                    listings++; // marks the result as incomplete
                    return List.of();
                }
                scanned++;
                ZnodePath path = listing.parent.child(child.name());
                if (found.size() < ITEMS_MAX && matches(path.value(), child.name())) {
                    found.add(path.value());
                    characters += path.value().length();
                }
                Stat stat = child.stat();
                if (stat != null && stat.numChildren() > 0) {
                    next.add(new PendingListing(path, null));
                    characters += path.value().length();
                }
            }
            if (listed.more()) {
                next.add(new PendingListing(
                        listing.parent,
                        listed.children().get(listed.children().size() - 1).name()));
            }
            listings += next.size();
            characters -= listed.more() ? 0 : listing.parent.value().length();
            return next;
        }

        AdminResponse result() {
            Map<String, Object> json = new LinkedHashMap<>();
            json.put("items", found);
            json.put("complete", listings == 0 && found.size() < ITEMS_MAX);
            return AdminResponse.json(json);
        }
    }
}
