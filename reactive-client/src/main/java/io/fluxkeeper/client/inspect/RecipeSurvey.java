package io.fluxkeeper.client.inspect;

import io.fluxkeeper.client.recipe.support.RunLayout;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.layout.QueueLayout;
import io.fluxkeeper.core.protocol.ListedChild;
import io.fluxkeeper.core.protocol.ServerReply.Listed;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Finds the recipes in a subtree. The walk is depth-first and never blocks. It lists only znodes that have children, and
 * does not descend into a recipe that it has recognized. The pages are read at different times, so the result is not a
 * snapshot.
 */
public final class RecipeSurvey {
    private final ZnodeLister lister;
    private final Limits limits;
    private final Predicate<ZnodePath> excluded;

    /**
     * The bounds of a survey.
     *
     * @param participants how many participants to list per recipe
     * @param characters the total length of the text in the result and of the paths that wait to be listed
     * @param parallelism how many znodes to read at once
     */
    public record Limits(int recipes, int participants, long characters, Duration time, int parallelism) {}

    /** The limit that ended a survey early. */
    public enum Cut {
        RECIPES,
        MEMORY,
        TIME
    }

    /**
     * The result of a survey.
     *
     * @param recipes sorted by path
     * @param unreadable the number of znodes that were skipped, each with its subtree, for lack of permission
     * @param cut null if the whole subtree was searched
     */
    public record Report(
            List<Recipe> recipes, long unreadable, @Nullable Cut cut) {
        /** The sessions of the listed participants. */
        public Set<SessionId> sessions() {
            return recipes.stream()
                    .flatMap(recipe -> recipe.participants().stream())
                    .map(Participant::owner)
                    .filter(owner -> !owner.equals(SessionId.NONE))
                    .collect(Collectors.toSet());
        }
    }

    /**
     * A page that is still to be listed.
     *
     * @param view what the znode's earlier pages have shown; null for its first page
     */
    private record Pending(
            ZnodePath path,
            @Nullable String after,
            @Nullable DirectoryView view) {}

    /** The outcome of reading one page. */
    private record Step(List<Recipe> recipes, List<Pending> next, long unreadable) {}

    /**
     * A recipe that consists of several directories.
     *
     * @param parts tests whether a child's name belongs to the recipe
     */
    private record Composite(Recipe recipe, Predicate<String> parts) {}

    /** @param excluded the subtrees to leave out, without counting them as unreadable */
    public RecipeSurvey(ZnodeLister lister, Limits limits, Predicate<ZnodePath> excluded) {
        this.lister = lister;
        this.limits = limits;
        this.excluded = excluded;
    }

    /** Surveys {@code top} and its descendants. Fails if {@code top} itself is missing or unreadable. */
    public Mono<Report> run(ZnodePath top) {
        return Mono.defer(() -> {
            Walk walk = new Walk(top);
            return Flux.defer(walk::round)
                    .repeat(walk::hasWork)
                    .take(limits.time())
                    .then(Mono.fromSupplier(walk::report));
        });
    }

    /** The state of one survey. Its methods are synchronized, because the time limit ends it on another thread. */
    private final class Walk {
        private final Listings listings = new Listings(lister);
        private final ZnodePath top;
        private final Deque<Pending> stack = new ArrayDeque<>();
        private final List<Recipe> recipes = new ArrayList<>();
        private long characters;
        private long unreadable;
        private int inFlight;
        private @Nullable Cut cut;

        Walk(ZnodePath top) {
            this.top = top;
            push(new Pending(top, null, null));
        }

        synchronized boolean hasWork() {
            return cut == null && !stack.isEmpty();
        }

        synchronized Mono<List<Step>> round() {
            List<Pending> batch = new ArrayList<>();
            while (batch.size() < limits.parallelism() && !stack.isEmpty()) {
                Pending pending = stack.pop();
                characters -= pending.path().value().length();
                batch.add(pending);
            }
            inFlight = batch.size();
            return Flux.fromIterable(batch)
                    .flatMapSequential(this::visit, limits.parallelism())
                    .collectList()
                    .doOnNext(this::record);
        }

        private synchronized void record(List<Step> steps) {
            inFlight = 0;
            List<Pending> next = new ArrayList<>();
            for (Step step : steps) {
                unreadable += step.unreadable();
                next.addAll(step.next());
                for (Recipe recipe : step.recipes()) {
                    if (recipes.size() == limits.recipes()) {
                        cut = Cut.RECIPES;
                        return;
                    }
                    recipes.add(recipe);
                    characters += recipe.characters();
                }
            }
            Collections.reverse(next);
            next.forEach(this::push);
            if (characters > limits.characters() && !stack.isEmpty()) {
                cut = Cut.MEMORY;
            }
        }

