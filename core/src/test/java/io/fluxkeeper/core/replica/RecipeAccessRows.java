package io.fluxkeeper.core.replica;

import static io.fluxkeeper.core.replica.AccessFixture.isGranted;
import static io.fluxkeeper.core.znode.Acl.CREATE;
import static io.fluxkeeper.core.znode.Acl.DELETE;
import static io.fluxkeeper.core.znode.Acl.READ;
import static io.fluxkeeper.core.znode.Acl.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.layout.ElementName;
import io.fluxkeeper.core.protocol.LockKind;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.RecipeItem;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.RecipeOperation.Disposition;
import io.fluxkeeper.core.protocol.RecipeRequest;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.AccessRows.Row;
import io.fluxkeeper.core.state.StateHarness;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;

/** The {@link AccessRows} of locks, queues, counters and puts. A queue has a row for each of its directories. */
final class RecipeAccessRows {
    private static final String ELEMENT = "500-0000000000";

    private final List<Row> rows = new ArrayList<>();

    private RecipeAccessRows() {}

    static List<Row> all() {
        RecipeAccessRows table = new RecipeAccessRows();
        table.values();
        table.locks();
        table.producers();
        table.consumers();
        table.claims();
        return table.rows;
    }

    private void values() {
        write("put", List.of(WRITE), s -> new RecipeOperation.Put(s.znode, null));
        write("put, with parents", List.of(CREATE), s -> new RecipeOperation.Put(missing(s), null));
        write("sequence", List.of(Acl.ADMIN), s -> new RecipeOperation.Sequence(s.znode, 100));
        row(
                "versions",
                List.of(WRITE),
                s -> isGranted(
                        s.write(new RecipeOperation.Put(s.znode, null), new RecipeOperation.Versions(s.znode, 7, 0))));
        write("add", List.of(READ, WRITE), s -> new RecipeOperation.Add(s.znode, 1L));
        write("add, with parents", List.of(CREATE), s -> new RecipeOperation.Add(missing(s), 1L));
    }

    private void locks() {
        write("lock", List.of(READ, CREATE), s -> lock(s.znode));
        write("lock, with parents", List.of(CREATE), s -> lock(missing(s)));
        write("unlock", List.of(), s -> new RecipeOperation.Unlock(own(s), contend(s)));
        write("held", List.of(READ), s -> {
            Zxid token = s.write(StateHarness.create(own(s).toString(), CreateMode.EPHEMERAL))
                    .zxid();
            s.restrict(own(s));
            return new RecipeOperation.Held(own(s), token);
        });
        row(
                "lock stream",
                List.of(READ, CREATE),
                s -> s.delivers(
                        new RecipeRequest.Lock(target(s.znode), null, s.nextStamp(), null, null),
                        RecipeItem.Granted.class));
        row(
                "resumed lock stream",
                List.of(READ),
                s -> s.delivers(
                        new RecipeRequest.Lock(target(own(s)), null, null, s.session, contend(s)),
                        RecipeItem.Granted.class));
    }

    private void producers() {
        write("enqueue, with parents", List.of(CREATE), s -> enqueue(missing(s), 0));
        queue(
                "enqueue",
                Map.of("ready", List.of(READ, CREATE), "later", List.of(READ), "failed", List.of(READ)),
                (s, token) -> isGranted(s.write(enqueue(own(s), 0))));
        queue(
                "enqueue with a delay",
                Map.of("ready", List.of(READ), "later", List.of(READ, CREATE), "failed", List.of(READ)),
                (s, token) -> isGranted(s.write(enqueue(own(s), 1))));
    }

