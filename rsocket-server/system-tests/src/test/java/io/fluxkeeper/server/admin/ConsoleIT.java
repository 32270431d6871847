package io.fluxkeeper.server.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NodeExistsException;
import io.fluxkeeper.client.cli.Cli;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.LockSpec;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.browser.Browser;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.server.EmbeddedEnsemble;
import io.fluxkeeper.server.config.ConfigKey;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Drives the console in headless Chromium as an operator would. Screenshots go to {@code target/console}. */
@Timeout(180)
@Tag("slow")
class ConsoleIT {
    private static final Duration SOON = Duration.ofSeconds(40);
    private static final Path PICTURES = Path.of("target", "console");
    private static final String ENTER = "\ue007";
    private static final String LEFT = "\ue012";
    private static final String RIGHT = "\ue014";
    private static final String DOWN = "\ue015";

    @TempDir
    private static Path directory;

    private static EmbeddedEnsemble ensemble;
    private static FluxkeeperClient client;
    private static Browser browser;
    private static String annasToken;

    @BeforeAll
    static void start() throws IOException, InterruptedException {
        assumeTrue(
                Browser.isInstalled(),
                "the console is not tested: there is no chromedriver (apt-get install chromium chromium-driver)");
        Files.createDirectories(PICTURES);
        ensemble = EmbeddedEnsemble.start(
                        3, peer -> peer.set(ConfigKey.ADMIN, "127.0.0.1:0").set(ConfigKey.SUPER, "user:anna"))
                .block(SOON);
        ensemble.ready().block(SOON);
        client = FluxkeeperClient.builder()
                .addresses(ensemble.addresses().stream().map(Object::toString).toArray(String[]::new))
                .connect()
                .block(SOON);
        set("/settings", "{\"greeting\":\"hello\",\"limits\":[1,12345678901234567890]}");
        annasToken = addAnna();
        browser = Browser.start(directory);
        browser.resize(1200, 800);
        signInAtFollower();
    }

    /** A new ensemble supports users only after it raises its semantics version, shortly after startup. */
    private static String addAnna() {
        await().atMost(SOON).until(() -> command("--json", "settings").contains("\"enforceAcls\",\"value\":1,"));
        command("users", "add", "--no-password", "anna");
        return command("users", "token", "anna", "console").strip();
    }

    private static String command(String... words) {
        PeerId peer = ensemble.peers().iterator().next();
        Stream<String> options = Stream.of(
                "-c",
                ensemble.peer(peer).orElseThrow().clientAddress().toString(),
                "--token-file",
                ensemble.dataDirectory(peer).resolve("operator.token").toString());
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        int code = Cli.run(
                Stream.concat(options, Stream.of(words)).toArray(String[]::new),
                InputStream.nullInputStream(),
                new PrintStream(out, true, StandardCharsets.UTF_8),
                System.err,
                new AtomicBoolean());
        assertThat(code).isZero();
        return out.toString(StandardCharsets.UTF_8);
    }

    private static void signInAtFollower() throws IOException, InterruptedException {
        PeerId shown = ensemble.peers().stream()
                .filter(peer -> !peer.equals(ensemble.leader().orElseThrow()))
                .findFirst()
                .orElseThrow();
        browser.open(URI.create(
                "http://" + ensemble.peer(shown).orElseThrow().adminAddress().orElseThrow() + "/console"));

        browser.type("#token", "wrong");
        browser.click("#entrance button");
        browser.awaitText("#refusal", "operator.token");
        browser.type(
                "#token",
                Files.readString(ensemble.dataDirectory(shown).resolve("operator.token"))
                        .strip());
        browser.press(ENTER);
        browser.awaitText("#who", "this peer's operator");
        browser.click("#leave");
        browser.awaitText("#entrance", "Sign in");
        browser.type("#token", "anna:" + annasToken + ENTER);
        browser.awaitText("#who", "Signed in as anna");
        browser.awaitText("#link", "live");
        browser.awaitText("#tree", "settings");
    }

    @AfterAll
    static void end() throws IOException, InterruptedException {
        if (browser != null) {
            browser.close();
            client.close().block(SOON);
            ensemble.close().block(SOON);
        }
    }

