package io.fluxkeeper.core.revert;

import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Collects what a revert does that can harm running programs. */
final class RevertWarnings {
    private static final Pattern SEQUENTIAL = Pattern.compile("[0-9]{10}");

    private final Set<ZnodePath> queues = new TreeSet<>();
    private final List<ZnodePath> counters = new ArrayList<>();
    private final List<ZnodePath> expired = new ArrayList<>();
    private int elements;

    void deletes(ZnodePath path) {
        ZnodePath parent = path.parent();
        if (parent != null && SEQUENTIAL.matcher(path.name()).find()) {
            queues.add(parent);
            elements++;
        }
    }

    void lowersNumber(ZnodePath path) {
        counters.add(path);
    }

    void revivesExpired(ZnodePath path) {
        expired.add(path);
    }

    List<String> texts() {
        List<String> texts = new ArrayList<>();
        if (elements > 0) {
            texts.add("this drops queued elements or other sequential znodes that were added since: " + elements
                    + " in " + RevertPlan.names(queues));
        }
        if (!counters.isEmpty()) {
            texts.add("this lowers the number in " + RevertPlan.names(counters)
                    + "; a counter would give out its numbers again");
        }
        if (!expired.isEmpty()) {
            texts.add("this brings back TTL znodes that had expired, and starts their TTL again: "
                    + RevertPlan.names(expired));
        }
        return List.copyOf(texts);
    }
}
