package io.fluxkeeper.client.inspect;

import io.fluxkeeper.client.inspect.Participant.State;
import io.fluxkeeper.client.inspect.Recipe.Kind;
import io.fluxkeeper.core.layout.ElementName;
import io.fluxkeeper.core.layout.QueueLayout;
import io.fluxkeeper.core.protocol.ListedChild;
import io.fluxkeeper.core.protocol.ServerReply.Listed;
import io.fluxkeeper.core.znode.ZnodePath;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Reads a queue. The depth comes from the stats of its directories, so the cost does not grow with the backlog. */
final class QueueReader {
    /** How many failed elements, and how many that are being retried, are reported individually. */
    static final int EXAMPLES_MAX = 3;

    private static final int HEAD_SIZE = 50;
    private static final int PRIORITIES_MAX = 20;

    /** An element of Curator's plain, id, priority, delay or simple queue. */
    private static final Pattern CURATOR_ELEMENT = Pattern.compile("(queue-(\\|.*\\||\\p{XDigit}{9})?|qn-)[0-9]{10}");

    private final Listings listings;
    private final int max;

    /** @param max how many consumers to list */
    QueueReader(Listings listings, int max) {
        this.listings = listings;
        this.max = max;
    }

    /** Whether the page has the directories that every queue of Fluxkeeper has. */
    static boolean isQueue(QueueLayout queue, Listed page) {
        return queue.required().stream().allMatch(directory -> Listings.find(page, directory.name()) != null);
    }

    /** The names of the children that belong to the queue. */
    static Set<String> parts(QueueLayout queue) {
        return Stream.of(
                        queue.ready(),
                        queue.delayed(),
                        queue.claims(),
                        queue.failed(),
                        queue.consumers(),
                        queue.starts())
                .map(ZnodePath::name)
                .collect(Collectors.toSet());
    }

    /** Whether all children in the page are elements of one of Curator's queues. */
    static boolean isCuratorQueue(Listed page) {
        return !page.children().isEmpty()
                && page.children().stream()
                        .allMatch(child -> isCuratorElement(child.name())
                                && !Listings.isEphemeral(child)
                                && (child.stat() == null || Listings.stat(child).numChildren() == 0));
    }

    /** Curator also gives this name to the ephemeral znode with which a consumer claims the element. */
    static boolean isCuratorElement(String name) {
        return CURATOR_ELEMENT.matcher(name).matches();
    }

    /** Describes a Curator queue by its first page. Its consumers do not register. */
    static Recipe curatorQueue(ZnodePath path, Listed first) {
        Recipe.Builder recipe = new Recipe.Builder(Kind.QUEUE, path)
                .count("ready", (long) first.stat().numChildren());
        Listings.readable(first).stream()
                .mapToLong(child -> Listings.stat(child).ctime())
                .min()
                .ifPresent(recipe::oldest);
        return recipe.build(List.of(), 0, 0);
    }

    /** @param page the queue's children */
    Mono<Recipe> read(QueueLayout queue, Listed page) {
        Long ready = Listings.sizeOf(page, queue.ready());
        Long running = Listings.sizeOf(page, queue.claims());
        Long consumers = Listings.sizeOf(page, queue.consumers());
        Long delayed = Listings.sizeOf(page, queue.delayed());
        Recipe.Builder recipe = new Recipe.Builder(Kind.QUEUE, queue.path())
                // A claimed element stays in the directory of the ready ones.
                .count("ready", ready == null || running == null ? ready : Long.valueOf(Math.max(0, ready - running)))
                .count("running", running)
                .count("delayed", delayed)
                .count("failed", Listings.sizeOf(page, queue.failed()))
                .count("consumers", consumers);
        if (isZero(consumers) && isZero(running) && (isPositive(ready) || isPositive(delayed))) {
            recipe.problem("no consumer is registered");
        }
        return oldest(queue, page)
                .doOnNext(recipe::oldest)
                .then(describe(queue, page, recipe, element -> "element " + element));
    }

    /**
     * Completes a queue or a run with its failures and consumers.
     *
     * @param label how an element is called in a sentence
     */
    Mono<Recipe> describe(QueueLayout queue, Listed page, Recipe.Builder recipe, UnaryOperator<String> label) {
        long registered = Objects.requireNonNullElse(Listings.sizeOf(page, queue.consumers()), 0L);
        return Flux.concat(failures(queue, page, label), retries(queue, page, label))
                .doOnNext(recipe::problem)
                .then(children(page, queue.consumers(), Listings.PAGE_SIZE))
                .flatMap(consumers -> children(page, queue.claims(), Listings.PAGE_SIZE)
                        .map(claims -> consumers(consumers, claims, label)))
                .map(all -> recipe.build(all, Math.max(all.size(), registered), max));
    }

