package io.fluxkeeper.client.inspect;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.protocol.ListedChild;
import io.fluxkeeper.core.protocol.ServerReply.Listed;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Reads pages of children, with no more data than recognizing a recipe needs. */
final class Listings {
    static final int PAGE_SIZE = 1_000;

    /** A page whose persistent znodes hold more data than this is an application's data, and is not read. */
    private static final int PERSISTENT_BYTES_MAX = 256 << 10;

    /** The usual id of an instance in Curator's service discovery. */
    private static final Pattern UUID = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    private final ZnodeLister lister;

    Listings(ZnodeLister lister) {
        this.lister = lister;
    }

    /** Lists a page without data. If its znodes may name holders or service instances, lists it again with the data. */
    Mono<Listed> page(ZnodePath parent, @Nullable String after) {
        return page(parent, after, Listings::needsData);
    }

    private Mono<Listed> page(ZnodePath parent, @Nullable String after, Predicate<Listed> needsData) {
        return lister.list(parent, after, PAGE_SIZE, false)
                .flatMap(page -> needsData.test(page) ? lister.list(parent, after, PAGE_SIZE, true) : Mono.just(page));
    }

    /** Lists all pages, one at a time. Only a page that has ephemeral znodes comes with data. */
    Flux<Listed> pages(ZnodePath parent) {
        return page(parent, null, Listings::hasEphemerals)
                .expand(page -> page.more() ? page(parent, lastName(page), Listings::hasEphemerals) : Mono.empty());
    }

    /** Like {@link #pages}, but empty if the znode is missing or unreadable. */
    Flux<Listed> pagesIfReadable(ZnodePath parent) {
        return pages(parent).onErrorComplete(this::isUnavailable);
    }

    /** Lists the first children after a name; empty if the znode is missing or unreadable. */
    Mono<Listed> head(ZnodePath parent, @Nullable String after, int limit, boolean data) {
        return lister.list(parent, after, limit, data).onErrorComplete(this::isUnavailable);
    }

    /** The readable ones among a znode's first children, with their data. */
    Mono<List<ListedChild>> firstChildren(ZnodePath parent, int limit) {
        return head(parent, null, limit, true).map(Listings::readable).defaultIfEmpty(List.of());
    }

    boolean isUnavailable(Throwable failure) {
        return lister.isMissing(failure) || lister.isDenied(failure);
    }

    private static boolean needsData(Listed page) {
        boolean wanted = false;
        long persistentBytes = 0;
        for (ListedChild child : readable(page)) {
            int length = stat(child).dataLength();
            persistentBytes += isEphemeral(child) ? 0 : length;
            wanted |= length > 0
                    && (isEphemeral(child) || UUID.matcher(child.name()).matches());
        }
        return wanted && persistentBytes <= PERSISTENT_BYTES_MAX;
    }

    static List<ListedChild> readable(Listed page) {
        return page.children().stream().filter(child -> child.stat() != null).toList();
    }

    /** Returns the child with that name, which may be unreadable; null if the page has none. */
    static @Nullable ListedChild find(Listed page, String name) {
        return page.children().stream()
                .filter(child -> child.name().equals(name))
                .findFirst()
                .orElse(null);
    }

    /** The number of znodes in a child of the page: 0 if the child is missing, and null if it is unreadable. */
    static @Nullable Long sizeOf(Listed page, ZnodePath directory) {
        ListedChild child = find(page, directory.name());
        if (child == null) {
            return 0L;
        }
        Stat stat = child.stat();
        return stat == null ? null : Long.valueOf(stat.numChildren());
    }

    /** The stat of a child that is known to be readable. */
    static Stat stat(ListedChild child) {
        return Objects.requireNonNull(child.stat());
    }

    static boolean isEphemeral(ListedChild child) {
        Stat stat = child.stat();
        return stat != null && !stat.ephemeralOwner().equals(SessionId.NONE);
    }

    static boolean hasEphemerals(Listed page) {
        return page.children().stream().anyMatch(Listings::isEphemeral);
    }

    static String lastName(Listed page) {
        return page.children().get(page.children().size() - 1).name();
    }
}
