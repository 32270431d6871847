package io.fluxkeeper.samples.benchmark;

import io.fluxkeeper.samples.benchmark.LoadConnection.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import reactor.core.publisher.Flux;

/** A tree with a thousand leaves under each parent, and the multis that create and change it. */
record LargeTree(int keys) {
    static final int OPERATIONS_PER_MULTI = 100;

    private static final int CHILDREN_PER_PARENT = 1_000;

    static String path(int key) {
        return parent(key / CHILDREN_PER_PARENT) + "/key-" + key % CHILDREN_PER_PARENT;
    }

    private static String parent(int number) {
        return Keys.ROOT + "/" + number;
    }

    Flux<String> parents() {
        return Flux.range(0, (keys - 1) / CHILDREN_PER_PARENT + 1).map(LargeTree::parent);
    }

    Flux<String> leaves() {
        return Flux.range(0, keys).map(LargeTree::path);
    }

    /** Picks a leaf uniformly at random. */
    String any(SplittableRandom random) {
        return path(random.nextInt(keys));
    }

    /** One multi that sets random leaves. */
    List<Write> sets(SplittableRandom random, byte[] value) {
        List<Write> writes = new ArrayList<>(OPERATIONS_PER_MULTI);
        while (writes.size() < OPERATIONS_PER_MULTI) {
            writes.add(new Write(Write.Kind.SET, any(random), value));
        }
        return writes;
    }

    /** One multi that deletes random leaves and creates each again, so that the tree stays complete. */
    List<Write> replacements(SplittableRandom random, byte[] value) {
        List<Write> writes = new ArrayList<>(OPERATIONS_PER_MULTI);
        while (writes.size() < OPERATIONS_PER_MULTI) {
            String path = any(random);
            writes.add(new Write(Write.Kind.DELETE, path, value));
            writes.add(new Write(Write.Kind.CREATE, path, value));
        }
        return writes;
    }
}
