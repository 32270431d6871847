package io.fluxkeeper.server.operator;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.CreateSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.WatchSpec;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.server.operator.CommandLines.Run;
import io.fluxkeeper.testing.FluxkeeperExtension;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests copying subtrees within an ensemble and to another ensemble. */
@Tag("slow")
class CopyCommandTest {

    @RegisterExtension
    static final FluxkeeperExtension HERE = FluxkeeperExtension.peers(1);

    @RegisterExtension
    static final FluxkeeperExtension THERE = FluxkeeperExtension.peers(1);

    private static CommandLines here;
    private static CommandLines there;

    @BeforeAll
    static void connect() {
        here = new CommandLines(HERE.ensemble().addresses());
        there = new CommandLines(THERE.ensemble().addresses());
    }

    /** Returns the paths below {@code top} with their contents. */
    private static TreeMap<String, String> tree(FluxkeeperClient client, String top) {
        TreeMap<String, String> tree = new TreeMap<>();
        client.observe(ObserveSpec.subtree(top).includingData())
                .takeUntil(TreeEvent.Exact.class::isInstance)
                .ofType(TreeEvent.Present.class)
                .filter(znode -> znode.stat().ephemeralOwner().value() == 0)
                .doOnNext(
                        znode -> tree.put(znode.path().value().substring(top.length()), Arrays.toString(znode.data())))
                .blockLast(SOON);
        return tree;
    }

    private static void fill(FluxkeeperClient client, String top, int children) {
        client.raw().create(top, new byte[] {0, -1, 13}).block(SOON);
        client.raw().create(top + "/empty", new byte[0]).block(SOON);
        client.raw().create(top + "/null", null).block(SOON);
        for (int first = 0; first < children; first += 500) {
            client.raw()
                    .multi(IntStream.range(first, Math.min(children, first + 500))
                            .<Operation>mapToObj(i -> new Operation.Create(
                                    top + "/empty/" + i, new byte[] {(byte) i}, CreateMode.PERSISTENT, null))
                            .toList())
                    .block(SOON);
        }
    }

    @Test
    void smallSubtreeIsCopiedInOneTransaction() {
        FluxkeeperClient client = HERE.client();
        fill(client, "/small", 3);
        client.raw().create("/small/mine", null, CreateMode.EPHEMERAL).block(SOON);

        assertThat(here.run("cp", "-R", "/small", "/copy"))
                .isEqualTo(new Run(0, "6 znodes copied, 1 ephemeral left out\n", ""));
        assertThat(tree(client, "/copy")).isEqualTo(tree(client, "/small"));
        assertThat(client.raw().exists("/copy").block(SOON).czxid())
                .isEqualTo(client.raw().exists("/copy/empty/2").block(SOON).czxid());
        assertThat(here.run("cp", "-R", "/small", "/copy"))
                .isEqualTo(new Run(1, "", "fluxkeeper: NODE_EXISTS: /copy exists; --replace deletes it first\n"));

        client.raw().set("/small/null", new byte[] {7}).block(SOON);
        client.raw().create("/copy/other", null).block(SOON);
        assertThat(here.run("--json", "cp", "-R", "--replace", "/small", "/copy")
                        .out())
                .matches(
                        "\\{\"from\":\"/small\",\"to\":\"/copy\",\"zxid\":\"[0-9:]+\",\"copied\":6,\"ephemerals\":1}\n");
        assertThat(tree(client, "/copy")).isEqualTo(tree(client, "/small"));
        assertThat(here.run("cp", "--only", "/small", "/alone").out()).isEqualTo("1 znode copied\n");
        assertThat(tree(client, "/alone")).hasSize(1);
    }

    @Test
    void replacingADestinationThatDoesNotExistCreatesIt() {
        FluxkeeperClient client = HERE.client();
        client.raw().create("/original", new byte[] {1}).block(SOON);
        client.raw().create("/original/child", new byte[] {2}).block(SOON);

        assertThat(here.run("cp", "-R", "--replace", "/original", "/fresh").out())
                .isEqualTo("2 znodes copied\n");
        assertThat(tree(client, "/fresh")).isEqualTo(tree(client, "/original"));
        assertThat(here.run("cp", "-R", "--replace", "/original", "/absent/fresh")
                        .err())
                .contains("NO_NODE: /absent/fresh has no parent");
    }

