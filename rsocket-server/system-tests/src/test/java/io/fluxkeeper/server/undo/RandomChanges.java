package io.fluxkeeper.server.undo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.CreateSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.PastTree;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.Revert;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.PastEntry;
import io.fluxkeeper.core.protocol.PastReach;
import io.fluxkeeper.core.protocol.PastZnode;
import io.fluxkeeper.core.protocol.PointInTime;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.WithData;
import io.fluxkeeper.core.znode.ZnodeData;
import io.fluxkeeper.core.znode.ZnodePath;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.function.Tuple2;
import reactor.util.function.Tuples;

/** Makes random changes and reverts at a service and in the model, and compares their pasts. */
final class RandomChanges {
    static final ZnodePath TOP = ZnodePath.of("/t");

    private static final String NOT_KEPT = "not kept";
    private static final Duration TTL = Duration.ofDays(1);
    private static final Acl ANNA = new Acl(Acl.ALL, new Identity("digest", "anna:" + digestOf("anna:secret")));

    /** From the most open to the most closed. */
    static final List<List<Acl>> ACLS =
            Arrays.asList(null, List.of(ANNA, new Acl(Acl.READ, Identity.ANYONE)), List.of(ANNA));

    static final List<ZnodePath> PATHS = Stream.iterate(
                    List.of(TOP),
                    level -> level.stream()
                            .flatMap(parent -> Stream.of("a", "a-b", "\u00fc").map(parent::child))
                            .toList())
            .limit(4)
            .flatMap(List::stream)
            .toList();

    final PastModel model = new PastModel();
    private final SplittableRandom random;
    private final Waiter waiter;

    /** How often each outcome occurred, to show that the test reached it. */
    final Map<String, Integer> outcomes = new ConcurrentHashMap<>();

    /** Waits for a result, in real or in virtual time. */
    interface Waiter {
        <T> T await(Mono<T> result);
    }

    RandomChanges(long seed, Waiter waiter) {
        this.waiter = waiter;
        random = new SplittableRandom(seed);
    }

