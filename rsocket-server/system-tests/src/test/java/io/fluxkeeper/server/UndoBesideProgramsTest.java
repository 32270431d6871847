package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.CreateSpec;
import io.fluxkeeper.client.FluxkeeperAdmin;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.PastTree;
import io.fluxkeeper.client.Revert;
import io.fluxkeeper.client.recipe.queue.SharedQueue;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.revert.RevertOptions;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.QuotaLimits;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.operator.CommandLines;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;

/** Undo from the command line while programs keep running, and with limits in the way. */
@Tag("slow")
class UndoBesideProgramsTest {

    private static final List<Acl> NO_ADMIN = List.of(new Acl(Acl.ALL & ~Acl.ADMIN, Identity.ANYONE));

    @TempDir
    private static Path data;

    private static SinglePeerEnsemble peer;
    private static FluxkeeperClient client;
    private static CommandLines cli;

    @BeforeAll
    static void start() {
        peer = new SinglePeerEnsemble(data, server -> server.set(ConfigKey.REQUEST_BYTES_MAX, "32KiB"));
        client = peer.client();
        cli = new CommandLines(peer.address());
    }

    @AfterAll
    static void stop() {
        peer.close();
    }

    private static long put(String path, String text) {
        return client.at(path).put(text).block(SOON).mzxid().value();
    }

    private static String get(String path) {
        return client.raw().get(path).block(SOON).text();
    }

    private static long fill(String parent, int count, String text) {
        return Flux.range(0, count)
                .flatMapSequential(i -> client.at(parent + "/" + i).put(text), 16)
                .blockLast(SOON)
                .mzxid()
                .value();
    }

    private static void produce(String parent, int count, int bytes) {
        put(parent, "");
        Flux.range(0, count)
                .concatMap(
                        i -> client.raw().create(parent + "/job-", new byte[bytes], CreateMode.PERSISTENT_SEQUENTIAL))
                .blockLast(SOON);
    }

    private static void deleteOneByOne(String parent, int count) {
        Flux.range(0, count)
                .flatMap(i -> client.raw().delete(parent + "/" + i), 16)
                .blockLast(SOON);
    }

    private static String run(int code, String line) {
        CommandLines.Run run = cli.run(line.split(" ", -1));
        assertThat(run.code()).as(run.out() + run.err()).isEqualTo(code);
        return run.out() + run.err();
    }

    private static String firstChoice(String timeline) {
        return timeline.substring(timeline.indexOf("--undelete --deletion"))
                .lines()
                .findFirst()
                .orElseThrow()
                .strip();
    }

    private static String earliestStart(String choices) {
        return firstChoice(choices.substring(choices.indexOf("all deletes since")));
    }

    @Test
    void aDeleteThatExceedsTheOperatorsLimitIsAnnouncedAndNeverRevertedInPartSilently() throws IOException {
        fill("/large", 120, "x".repeat(20_000));
        fill("/warned", 60, "x".repeat(20_000));
        FluxkeeperAdmin admin = peer.operator().admin();
        admin.changeSettings(Map.of("undoBytesMax", 1L << 20)).block(SOON);
        try {
            deleteOneByOne("/large", 120);
            client.raw().delete("/large").block(SOON);

            assertThat(run(1, "revert /large --undelete --yes")).contains("is not kept", "--partial");
            run(1, "get /large");
            assertThat(run(1, "revert /large --undelete --yes --partial")).contains("Partly reverted");
            assertThat(peer.children("/large")).hasSizeBetween(10, 119);
            assertThat(run(1, "delete -r /warned")).contains("may be permanent", "undoBytesMax", "--yes");
            run(0, "delete -r --yes /warned");
        } finally {
            admin.changeSettings(Map.of("undoBytesMax", 0L)).block(SOON);
        }
    }