    private static void set(String path, String value) {
        client.raw()
                .create(path, null)
                .onErrorComplete(NodeExistsException.class)
                .block(SOON);
        client.raw().set(path, value.getBytes(StandardCharsets.UTF_8)).block(SOON);
    }

    private static String value(String path) {
        return new String(client.raw().get(path).block(SOON).data(), StandardCharsets.UTF_8);
    }

    /** Selects the znode by searching for it, which works however the tree is expanded. */
    private static void choose(String path) throws IOException, InterruptedException {
        browser.awaitText("#tree", path.split("/", -1)[1]); // the follower has applied the write
        browser.type("#sought", path.substring(path.lastIndexOf('/') + 1));
        browser.click("#search button");
        browser.awaitText("#found", path);
        browser.click("#found li:first-child button");
        browser.awaitText("#path", path);
    }

    private static void unfold(String details) throws IOException, InterruptedException {
        if (!browser.run("return document.querySelector(arguments[0]).open", details)
                .asBoolean()) {
            browser.click(details + " summary");
        }
    }

    private static String typed() throws IOException, InterruptedException {
        return browser.run("return document.getElementById('value').value").asText();
    }

    private static void awaitTyped(String value) {
        await().atMost(SOON).untilAsserted(() -> assertThat(typed()).isEqualTo(value));
    }

    @Test
    void valueIsPrettyPrintedAndEdited() throws Exception {
        choose("/settings");
        browser.awaitText("#json", "As JSON");
        unfold("#json");
        browser.awaitText("#laid-out", "\"greeting\": \"hello\",\n");
        browser.awaitText("#laid-out", "    12345678901234567890\n");
        browser.photograph(PICTURES.resolve("znode.png"));

        browser.type("#value", "{\"greeting\":\"bye\"}");
        browser.click("#save");

        browser.awaitText("#version", "version 2");
        assertThat(value("/settings")).isEqualTo("{\"greeting\":\"bye\"}");
    }

    @Test
    void anEarlierValueIsRestoredEvenAfterADelete() throws Exception {
        String large = "rate=100 <b>€</b> ".repeat(15_000);
        set("/pushed", large);
        set("/pushed", "rate=0");
        choose("/pushed");
        awaitTyped("rate=0");
        unfold("#history");
        browser.awaitText("#reach", "The history begins at zxid");
        browser.awaitText("#revisions li:nth-child(2)", "rate=100 <b>€</b>");
        browser.photograph(PICTURES.resolve("history.png"));
        browser.click("#revisions li:nth-child(2) button");
        browser.awaitText("#asked", "Set /pushed");
        browser.click("#agree");
        browser.awaitText("#version", "version 3");
        await().atMost(SOON).until(() -> value("/pushed").equals(large));

        client.at("/pushed").delete().block(SOON);
        browser.awaitText("#news", "has been deleted");
        choose("/settings");
        browser.type("#sought", "/pushed" + ENTER);
        browser.awaitText("#revisions li:nth-child(1)", "deleted");
        browser.awaitText("#revisions li:nth-child(3)", "rate=0");
        browser.click("#revisions li:nth-child(3) button");
        browser.awaitText("#asked", "Create /pushed");
        browser.click("#agree");
        awaitTyped("rate=0");
        browser.click("#history summary");
    }

    @Test
    void aNewerVersionIsShownBeforeItIsOverwritten() throws Exception {
        set("/shared", "old");
        choose("/shared");
        awaitTyped("old");
        browser.type("#value", "mine");
        set("/shared", "theirs\u202e");
        browser.awaitText("#news", "changed meanwhile");

        browser.click("#save");
        browser.awaitText("#shown", "theirs\\u202e");
        browser.photograph(PICTURES.resolve("question.png"));
        browser.click("#question button[value=no]");
        assertThat(value("/shared")).isEqualTo("theirs\u202e");

        browser.click("#save");
        browser.awaitText("#shown", "theirs");
        browser.click("#agree");
        await().atMost(SOON).until(() -> value("/shared").equals("mine"));
    }

    @Test
    void recreatedZnodeIsNotOverwrittenWithoutConfirmation() throws Exception {
        set("/reborn", "old");
        choose("/reborn");
        awaitTyped("old");
        browser.type("#value", "mine");
        client.raw().delete("/reborn").block(SOON);
        set("/reborn", "theirs");

        browser.click("#save");
        browser.awaitText("#asked", "deleted and created again");
        browser.click("#question button[value=no]");
        assertThat(value("/reborn")).isEqualTo("theirs");

        browser.awaitText("#news", "deleted and created again");
        browser.click("#undo");
        awaitTyped("theirs");
    }