        private void push(Pending pending) {
            stack.push(pending);
            characters += pending.path().value().length();
        }

        synchronized Report report() {
            boolean unfinished = inFlight > 0 || !stack.isEmpty();
            return new Report(
                    recipes.stream().sorted(Comparator.comparing(Recipe::path)).toList(),
                    unreadable,
                    cut == null && unfinished ? Cut.TIME : cut);
        }

        private Mono<Step> visit(Pending pending) {
            return listings.page(pending.path(), pending.after())
                    .flatMap(page ->
                            pending.view() == null ? firstPage(pending.path(), page) : Mono.just(plain(pending, page)))
                    .onErrorResume(
                            failure -> !pending.path().equals(top) && listings.isUnavailable(failure),
                            failure -> Mono.just(new Step(List.of(), List.of(), lister.isDenied(failure) ? 1 : 0)));
        }

        private Mono<Step> firstPage(ZnodePath path, Listed page) {
            if (QueueReader.isCuratorQueue(page)) {
                return Mono.just(
                        new Step(List.of(QueueReader.curatorQueue(path, page)), List.of(), unreadableIn(path, page)));
            }
            Pending pending = new Pending(path, null, null);
            return (page.more() ? Mono.<Composite>empty() : composite(path, page))
                    .map(found -> withComposite(pending, page, found))
                    .switchIfEmpty(Mono.fromSupplier(() -> plain(pending, page)));
        }

        /** Empty unless the children are the directories of a run, a queue, partitions or Curator's semaphore. */
        private Mono<Composite> composite(ZnodePath path, Listed page) {
            int max = limits.participants();
            RunLayout run = new RunLayout(path);
            if (RunReader.mayBeRun(run, page)) {
                return new RunReader(listings, max).read(run).map(recipe -> new Composite(recipe, RunLayout::isPart));
            }
            QueueLayout queue = QueueLayout.of(path);
            if (QueueReader.isQueue(queue, page)) {
                return new QueueReader(listings, max)
                        .read(queue, page)
                        .map(recipe -> new Composite(recipe, QueueReader.parts(queue)::contains));
            }
            if (Listings.find(page, LockReader.LEASES) != null) {
                return new LockReader(lister, Math.max(max, DirectoryView.COUNTED_MIN))
                        .readSemaphore(path)
                        .filter(contenders -> contenders.size() > 0)
                        .map(contenders -> new Composite(
                                DirectoryView.lock(Recipe.Kind.SEMAPHORE, path, contenders, max),
                                Set.of(LockReader.LEASES, LockReader.LOCKS)::contains));
            }
            return new PartitionsReader(listings, max)
                    .read(path, page)
                    .map(recipe -> new Composite(recipe, PartitionsReader.PARTS::contains));
        }

        /** An application may keep other znodes beside those of a recipe, so the remaining children are searched too. */
        private Step withComposite(Pending pending, Listed page, Composite found) {
            List<ListedChild> others = page.children().stream()
                    .filter(child -> !found.parts().test(child.name()))
                    .toList();
            Step rest = plain(pending, new Listed(page.zxid(), others, false, page.stat()));
            return new Step(
                    Stream.concat(Stream.of(found.recipe()), rest.recipes().stream())
                            .toList(),
                    rest.next(),
                    unreadableIn(pending.path(), page));
        }

        private Step plain(Pending pending, Listed page) {
            ZnodePath path = pending.path();
            DirectoryView view =
                    Objects.requireNonNullElseGet(pending.view(), () -> new DirectoryView(path, limits.participants()));
            view.add(page);
            List<Pending> next = new ArrayList<>();
            for (ListedChild child : Listings.readable(page)) {
                if (Listings.stat(child).numChildren() > 0 && !excluded.test(path.child(child.name()))) {
                    next.add(new Pending(path.child(child.name()), null, null));
                }
            }
            if (page.more()) {
                next.add(new Pending(path, Listings.lastName(page), view));
            }
            return new Step(page.more() ? List.of() : view.recipes(), next, unreadableIn(path, page));
        }

        private long unreadableIn(ZnodePath path, Listed page) {
            return page.children().stream()
                    .filter(child -> child.stat() == null && !excluded.test(path.child(child.name())))
                    .count();
        }
    }
}