    @Test
    void replacingADestinationThatDoesNotExistCopiesAclsOnRequest() {
        FluxkeeperClient client = HERE.client();
        List<Acl> local = List.of(new Acl(Acl.ALL, new Identity("ip", "127.0.0.1")));
        client.raw().create("/guarded", null).block(SOON);
        client.raw().create(CreateSpec.of("/guarded/child").acl(local)).block(SOON);

        Run run = here.run("cp", "-R", "--replace", "--acl", "/guarded", "/guarded-copy");

        assertThat(run.out()).isEqualTo("2 znodes copied\n");
        assertThat(client.raw().acl("/guarded-copy").block(SOON).acl()).isNull();
        assertThat(client.raw().acl("/guarded-copy/child").block(SOON).acl()).isEqualTo(local);
    }

    @Test
    void targetInsideTheSourceIsRejected() {
        FluxkeeperClient client = HERE.client();
        client.raw().create("/in", null).block(SOON);
        String address = HERE.ensemble().addresses().get(0).toString();

        assertThat(here.run("cp", "-R", "/in", "/in/side").err()).contains("/in/side is inside the source");
        assertThat(here.run("cp", "-R", "--replace", "/in/side", "/in").err()).contains("/in contains the source");
        assertThat(here.run("cp", "-R", "--to", address, "/in", "/in/side"))
                .satisfies(run -> assertThat(run.code()).isEqualTo(2))
                .satisfies(run -> assertThat(run.err()).contains("source and destination are in the same ensemble"));
        assertThat(here.run("cp", "-R", "--to", address, "--replace", "/in", "/in")
                        .err())
                .contains("source and destination are in the same ensemble");
        assertThat(tree(client, "/in")).hasSize(1);
        assertThat(client.raw().exists("/in.incomplete").block(SOON)).isNull();
        assertThat(here.run("cp", "-R", "/nothing", "/x").err())
                .isEqualTo("fluxkeeper: NO_NODE: /nothing does not exist\n");
        assertThat(here.run("cp", "/nothing", "/x").err()).isEqualTo("fluxkeeper: NO_NODE: /nothing does not exist\n");
        assertThat(here.run("cp", "-R", "/in", "/no/parent").err()).contains("NO_NODE: /no/parent has no parent");
    }

    /** Despite concurrent writes, the copy equals the source at the transaction that the command reports. */
    @Test
    void copyToAnotherEnsembleIsPointInTimeConsistent() throws Exception {
        FluxkeeperClient client = HERE.client();
        fill(client, "/busy", 5_000);
        client.raw().create("/busy/empty/0/pair", new byte[] {0}).block(SOON);
        client.raw().create("/busy/null/pair", new byte[] {0}).block(SOON);
        AtomicBoolean over = new AtomicBoolean();
        CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> {
            for (int i = 1; !over.get(); i++) {
                byte[] both = {(byte) i};
                String name = "/busy/empty/new" + i;
                client.raw()
                        .multi(List.of(
                                new Operation.SetData(path("/busy/empty/0/pair"), both, Operation.ANY_VERSION),
                                new Operation.SetData(path("/busy/null/pair"), both, Operation.ANY_VERSION),
                                new Operation.Create(name, both, CreateMode.PERSISTENT, null)))
                        .block(SOON);
                client.raw().delete(name).block(SOON);
            }
        });

        String to = THERE.ensemble().addresses().get(0).toString();
        Run run = here.run("cp", "-R", "--to", to, "/busy", "/busy");
        over.set(true);
        writer.get();