    @Test
    void editsSurviveAClickAndKeepLineEndings() throws Exception {
        set("/windows", "a\r\nb");
        choose("/windows");
        awaitTyped("a\nb");
        browser.type("#value", "a\nc");
        choose("/windows");
        browser.click("#save");
        browser.awaitText("#version", "version 2");
        assertThat(value("/windows")).isEqualTo("a\r\nc");
    }

    @Test
    void aZnodeIsCreatedAndDeleted() throws Exception {
        set("/parent", "");
        choose("/parent");
        unfold("#new");
        browser.type("#child-value", "born");
        browser.type("#child", "offspring" + ENTER);
        browser.awaitText("#path", "/parent/offspring");
        assertThat(value("/parent/offspring")).isEqualTo("born");

        choose("/parent/offspring");
        unfold("#about");
        browser.click("#remove");
        browser.awaitText("#asked", "Permanently delete /parent/offspring");
        browser.click("#agree");
        await().atMost(SOON).until(() -> browser.text("#path").equals("/parent"));
        assertThat(client.raw()
                        .sync()
                        .then(client.raw().exists("/parent/offspring"))
                        .blockOptional(SOON))
                .isEmpty();

        browser.click("#found button");
        browser.awaitText("#news", "does not exist");
        assertThat(browser.text("#stat")).as("that of the parent").isEmpty();

        browser.click("[data-view=changes]");
        browser.type("#filter", "offspring");
        browser.awaitText("#log", "created");
        browser.click("#kind option[value=DELETED]");
        browser.awaitText("#log", "deleted");
        assertThat(browser.text("#log")).doesNotContain("created");
        browser.click("#kind option");
        browser.click("[data-view=znodes]");
    }

    @Test
    void onlyADisplayedZnodeIsReportedAsDeleted() throws Exception {
        set("/doomed", "");
        choose("/doomed");
        client.raw().delete("/doomed").block(SOON);
        browser.awaitText("#news", "has been deleted");

        browser.run("""
                performance.clearResourceTimings();
                return import(new URL("znode.js", document.querySelector("script").src)).then(znode => {
                  znode.again(); // as after a change of the znode that is left
                  return znode.show("/never");
                });
                """);
        String readings = "return performance.getEntries().filter(read => read.name.endsWith('never')).length";
        await().atMost(SOON).until(() -> browser.run(readings).asInt() >= 2);
        assertThat(browser.text("#news")).contains("does not exist");
    }

    @Test
    void treeSupportsKeyboardNavigation() throws Exception {
        client.raw().createWithParents("/!keys/below", null).block(SOON);
        browser.awaitText("#tree", "!keys");
        browser.click("#tree > li > button:not([aria-expanded])");
        browser.press(DOWN + RIGHT);
        browser.awaitText("#tree", "below");
        browser.press(DOWN + ENTER);
        browser.awaitText("#path", "/!keys/below");
        browser.awaitText("#tree [aria-current=true]", "below");
        browser.press(LEFT + LEFT);
        assertThat(browser.text("#tree")).doesNotContain("below");
    }

    @Test
    void everyViewFitsAPhoneScreenAndSupportsDarkMode() throws Exception {
        String path = "/a-name-that-is-much-longer-than-a-telephone-is-wide_" + "x".repeat(40);
        set(path, "{\"long\":\"" + "y".repeat(100) + "\"}");
        choose(path);
        browser.click("[data-view=changes]");
        browser.type("#filter", "/");
        String ground = "return getComputedStyle(document.body).backgroundColor";
        assertThat(browser.run(ground).asText()).isEqualTo("rgb(243, 245, 244)");
        browser.prefer("dark");
        assertThat(browser.run(ground).asText()).isEqualTo("rgb(16, 20, 18)");
        browser.resize(360, 900);
        try {
            assertThatItFits("peers", "semanticsVersion");
            assertThatItFits("clients", "127.0.0.1:");
            assertThatItFits("changes", path);
            assertThatItFits("znodes", path);
        } finally {
            browser.prefer("light");
            browser.resize(1200, 800);
        }
    }

