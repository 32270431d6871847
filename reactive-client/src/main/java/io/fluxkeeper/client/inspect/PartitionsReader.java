package io.fluxkeeper.client.inspect;

import com.fasterxml.jackson.databind.JsonNode;
import io.fluxkeeper.client.inspect.Participant.State;
import io.fluxkeeper.client.inspect.Recipe.Kind;
import io.fluxkeeper.client.recipe.support.Ranges;
import io.fluxkeeper.client.recipe.support.WorkerAssignment;
import io.fluxkeeper.core.protocol.ListedChild;
import io.fluxkeeper.core.protocol.ServerReply.Listed;
import io.fluxkeeper.core.znode.Json;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Reads which worker has which partitions. */
final class PartitionsReader {
    private static final String WORKERS = "workers";

    /** The names of the children that belong to the recipe. */
    static final Set<String> PARTS = Set.of(WORKERS, "leader", "grants");

    /** The length of {@code {"partitions":100000}}, with room to spare. */
    private static final int COUNT_BYTES_MAX = 64;

    private static final int PARTITIONS_MAX = 100_000;

    private final Listings listings;
    private final int max;

    /**
     * The registered workers.
     *
     * @param assigned the number of partitions that have a worker; null if not all workers were read
     */
    record Workers(
            List<Participant> first, long size, @Nullable Long assigned) {}

    /** @param max how many workers to list */
    PartitionsReader(Listings listings, int max) {
        this.listings = listings;
        this.max = max;
    }

    /** Empty if the znode, whose children are in the page, is not a set of partitions. */
    Mono<Recipe> read(ZnodePath path, Listed page) {
        ListedChild workers = Listings.find(page, WORKERS);
        Stat stat = workers == null ? null : workers.stat();
        if (stat == null || stat.dataLength() == 0 || stat.dataLength() > COUNT_BYTES_MAX) {
            return Mono.empty();
        }
        int index = page.children().indexOf(workers);
        String before = index == 0 ? null : page.children().get(index - 1).name();
        return listings.head(path, before, 1, true)
                .mapNotNull(again -> Listings.find(again, WORKERS))
                .mapNotNull(ListedChild::data)
                .map(PartitionsReader::countIn)
                .filter(count -> count > 0 && count <= PARTITIONS_MAX)
                .flatMap(count -> workers(path.child(WORKERS), count).map(all -> recipe(path, count, all)));
    }

    private static int countIn(byte[] data) {
        JsonNode json = Json.parse(data);
        return json == null ? 0 : json.path("partitions").asInt();
    }

    private Recipe recipe(ZnodePath path, int count, Workers workers) {
        Recipe.Builder recipe = new Recipe.Builder(Kind.PARTITIONS, path)
                .count("partitions", (long) count)
                .count("assigned", workers.assigned())
                .count("workers", workers.size());
        if (workers.size() == 0) {
            recipe.problem("no worker is running");
        }
        return recipe.build(workers.first(), workers.size(), max);
    }

    private Mono<Workers> workers(ZnodePath directory, int count) {
        return listings.head(directory, null, Listings.PAGE_SIZE, true)
                .map(page -> workers(page, Math.min(count, PARTITIONS_MAX)))
                .defaultIfEmpty(new Workers(List.of(), 0, 0L));
    }

    private Workers workers(Listed page, int count) {
        List<Participant> first = new ArrayList<>();
        List<ListedChild> readable = Listings.readable(page);
        long assigned = 0;
        for (ListedChild child : readable) {
            WorkerAssignment entry = assignmentIn(child.data(), count);
            if (entry != null) {
                assigned += entry.has().cardinality() + entry.leaving().cardinality();
                if (first.size() < max) {
                    String name = Objects.requireNonNullElse(entry.worker(), "");
                    State state = entry.isEmpty() ? State.IDLE : State.WORKS;
                    first.add(new Participant(state, Listings.stat(child), name, detail(entry)));
                }
            }
        }
        int size = page.stat().numChildren();
        return new Workers(first, size, readable.size() == size ? Long.valueOf(assigned) : null);
    }

    private static @Nullable WorkerAssignment assignmentIn(byte @Nullable [] data, int count) {
        try {
            return data == null ? null : WorkerAssignment.of(data, count);
        } catch (IOException | RuntimeException notAWorker) {
            return null;
        }
    }

    private static String detail(WorkerAssignment entry) {
        StringJoiner text = new StringJoiner("; ");
        if (!entry.has().isEmpty()) {
            text.add("has " + Ranges.text(entry.has()));
        }
        if (!entry.leaving().isEmpty()) {
            text.add("has yet to release " + Ranges.text(entry.leaving()));
        }
        return text.toString();
    }
}