        assertThat(run.err()).isEmpty();
        TreeMap<String, String> copy = tree(THERE.client(), "/busy");
        assertThat(copy.get("/empty/0/pair")).isEqualTo(copy.get("/null/pair"));
        assertThat(copy.keySet().stream().filter(path -> !path.startsWith("/empty/new")))
                .hasSize(5_005);
        assertThat(copy.keySet().stream()
                        .filter(path -> path.startsWith("/empty/new"))
                        .count())
                .isLessThanOrEqualTo(1);
        assertThat(run.out()).isEqualTo(copy.size() + " znodes copied\n");
        assertThat(THERE.client().raw().exists("/busy.incomplete").block(SOON)).isNull();
    }

    private static ZnodePath path(String path) {
        return ZnodePath.of(path);
    }

    /** A conflicting znode blocks the copy. The command reports the failure and marks the target as incomplete. */
    @Test
    void aCopyThatCannotBeCompletedIsMarked() {
        FluxkeeperClient client = HERE.client();
        fill(client, "/large", 5_000);
        FluxkeeperClient other = THERE.client();
        CompletableFuture<Run> copy = CompletableFuture.supplyAsync(() ->
                here.run("cp", "-R", "--to", THERE.ensemble().addresses().get(0).toString(), "/large", "/half"));
        other.watch(WatchSpec.znode("/half"))
                .next()
                .flatMap(any -> other.raw().create("/half/null", new byte[] {1}))
                .block(SOON);

        Run run = copy.join();

        assertThat(run.code()).isEqualTo(1);
        assertThat(run.out()).isEmpty();
        assertThat(run.err())
                .contains("/half is incomplete (marked by /half.incomplete)")
                .contains("NODE_EXISTS");
        assertThat(other.raw().get("/half.incomplete").block(SOON).data())
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("This marker exists while /half is an incomplete copy of /large.");
        String to = THERE.ensemble().addresses().get(0).toString();
        assertThat(here.run("cp", "-R", "--to", to, "/large", "/half").err()).contains("/half exists; --replace");
        assertThat(here.run("cp", "-R", "--replace", "--to", to, "/large", "/half")
                        .out())
                .isEqualTo("5003 znodes copied\n");
        assertThat(tree(other, "/half")).isEqualTo(tree(client, "/large"));
        assertThat(other.raw().exists("/half.incomplete").block(SOON)).isNull();
    }

    @Test
    void incompleteCopyToARootDoesNotSuggestReplacingIt() {
        fill(HERE.client(), "/whole", 1_500);
        THERE.client().raw().create("/tenant", null).block(SOON);
        assertThat(there.run("quota", "--znodes", "10", "/tenant").code()).isZero();

        Run run = here.run("cp", "-R", "--to", THERE.ensemble().addresses().get(0) + "/tenant", "/whole", "/");

        assertThat(run.err())
                .contains("is incomplete", "delete the znodes below /")
                .doesNotContain("--replace");
    }

    @Test
    void aclsAreCopiedUnlessDeclined() {
        FluxkeeperClient client = HERE.client();
        List<Acl> readable = List.of(
                new Acl(Acl.ALL, new Identity("ip", "127.0.0.1")), new Acl(Acl.READ, new Identity("world", "anyone")));
        client.raw().create(CreateSpec.of("/shared").acl(readable)).block(SOON);
        client.raw()
                .create(CreateSpec.of("/shared/open").acl(List.of(Acl.OPEN)))
                .block(SOON);

        assertThat(here.run("cp", "-R", "--no-acl", "/shared", "/opened").code())
                .isZero();
        assertThat(here.run("cp", "-R", "/shared", "/same").code()).isZero();

        assertThat(client.raw().acl("/opened").block(SOON).acl()).isNull();
        assertThat(client.raw().acl("/same").block(SOON).acl()).isEqualTo(readable);
        assertThat(client.raw().acl("/same/open").block(SOON).acl()).isNull();
        client.raw()
                .create(CreateSpec.of("/shared/secret").acl(List.of(new Acl(Acl.ALL, new Identity("ip", "10.1.1.1")))))
                .block(SOON);
        assertThat(here.run("cp", "-R", "/shared", "/lacks"))
                .isEqualTo(new Run(
                        1,
                        "",
                        "fluxkeeper: NO_AUTH: you may not read /shared/secret, so the copy would be incomplete\n"));
        await().until(() -> client.raw().exists("/lacks").blockOptional(SOON).isEmpty());
    }
}
