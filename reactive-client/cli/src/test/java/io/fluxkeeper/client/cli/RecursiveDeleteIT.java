package io.fluxkeeper.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests {@code delete --recursive} against a small tree that other clients may change between two requests. */
class RecursiveDeleteIT {
    private static final Zxid AT = Zxid.of(4, 17);
    private static final Stat STAT = new Stat(AT, AT, 0, 0, 0, 0, 0, SessionId.NONE, 0, 0, AT);

    private final TreeSet<ZnodePath> tree = new TreeSet<>();

    /** Simulated changes by other clients. One runs before each transaction until the list is empty. */
    private final List<Runnable> meanwhile = Collections.synchronizedList(new ArrayList<>());

    private StubPeer peer;

    @BeforeEach
    void start() {
        peer = new StubPeer()
                .on(
                        ClientRequest.Exists.class,
                        request -> new ServerReply.Existence(AT, tree.contains(request.path()) ? STAT : null))
                .on(ClientRequest.Multi.class, this::apply)
                .on(
                        ClientRequest.GetPast.class,
                        request -> ServerReply.Refused.of(AT, ErrorCode.UNIMPLEMENTED, "not by this version"))
                .on(
                        ClientRequest.DeleteSubtree.class,
                        request -> ServerReply.Refused.of(AT, ErrorCode.UNIMPLEMENTED, "not by this version"));
    }

    @AfterEach
    void stop() {
        peer.close();
    }

    private void create(String... paths) {
        Stream.of(paths).map(ZnodePath::of).forEach(tree::add);
        Stream<WatchItem> shown = tree.stream().map(path -> new WatchItem.Present(AT, path, STAT, null));
        peer.events(Stream.of(Stream.of(new WatchItem.Reset(AT)), shown, Stream.of(new WatchItem.Exact(AT)))
                .flatMap(items -> items)
                .toArray(WatchItem[]::new));
    }

    private ServerReply apply(ClientRequest.Multi multi) {
        if (!meanwhile.isEmpty()) {
            meanwhile.remove(0).run();
        }
        TreeSet<ZnodePath> left = new TreeSet<>(tree);
        for (int i = 0; i < multi.operations().size(); i++) {
            ZnodePath path = ((Operation.Delete) multi.operations().get(i)).path();
            ErrorCode refusal = !left.remove(path)
                    ? ErrorCode.NO_NODE
                    : left.stream().anyMatch(path::contains) ? ErrorCode.NOT_EMPTY : null;
            if (refusal != null) {
                return new ServerReply.Refused(AT, refusal, path.value(), "no", i, null, null, null);
            }
        }
        tree.retainAll(left);
        create(); // publish the remaining tree
        return new ServerReply.MultiDone(AT, List.of());
    }

    private CliResult delete(String... more) {
        Stream<String> start = Stream.of("-c", peer.address(), "delete", "--recursive");
        return CliResult.of(Stream.concat(start, Stream.of(more)).toArray(String[]::new));
    }

    @Test
    void usesServerSideSubtreeDeleteWhenSupported() {
        List<ServerReply> answers = new ArrayList<>(List.of(
                new ServerReply.SubtreeDeleted(AT, 1_000, true),
                new ServerReply.SubtreeDeleted(AT, 1_000, true),
                ServerReply.Refused.at(AT, ErrorCode.NO_NODE, "/a", "/a does not exist"),
                new ServerReply.SubtreeDeleted(AT, 1, false)));
        peer.on(ClientRequest.DeleteSubtree.class, request -> answers.remove(0));

        assertThat(delete("/a"))
                .isEqualTo(new CliResult(0, "2000 znodes deleted\n", "")); // other clients deleted the rest
        assertThat(delete("--json", "/a").out()).isEqualTo("{\"path\":\"/a\",\"zxid\":\"4:17\",\"deleted\":1}\n");
        assertThat(peer.received(ClientRequest.Multi.class)).isEmpty();
    }

    @Test
    void smallSubtreeIsDeletedInOneTransactionChildrenFirst() {
        create("/a", "/a/b", "/a/b/c", "/a/b-c", "/a/d");

        assertThat(delete("/a")).isEqualTo(new CliResult(0, "5 znodes deleted\n", ""));
        assertThat(tree).isEmpty();
        assertThat(peer.received(ClientRequest.Multi.class)).hasSize(1);
    }

    @Test
    void largeSubtreeIsDeletedInSeveralTransactions() {
        create("/a");
        create(IntStream.range(0, 2_500).mapToObj(i -> "/a/" + i).toArray(String[]::new));

        assertThat(delete("--json", "/a").out()).isEqualTo("{\"path\":\"/a\",\"zxid\":\"4:17\",\"deleted\":2501}\n");
        assertThat(tree).isEmpty();
        assertThat(peer.received(ClientRequest.Multi.class)).hasSize(3);
    }

    @Test
    void concurrentlyCreatedZnodesAreDeletedToo() {
        create("/a", "/a/b", "/a/c");
        meanwhile.add(() -> create("/a/b/new"));

        assertThat(delete("/a").out()).isEqualTo("4 znodes deleted\n");
        assertThat(tree).isEmpty();
    }

    @Test
    void concurrentlyDeletedZnodesAreNotCounted() {
        create("/a", "/a/b", "/a/c");
        meanwhile.add(() -> tree.remove(ZnodePath.of("/a/b")));

        assertThat(delete("/a").out()).isEqualTo("2 znodes deleted\n");
        assertThat(tree).isEmpty();
    }

    @Test
    void givesUpWhenNewZnodesKeepAppearing() {
        create("/a");
        IntStream.range(0, 100).forEach(i -> meanwhile.add(() -> create("/a/" + i)));

        CliResult run = delete("/a");

        assertThat(run.code()).isEqualTo(Cli.REFUSED);
        assertThat(run.err()).contains("NOT_EMPTY: cannot delete /a: other clients keep creating znodes below it");
        assertThat(tree).contains(ZnodePath.of("/a"));
    }

    @Test
    void errorMidwayReportsHowManyZnodesWereDeleted() {
        create("/a");
        create(IntStream.range(0, 1_500).mapToObj(i -> "/a/" + i).toArray(String[]::new));
        peer.on(
                ClientRequest.Multi.class,
                request -> peer.received(ClientRequest.Multi.class).size() > 1
                        ? ServerReply.Refused.of(AT, ErrorCode.SYSTEM_ERROR, "broken")
                        : apply(request));

        CliResult run = delete("/a");

        assertThat(run.code()).isEqualTo(Cli.REFUSED);
        assertThat(run.err()).startsWith("fluxkeeper: stopped after deleting 1000 znodes\n");
    }

    @Test
    void deletingAMissingZnodeFails() {
        assertThat(delete("/a")).isEqualTo(new CliResult(1, "", "fluxkeeper: NO_NODE: /a does not exist\n"));
    }
}