    /** Elements are sorted by priority and then by age, so the oldest one is at the head of some priority. */
    private Mono<Long> oldest(QueueLayout queue, Listed page) {
        if (!isPositive(Listings.sizeOf(page, queue.ready()))) {
            return Mono.empty();
        }
        return listings.head(queue.ready(), null, HEAD_SIZE, false)
                .expand(head -> head.more() ? nextPriority(queue, Listings.lastName(head)) : Mono.empty())
                .take(PRIORITIES_MAX)
                .flatMapIterable(Listings::readable)
                .map(element -> Listings.stat(element).ctime())
                .reduce(Math::min);
    }

    private Mono<Listed> nextPriority(QueueLayout queue, String last) {
        String next = ElementName.prefix(ElementName.priority(last) + 1);
        return next.compareTo(last) > 0 ? listings.head(queue.ready(), next, HEAD_SIZE, false) : Mono.empty();
    }

    private Flux<String> failures(QueueLayout queue, Listed page, UnaryOperator<String> label) {
        return names(page, queue.failed())
                .take(EXAMPLES_MAX)
                .concatMap(element -> reason(queue.failed().child(element))
                        .map(reason -> label.apply(element) + " has failed permanently" + reason));
    }

    private Mono<String> reason(ZnodePath element) {
        return listings.firstChildren(element, 1)
                .flatMapIterable(children -> children)
                .filter(child -> child.name().equals(QueueLayout.reason(element).name()))
                .next()
                .mapNotNull(ListedChild::data)
                .map(data -> ": " + new String(data, StandardCharsets.UTF_8))
                .defaultIfEmpty("");
    }

    private Flux<String> retries(QueueLayout queue, Listed page, UnaryOperator<String> label) {
        return names(page, queue.delayed())
                .filter(name -> ElementName.isDelayed(name) && ElementName.failures(name) > 0)
                .take(EXAMPLES_MAX)
                .map(name -> label.apply(ElementName.undelayed(name)) + " waits for a retry after " + failuresOf(name));
    }

    private static String failuresOf(String element) {
        int failures = ElementName.failures(element);
        return failures + (failures == 1 ? " failure" : " failures");
    }

    /** Lists the first names in a directory without the elements' data, which may be large. */
    private Flux<String> names(Listed page, ZnodePath directory) {
        return isPositive(Listings.sizeOf(page, directory))
                ? listings.head(directory, null, HEAD_SIZE, false)
                        .flatMapIterable(Listings::readable)
                        .map(ListedChild::name)
                : Flux.empty();
    }

    private Mono<List<ListedChild>> children(Listed page, ZnodePath directory, int limit) {
        return isPositive(Listings.sizeOf(page, directory))
                ? listings.firstChildren(directory, limit)
                : Mono.just(List.of());
    }

    /** Lists the consumer with the oldest claim first, because that one is the most likely to hang. */
    private static List<Participant> consumers(
            List<ListedChild> consumers, List<ListedChild> claims, UnaryOperator<String> label) {
        Map<String, String> names = new HashMap<>();
        consumers.forEach(consumer -> names.put(consumer.name(), LockQueueView.holderName(consumer.data())));
        Map<String, List<ListedChild>> byConsumer = claims.stream()
                .sorted(Comparator.comparing(claim -> Listings.stat(claim).czxid()))
                .collect(Collectors.groupingBy(QueueReader::consumerOf, LinkedHashMap::new, Collectors.toList()));
        List<Participant> all = new ArrayList<>();
        byConsumer.forEach((consumer, held) -> {
            ListedChild oldest = held.get(0);
            String detail = label.apply(oldest.name())
                    + (ElementName.failures(oldest.name()) > 0 ? " after " + failuresOf(oldest.name()) : "")
                    + (held.size() > 1 ? ", and " + (held.size() - 1) + " more" : "");
            all.add(new Participant(State.WORKS, Listings.stat(oldest), names.getOrDefault(consumer, ""), detail));
        });
        for (ListedChild consumer : consumers) {
            if (!byConsumer.containsKey(consumer.name())) {
                all.add(new Participant(
                        State.IDLE, Listings.stat(consumer), names.getOrDefault(consumer.name(), ""), ""));
            }
        }
        return all;
    }

    /** The claims of older clients name no consumer, so they are grouped by session. */
    private static String consumerOf(ListedChild claim) {
        byte[] data = claim.data();
        return data == null || data.length == 0
                ? Listings.stat(claim).ephemeralOwner().toString()
                : new String(data, StandardCharsets.UTF_8);
    }

    /** Whether the count is known, and zero. */
    static boolean isZero(@Nullable Long count) {
        return count != null && count == 0;
    }

    private static boolean isPositive(@Nullable Long count) {
        return count != null && count > 0;
    }
}