    private static void assertThatItFits(String view, String shown) throws IOException, InterruptedException {
        browser.click("[data-view=" + view + "]");
        browser.awaitText("#" + view, shown);
        browser.photograph(PICTURES.resolve("telephone-" + view + ".png"));
        assertThat(browser.run("return innerWidth").asInt()).isEqualTo(360);
        assertThat(browser.run("return document.documentElement.scrollWidth").asInt())
                .as(view)
                .isLessThanOrEqualTo(360);
    }

    @Test
    void peersAreShownWithTheirLagAndDisks() throws Exception {
        browser.click("[data-view=peers]");
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(
                                browser.text("#peer-table").lines().skip(1))
                        .hasSize(3)
                        .allMatch(peer -> peer.matches(".*\t(leading|following)\t0\t[0-9.]+ GiB\t[0-9.]+ ms\t.*")));
        browser.awaitText("#this-peer", "Last backup");
        browser.awaitText("#settings", "enforceAcls");
        browser.click("[data-view=znodes]");
    }

    @Test
    void userContentIsEscaped() throws Exception {
        String written = "<img src=x onerror=\"document.title='run'\">\u202egnp.exe";
        client.raw()
                .create("/" + "<b>bold<b>", written.getBytes(StandardCharsets.UTF_8))
                .block(SOON);
        choose("/<b>bold<b>");

        awaitTyped(written);
        browser.awaitText("#value-hint", "invisible characters");
        unfold("#json");
        browser.awaitText("#laid-out", "\\u202egnp.exe");
        assertThat(browser.run("return document.querySelectorAll('main b, main img').length")
                        .asInt())
                .isZero();
        assertThat(browser.run("return document.title").asText()).isEqualTo("Fluxkeeper");
    }

    @Test
    void lineBreakInAnAclDoesNotStartANewEntry() throws Exception {
        Acl forged = new Acl(Acl.READ, new Identity("sasl", "x\nworld:anyone"));
        client.raw()
                .create("/forged", null, CreateMode.PERSISTENT, List.of(forged))
                .block(SOON);
        choose("/forged");
        unfold("#about");

        browser.awaitText("#stat", "sasl:x\\u000aworld:anyone:r");
    }

    @Test
    void treeUpdatesLiveAndShowsLockHolders() throws Exception {
        client.raw().create("/lock", null).block(SOON);
        choose("/lock");
        for (String reader : List.of("ada", "bob")) {
            DistributedLock.of(LockSpec.shared("/lock").heldBy(reader))
                    .acquire(client)
                    .block(SOON);
        }
        client.raw()
                .create("/lock/a-", "eve".getBytes(StandardCharsets.UTF_8), CreateMode.EPHEMERAL_SEQUENTIAL)
                .block(SOON);

        browser.awaitText("#waiting li:nth-child(1)", "ada holds");
        browser.awaitText("#waiting li:nth-child(2)", "bob holds");
        browser.awaitText("#waiting li:nth-child(3)", "eve waits");
        browser.photograph(PICTURES.resolve("lock.png"));
        browser.click("[data-view=clients]");
        browser.awaitText("#client-table", "127.0.0.1:");
        browser.click("[data-view=changes]");
        browser.type("#filter", "/lock/a");
        browser.awaitText("#log", "/lock/a-0000000002");
        assertThat(browser.text("#log")).doesNotContain("shared-lock");
        browser.photograph(PICTURES.resolve("changes.png"));
        browser.click("[data-view=znodes]");
    }

    @Test
    void consoleSurvivesLeaderFailure() throws Exception {
        signInAtFollower();
        PeerId leader = ensemble.leader().orElseThrow();
        ensemble.kill(leader).block(SOON);
        browser.click("[data-view=peers]");
        browser.awaitText("#peer-table", "unreachable");
        browser.awaitText("#peer-table", "leading");
        browser.photograph(PICTURES.resolve("peers.png"));
        browser.click("[data-view=znodes]");

        set("/after", "the leader");
        browser.awaitText("#tree", "after"); // can only come from the change stream
        browser.awaitText("#link", "live");
        choose("/after");
        awaitTyped("the leader");
        browser.type("#value", "its successor");
        browser.click("#save");
        await().atMost(SOON).until(() -> value("/after").equals("its successor"));
        ensemble.start(leader).block(SOON);
    }
}