    @Test
    void finishedJobsAndOlderValuesStayAway() {
        put("/draining/config", "old");
        fill("/draining/jobs", 20, "job");
        // A change of pace among more transactions could split them into several events.
        deleteOneByOne("/draining/jobs", 10);
        put("/draining/config", "new");
        run(0, "delete -r /draining");

        String undelete = "revert /draining --yes " + firstChoice(run(1, "revert /draining --undelete --yes"));
        run(0, undelete);

        assertThat(get("/draining/config")).isEqualTo("new");
        assertThat(peer.children("/draining/jobs")).hasSize(10);

        assertThat(run(0, "history --timeline /draining"))
                .contains("10 znodes deleted", "13 znodes deleted, 0 still missing", "1 change");
        assertThat(run(0, undelete)).contains("Nothing to revert");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theUserTellsADrainFromAFirstAttempt(boolean drain) {
        String top = "/drain-" + drain;
        fill(top + "/jobs", 30, "job");
        deleteOneByOne(top + "/jobs", 20);
        run(0, "delete -r " + top);

        String choices = run(1, "revert " + top + " --undelete --yes");
        run(1, "get " + top);
        run(0, "revert " + top + " --yes " + (drain ? firstChoice(choices) : earliestStart(choices)));

        assertThat(peer.children(top + "/jobs")).hasSize(drain ? 10 : 30);
    }

    @Test
    void aDeleteThatPausedIsNotRestoredFromItsTail() {
        fill("/paused", 10, "");
        deleteOneByOne("/paused", 4);
        Flux.range(4, 6)
                .delaySubscription(Duration.ofMillis(5_200))
                .concatMap(i -> client.raw().delete("/paused/" + i))
                .blockLast(SOON.plusSeconds(6));
        client.raw().delete("/paused").block(SOON);

        String choice = run(1, "revert /paused --undelete --yes");
        run(0, "revert /paused --yes " + earliestStart(choice));

        assertThat(peer.children("/paused")).hasSize(10);
    }

    @Test
    void theCommandThatARecursiveDeletePrintsKeepsNewerWork() {
        fill("/halted", 1_100, "");
        put("/halted/0/closed", "");
        run(0, "--auth=anna:secret setacl --only /halted/0 auth::cdrwa");
        String printed = run(1, "delete -r /halted")
                .lines()
                .filter(line -> line.contains("to undo this"))
                .findFirst()
                .orElseThrow();
        put("/halted/newer", "");

        run(0, "--auth=anna:secret " + printed.substring(printed.indexOf("revert /halted")) + " --yes");

        assertThat(peer.children("/halted").size()).isEqualTo(1_101);
    }

    @Test
    void aRevokedUserDoesNotRegainAnUndeletedChild() {
        String anna = "--auth=anna:secret ";
        put("/revoked/deep/child", "secret");
        run(0, anna + "setacl -R /revoked auth::cdrwa,ip:127.0.0.1:r");
        run(0, "get /revoked/deep/child");
        run(0, anna + "delete -r /revoked/deep");
        run(0, anna + "setacl -R /revoked auth::cdrwa");

        run(1, anna + "revert /revoked --undelete --yes");

        run(0, anna + "get /revoked/deep/child");
        run(1, "get /revoked/deep/child");
    }

    @Test
    void undeletingChildrenKeepsTheNewerWork() {
        fill("/running", 10, "old");
        deleteOneByOne("/running", 8);
        put("/running/0", "again");
        put("/running/9", "newer");
        put("/running/added", "newer");

        assertThat(run(1, "revert /running --undelete --yes")).contains("/running/0: it was created again");

        assertThat(Stream.of("0", "1", "9", "added").map(name -> get("/running/" + name)))
                .containsExactly("again", "old", "newer", "newer");
    }

    @Test
    void aBusyZnodeIsNamedAndCanBeLeftOut() {
        put("/busy/hot", "first");
        long good = fill("/busy", 50, "good");
        fill("/busy", 50, "bad");
        put("/busy/hot", "second");
        PastTree past = client.asOf(new Zxid(good));
        Revert whole = past.previewRevert("/busy").block(SOON);
        put("/busy/hot", "third");
        assertThatThrownBy(() -> whole.apply().block(SOON)).hasMessageContaining("/busy/hot has changed");

        Revert partial = past.previewRevert("/busy", new RevertOptions(false, true, List.of()))
                .block(SOON);
        put("/busy/hot", "fourth");
        assertThatThrownBy(() -> partial.apply().block(SOON))
                .hasMessageContainingAll("/busy/hot has changed", "other znodes were reverted");
        assertThat(get("/busy/49")).isEqualTo("good");

        put("/busy/49", "bad");
        run(2, "revert /busy --yes --except /hot --to " + good);
        assertThat(run(1, "revert /busy --yes --except /busy/hot --to " + good)).contains("Partly reverted");
        assertThat(List.of(get("/busy/49"), get("/busy/hot"))).containsExactly("good", "fourth");
    }

    @Test
    void aVersionNeverGoesBack() {
        long first = put("/epoch", "0");
        IntStream.rangeClosed(1, 7).forEach(epoch -> put("/epoch", "" + epoch));
        run(0, "delete /epoch");
        run(0, "revert /epoch --undelete --yes");

        run(1, "set -v 0 /epoch deposed");
        run(0, "set -v 7 /epoch owner");

        run(0, "delete /epoch");
        put("/epoch", "created again");
        run(0, "revert /epoch --yes --to " + first);
        assertThat(client.raw().exists("/epoch").block(SOON).version()).isEqualTo(9);
    }

    @Test
    void aProducerDoesNotTakeTheNameOfAJobThatIsStillToBeRestored() {
        produce("/produced", 10, 8_000);
        Zxid good = client.lastSeen();
        run(0, "delete -r /produced");
        client.asOf(good)
                .previewRevert("/produced")
                .flatMapMany(Revert::applyWithProgress)
                .blockFirst(SOON);

        produce("/produced", 1, 1);
        run(0, "revert /produced --undelete --yes");

        assertThat(peer.children("/produced")).hasSize(11);
    }

    /** Fills and deletes a directory whose ACL gives nobody ADMIN, and returns the point in between. */
    private static Zxid loseJobsWithoutAdmin(String parent) {
        client.raw().create(CreateSpec.of(parent).acl(NO_ADMIN)).block(SOON);
        produce(parent, 10, 8_000);
        Zxid good = client.lastSeen();
        run(0, "delete -r " + parent);
        return good;
    }

    @Test
    void sequentialNamesAreReservedWithoutAdmin() {
        client.asOf(loseJobsWithoutAdmin("/plain"))
                .previewRevert("/plain")
                .flatMapMany(Revert::applyWithProgress)
                .blockFirst(SOON);
        assertThat(client.raw().acl("/plain").block(SOON).acl()).isEqualTo(NO_ADMIN);

        produce("/plain", 1, 8_000);
        run(0, "revert /plain --undelete --yes");

        assertThat(peer.children("/plain")).hasSize(11);
    }

    @Test
    void namesThatCannotBeReservedMakeTheRevertPartial() {
        loseJobsWithoutAdmin("/taken");
        client.raw().create(CreateSpec.of("/taken").acl(NO_ADMIN)).block(SOON);
        produce("/taken", 1, 8_000);

        assertThat(run(1, "revert /taken --undelete --yes")).contains("Partly reverted", "ADMIN");
        assertThat(peer.children("/taken")).hasSize(10);
    }

    @Test
    void aPartialRevertWithoutAdminGoesOnIfItsDirectoryIsCreatedMeanwhile() {
        Revert partial = client.asOf(loseJobsWithoutAdmin("/meanwhile"))
                .previewRevert("/meanwhile", new RevertOptions(false, true, List.of()))
                .block(SOON);
        client.raw().create(CreateSpec.of("/meanwhile").acl(NO_ADMIN)).block(SOON);

        assertThatThrownBy(() -> partial.apply().block(SOON)).hasMessageContaining("/meanwhile has changed");
        assertThat(peer.children("/meanwhile")).hasSize(10);
    }

    @Test
    void thePreviewWarnsBeforeItOverwritesANewJobWithAnOldName() {
        Zxid good = loseJobsWithoutAdmin("/reused");
        produce("/reused", 1, 1);

        assertThat(run(0, "revert /reused --dry-run --to " + good.value()))
                .contains("drops queued elements", "1 in /reused");
    }

    @Test
    void aJobWhoseNameWasGivenOutAgainIsReportedAsLeftOut() {
        produce("/renamed", 3, 1);
        run(0, "delete -r /renamed");
        produce("/renamed", 1, 2);

        assertThat(run(1, "revert /renamed --undelete --yes")).contains("Partly reverted", "/renamed/job-0000000000");
    }

    @Test
    void aDirectoryThatIsCreatedAfterThePreviewStillGetsItsCounter() {
        produce("/raced", 2, 1);
        client.raw().delete("/raced/job-0000000000").block(SOON);
        PastTree past = client.asOf(client.lastSeen());
        run(0, "delete -r /raced");
        Revert partial = past.previewRevert("/raced", new RevertOptions(false, true, List.of()))
                .block(SOON);
        put("/raced", "");
        assertThatThrownBy(() -> partial.apply().block(SOON)).hasMessageContaining("/raced has changed");

        produce("/raced", 1, 1);

        // The counter returns to 2 first, and the restored job raises it once more.
        assertThat(peer.children("/raced")).containsExactly("job-0000000001", "job-0000000003");
    }

    @Test
    void anAncestorsAclDoesNotOpenWhatTheChildHadClosed() {
        String anna = "--auth=anna:secret ";
        long open = put("/both/child", "secret");
        run(0, anna + "setacl /both/child auth::cdrwa,ip:10.0.0.1:r");
        run(0, anna + "delete /both/child");
        run(0, anna + "setacl /both auth::cdrwa,ip:127.0.0.1:r");

        run(1, anna + "revert /both --yes --to " + open);

        run(1, "get /both/child");
        assertThat(run(0, anna + "getacl /both/child")).doesNotContain("10.0.0.1");
    }

    @Test
    void aRevokedNetworkDoesNotRegainAnUndeletedChild() {
        String anna = "--auth=anna:secret ";
        put("/network/child", "secret");
        run(0, anna + "setacl -R /network auth::cdrwa,ip:127.0.0.0/8:r");
        run(0, anna + "delete /network/child");
        run(0, anna + "setacl -R /network auth::cdrwa");

        run(1, anna + "revert /network --undelete --yes");

        run(1, "get /network/child");
    }

    @Test
    void thePreviewWarnsOfQueuesAndCounters() {
        long then = put("/recipes/counter", "5");
        put("/recipes/counter", "12");
        SharedQueue.of("/recipes/queue", String.class).put(client, "job").block(SOON);

        assertThat(run(0, "revert /recipes --dry-run --to " + then))
                .contains("1 in /recipes/queue/ready", "lowers the number in /recipes/counter");
    }

    @Test
    void aRevertSucceedsIfBothStatesFitTheQuota() throws IOException {
        put("/quota/a", "x".repeat(900));
        long good = put("/quota/b", "");
        put("/quota/a", "");
        put("/quota/b", "x".repeat(900));
        peer.operator()
                .admin()
                .setQuota("/quota", new QuotaLimits(null, null, null, 1_000L))
                .block(SOON);

        run(0, "revert /quota --yes --to " + good);
    }

    @Test
    void aPurgedPartCanBeLeftOut() throws IOException {
        put("/purged/secret/key", "hunter2");
        long good = put("/purged/other", "good");
        run(0, "delete -r /purged");
        peer.operator().admin().purge("/purged/secret").block(SOON);

        assertThat(run(1, "revert /purged --yes --to " + good)).contains("--partial");
        assertThat(run(1, "revert /purged --yes --partial --to " + good)).doesNotContain("secret");
        assertThat(peer.children("/purged")).containsExactly("other");
    }

    @Test
    void closingASubtreeClosesTheChildrenThatWereDeletedEarlier() {
        long then = put("/closed/deep/child", "secret");
        run(0, "delete -r /closed/deep");
        run(0, "--auth=anna:secret setacl -R /closed auth::cdrwa");

        for (String read : List.of("get --at " + then, "export --at " + then, "history", "history --timeline")) {
            assertThat(cli.run((read + " /closed/deep/child").split(" ", -1)).out())
                    .as(read)
                    .doesNotContain("secret", "znode deleted");
        }
        assertThat(run(0, "--auth=anna:secret export --at " + then + " /closed/deep/child"))
                .contains("secret");
    }

    @Test
    void aChildThatItsAncestorHasClosedComesBackClosed() {
        String anna = "--auth=anna:secret ";
        for (String form : List.of(" --undelete", "/deep --undelete", " --to THEN", " --undelete --reopen")) {
            String top = "/shut" + form.length();
            long then = put(top + "/deep/child", "secret");
            run(0, "delete -r " + top + "/deep");
            run(0, anna + "setacl -R " + top + " auth::cdrwa");

            run(form.contains("reopen") ? 0 : 1, anna + "revert --yes " + top + form.replace("THEN", "" + then));

            run(0, anna + "get " + top + "/deep/child");
            run(form.contains("reopen") ? 0 : 1, "get " + top + "/deep/child");
        }
    }

    @Test
    void aChildThatWasOpenBelowAClosedParentComesBackOpen() {
        long then = put("/ajar/child", "public");
        run(0, "--auth=anna:secret setacl --only /ajar auth::cdrwa");
        run(0, "--auth=anna:secret delete /ajar/child");

        run(1, "--auth=anna:secret revert /ajar --yes --to " + then);

        assertThat(get("/ajar/child")).isEqualTo("public");
    }

    @Test
    void bulkWritesFitALowRequestLimit() {
        List<Acl> acl = Stream.concat(
                        Stream.of(Acl.OPEN),
                        IntStream.range(0, 20).mapToObj(i -> new Acl(Acl.READ, new Identity("ip", "10.0.0." + i))))
                .toList();
        put("/bulk", "");
        Flux.range(0, 100)
                .flatMap(i -> client.raw()
                        .create(CreateSpec.of("/bulk/" + "\u4e16".repeat(100) + i)
                                .data(new byte[300])
                                .acl(acl)))
                .blockLast(SOON);
        String export = cli.run("export", "--acl", "/bulk").out();

        run(0, "cp -r --acl /bulk /copied");
        assertThat(cli.withInput(export, "import", "--into", "/imported", "-").code())
                .isZero();
        run(0, "delete -r /bulk");
        assertThat(run(0, "revert /bulk --undelete --yes")).doesNotContain("atomic");

        assertThat(List.of("/bulk", "/copied", "/imported"))
                .allSatisfy(top -> assertThat(peer.children(top)).hasSize(100));
    }
}
