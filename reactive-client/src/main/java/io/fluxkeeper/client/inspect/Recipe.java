package io.fluxkeeper.client.inspect;

import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * The state of one lock, group, queue or other recipe, as far as its znodes show it.
 *
 * @param counts the figures of this kind of recipe, in display order; a figure that the reader may not read is absent
 * @param oldest when a queue's oldest ready element was created, in milliseconds since 1970; otherwise null
 * @param participants the first participants
 * @param more the number of participants that are not listed
 * @param problems why the recipe may not be making progress, as short sentences
 */
public record Recipe(
        Kind kind,
        ZnodePath path,
        Map<String, Long> counts,
        @Nullable Long oldest,
        List<Participant> participants,
        long more,
        List<String> problems) {
    /** An election is a {@link #LOCK}, unless its znodes are those of Curator's {@code LeaderLatch}. */
    public enum Kind {
        LOCK,
        ELECTION,
        SEMAPHORE,
        GROUP,
        SERVICE,
        QUEUE,
        RUN,
        PARTITIONS;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The counts that are nouns, and therefore have a singular. */
    private static final Set<String> NOUNS = Set.of(
            "holders", "waiters", "contenders", "members", "instances", "consumers", "workers", "tasks", "partitions");

    /** The counts that a summary leaves out while they are zero. */
    private static final Set<String> OPTIONAL = Set.of("delayed", "failed", "running");

    /** Returns the counts as text, such as {@code 1 holder, 2 waiters}. */
    public String summary() {
        StringJoiner text = new StringJoiner(", ");
        counts.forEach((name, count) -> {
            if (count > 0 || !OPTIONAL.contains(name)) {
                boolean singular = count == 1 && NOUNS.contains(name);
                text.add(count + " " + (singular ? name.substring(0, name.length() - 1) : name));
            }
        });
        return text.toString();
    }

    /** An estimate of the characters that this recipe keeps in memory. */
    long characters() {
        return path.value().length()
                + problems.stream().mapToLong(String::length).sum()
                + participants.stream()
                        .mapToLong(each -> each.name().length() + each.detail().length())
                        .sum();
    }

    /** Collects a recipe's parts, and limits their number and length. */
    static final class Builder {
        private final Kind kind;
        private final ZnodePath path;
        private final Map<String, Long> counts = new LinkedHashMap<>();
        private final List<String> problems = new ArrayList<>();
        private @Nullable Long oldest;

        Builder(Kind kind, ZnodePath path) {
            this.kind = kind;
            this.path = path;
        }

        /** @param count null if it is unknown */
        Builder count(String name, @Nullable Long count) {
            if (count != null) {
                counts.put(name, count);
            }
            return this;
        }

        Builder oldest(long millis) {
            oldest = millis;
            return this;
        }

        Builder problem(String text) {
            problems.add(Text.shortened(text));
            return this;
        }

        /** @param total the number of participants, including those that are not in {@code first} */
        Recipe build(List<Participant> first, long total, int max) {
            List<Participant> shown =
                    first.stream().limit(max).map(Participant::shortened).toList();
            return new Recipe(kind, path, counts, oldest, shown, Math.max(0, total - shown.size()), problems);
        }
    }
}