    private static String digestOf(String credential) {
        try {
            return Base64.getEncoder()
                    .encodeToString(MessageDigest.getInstance("SHA-1").digest(ZnodeData.text(credential)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    private <T> T any(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    private void count(String outcome) {
        outcomes.merge(outcome, 1, Integer::sum);
    }

    /** Null, empty, short, or large enough for a blob. There are few values, so that some writes change nothing. */
    private @Nullable String value() {
        int kind = random.nextInt(12);
        return kind == 0 ? null : kind == 1 ? "" : ("v" + random.nextInt(6)).repeat(kind < 4 ? 1_000 : 1);
    }

    private static byte @Nullable [] bytes(@Nullable String value) {
        return value == null ? null : ZnodeData.text(value);
    }

    void step(FluxkeeperClient anna) {
        List<ZnodePath> existing = List.copyOf(model.tree.keySet());
        int luck = existing.isEmpty() ? 0 : random.nextInt(100);
        ZnodePath path = existing.isEmpty() ? TOP : any(existing);
        PastModel.Node node = model.tree.get(path);
        if (luck < 40) {
            create(anna);
        } else if (luck < 68) {
            String value = value();
            Stat stat =
                    anna.raw().set(path.value(), bytes(value)).as(waiter::await).stat();
            model.tree.put(path, node.with(value, node.acl(), node.creates()));
            model.commit(stat.mzxid(), stat.mtime());
        } else if (luck < 76 && !node.isEphemeral()) {
            setAcl(anna, path, any(ACLS));
        } else if (luck < 84) {
            model.tree.keySet().removeIf(path::contains);
            model.commit(
                    anna.raw()
                            .deleteSubtree(path.value(), true)
                            .as(waiter::await)
                            .zxid(),
                    null);
        } else if (luck < 88) {
            String value = value();
            Zxid zxid = anna.raw()
                    .multi(List.of(
                            new Operation.DeleteSubtree(path, true),
                            new Operation.Create(path.value(), bytes(value), CreateMode.PERSISTENT, List.of(Acl.OPEN))))
                    .as(waiter::await)
                    .zxid();
            model.tree.keySet().removeIf(path::contains);
            model.create(path, value, null, "persistent", zxid);
            model.commit(zxid, null);
        } else {
            revert(
                    anna,
                    any(PATHS.subList(0, random.nextBoolean() ? 4 : 13)),
                    model.copies.size() - 1 - random.nextInt(Math.min(80, model.copies.size())));
        }
    }

    private void setAcl(FluxkeeperClient anna, ZnodePath path, @Nullable List<Acl> acl) {
        PastModel.Node node = model.tree.get(path);
        model.tree.put(path, node.with(node.data(), acl, node.creates()));

        model.commit(anna.raw().setAcl(path.value(), acl, -1).as(waiter::await).zxid(), null);
    }

    /** Compares a stranger's view while the top is closed, and after it is open again. Not every seed closes a znode by chance. */
    void compareAroundClosing(FluxkeeperClient anna, FluxkeeperClient stranger) {
        if (model.tree.isEmpty()) {
            create(anna);
        }
        for (List<Acl> acl : Arrays.asList(List.of(ANNA), null)) {
            setAcl(anna, TOP, acl);
            stranger.raw().sync().as(waiter::await);
            compare(stranger, true, List.of(TOP));
        }
    }

    private void create(FluxkeeperClient anna) {
        List<ZnodePath> free = PATHS.stream()
                .filter(path -> !model.tree.containsKey(path)
                        && (path.equals(TOP)
                                || model.tree.containsKey(path.parent())
                                        && !model.tree.get(path.parent()).isEphemeral()))
                .toList();
        if (free.isEmpty()) {
            return;
        }
        ZnodePath path = any(free);
        String kind = any(List.of(
                "persistent",
                "persistent",
                "persistent",
                "container",
                "ttl",
                path.equals(TOP) ? "persistent" : "ephemeral"));
        CreateMode mode = kind.equals("container")
                ? CreateMode.CONTAINER
                : kind.equals("ephemeral") ? CreateMode.EPHEMERAL : CreateMode.PERSISTENT;
        List<Acl> acl = mode.isEphemeral() || random.nextInt(4) > 0 ? null : any(ACLS);
        String value = value();
        Stat stat = anna.raw()
                .create(CreateSpec.of(path.value())
                        .data(bytes(value))
                        .mode(mode)
                        .acl(acl == null ? List.of(Acl.OPEN) : acl)
                        .timeToLive(kind.equals("ttl") ? TTL : null))
                .as(waiter::await)
                .stat();
        model.create(path, value, acl, kind, stat.czxid());
        model.commit(stat.czxid(), stat.ctime());
    }

    private void revert(FluxkeeperClient anna, ZnodePath top, int copy) {
        boolean reopen = random.nextBoolean();
        PastModel.Copy past = model.copies.get(copy);
        Mono<Revert> preview = anna.asOf(past.zxid()).previewRevert(top.value(), reopen);
        Map<ZnodePath, String> expected =
                model.reverted(copy, top, reopen ? null : Comparator.comparingInt(ACLS::indexOf));
        PastModel.Node parent = model.tree.get(top.parent());
        if (anna.pastReach(top.value()).as(waiter::await).zxid().isAfter(past.zxid())
                && !preview.map(any -> true)
                        .onErrorResume(RefusedException.class, refused -> Mono.just(!isIncomplete(refused)))
                        .as(waiter::await)) {
            count("revert out of reach");
            return;
        } else if (!top.equals(TOP) && !expected.isEmpty() && (parent == null || parent.isEphemeral())) {
            assertThatThrownBy(() -> preview.flatMap(Revert::apply).as(waiter::await))
                    .isInstanceOf(RefusedException.class);
            return;
        }
        Revert revert = preview.as(waiter::await);
        revert.steps().forEach(step -> count(step.action().name()));
        Zxid before = revert.apply().as(waiter::await);

        Map<ZnodePath, PastModel.Node> actual = current(anna, top);
        assertThat(textsOf(actual)).as("%s reverted to %s", top, past.zxid()).isEqualTo(expected);
        actual.forEach((path, node) -> {
            PastModel.Node then = past.tree().get(path);
            if (then != null && !then.isEphemeral() && !node.isEphemeral()) {
                assertThat(node.creates())
                        .as("the counter of %s", path)
                        .isGreaterThanOrEqualTo(model.lastVersionOf(path, then).creates());
            }
        });
        int again = anna.asOf(past.zxid())
                .previewRevert(top.value(), reopen)
                .map(Revert::transactions)
                .onErrorReturn(RandomChanges::isIncomplete, 0)
                .as(waiter::await);
        assertThat(again).as("a second revert").isZero();
        if (before != null) {
            PastModel.Node root = actual.get(top);
            if (root != null && root.czxid().isAfter(before)) { // raises the parent's counter
                model.create(top, root.data(), root.acl(), root.kind(), root.czxid());
            }
            model.tree.keySet().removeIf(top::contains);
            model.tree.putAll(actual);
            model.commit(before.next(), null);
        }
    }

    private static boolean isIncomplete(Throwable failure) {
        return failure instanceof RefusedException refused && refused.code() == ErrorCode.PAST_INCOMPLETE;
    }

    private static Map<ZnodePath, String> textsOf(Map<ZnodePath, PastModel.Node> nodes) {
        Map<ZnodePath, String> texts = new TreeMap<>();
        nodes.forEach((path, node) -> texts.put(path, node.text()));
        return texts;
    }

    /** Reads with ordinary requests, except for what tells a container from a TTL znode. */
    private Map<ZnodePath, PastModel.Node> current(FluxkeeperClient anna, ZnodePath top) {
        PastTree now = anna.asOf(anna.lastSeen());
        return Flux.fromIterable(PATHS)
                .filter(top::contains)
                .flatMap(path -> Mono.zip(
                                anna.raw().get(path.value()),
                                anna.raw().acl(path.value()),
                                now.get(path.value()).map(RandomChanges::kindOf).defaultIfEmpty("ephemeral"))
                        .map(read -> {
                            Stat stat = read.getT1().stat();
                            return Map.entry(
                                    path,
                                    new PastModel.Node(
                                            textOf(read.getT1()),
                                            read.getT2().acl(),
                                            read.getT3(),
                                            stat.czxid(),
                                            (stat.cversion() + stat.numChildren()) / 2));
                        })
                        .onErrorComplete(NoNodeException.class))
                .collectMap(Map.Entry::getKey, Map.Entry::getValue)
                .as(waiter::await);
    }

    private static @Nullable String textOf(WithData znode) {
        return znode.data() == null ? null : znode.text();
    }

    private static String kindOf(PastZnode znode) {
        return znode.container()
                ? "container"
                : Objects.equals(znode.ttlMillis(), TTL.toMillis()) ? "ttl" : "persistent";
    }

    /** Compares these subtrees after every transaction, by zxid and where possible by time. */
    void compare(FluxkeeperClient reader, boolean stranger, List<ZnodePath> tops) {
        for (ZnodePath top : tops) {
            PastReach reach = reader.pastReach(top.value())
                    .onErrorComplete(RefusedException.class)
                    .as(waiter::await);
            List<Tuple2<Integer, Object>> reads = Flux.range(0, model.copies.size())
                    .flatMap(copy -> read(reader.asOf(pointOf(copy)), top).map(result -> Tuples.of(copy, result)), 32)
                    .collectList()
                    .as(waiter::await);
            for (Tuple2<Integer, Object> read : reads) {
                PointInTime point = pointOf(read.getT1());
                Object expected = expected(read.getT1(), top, stranger);
                if (reach != null
                        && reach.zxid().isAfter(model.copies.get(read.getT1()).zxid())) {
                    expected = withGapsOf(read.getT2(), expected);
                }
                assertThat(read.getT2())
                        .as("%s at %s, read by %s", top, point, stranger ? "a stranger" : "anna")
                        .isEqualTo(expected);
                count(
                        expected instanceof ErrorCode code
                                ? code.name()
                                : point.zxid() == null ? "read by time" : "read by zxid");
            }
        }
    }

    /** Names every other copy by its time, if that time belongs to no later transaction. */
    private PointInTime pointOf(int copy) {
        Long time = model.copies.get(copy).timeMillis();
        Long next = copy + 1 < model.copies.size() ? model.copies.get(copy + 1).timeMillis() : null;
        return copy % 2 == 0 && time != null && next != null && next > time
                ? PointInTime.ofEpochMillis(next - 1)
                : PointInTime.of(model.copies.get(copy).zxid());
    }

    /** Before the reach, a read may fail or lack values. All that it does return must be right. */
    private static Object withGapsOf(Object read, Object expected) {
        if (read instanceof Map<?, ?> texts && expected instanceof Map<?, ?> whole) {
            Map<Object, Object> gapped = new TreeMap<>(whole);
            gapped.replaceAll(
                    (path, text) -> NOT_KEPT.equals(texts.get(path)) && !text.equals("denied") ? NOT_KEPT : text);
            return gapped;
        }
        return read == ErrorCode.PAST_INCOMPLETE ? read : expected;
    }

    private Object expected(int copy, ZnodePath top, boolean stranger) {
        if (stranger && (model.wasClosedSince(copy, top) || model.wasClosedFromAbove(copy, top))) {
            return ErrorCode.NO_AUTH;
        }
        Map<ZnodePath, String> past = model.past(copy, top, stranger);
        if (stranger) {
            past.replaceAll((path, text) -> text.replace(ANNA.identity().id(), "anna:x"));
        }
        return past.isEmpty() ? ErrorCode.NO_NODE : past;
    }

    private static Mono<Object> read(PastTree past, ZnodePath top) {
        return past.entries(top.value(), Integer.MAX_VALUE, true)
                .<ZnodePath, String>collectMap(
                        PastEntry::path,
                        entry -> entry.status() == PastEntry.Status.DENIED
                                ? "denied"
                                : entry.status() == PastEntry.Status.NOT_KEPT
                                        ? NOT_KEPT
                                        : new PastModel.Node(
                                                        textOf(entry.then()),
                                                        entry.then().acl(),
                                                        kindOf(entry.then()),
                                                        Zxid.ZERO,
                                                        0)
                                                .text(),
                        TreeMap::new)
                .cast(Object.class)
                .onErrorResume(RefusedException.class, refused -> Mono.just(refused.code()));
    }
}
