package io.fluxkeeper.server.admin;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ListedChild;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** {@code /find?name=lock&path=/a}: finds the znodes below a path whose names contain a text, ignoring case. */
public record FindPage(Inquiry inquiry) implements Page {
    private static final int ITEMS_MAX = 100;
    private static final int ZNODES_MAX = 200_000;

    /** Limits the total length of the paths that a search holds: its results, and the znodes still to be listed. */
    private static final int CHARACTERS_MAX = 2 << 20;

    private static final int LISTED_AT_ONCE = 1_000;

    /** Shorter than the request timeout. */
    private static final Duration TIME_MAX = Duration.ofSeconds(3);

    @Override
    public Mono<Answer> answer(Query query) {
        query.allowOnly(Set.of("name", "path"));
        String name = query.text("name");
        if (name == null || name.isEmpty()) {
            throw new BadQuery("the name parameter is required, as in /find?name=lock");
        }
        Search search = new Search(name.toLowerCase(Locale.ROOT));
        return Flux.just(new Place(query.znode("path"), null))
                .expand(search::follow)
                .then(Mono.fromSupplier(search::result));
    }

    /**
     * A page of children still to be searched.
     *
     * @param after the last child already searched; null for the first page
     */
    private record Place(ZnodePath parent, @Nullable String after) {}

    /** A breadth-first search with one listing in flight at a time. */
    private final class Search {
        private final String part;
        private final long until = System.nanoTime() + TIME_MAX.toNanos();
        private final List<String> found = new ArrayList<>();
        private int looked;
        private long characters;
        private int listings = 1;

        Search(String part) {
            this.part = part;
        }

        Flux<Place> follow(Place place) {
            if (isFull()) {
                return Flux.empty();
            }
            return inquiry.ask(new ClientRequest.ListChildren(
                            place.parent, place.after, LISTED_AT_ONCE, false, ReadStamp.NONE))
                    .cast(ServerReply.Listed.class)
                    .onErrorResume(BadQuery.class, gone -> looked == 0 ? Mono.error(gone) : Mono.empty())
                    .flatMapIterable(listed -> look(place, listed))
                    .doOnTerminate(() -> listings--);
        }

        private boolean isFull() {
            return found.size() >= ITEMS_MAX
                    || looked >= ZNODES_MAX
                    || characters > CHARACTERS_MAX
                    || System.nanoTime() - until > 0;
        }

        private List<Place> look(Place place, ServerReply.Listed listed) {
            List<Place> next = new ArrayList<>();
            for (ListedChild child : listed.children()) {
                if (characters > CHARACTERS_MAX) {
                    listings++; // marks the result as incomplete
                    return List.of();
                }
                looked++;
                ZnodePath path = place.parent.child(child.name());
                if (found.size() < ITEMS_MAX
                        && child.name().toLowerCase(Locale.ROOT).contains(part)) {
                    found.add(path.value());
                    characters += path.value().length();
                }
                Stat stat = child.stat();
                if (stat != null && stat.numChildren() > 0) {
                    next.add(new Place(path, null));
                    characters += path.value().length();
                }
            }
            if (listed.more()) {
                next.add(new Place(
                        place.parent,
                        listed.children().get(listed.children().size() - 1).name()));
            }
            listings += next.size();
            characters -= listed.more() ? 0 : place.parent.value().length();
            return next;
        }

        Answer result() {
            Map<String, Object> json = new LinkedHashMap<>();
            json.put("items", found);
            json.put("complete", listings == 0);
            return Answer.json(json);
        }
    }
}