    private void consumers() {
        Map<String, List<Integer>> toClaim =
                Map.of("ready", List.of(READ, DELETE), "later", List.of(READ), "claims", List.of(READ, CREATE));
        Map<String, List<Integer>> toJoin = new TreeMap<>(toClaim);
        toJoin.put("consumers", List.of(CREATE));
        write("join, with parents", List.of(CREATE), s -> new RecipeOperation.Join(missing(s), null, false));
        queue("join", toJoin, (s, token) -> isGranted(s.write(new RecipeOperation.Join(own(s), null, true))));
        queue(
                "consume stream",
                toJoin,
                (s, token) -> s.delivers(
                        new RecipeRequest.Consume(own(s), null, false, List.of(), s.nextStamp(), null, null),
                        RecipeItem.Claimed.class));
        queue("resumed consume stream", toClaim, RecipeAccessRows::resume);
        queue(
                "claim a delayed element",
                Map.of(
                        "ready",
                        List.of(READ, CREATE, DELETE),
                        "later",
                        List.of(READ, DELETE),
                        "claims",
                        List.of(READ, CREATE)),
                (s, token) -> {
                    s.happens(StateHarness.create(own(s) + "/later/" + ElementName.delayed(0, ELEMENT)));
                    return resume(s, token);
                });
        queue("leave", Map.of(), (s, token) -> isGranted(s.write(new RecipeOperation.Leave(own(s), token, List.of()))));
    }

    private void claims() {
        finish(Disposition.DONE, Map.of("ready", List.of(DELETE)));
        finish(Disposition.RETRY, Map.of("ready", List.of(DELETE), "later", List.of(CREATE)));
        finish(Disposition.FAIL, Map.of("ready", List.of(DELETE), "failed", List.of(CREATE)));
        finish(Disposition.RELEASE, Map.of());
    }

    private void finish(Disposition outcome, Map<String, List<Integer>> needs) {
        queue(
                "finish with " + outcome,
                needs,
                (s, token) ->
                        isGranted(s.write(new RecipeOperation.Finish(own(s), ELEMENT, token, outcome, 0L, 0L, null))));
    }

    /**
     * Adds the rows for a request to a queue with one claimed and one waiting element.
     *
     * @param needs the permissions by directory; the other directories must need none
     * @param does receives the token of the session's consumer and claim
     */
    private void queue(String name, Map<String, List<Integer>> needs, BiPredicate<AccessFixture, Zxid> does) {
        for (String directory : List.of("ready", "later", "claims", "consumers", "failed")) {
            row(name + ", at " + directory, needs.getOrDefault(directory, List.of()), s -> {
                ZnodePath queue = own(s);
                ServerReply filled = s.write(
                        enqueue(queue, 0),
                        enqueue(queue, 0),
                        new RecipeOperation.Join(queue, null, true),
                        StateHarness.create(queue + "/failed"),
                        StateHarness.create(queue + "/claims/" + ELEMENT, CreateMode.EPHEMERAL));
                assertThat(isGranted(filled)).isTrue();
                s.restrict(queue.child(directory));
                return does.test(s, filled.zxid());
            });
        }
    }

    private void write(String name, List<Integer> needs, Function<AccessFixture, Operation> operation) {
        row(name, needs, s -> isGranted(s.write(operation.apply(s))));
    }

    private void row(String name, List<Integer> needs, Predicate<AccessFixture> does) {
        rows.add(new Row(name, List.of(), needs, does));
    }

    private static boolean resume(AccessFixture s, Zxid token) {
        return s.delivers(
                new RecipeRequest.Consume(own(s), null, false, List.of(), null, s.session, token),
                RecipeItem.Claimed.class);
    }

    /** Takes a new lock before restricting it, and returns the token. */
    private static Zxid contend(AccessFixture s) {
        Zxid token = s.write(lock(own(s))).zxid();
        s.restrict(own(s));
        return token;
    }

    /** A path of this attempt that no ACL restricts at first. */
    private static ZnodePath own(AccessFixture s) {
        return ZnodePath.of(s.parent + "-recipe");
    }

    private static ZnodePath missing(AccessFixture s) {
        return s.znode.child("a").child("b");
    }

    private static Operation lock(ZnodePath path) {
        return new RecipeOperation.Lock(path, LockKind.EXCLUSIVE, 1, 1, null);
    }

    private static List<RecipeRequest.Target> target(ZnodePath path) {
        return List.of(new RecipeRequest.Target(path, LockKind.EXCLUSIVE, 1, 1));
    }

    private static Operation enqueue(ZnodePath path, long delayMillis) {
        return new RecipeOperation.Enqueue(path, null, 500, delayMillis, 10);
    }
}
