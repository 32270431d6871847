package io.fluxkeeper.server.admin;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.fluxkeeper.client.CreateSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import io.fluxkeeper.client.MultiBuilder;
import io.fluxkeeper.client.NodeExistsException;
import io.fluxkeeper.client.WatchSpec;
import io.fluxkeeper.client.cli.Cli;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.Lease;
import io.fluxkeeper.client.recipe.lock.LockSpec;
import io.fluxkeeper.client.recipe.partition.Worker;
import io.fluxkeeper.client.recipe.queue.SharedQueue;
import io.fluxkeeper.client.recipe.task.Tasks;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.browser.Browser;
import io.fluxkeeper.core.protocol.SubtreeMove;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.AclFormat;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.QuotaLimits;
import io.fluxkeeper.server.EmbeddedEnsemble;
import io.fluxkeeper.server.TestPorts;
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
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Drives the console in headless Chromium as an operator would. Screenshots go to {@code target/console}. */
@Tag("slow")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConsoleIT {
    private static final Path PICTURES = Path.of("target", "console");
    private static final String BACKSPACE = "\ue003";
    private static final String TAB = "\ue004";
    private static final String CONTROL = "\ue009";
    private static final String ESCAPE = "\ue00c";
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
    private static PeerId shown;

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

    private static String addAnna() {
        command("users", "add", "--no-password", "anna");
        return command("users", "token", "--replace", "anna", "console").strip();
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
        shown = ensemble.peers().stream()
                .filter(peer -> !peer.equals(ensemble.leader().orElseThrow()))
                .findFirst()
                .orElseThrow();
        openSignedOut(ensemble, shown);

        browser.type("#token", "wrong");
        browser.click("#sign-in button");
        browser.awaitText("#sign-in-error", "operator.token");
        browser.type(
                "#token",
                Files.readString(ensemble.dataDirectory(shown).resolve("operator.token"))
                        .strip());
        browser.press(ENTER);
        browser.awaitText("#who", "this peer's operator");
        signOut();
        signInAsAnna();
        view("znodes");
        browser.awaitText("#tree", "settings");
    }

    private static URI page(EmbeddedEnsemble peers, PeerId peer, String path) {
        return URI.create(
                "http://" + peers.peer(peer).orElseThrow().adminAddress().orElseThrow() + path);
    }

    /** Opens the console as if the tab had left it long ago, so that its cookie has expired. */
    private static void openSignedOut(EmbeddedEnsemble peers, PeerId peer) throws IOException, InterruptedException {
        browser.open(page(peers, peer, "/livez"));
        browser.deleteCookies();
        browser.open(page(peers, peer, "/console"));
        browser.awaitText("#sign-in", "Sign in");
    }

    private static void signOut() throws IOException, InterruptedException {
        browser.click("#leave");
        browser.awaitText("#sign-in", "Sign in");
    }

    private static void signInAsAnna() throws IOException, InterruptedException {
        browser.type("#token", "anna:" + annasToken + ENTER);
        browser.awaitText("#who", "Signed in as anna");
        browser.awaitText("#link", "Live");
    }

    @BeforeEach
    void showTree() throws IOException, InterruptedException {
        view("znodes");
        awaitElement("#znode[data-state]:not([inert])");
        tab("content");
        if (!browser.text("#done").isEmpty()) {
            browser.click("#dismiss");
        }
    }

    private static void tab(String panel) throws IOException, InterruptedException {
        browser.click("[role=tab][aria-controls=" + panel + "]");
    }

    /** Lets the matching requests reach the peer, but holds their responses back until {@link #releaseResponses}. */
    private static void holdResponses(String method, String urlStart) throws IOException, InterruptedException {
        browser.run("""
                const [method, start] = arguments, send = fetch;
                const held = new Promise(resolve => window.release = () => { window.fetch = send; resolve(); });
                window.fetch = (url, options) => options.method === method && url.startsWith(start)
                  ? send(url, options).then(response => held.then(() => response)) : send(url, options);
                """, method, urlStart);
    }

    /** Lets the requests that match both prefixes reach the peer, but fails them until {@link #releaseResponses}. */
    private static void loseResponses(String method, String urlStart) throws IOException, InterruptedException {
        browser.run("""
                const [method, start] = arguments, send = fetch;
                window.release = () => window.fetch = send;
                window.fetch = (url, options) => options.method.startsWith(method) && url.startsWith(start)
                  ? send(url, options).then(() => Promise.reject(new TypeError())) : send(url, options);
                """, method, urlStart);
    }

    /** Returns how many matching requests the page starts during the action. */
    private static int requestsDuring(String method, String urlStart, Executable action) throws Throwable {
        browser.run("""
                const [method, start] = arguments, send = fetch;
                let count = 0;
                window.stopCounting = () => { window.fetch = send; return count; };
                window.fetch = (url, options) => {
                  count += options.method === method && url.startsWith(start);
                  return send(url, options);
                };
                """, method, urlStart);
        action.execute();
        return browser.run("return stopCounting()").asInt();
    }

    private static void releaseResponses() throws IOException, InterruptedException {
        browser.run("release()");
    }

    private static void view(String name) throws IOException, InterruptedException {
        if (browser.text("#views").isEmpty()) {
            browser.click("#menu");
        }
        browser.click("[data-view=" + name + "]");
        await().pollDelay(Duration.ZERO).until(() -> !browser.text("#" + name).isEmpty());
    }

    private static void confirm(String question) throws IOException, InterruptedException {
        browser.awaitText("#question-text", question);
        browser.click("#agree");
    }

    private static void press(String label) throws IOException, InterruptedException {
        String button = "button[aria-label='" + label + "']";
        await().until(() -> !browser.text(button).isEmpty());
        browser.click(button);
    }

    private static FluxkeeperClientBuilder clientOfShownPeer() {
        return FluxkeeperClient.builder()
                .addresses(ensemble.peer(shown).orElseThrow().clientAddress().toString())
                .givenAddressesOnly();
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
        browser.type("#search-text", path.substring(path.lastIndexOf('/') + 1));
        browser.click("#search button");
        browser.awaitText("#found", path);
        browser.click("#found li > *");
        browser.awaitText("#znode:not([inert]) #path", path);
    }

    private static void unfold(String details) throws IOException, InterruptedException {
        if (!browser.run("return document.querySelector(arguments[0]).open", details)
                .asBoolean()) {
            browser.click(details + " summary");
        }
    }

    /** Replaces an editor's text by typing. */
    private static void edit(String editor, String text) throws IOException, InterruptedException {
        browser.click(editor);
        browser.press(CONTROL + "a");
        browser.press(BACKSPACE + text);
    }

    private static void awaitElement(String selector) {
        await().until(() -> browser.run("return !!document.querySelector(arguments[0])", selector)
                .asBoolean());
    }

    private static String typed() throws IOException, InterruptedException {
        return browser.run("return ace.edit('value').getValue()").asText();
    }

    private static void awaitTyped(String value) {
        await().untilAsserted(() -> assertThat(typed()).isEqualTo(value));
    }

    @Test
    void valueIsPrettyPrintedAndEdited() throws Exception {
        choose("/settings");
        browser.awaitText("#json", "As JSON");
        unfold("#json");
        browser.awaitText("#formatted-json", "\"greeting\": \"hello\",\n");
        browser.awaitText("#formatted-json", "    12345678901234567890\n");
        browser.photograph(PICTURES.resolve("znode.png"));

        edit("#value", "{\"greeting\":\"bye\"}");
        browser.click("#save");

        browser.awaitText("#version", "version 2");
        assertThat(value("/settings")).isEqualTo("{\"greeting\":\"bye\"}");
    }

    @Test
    void aReloadKeepsTheSignInWithoutStoringTheToken() throws Exception {
        String stored =
                "return [document.cookie, ...Object.values(sessionStorage), ...Object.values(localStorage)].join('')";
        choose("/settings");
        for (int reloads = 0; reloads < 2; reloads++) {
            browser.reload();
            browser.awaitText("#who", "Signed in as anna");
            browser.awaitText("#path", "/settings");
        }
        assertThat(browser.run(stored).asText()).isEmpty();

        browser.open(page(ensemble, shown, "/livez"));
        assertThat(browser.run(stored).asText())
                .isNotEmpty()
                .doesNotContain(annasToken, HexFormat.of().formatHex(annasToken.getBytes(StandardCharsets.UTF_8)));
        openSignedOut(ensemble, shown);
        signInAsAnna();

        signOut();
        browser.reload();
        browser.awaitText("#sign-in", "Sign in");
        signInAsAnna();
    }

    @Test
    void aRevokedTokenSignsTheTabOutAndSaysSo() throws Exception {
        signOut();
        browser.type(
                "#token", "anna:" + command("users", "token", "anna", "laptop").strip() + ENTER);
        browser.awaitText("#link", "Live");
        view("users");
        press("Revoke laptop of anna");
        confirm("Revoke the token laptop");

        browser.awaitText("#sign-in-error", "not valid any more");
        signInAsAnna();
    }

    @Test
    void theReplacementOfTheTabsOwnTokenStaysUntilItIsCopied() throws Exception {
        signOut();
        browser.type(
                "#token", "anna:" + command("users", "token", "anna", "desk").strip() + ENTER);
        browser.awaitText("#link", "Live");
        view("users");
        press("New token for anna");
        browser.press("desk" + ENTER);
        confirm("already has a token for desk");

        browser.awaitText("#offline", "not valid any more");
        browser.awaitText("#issued", "earlier token");
        String issued = browser.text("#issued pre");
        browser.click("#hide-token");
        browser.awaitText("#sign-in-error", "not valid any more");
        browser.type("#token", issued + ENTER);
        browser.awaitText("#link", "Live");
    }

    @Test
    void aReloadAsksBeforeItDiscardsAnEdit() throws Exception {
        String asks = "return !dispatchEvent(new Event('beforeunload', { cancelable: true }))";
        set("/draft", "old");
        choose("/draft");
        edit("#value", "new");
        boolean whileEdited = browser.run(asks).asBoolean();
        browser.click("#undo");

        assertThat(whileEdited).isTrue();
        assertThat(browser.run(asks).asBoolean()).isFalse();
    }

    @Test
    void eightVisibleWindowsAreAllLiveAndCanStillSendRequests() throws Exception {
        set("/screens", "old");
        choose("/screens");
        String ready = "return others.filter(other => other.document.querySelector('#sign-in:not([hidden])')).length";
        String showing = """
                return others.filter(other => !other.document.hidden
                  && other.document.getElementById('link').textContent === 'Live'
                  && other.document.getElementById('version').textContent.startsWith(arguments[0])).length""";
        browser.run(
                "window.others = [...Array(7)].map(() => open(location.href, '_blank', 'popup,width=400,height=300'))");
        try {
            await().until(() -> browser.run(ready).asInt() == 7);
            browser.run("""
                    others.forEach(other => {
                      other.document.getElementById('token').value = arguments[0];
                      other.document.getElementById('sign-in').requestSubmit();
                    })""", "anna:" + annasToken);
            await().until(() -> browser.run(showing, "version 1").asInt() == 7);

            edit("#value", "new");
            browser.click("#save");

            await().until(() -> browser.run(showing, "version 2").asInt() == 7);
        } finally {
            browser.run("others.forEach(other => other.close())");
        }
        set("/screens", "after they have closed");
        awaitTyped("after they have closed");
    }

    @Test
    void whatIsTypedDuringASaveIsKept() throws Exception {
        set("/slow", "old");
        choose("/slow");
        edit("#value", "first");
        holdResponses("PUT", "znode");
        browser.click("#save");
        await().until(() -> value("/slow").equals("first"));
        edit("#value", "first and second");
        releaseResponses();
        browser.awaitText("#version", "version 2");
        assertThat(typed()).isEqualTo("first and second");
        browser.click("#save");
        browser.awaitText("#version", "version 3");
        assertThat(value("/slow")).isEqualTo("first and second");

        edit("#value", "third");
        set("/slow", "theirs");
        holdResponses("PUT", "znode");
        browser.click("#save");
        edit("#value", "third and fourth");
        releaseResponses();
        confirm("Overwrite this?");
        browser.awaitText("#version", "version 5");
        assertThat(typed()).isEqualTo("third and fourth");
        browser.click("#undo");

        tab("access");
        browser.click("#acl [value=d]");
        holdResponses("PUT", "acl");
        browser.click("#acl-save");
        browser.click("#acl [value=w]");
        releaseResponses();
        browser.awaitText("#acl-summary", "world:anyone:crwa");
        browser.click("#acl-save");
        browser.awaitText("#acl-summary", "world:anyone:cra");

        browser.click("#new");
        holdResponses("POST", "znode");
        browser.type("#child", "one" + ENTER);
        edit("#child-value", "for the next child");
        releaseResponses();
        browser.awaitText("#create-note", "Created /slow/one");
        browser.awaitText("#child-value", "for the next child");
        browser.click("#create-cancel");
    }

    @Test
    void purgeErasesOnlyThePathThatIsTypedInItsDialog() throws Exception {
        set("/innocent", "old");
        String before = client.raw().get("/innocent").block(SOON).stat().mzxid().toString();
        set("/innocent", "new");
        set("/leaked", "hunter2");
        set("/leaked", "replaced");
        browser.run("location.hash = '#/past/'");
        browser.awaitText("#purge", "Purge");
        browser.type("#past-path", "/leaked");
        browser.click("#purge");
        browser.awaitText("#purge-confirm:disabled", "Purge");
        browser.press("/");
        browser.awaitText("#purge-effects", "the past of the whole ensemble");

        holdResponses("GET", "past");
        browser.press("leaked" + ENTER);
        browser.awaitText("#purge-confirm:disabled", "Purge");
        releaseResponses();
        browser.awaitText("#purge-effects", "at and below \"/leaked\"");
        browser.photograph(PICTURES.resolve("purge.png"));
        browser.press(ENTER);

        browser.awaitText("#done-text", "Purged the past of \"/leaked\".");
        assertThat(command("get", "/innocent", "--at", before)).contains("old");
        assertThat(command("history", "--reach", "/leaked")).contains("purged");
    }

    @Test
    void noButtonActsOnAZnodeThatIsNotShownYet() throws Exception {
        browser.run("location.hash = '#/znodes/shown'");
        browser.awaitText("#gone", "Restore this znode");
        holdResponses("GET", "znode?");
        try {
            browser.run("location.hash = '#/znodes/settings'");
            awaitElement("#znode[inert]");
            assertThat(browser.text("#path")).isEqualTo("/shown");
        } finally {
            releaseResponses();
        }
        browser.awaitText("#znode:not([inert]) #path", "/settings");
    }

    @Test
    void aSecondQuestionDoesNotTakeOverTheAnswerToTheFirst() throws Exception {
        set("/spared", "old");
        choose("/spared");
        edit("#value", "edited");
        browser.click("#remove");
        browser.awaitText("#question-text", "Delete /spared?");
        browser.run("location.hash = '#/znodes/settings';"
                + "return new Promise(resolve => addEventListener('hashchange', () => resolve()))");
        assertThat(browser.text("#question-text")).contains("Delete /spared?");
        browser.press(ESCAPE);
        confirm("Leave /spared without saving?");

        browser.awaitText("#path", "/settings");
        assertThat(value("/spared")).isEqualTo("old");
    }

    @Test
    void tabsSearchAndMenuWorkWithTheKeyboard() throws Exception {
        choose("/settings");
        tab("content");
        browser.press(RIGHT);
        browser.awaitText("#acl-summary", "world:anyone");
        browser.press("/");
        awaitElement("#search-text:focus");
        try {
            browser.resize(360, 800);
            browser.click("#menu");
            browser.awaitText("#views", "ENSEMBLE");
            browser.press(ESCAPE);
            assertThat(browser.text("#views")).isEmpty();
        } finally {
            browser.resize(1200, 800);
        }
    }

    @Test
    void theEditorHighlightsChecksAndSearchesWithThePeersOwnFiles() throws Exception {
        browser.warnings();
        browser.reload();
        browser.awaitText("#link", "Live");
        set("/syntax", "pool.size=1");
        choose("/syntax");
        browser.awaitText("#value .ace_variable", "pool.size");
        set("/syntax", "<pool size='1'/>");
        browser.awaitText("#value .ace_attribute-name", "size");
        set("/syntax", "pool:\n  size: 17");
        browser.awaitText("#value .ace_numeric", "17");
        set("/syntax", "[\n" + "  {\"size\": 1},\n".repeat(20) + "  \"last\" \"line\"\n]");
        browser.awaitText("#value", "last");
        browser.awaitText("#value .ace_gutter-cell.ace_error", "22");

        browser.click("#value");
        browser.press(CONTROL + "f");
        awaitElement("#value .ace_search_field:focus");
        browser.press("size" + ENTER);
        browser.awaitText("#value .ace_search_counter", "of 20");
        browser.photograph(PICTURES.resolve("editor.png"));
        browser.press(ESCAPE);
        browser.press(ESCAPE);
        browser.press(TAB);
        assertThat(typed()).as("Tab after Escape leaves the editor").hasSameSizeAs(value("/syntax"));
        assertThat(browser.warnings())
                .as("missing files and policy violations")
                .noneMatch(line -> line.contains("/console/"));
    }

    @Test
    void theEditorsUndoDoesNotBringInAnotherZnodesValue() throws Exception {
        set("/former", "theirs");
        set("/latter", "mine");
        choose("/former");
        choose("/latter");
        edit("#value", "x");
        browser.press(CONTROL + "zzzz");
        awaitTyped("mine");
        browser.awaitText("#save:disabled", "Save");
    }

    @Test
    void theEditorChangesOnlyWhatIsTypedEvenInAHugeLine() throws Exception {
        String text = "\ufeff[\t\u00a0\u2028\u0085\ud83d\ude00 " + "{\"a\":1},".repeat(100_000) + " \r\n";
        set("/verbatim", text);
        choose("/verbatim");
        browser.awaitText("#version", "version 1");
        browser.click("#value");
        browser.press(CONTROL + "a");
        browser.press(RIGHT + "x");
        browser.click("#save");
        await().until(() -> value("/verbatim").equals(text + "x"));
        browser.awaitText("#version", "version 2");
        choose("/settings"); // the large text would slow down the next test
    }

    @Test
    void theButtonThatDeletesIsRed() throws Exception {
        choose("/settings");
        browser.click("#remove");
        browser.awaitText("#agree", "Delete");
        String colour = browser.run("return getComputedStyle(document.getElementById('agree')).backgroundColor")
                .asText();
        browser.photograph(PICTURES.resolve("delete-button.png"));
        browser.click("#cancel");
        assertThat(colour).isEqualTo("rgb(184, 40, 29)");
    }

    @Test
    void anEarlierValueIsRestored() throws Exception {
        String large = "rate=100 <b>€</b> ".repeat(15_000);
        set("/pushed", large);
        set("/pushed", "rate=0");
        choose("/pushed");
        awaitTyped("rate=0");
        tab("history");
        browser.awaitText("#reach", "The history begins at zxid");
        browser.awaitText("#revisions li:nth-child(2)", "rate=100 <b>€</b>");
        browser.photograph(PICTURES.resolve("history.png"));
        browser.click("#revisions li:nth-child(2) button");
        browser.awaitText("#question-text", "Set /pushed");
        browser.click("#agree");
        browser.awaitText("#version", "version 3");
        await().until(() -> value("/pushed").equals(large));

        client.at("/pushed").delete().block(SOON);
        browser.awaitText("#news", "has been deleted");
        choose("/settings");
        browser.type("#search-text", "/pushed" + ENTER);
        browser.awaitText("#revisions li:nth-child(1)", "deleted");
        browser.awaitText("#revisions li:nth-child(3)", "rate=0");
        assertThat(browser.text("#revisions")).as("a value alone has no ACL").doesNotContain("Restore");
    }

    @Test
    void aNewerVersionIsShownBeforeItIsOverwritten() throws Exception {
        set("/shared", "old");
        choose("/shared");
        awaitTyped("old");
        edit("#value", "mine");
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
        await().until(() -> value("/shared").equals("mine"));
    }

    @Test
    void recreatedZnodeIsNotOverwrittenWithoutConfirmation() throws Exception {
        set("/reborn", "old");
        choose("/reborn");
        awaitTyped("old");
        edit("#value", "mine");
        client.raw().delete("/reborn").block(SOON);
        set("/reborn", "theirs");

        browser.click("#save");
        browser.awaitText("#question-text", "deleted and created again");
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
        edit("#value", "a\nc");
        choose("/windows");
        browser.click("#save");
        browser.awaitText("#version", "version 2");
        assertThat(value("/windows")).isEqualTo("a\r\nc");
    }

    @Test
    void aZnodeIsCreatedAndDeleted() throws Exception {
        set("/parent", "");
        choose("/parent");
        browser.click("#new");
        edit("#child-value", "born");
        browser.type("#child", "offspring" + ENTER);
        browser.awaitText("#path", "/parent/offspring");
        assertThat(value("/parent/offspring")).isEqualTo("born");

        choose("/parent/offspring");
        tab("about");
        browser.click("#remove");
        browser.awaitText("#question-text", "Delete /parent/offspring? You can undo this.");
        browser.click("#agree");
        await().until(() -> browser.text("#path").equals("/parent"));
        assertThat(client.raw()
                        .sync()
                        .then(client.raw().exists("/parent/offspring"))
                        .blockOptional(SOON))
                .isEmpty();

        browser.click("#found a");
        browser.awaitText("#news", "does not exist");
        assertThat(browser.text("#stat")).as("that of the parent").isEmpty();

        view("changes");
        browser.type("#filter", "offspring");
        browser.awaitText("#log", "created");
        browser.click("#kind option[value=DELETED]");
        browser.awaitText("#log", "deleted");
        assertThat(browser.text("#log")).doesNotContain("created");
        browser.click("#kind option");
    }

    @Test
    void onlyADisplayedZnodeIsReportedAsDeleted() throws Exception {
        set("/doomed", "");
        choose("/doomed");
        client.raw().delete("/doomed").block(SOON);
        browser.awaitText("#news", "has been deleted");

        browser.run("""
                performance.clearResourceTimings();
                return import(new URL("znode.js", document.querySelector("script[type=module]").src)).then(znode => {
                  znode.scheduleReload(); // as after a change to the previously selected znode
                  return znode.show("/never");
                });
                """);
        String readings = "return performance.getEntries().filter(read => read.name.endsWith('never')).length";
        await().until(() -> browser.run(readings).asInt() >= 2);
        assertThat(browser.text("#news")).contains("does not exist");
    }

    @Test
    void treeSupportsKeyboardNavigation() throws Exception {
        client.raw().create(CreateSpec.of("/!keys/below").withParents()).block(SOON);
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
    @Order(1) // for a tidy tree in the screenshots
    void everyViewFitsAPhoneScreenAndSupportsDarkMode() throws Exception {
        FluxkeeperClient app = clientOfShownPeer()
                .authenticate("user", "anna:" + annasToken)
                .connect()
                .block(SOON);
        String longPath = "/jobs/a-name-that-is-much-longer-than-a-phone-is-wide_" + "x".repeat(40);
        for (String path :
                List.of("/config/features", "/config/limits", "/services/billing", "/services/mail", longPath)) {
            app.raw().create(CreateSpec.of(path).withParents()).block(SOON);
        }
        app.raw()
                .set(
                        "/config/limits",
                        "{\n  \"requests\": 100,\n  \"connections\": 10\n}".getBytes(StandardCharsets.UTF_8))
                .block(SOON);
        app.multi()
                .setAcl("/config/limits", AclFormat.parse("user:anna:cdrwa,world:anyone:r"), -1)
                .run()
                .block(SOON);
        app.admin().setQuota("/config", new QuotaLimits(8L, null, 10L, 1024L)).block(SOON);
        choose("/config/limits");
        browser.type("#search-text", "x" + BACKSPACE);
        tab("access");
        String ground = "return getComputedStyle(document.body).backgroundColor";
        try {
            assertThat(browser.run(ground).asText()).isEqualTo("rgb(245, 247, 248)");
            visitAllViews("light", 1200, 720);
            browser.prefer("dark");
            assertThat(browser.run(ground).asText()).isEqualTo("rgb(15, 20, 23)");
            visitAllViews("dark", 1200, 720);
            visitAllViews("phone", 360, 1200);
            view("znodes");
            choose(longPath);
            assertThatItFits("phone-long-path", 360);
        } finally {
            browser.prefer("light");
            browser.resize(1200, 800);
            app.close().block(SOON);
        }
    }

    private static void visitAllViews(String look, int width, int height) throws IOException, InterruptedException {
        browser.resize(width, height);
        Map<String, String> contents = Map.of(
                "overview",
                "peak",
                "znodes",
                "user:anna:cdrwa",
                "past",
                "reaches back to",
                "peers",
                "semanticsVersion",
                "clients",
                "user:anna",
                "users",
                "operator",
                "quotas",
                "3 of 10",
                "changes",
                "/jobs/a-name");
        for (Map.Entry<String, String> content : new TreeMap<>(contents).entrySet()) {
            view(content.getKey());
            browser.awaitText("#" + content.getKey(), content.getValue());
            assertThatItFits(look + "-" + content.getKey(), width);
        }
    }

    private static void assertThatItFits(String picture, int width) throws IOException, InterruptedException {
        browser.photograph(PICTURES.resolve(picture + ".png"));
        assertThat(browser.run("return innerWidth").asInt()).isEqualTo(width);
        assertThat(browser.run("return document.documentElement.scrollWidth").asInt())
                .as(picture)
                .isLessThanOrEqualTo(width);
    }

    @Test
    void overviewShowsHealthAndGraphs() throws Exception {
        view("overview");
        browser.awaitText("#verdict", "3 of 3 peers serving");
        browser.awaitText("#members", "leading");
        await().untilAsserted(() -> assertThat(browser.text("#graphs"))
                .containsPattern("Znodes\\s+[1-9]")
                .containsPattern("Tree memory\\s+[1-9][0-9.,]* (B|KiB|MiB)"));

        JsonNode verdicts = browser.run("""
   return import("/console/health.js").then(({ assess }) => [
     assess([{ serving: true }], () => 0),
     assess([{ serving: true }], name => ({ tree_bytes: 9, tree_bytes_max: 10 })[name]),
     assess([{ serving: false }, { failure: "down" }], () => 0),
   ]);
   """);
        assertThat(verdicts.findValuesAsText("verdict")).containsExactly("Healthy", "Needs attention", "Not serving");
    }

    @Test
    void linkOpensItsZnodeAfterSignIn() throws Exception {
        String path = "/linked/50% #1?/ü";
        client.raw().create(CreateSpec.of(path).withParents()).block(SOON);
        browser.awaitText("#tree", "linked");
        browser.type("#search-text", "#1?/Ü" + ENTER);
        browser.awaitText("#found", path);
        browser.click("#found a");
        browser.awaitText("#path", path);

        signOut();
        signInAsAnna();
        browser.awaitText("#tree [aria-current=true]", "ü");
        browser.click("#path a");
        browser.awaitText("#tree [aria-current=true]", "linked");
        browser.run("history.back()");
        browser.awaitText("#path", path);
    }

    @Test
    void ttlAndContainerZnodesShowTheirType() throws Exception {
        client.raw()
                .create(CreateSpec.of("/fading").timeToLive(Duration.ofHours(2)))
                .block(SOON);
        client.raw().create("/crate", null, CreateMode.CONTAINER).block(SOON);
        choose("/fading");
        tab("about");
        browser.awaitText("#znode", "TTL 2 h");
        choose("/crate");
        browser.awaitText("#znode", "container");
    }

    @Test
    void megabyteOfTextIsShownAsText() throws Exception {
        String text = ("€".repeat(33) + "\n").repeat(10_000);
        set("/megabyte", text);
        choose("/megabyte");
        browser.awaitText("#version", "version 1");
        String typed = typed();
        assertThat(typed.equals(text))
                .as("the value, which begins %s", typed.substring(0, 20))
                .isTrue();
        assertThat(browser.text("#value-hint")).isEmpty();
        choose("/settings"); // the large text would slow down the next test
    }

    @Test
    void binaryValueIsCutWithANoticeAndTransferredWhole() throws Exception {
        byte[] bytes = new byte[600_000];
        new Random(1).nextBytes(bytes);
        client.raw().create("/image.bin", Arrays.copyOf(bytes, 5_000)).block(SOON);
        choose("/image.bin");
        browser.awaitText("#value-hint", "first 4,096 of 5,000 bytes");
        browser.photograph(PICTURES.resolve("binary.png"));

        browser.upload("#file", Files.write(directory.resolve("huge"), new byte[(1 << 20) + 1]));
        browser.awaitText("#error", "at most 1 MiB");
        browser.upload("#file", Files.write(directory.resolve("upload"), bytes));
        confirm("Replace the value of /image.bin");
        browser.awaitText("#version", "600,000 bytes");
        browser.downloadTo(directory);
        browser.click("#download");
        await().untilAsserted(() -> assertThat(directory.resolve("image.bin")).hasBinaryContent(bytes));
    }

    @Test
    void anExactPathIsFoundEvenIfTheSearchStopsEarly() throws Exception {
        createChildren("/Haystack", 100); // these matches come first, and fill the result
        client.multi()
                .create(CreateSpec.of("/haystack"))
                .create(CreateSpec.of("/haystack/item"))
                .run()
                .block(SOON);
        browser.awaitText("#tree", "haystack");
        browser.type("#search-text", "/haystack/item" + ENTER);
        browser.awaitText("#found", "/haystack/item");
    }

    @Test
    void settingsHaveUnits() throws Exception {
        view("peers");
        browser.awaitText("#settings", "changeLogBytesMax");
        assertThat(browser.text("#settings")).contains("128 MiB", "1 min", "10,000 znodes");
    }

    @Test
    void aclIsEditedUnlessItChangedMeanwhile() throws Exception {
        set("/guarded", "");
        choose("/guarded");
        tab("access");
        browser.click("#acl [value=w]");
        command("setacl", "/guarded", "world:anyone:rw");
        browser.click("#acl-save");
        browser.awaitText("#acl-error", "changed meanwhile");
        browser.click("#acl-undo");
        await().until(() -> browser.text("#acl-error").isEmpty());

        browser.click("#acl [value=w]");
        browser.click("#acl-add");
        browser.press("anna" + ENTER);
        browser.awaitText("#acl-error", "such as user:anna");
        browser.type("#acl li:last-child [type=text]", "ip:10.0.0.0/33" + ENTER);
        browser.awaitText("#acl-error", "10.0.0.0/33");
        browser.type("#acl li:last-child [type=text]", "user:anna" + ENTER);
        await().untilAsserted(() -> assertThat(
                        client.raw().acl("/guarded").block(SOON).acl())
                .isEqualTo(AclFormat.parse("world:anyone:r,user:anna:r")));
        browser.awaitText("#acl-save:disabled", "Save");
    }

    @Test
    void aclTabAsksWhetherToCloseTheSubtree() throws Exception {
        createChildren("/team/db", 1_100);
        browser.awaitText("#tree", "team");
        choose("/team");
        tab("access");
        browser.type("#acl [type=text]", "user:ana" + ENTER);
        browser.awaitText("#acl-error", "there is no user ana");
        browser.type("#acl [type=text]", "user:anna" + ENTER);
        browser.awaitText("#question", "/team/db would stay more open than /team");
        browser.photograph(PICTURES.resolve("acl-choice.png"));

        browser.click("#question [type=radio][value='1']");
        browser.click("#agree");
        browser.awaitText("#acl-save:disabled", "Save");
        assertThat(command("export", "/team").lines())
                .hasSize(1_102)
                .allMatch(line -> line.contains("user:anna:cdrwa"));
        command("delete", "-r", "/team");
    }

    private static void createChildren(String parent, int count) {
        client.raw().create(CreateSpec.of(parent).withParents()).block(SOON);
        for (int first = 0; first < count; first += 1_000) {
            MultiBuilder batch = client.multi();
            for (int i = first; i < Math.min(count, first + 1_000); i++) {
                batch = batch.create(CreateSpec.of(parent + "/item-" + i));
            }
            batch.run().block(SOON);
        }
    }

    @Test
    void subtreeIsDeletedAfterItsCountIsConfirmed() throws Exception {
        createChildren("/obsolete/queue", 1_100);
        set("/obsolete-done", "");
        browser.awaitText("#tree", "obsolete-done");
        choose("/obsolete");
        browser.click("#remove");
        confirm("Delete /obsolete and the 1,101 znodes below it?");
        await().until(() -> browser.text("#path").equals("/"));
        await().until(() -> browser.text("#tree [data-path='/obsolete']").isEmpty());

        browser.awaitText("#done-text", "Deleted /obsolete (1,102 znodes).");
        browser.press(ENTER);
        browser.awaitText("#done-text", "Undone");
        assertThat(childCount("/obsolete/queue")).isEqualTo(1_100);

        set("/obsolete/newer", "by another client");
        browser.click("#undo-change");
        browser.awaitText("#plan", "delete 1,103 znodes");
        assertThat(value("/obsolete/newer")).isEqualTo("by another client");
    }

    private static int childCount(String path) {
        return client.raw()
                .sync()
                .then(client.raw().get(path))
                .block(SOON)
                .stat()
                .numChildren();
    }

    private static void revert(String plan, String result) throws IOException, InterruptedException {
        browser.awaitText("#plan", plan);
        browser.click("#revert");
        confirm(plan);
        browser.awaitText("#result-title", result);
    }

    /** Clicks the first button of the timeline's latest row for the path, once that row has the text. */
    private static void review(String path, String text) throws IOException, InterruptedException {
        String row = "#timeline:not([inert]) #events [data-path='" + path + "']";
        browser.awaitText(row, text);
        browser.click(row + " .button");
    }

    private static void assertInView(String selector) throws IOException, InterruptedException {
        assertThat(browser.run("""
                        const element = document.querySelector(arguments[0]), box = element.getBoundingClientRect();
                        return element.contains(document.elementFromPoint(box.left + box.width / 2, box.bottom - 2));
                        """, selector).asBoolean())
                .as("%s is in view", selector)
                .isTrue();
    }

    private static FluxkeeperClient clientNamed(String name) {
        return clientOfShownPeer()
                .authenticate("digest", name + ":secret")
                .connect()
                .block(SOON);
    }

    /** Rewrites the first children of the parent until it is disposed of. */
    private static Disposable keepWriting(String parent, int children) {
        return Flux.interval(Duration.ofMillis(10))
                .onBackpressureDrop()
                .concatMap(i -> client.raw().set(parent + "/item-" + i % children, bytes("offset " + i)), 1)
                .subscribe();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Test
    @Order(2) // so that the timeline of the whole tree has no rows of other tests
    void twoAccidentsInABusyEnsembleAreFoundAndUndoneWithinTenClicks() throws Exception {
        String good = "host=db-1\r\npool=50\r\n";
        createChildren("/offsets", 30);
        createChildren("/store/tenants", 1_500);
        set("/store/config", good);
        FluxkeeperClient deploy = clientNamed("deploy-7");
        Disposable busy = keepWriting("/offsets", 30);
        try {
            deploy.raw().set("/store/config", bytes("host=db-1\r\npool=5\r\n")).block(SOON);
            deploy.raw().deleteSubtree("/store/tenants").blockLast(SOON);
            browser.run("location.hash = '#/past/'; window.clicks = 1; addEventListener('click', () => clicks++)");

            browser.awaitText("#events", "1,501 znodes deleted by digest:deploy-7");
            assertThatItFits("timeline", 1200);
            review("/store/tenants", "1,501 znodes deleted");
            browser.awaitText("#step-count", "1,501 of 1,501 znodes selected");
            assertThat(browser.text("#past-title")).isEqualTo("Undelete /store/tenants");
            assertInView("#revert");
            revert("create 1,501 znodes", "Undeleted /store/tenants");

            browser.click("#result-back");
            review("/store/config", "1 change by digest:deploy-7");
            browser.awaitText("#steps ins mark", "50");
            assertThat(browser.text("#steps del")).isEqualTo("pool=5");
            assertThat(browser.text("#steps")).contains("host=db-1\n").doesNotContain("\\u000");
            assertThat(browser.text("#past-title")).matches("Revert /store/config to before .*\\d\\d:\\d\\d:\\d\\d");
            revert("update 1 znode", "Reverted /store/config");
        } finally {
            busy.dispose();
            deploy.close().block(SOON);
        }

        assertThat(browser.run("return clicks").asInt()).isLessThanOrEqualTo(10);
        assertThat(childCount("/store/tenants")).isEqualTo(1_500);
        assertThat(value("/store/config")).isEqualTo(good);
    }

    @Test
    void theChartAndTheFieldsNarrowTheTimeline() throws Exception {
        createChildren("/narrowed/a", 2);
        createChildren("/narrowed/b", 3);
        client.raw().deleteSubtree("/narrowed/a").blockLast(SOON);
        client.raw().deleteSubtree("/narrowed/b").blockLast(SOON);
        view("past");
        browser.type("#past-path", "narrowed/b/" + ENTER);
        browser.awaitText("#past-reach", "The past of /narrowed/b reaches");
        assertThat(browser.text("#events")).contains("4 znodes deleted").doesNotContain("/narrowed/a");

        browser.click("#deletes-plot .u-over");
        awaitElement("#past-custom:not([hidden])");
        assertThat(browser.run("return location.hash").asText()).startsWith("#/past/narrowed/b?from=2");

        browser.run("location.hash = '#/past/narrowed?to=2001-01-01T00:00:00Z'");
        browser.awaitText("#events", "No deletion or change is kept");
        browser.click("#past-window [value='15m']");
        browser.awaitText("#events", "/narrowed");
    }

    @Test
    void anyOfManyZnodesIsUntickedAndTheResultRestoresWhatWasLeftOut() throws Exception {
        createChildren("/picked/jobs", 150);
        client.raw().deleteSubtree("/picked/jobs").blockLast(SOON);
        set("/picked/jobs", "");
        set("/picked/jobs/item-1", "default");
        set("/picked/newer", "work");
        browser.run("location.hash = '#/past/picked'");
        review("/picked/jobs", "151 znodes deleted");
        browser.awaitText("#plan", "create 149 znodes");
        browser.type("#step-filter", "item-99");
        browser.click("#steps [data-path='/picked/jobs/item-99'] input");
        revert("create 148 znodes", "Partly undeleted /picked/jobs");
        browser.awaitText("#result-text", "1 unticked or excluded path was not changed");
        browser.awaitText("#left-out", "Overwrite restores it");
        browser.photograph(PICTURES.resolve("left-out.png"));
        assertThat(childCount("/picked/jobs")).isEqualTo(149);

        browser.click("#restore-rest");
        revert("This will update", "Undeleted /picked/jobs");

        assertThat(childCount("/picked/jobs")).isEqualTo(149);
        assertThat(client.raw().get("/picked/jobs/item-1").block(SOON).stat().dataLength())
                .isZero();
        assertThat(value("/picked/newer")).isEqualTo("work");
    }

    /** Gives each child a good and then a bad value, and opens the review that goes back to the good ones. */
    private static void reviewBadPush(String parent, String... children) throws IOException, InterruptedException {
        set(parent, "");
        Stream.of(children).forEach(child -> set(parent + "/" + child, "good"));
        Object good = client.raw()
                .get(parent + "/" + children[children.length - 1])
                .block(SOON)
                .stat()
                .mzxid();
        Stream.of(children).forEach(child -> set(parent + "/" + child, "bad"));
        browser.run("location.hash = arguments[0]", "#/past" + parent + "?at=" + good);
        browser.awaitText("#plan", "update " + children.length + " znode");
    }

    private static String plan() throws IOException, InterruptedException {
        awaitElement("#review:not([hidden]) #plan:not(:has(.loading))");
        return browser.text("#plan");
    }

    private static void toggle(String path) throws IOException, InterruptedException {
        browser.click("#steps [data-path='" + path + "'] input");
    }

    private static void exclude(String paths) throws IOException, InterruptedException {
        tab("exceptions");
        browser.type("#except", paths);
        browser.click("#past-title");
        tab("past-changes");
    }

    @Test
    void differencesThatAppearAfterAChoiceAreNotRevertedEvenInABusyQueue() throws Exception {
        reviewBadPush("/chosen", "config", "other");
        browser.type("#step-filter", "config");
        String withHidden = browser.text("#step-count");
        browser.type("#step-filter", "chosen");
        browser.click("#all-steps");
        plan();
        browser.type("#step-filter", "config");
        set("/chosen/order", "paid");
        Disposable queue = Flux.interval(Duration.ofMillis(20))
                .onBackpressureDrop()
                .concatMap(i -> client.raw().create("/chosen/job-" + i, null), 1)
                .subscribe();
        try {
            toggle("/chosen/config");
            assertThat(plan()).startsWith("This will update 1 znode, in one");
            browser.click("#revert");
            set("/chosen/late", "paid");
            confirm("update 1 znode");
            browser.awaitText("#result-title", "Reverted /chosen");
        } finally {
            queue.dispose();
        }

        client.raw().sync().block(SOON);
        assertThat(Stream.of("config", "other", "order", "late").map(name -> value("/chosen/" + name)))
                .containsExactly("good", "bad", "paid", "paid");
        assertThat(withHidden).contains("the filter hides 1 selected znode");
    }

    @Test
    void theResultsButtonsKeepTheChoices() throws Exception {
        reviewBadPush("/kept", "config", "excluded", "unticked");
        toggle("/kept/unticked");
        exclude("/kept/excluded");
        revert("update 1 znode", "everted /kept");
        String headline = browser.text("#result-title");
        browser.click("#restore-rest");
        awaitElement("#result[hidden]");
        assertThat(plan()).startsWith("Nothing is selected");
        assertThat(headline).startsWith("Reverted");

        toggle("/kept/unticked");
        revert("update 1 znode", "Reverted /kept");
        set("/kept/config", "newer");
        set("/kept/order", "paid");
        browser.click("#undo-revert");
        awaitElement("#result[hidden]");
        assertThat(plan()).startsWith("This will update 1 znode, in one");
        assertThat(browser.text("#steps")).doesNotContain("/kept/config", "/kept/order");
        revert("update 1 znode", "Reverted /kept");

        client.raw().sync().block(SOON);
        assertThat(Stream.of("config", "excluded", "unticked", "order").map(name -> value("/kept/" + name)))
                .containsExactly("newer", "bad", "bad", "paid");
    }

    @Test
    void anExclusionThatMatchesNothingGetsAWarning() throws Exception {
        reviewBadPush("/typo", "a", "b");
        exclude("/typo/a \n/typo/b");
        plan();
        assertThat(browser.text("#plan-warnings")).contains("\"/typo/a \"").doesNotContain("/typo/b");
    }

    @Test
    void anUntickedRowStaysUnderTheActionFilterAndKeepsTheFocus() throws Exception {
        reviewBadPush("/focused", "b", "c");
        browser.click("#step-kind [value=UPDATE]");
        set("/focused/a", "new");
        toggle("/focused/b");
        plan();
        assertThat(browser.run("return document.activeElement.ariaLabel").asText())
                .isEqualTo("Revert /focused/b");
    }

    @Test
    void aPurgeOfAnUnknownPathLeadsWithTheWarning() throws Exception {
        set("/spaced", "secret");
        browser.run("location.hash = '#/past/'");
        browser.awaitText("#purge", "Purge");
        browser.click("#purge");
        browser.press("/spaced ");
        browser.awaitText("#purge-effects", "check the spelling");
        browser.click("#purge-confirm");
        browser.awaitText("#done-text", "/spaced");
        assertThat(browser.text("#done-text")).startsWith("Warning").contains("\"/spaced \"");
    }

    @Test
    void signingOutAsksBeforeItDiscardsAnEdit() throws Exception {
        set("/unsaved", "old");
        choose("/unsaved");
        edit("#value", "new");
        browser.click("#leave");
        assertThat(browser.text("#question-text")).contains("Sign out");
        browser.click("#cancel");
        assertThat(typed()).isEqualTo("new");
        browser.click("#undo");
    }

    @Test
    void aFailedPollEndsTheLiveIndicator() throws Exception {
        browser.run("window.send = fetch; window.fetch = () => Promise.reject(new TypeError())");
        try {
            browser.awaitText("#poll-error", "cannot be reached");
            assertThat(browser.text("#link")).isEqualTo("No answer");
        } finally {
            browser.run("window.fetch = send");
        }
        browser.awaitText("#link", "Live");
    }

    @Test
    void withPartialARevertBesideARunningWriterSucceeds() throws Exception {
        createChildren("/beside", 120);
        set("/beside/config", "good");
        String good =
                client.raw().get("/beside/config").block(SOON).stat().mzxid().toString();
        set("/beside/config", "bad");
        for (int i = 0; i < 20; i++) {
            set("/beside/item-" + (100 + i), "bad");
        }
        Disposable writer = keepWriting("/beside", 1);
        try {
            await().until(() ->
                    client.raw().get("/beside/item-0").block(SOON).stat().version() > 0);
            browser.run("location.hash = '#/past/beside?at=' + arguments[0]", good);
            browser.awaitText("#plan", "update 22 znodes");
            browser.click("#revert");
            set("/beside/item-0", "after the preview");
            confirm("Revert /beside");
            browser.awaitText("#revert-error", "Tick Partial");
            assertInView("#revert-error");

            browser.click("#partial");
            browser.awaitText("#plan", "update 22 znodes");
            set("/beside/item-0", "after the preview");
            revert("update 22 znodes", "Partly reverted /beside");
        } finally {
            writer.dispose();
        }
        browser.awaitText("#left-out", "changed since the preview");
        client.raw().sync().block(SOON);
        assertThat(value("/beside/config")).isEqualTo("good");
    }

    @Test
    void theUserPicksTheStartOfADeleteThatPaused() throws Exception {
        createChildren("/paused", 5);
        client.raw().delete("/paused/item-0").block(SOON);
        Flux.range(1, 4)
                .delaySubscription(Duration.ofMillis(5_200))
                .concatMap(i -> client.raw().delete("/paused/item-" + i))
                .blockLast(SOON.plusSeconds(6));
        client.raw().delete("/paused").block(SOON);
        browser.run("location.hash = '#/znodes/paused'");
        browser.awaitText("#gone", "Restore this znode");
        browser.click("#restore-deleted");
        browser.awaitText("#events", "may have begun earlier");
        browser.click("#events [aria-label^='Review with the earlier']");
        browser.awaitText("#plan", "create 6 znodes");
    }

    @Test
    void thePreviewOfAnUndeleteNamesTheDeletionJustBeforeIt() throws Exception {
        createChildren("/twice", 5);
        client.raw().deleteSubtree("/twice").blockLast(SOON);
        createChildren("/twice", 1);
        client.raw().deleteSubtree("/twice").blockLast(SOON);
        browser.run("location.hash = '#/past/twice'");
        browser.awaitText("#events", "4 still missing");
        review("/twice", "2 znodes deleted");
        browser.awaitText("#plan", "create 2 znodes");
        browser.awaitText("#plan-warnings", "leaves out 4 znodes");
    }

    @Test
    void folderThatWasDeletedZnodeByZnodeComesBackWholeWithItsAcls() throws Exception {
        createChildren("/lost/config", 33);
        client.raw()
                .setAcl("/lost/config/item-7", AclFormat.parse("user:anna:cdrwa,world:anyone:d"), -1)
                .block(SOON);
        choose("/lost");
        for (int i = 0; i < 33; i++) {
            client.raw().delete("/lost/config/item-" + i).block(SOON);
        }
        client.raw().delete("/lost/config").block(SOON);

        browser.run("location.hash = '#/znodes/lost/config'");
        browser.awaitText("#gone", "Restore this znode");
        tab("history");
        browser.awaitText("#revisions li:nth-child(1)", "Before this delete");
        browser.photograph(PICTURES.resolve("deleted.png"));
        browser.click("#revisions li:nth-child(1) button");
        browser.awaitText("#plan", "create 34 znodes");
        view("znodes");
        tab("content");
        browser.click("#restore-deleted");
        revert("create 34 znodes", "Undeleted /lost/config");

        assertThat(childCount("/lost/config")).isEqualTo(33);
        browser.click("#undo-revert");
        browser.awaitText("#plan", "delete 34 znodes");
        String undoOfTheRevert = browser.run("return location.hash").asText();
        browser.run("location.hash = '#/znodes/lost/config/item-7'");
        browser.awaitText("#path", "item-7");
        tab("access");
        browser.awaitText("#acl-summary", "user:anna:cdrwa");
        browser.run("location.hash = arguments[0]", undoOfTheRevert);
        revert("delete 34 znodes", "Reverted /lost/config");
    }

    @Test
    void pastIsComparedRevertedAndPurged() throws Exception {
        String markup = "/site/<img src=x>?at=" + "x".repeat(50);
        set("/site", "");
        set(markup, "gone");
        set("/site/limits", "<b>old</b>\u202e");
        String good =
                client.raw().get("/site/limits").block(SOON).stat().mzxid().toString();
        set("/site/limits", "new");
        client.raw()
                .setAcl("/site/limits", AclFormat.parse("world:anyone:r"), -1)
                .block(SOON);
        client.raw().delete(markup).block(SOON);
        choose("/site");
        browser.click("#to-past");
        browser.awaitText("#past-reach", "The past of /site reaches back to");
        browser.click("#choose-point");
        browser.click("#earliest");
        browser.awaitText("#plan-warnings", "/site did not exist at that point");
        browser.click("#to-timeline");
        browser.click("#choose-point");
        browser.run("document.getElementById('past-time').value = '2001-01-01T00:00'");
        browser.click("#past-time-form button");
        browser.awaitText("#plan-error", "the earliest");
        assertInView("#plan-error");

        browser.click("#to-timeline");
        browser.click("#choose-point");
        browser.type("#past-zxid", good + ENTER);
        String limits = "#steps [data-path='/site/limits']";
        browser.awaitText(limits, "its old ACL is not restored");
        browser.awaitText(limits + " ins", "<b>old</b>\\u202e");
        browser.awaitText(limits + " del", "new");
        browser.awaitText(limits, "ACL world:anyone:cdrwa");
        browser.awaitText("#steps", markup);
        try {
            assertThatItFits("undo", 1200);
            browser.resize(360, 700);
            assertThatItFits("phone-undo", 360);
            assertInView("#revert");
        } finally {
            browser.resize(1200, 800);
        }
        tab("past-tree");
        browser.awaitText("#past-tree", "<img src=x>");
        unfold("#past-tree li:first-child details");
        browser.awaitText("#past-tree", "gone");
        assertThat(browser.run("return document.querySelectorAll('main b, main img').length")
                        .asInt())
                .isZero();

        set("/site/late", "");
        set("/site/queue", "");
        browser.click("#revert");
        confirm("create 1 znode and update 1 znode");
        browser.awaitText("#revert-error", "has changed since the preview");
        browser.awaitText("#plan", "delete 2 znodes");
        tab("exceptions");
        browser.type("#except", "/site/queue");
        browser.click("#past-title");
        browser.awaitText("#plan", "delete 1 znode");
        browser.click("#reopen");
        revert("delete 1 znode", "Reverted /site");
        assertThat(childCount("/site")).isEqualTo(3);
        assertThat(value("/site/limits")).isEqualTo("<b>old</b>\u202e");
        set("/site/limits", "writable again");

        browser.click("#result-back");
        browser.click("#purge");
        browser.press("/site");
        browser.awaitText("#purge-effects", "at and below \"/site\"");
        browser.click("#purge-confirm");
        browser.awaitText("#past-reach", "dropped or purged");
    }

    @Test
    void withoutAnUndoLogADeleteIsPermanentAndNothingIsRecreated() throws Exception {
        command("settings", "--yes", "undoMillis=0");
        try {
            set("/forgotten", "secret");
            choose("/forgotten");
            browser.click("#remove");
            confirm("Permanently delete /forgotten?");
            await().until(() -> browser.text("#path").equals("/"));
            assertThat(browser.text("#done")).doesNotContain("/forgotten");

            browser.run("location.hash = '#/znodes/forgotten'");
            browser.awaitText("#gone", "Restore this znode");
            browser.click("#restore-deleted");
            browser.awaitText("#restore-error", "keeps no past");
        } finally {
            command("settings", "undoMillis=" + Duration.ofDays(7).toMillis());
        }
    }

    @Test
    void restoringBrokenJsonFromTheHistoryNeedsASecondConfirmation() throws Exception {
        set("/repaired", "{broken");
        set("/repaired", "{}");
        choose("/repaired");
        awaitTyped("{}");
        tab("history");
        browser.awaitText("#revisions li:nth-child(2)", "{broken");
        browser.click("#revisions li:nth-child(2) button");
        confirm("Set /repaired");
        browser.awaitText("#question-text", "not valid JSON");
        browser.click("#cancel");
        assertThat(value("/repaired")).isEqualTo("{}");
    }

    @Test
    @Order(Integer.MAX_VALUE - 1) // the children slow down every search
    void fiftyThousandChildrenAreFilteredAndCounted() throws Exception {
        signOut();
        createChildren("/wide", 50_000);
        signInAsAnna();
        String branch = "#tree [data-path='/wide']";
        browser.awaitText(branch, "50,000");
        browser.run("location.hash = '#/znodes/wide/item-777'");
        browser.awaitText("#tree [aria-current=true]", "item-777");
        browser.type(branch + " > .tools input", "M-4999");
        await().untilAsserted(() ->
                assertThat(browser.text(branch + " > .tools .hint")).isEqualTo("11 matches among 50,000 children"));
        browser.photograph(PICTURES.resolve("filter.png"));

        browser.click("#path a");
        await().until(() -> browser.text("#path").equals("/wide"));
        browser.click("#remove");
        browser.awaitText("#question-text", "the 50,000 znodes below it");
        browser.click("#cancel");
    }

    @Test
    void newUserConnectsAndIsShownWithSessionAndWatches() throws Exception {
        view("users");
        browser.type("#user-name", "bert" + ENTER);
        press("New token for bert");
        browser.press("worker" + ENTER);
        browser.awaitText("#issued pre", "bert:");
        FluxkeeperClient bert = clientOfShownPeer()
                .authenticate("user", browser.text("#issued pre"))
                .connect()
                .block(SOON);
        browser.click("#hide-token");
        String session = bert.raw()
                .create("/<i>bert", null, CreateMode.EPHEMERAL)
                .block(SOON)
                .stat()
                .ephemeralOwner()
                .toString();
        Disposable watch = bert.watch(WatchSpec.subtree("/<i>inbox")).subscribe();
        await().untilAsserted(
                        () -> assertThat(browser.text("#user-table")).containsPattern("worker\\s+Revoke\\s+1\t1\t"));

        view("clients");
        browser.type("#client-filter", "user:bert");
        browser.awaitText("#client-table", session);
        browser.click("#client-table button");
        browser.awaitText("#client-details", "/<i>inbox subtree");
        browser.photograph(PICTURES.resolve("client.png"));
        browser.click("#client-details a");
        browser.awaitText("#path", "/<i>bert");
        browser.awaitText("#type", "ephemeral");
        watch.dispose();
        bert.close().block(SOON);

        view("users");
        press("Revoke worker of bert");
        confirm("Revoke the token");
        await().until(() -> !browser.text("#user-table").contains("worker"));
        press("Remove bert");
        confirm("Remove bert");
        await().until(() -> !command("users").contains("bert"));
    }

    @Test
    void loadViewNamesTheClientAndThePathsOfAFlood() throws Exception {
        FluxkeeperClient flood = clientOfShownPeer()
                .authenticate("digest", "<b>eve:secret")
                .connect()
                .block(SOON);
        String session = flood.raw()
                .create("/<i>flood", null, CreateMode.EPHEMERAL)
                .block(SOON)
                .stat()
                .ephemeralOwner()
                .toString();
        Flux.range(0, 5_000)
                .flatMap(i -> flood.raw().get("/<i>flood/" + i).onErrorComplete(), 100)
                .blockLast(SOON);
        flood.close().block(SOON);

        view("load");
        browser.click("#load-window [value='60']");
        browser.click("#load-sort [value=rejected]");
        browser.awaitText("#load-clients tr:nth-child(2)", "fluxkeeper, closed");
        assertThat(browser.text("#load-clients tr:nth-child(2)"))
                .contains("127.0.0.1:", session, "digest:<b>eve:x", "/<i>flood/**", "~");
        browser.awaitText("#load-estimated", "random sample");
        assertThatItFits("load", 1200);
        try {
            browser.resize(360, 1200);
            assertThatItFits("phone-load", 360);
        } finally {
            browser.resize(1200, 800);
        }
        browser.click("#load-paths tr:nth-child(2) a");
        await().until(() -> browser.run("return location.hash").asText().equals("#/znodes/%3Ci%3Eflood"));
    }

    @Test
    void quotaIsSetEditedAndRemoved() throws Exception {
        set("/tenant", "12345");
        view("quotas");
        browser.type("[name=path]", "/tenant");
        browser.type("[name=hardBytes]", "2KiB" + ENTER);
        browser.awaitText("#quota-table", "5 B of 2 KiB");
        browser.awaitText("#set-quota:invalid", "Set quota"); // the form has been cleared
        press("Edit the quota of /tenant");
        browser.press("1" + ENTER);
        browser.awaitText("#quota-table", "1 of 1 full");
        browser.awaitText("#quota-table", "5 B of 2 KiB");
        press("Remove the quota of /tenant");
        confirm("Remove the quota");
        await().until(() -> !browser.text("#quota-table").contains("/tenant"));
    }

    @Test
    void peersAreShownWithTheirLagAndDisks() throws Exception {
        view("peers");
        await().untilAsserted(() -> assertThat(
                        browser.text("#peer-table").lines().skip(1))
                .hasSize(3)
                .allMatch(peer -> peer.matches(".*\t(leading|following)\t0\t[0-9.,]+ [MGT]iB\t[0-9.,]+ ms\t.*")));
        browser.awaitText("#this-peer", "Last backup");
        browser.awaitText("#settings", "enforceAcls");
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
        browser.awaitText("#formatted-json", "\\u202egnp.exe");
        assertThat(browser.run("return document.querySelectorAll('main b, main img').length")
                        .asInt())
                .isZero();
        assertThat(browser.run("return document.title").asText()).isEqualTo("Znodes · Fluxkeeper");
    }

    @Test
    void lineBreakInAnAclDoesNotStartANewEntry() throws Exception {
        Acl forged = new Acl(Acl.READ, new Identity("sasl", "x\nworld:anyone"));
        client.raw().create(CreateSpec.of("/forged").acl(List.of(forged))).block(SOON);
        choose("/forged");
        tab("access");
        browser.awaitText("#acl-summary", "sasl:x\\u000aworld:anyone:r");

        browser.click("#acl [value=w]");
        browser.click("#acl-save");
        browser.awaitText("#acl-summary", "sasl:x\\u000aworld:anyone:rw");
        browser.awaitText("#acl-save:disabled", "Save");
        await().untilAsserted(() -> assertThat(command("getacl", "/forged")).contains("\"sasl:x\\nworld:anyone\":rw"));
    }

    @Test
    void brokenJsonReplacesValidJsonOnlyAfterAWarning() throws Exception {
        set("/limits", "{\"rate\":1}");
        choose("/limits");
        awaitTyped("{\"rate\":1}");
        edit("#value", "{\"rate\":2,}");
        browser.click("#save");
        browser.awaitText("#question-text", "the new value is not valid JSON");
        browser.awaitText("#shown", "position 10");
        browser.click("#cancel");

        browser.upload("#file", Files.writeString(directory.resolve("limits.json"), "{rate:3}"));
        confirm("Replace the value");
        browser.awaitText("#question-text", "the new value is not valid JSON");
        browser.click("#cancel");
        assertThat(value("/limits")).isEqualTo("{\"rate\":1}");
        assertThat(typed()).isEqualTo("{\"rate\":2,}");

        browser.click("#save");
        confirm("Save it anyway?");
        browser.awaitText("#version", "version 2");
        assertThat(value("/limits")).isEqualTo("{\"rate\":2,}");

        edit("#value", "still no JSON");
        browser.click("#save");
        browser.awaitText("#version", "version 3");
    }

    @Test
    void recipesOfASubtreeAreListedWithTheirHostsAtAnyPeer() throws Exception {
        FluxkeeperClient elsewhere = FluxkeeperClient.builder()
                .addresses(ensemble.peer(ensemble.peers().stream()
                                .filter(peer -> !peer.equals(shown))
                                .findFirst()
                                .orElseThrow())
                        .orElseThrow()
                        .clientAddress()
                        .toString())
                .givenAddressesOnly()
                .connect()
                .block(SOON);
        Lease lease = DistributedLock.of(LockSpec.exclusive("/shop/locks/stock").heldBy("<b>ada</b>\u202e"))
                .acquire(elsewhere)
                .block(SOON);
        SharedQueue.of("/shop/outbox", String.class).put(elsewhere, "mail").block(SOON);
        Tasks<String, Integer> run =
                Tasks.of("/shop/prices", String.class, Integer.class).attempts(1);
        run.submit(elsewhere, List.of("1", "<img src=x>", "3", "hangs")).block(SOON);
        Disposable.Composite work = Disposables.composite(
                DistributedLock.of(LockSpec.exclusive("/shop/locks/stock").heldBy("bob"))
                        .using(client, fence -> Mono.never())
                        .subscribe(),
                run.work(
                                elsewhere,
                                Worker.named("host-7"),
                                task -> task.input().equals("hangs")
                                        ? Mono.never()
                                        : Mono.fromCallable(() -> Integer.valueOf(task.input())))
                        .subscribe());
        try {
            view("recipes");
            browser.type("#subtree", "/shop/" + ENTER);
            browser.awaitText("#recipe-count", "3 recipes in /shop, 2 with problems");
            browser.awaitText("[data-kind=lock]", "1 holder, 1 waiter");
            browser.awaitText("[data-kind=lock] tr:nth-child(2)", "<b>ada</b>\\u202e\t127.0.0.1:");
            browser.awaitText("[data-kind=queue]", "no consumer is registered");
            browser.awaitText("[data-kind=run]", "4 tasks, 2 done, 1 failed, 1 running, 1 worker");
            browser.awaitText("[data-kind=run] .notice", "<img src=x>");
            assertThat(browser.run("return document.querySelectorAll('main b, main img').length")
                            .asInt())
                    .isZero();
            assertThatItFits("recipes", 1200);
            browser.resize(390, 800);
            assertThatItFits("phone-recipes", 390);

            lease.release().block(SOON);
            browser.awaitText("[data-kind=lock]", "1 holder, 0 waiters");
            browser.type("#subtree", "/nowhere" + ENTER);
            browser.awaitText("#poll-error", "/nowhere does not exist");
            assertThat(browser.text("#recipe-list")).isEmpty();
        } finally {
            browser.resize(1200, 800);
            work.dispose();
            elsewhere.close().block(SOON);
        }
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

        view("changes");
        browser.type("#filter", "/lock/a");
        browser.awaitText("#log", "/lock/a-0000000002");
        assertThat(browser.text("#log")).doesNotContain("shared-lock");
        browser.photograph(PICTURES.resolve("changes.png"));
    }

    private static void open(String path) throws IOException, InterruptedException {
        client.raw().sync().block(SOON);
        browser.run("location.hash = arguments[0]", "#/znodes" + path);
        await().until(() ->
                browser.text("#znode[data-state=exists]:not([inert]) #path").equals(path));
        tab("content");
    }

    private static void save(String text, int version) throws IOException, InterruptedException {
        edit("#value", text);
        browser.click("#save");
        browser.awaitText("#version", "version " + version);
    }

    /** Includes the text of hidden elements. */
    private static String wholePage() throws IOException, InterruptedException {
        return browser.run("return document.body.textContent").asText();
    }

    private static void purgeElsewhere(String path, String secret) throws IOException, InterruptedException {
        assertThat(wholePage()).contains(secret);
        command("purge", "--yes", path);
        await().until(() -> !wholePage().contains(secret));
    }

    private static void purgeHere(String path) throws IOException, InterruptedException {
        browser.run("location.hash = '#/past/'");
        browser.awaitText("#purge", "Purge");
        browser.click("#purge");
        browser.press(path);
        browser.awaitText("#purge-effects", "at and below");
        browser.click("#purge-confirm");
        browser.awaitText("#done-text", path);
    }

    @Test
    void aPurgeClearsEveryCopyThatThePageHolds() throws Exception {
        purgeClearsTheHistoryAndItsQuestion();
        purgeClearsTheEditorsUndo();
        purgeClearsTheOldValueBehindADraft();
        purgeClearsAReview();
        purgeClearsADeletedZnode();
    }

    private void purgeClearsTheHistoryAndItsQuestion() throws Exception {
        set("/vault-history", "hunter3");
        open("/vault-history");
        browser.awaitText("#value", "hunter3");
        tab("history");
        set("/vault-history", "safe");
        browser.awaitText("#revisions li:nth-child(2)", "hunter3");
        browser.click("#revisions li:nth-child(2) button");
        browser.awaitText("#shown", "hunter3");
        purgeElsewhere("/vault-history", "hunter3");
        assertThat(browser.text("#question")).isEmpty();
        tab("content");
        browser.awaitText("#value", "safe");
    }

    private void purgeClearsTheEditorsUndo() throws Exception {
        set("/vault-editor", "hunter4");
        open("/vault-editor");
        save("safe", 2);
        purgeHere("/vault-editor");
        open("/vault-editor");
        browser.click("#value");
        browser.press(CONTROL + "zzzz");
        assertThat(typed()).isEqualTo("safe");
    }

    private void purgeClearsTheOldValueBehindADraft() throws Exception {
        set("/vault-draft", "[\"hunter5\"]");
        open("/vault-draft");
        edit("#value", "draft");
        set("/vault-draft", "safe");
        browser.awaitText("#news", "changed meanwhile");
        command("purge", "--yes", "/vault-draft");
        await().until(() -> !wholePage().contains("hunter5"));
        assertThat(typed()).isEqualTo("draft");
        holdResponses("GET", "znode?");
        browser.click("#undo");
        String discarded = typed();
        releaseResponses();
        assertThat(discarded).isEqualTo("safe");
    }

    private void purgeClearsAReview() throws Exception {
        set("/vault-review", "hunter6");
        Object leaked = client.raw().get("/vault-review").block(SOON).stat().mzxid();
        set("/vault-review", "safe");
        browser.run("location.hash = '#/past/vault-review?at=' + arguments[0]", leaked.toString());
        browser.awaitText("#steps", "hunter6");
        tab("past-tree");
        browser.awaitText("#past-tree", "hunter6");
        purgeElsewhere("/vault-review", "hunter6");
    }

    private void purgeClearsADeletedZnode() throws Exception {
        set("/vault-deleted", "[\"hunter7\"]");
        open("/vault-deleted");
        browser.awaitText("#value", "hunter7");
        client.raw().delete("/vault-deleted").block(SOON);
        browser.awaitText("#news", "has been deleted");
        command("purge", "--yes", "/vault-deleted");
        await().until(() -> !wholePage().contains("hunter7"));
        assertThat(typed()).isEmpty();
    }

    @Test
    void aPurgeDoesNotMisleadLaterActions() throws Exception {
        theSecondOfTwoPurgesSucceeds();
        aReviewAboveAPurgeNamesPartial();
        aDeleteRightAfterAPurgeIsUndone();
        aDeleteThatMayBeTruncatedLeadsToTheTimeline();
    }

    private void theSecondOfTwoPurgesSucceeds() throws Exception {
        for (String path : List.of("/first-leak", "/second-leak")) {
            set(path, "secret");
            client.raw().delete(path).block(SOON);
        }
        set("/third-leak", "replaced");
        for (String path : List.of("/first-leak", "/second-leak", "/third-leak")) {
            purgeHere(path);
            assertThat(browser.text("#done-text")).startsWith("Purged");
        }
    }

    private void aReviewAboveAPurgeNamesPartial() throws Exception {
        reviewBadPush("/above", "config");
        set("/above/secret", "leaked");
        client.raw().delete("/above/secret").block(SOON);
        command("purge", "--yes", "/above/secret");
        browser.click("#preview-again");
        browser.awaitText("#plan-error", "Partial");
        browser.click("#partial");
        revert("update 1 znode", "everted /above");
        client.raw().sync().block(SOON);
        assertThat(value("/above/config")).isEqualTo("good");
    }

    private void aDeleteRightAfterAPurgeIsUndone() throws Exception {
        createChildren("/purged-parent", 3);
        open("/purged-parent");
        browser.click("#remove");
        browser.awaitText("#question-text", "You can undo this");
        command("purge", "--yes", "/purged-parent/item-0");
        browser.click("#agree");
        browser.awaitText("#done-text", "Deleted /purged-parent");
        browser.click("#undo-change");
        browser.awaitText("#done-text", "Undone");
        assertThat(childCount("/purged-parent")).isEqualTo(3);
    }

    private void aDeleteThatMayBeTruncatedLeadsToTheTimeline() throws Exception {
        createChildren("/truncated", 3);
        command("purge", "--yes", "/truncated/item-0");
        client.raw().deleteSubtree("/truncated").blockLast(SOON);
        browser.run("location.hash = '#/znodes/truncated'");
        browser.awaitText("#gone", "Restore this znode");
        browser.click("#restore-deleted");
        browser.awaitText("#past", "/truncated");
    }

    @Test
    void aRepeatedClickOrKeyActsOnce() throws Throwable {
        undoIsNotTakenBackByADoubleClick();
        aHeldEnterDoesNotUndoADelete();
        aUserIsAddedOnce();
    }

    private static void deleteWithChildren(String path) throws IOException, InterruptedException {
        createChildren(path, 2);
        open(path);
        browser.click("#remove");
        confirm("Delete " + path);
        browser.awaitText("#done-text", "Deleted " + path);
    }

    private void undoIsNotTakenBackByADoubleClick() throws Throwable {
        deleteWithChildren("/clicked");
        browser.click("#undo-change");
        browser.awaitText("#done-text", "Undone");
        assertThat(requestsDuring("GET", "revert", () -> browser.clickAgain("#undo-change")))
                .isZero();
        assertThat(browser.run("return location.hash").asText()).startsWith("#/znodes");

        browser.click("#undo-change");
        browser.awaitText("#plan", "delete 3 znodes");
        assertThat(childCount("/clicked")).isEqualTo(2);
    }

    private void aHeldEnterDoesNotUndoADelete() throws Throwable {
        deleteWithChildren("/held");
        awaitElement("#undo-change:focus");
        assertThat(requestsDuring("GET", "revert", browser::repeatEnter)).isZero();
        browser.click("#dismiss");
    }

    private void aUserIsAddedOnce() throws Throwable {
        view("users");
        browser.awaitText("#user-table", "anna");
        holdResponses("POST", "users");
        int requests = requestsDuring("POST", "users", () -> {
            browser.type("#user-name", "carl" + ENTER);
            browser.click("#add-user button");
        });
        releaseResponses();
        assertThat(requests).isOne();
        awaitElement("#add-user:invalid button:not([aria-busy=true])");

        browser.type("#user-name", "carl" + ENTER);
        browser.awaitText("#add-user-error", "There is already a user named carl.");
        browser.type("#user-name", "");
    }

    @Test
    void anActionChangesNothingThatItDoesNotName() throws Exception {
        aQuotaKeepsTheLimitsThatAreNotGiven();
        aSoftLimitMustNotExceedTheHardOne();
        everyNewTokenStaysOnTheScreen();
        aTokenIsReplacedOnlyOnRequest();
        unsavedEditsAreDiscardedOnlyOnRequest();
    }

    private static QuotaLimits limits(String path) {
        return client.raw().sync().then(client.admin().quota(path)).block(SOON).limits();
    }

    private void aQuotaKeepsTheLimitsThatAreNotGiven() throws Exception {
        set("/limited", "");
        client.admin().setQuota("/limited", new QuotaLimits(5L, null, 7L, null)).block(SOON);
        view("quotas");
        browser.type("[name=path]", "/limited");
        browser.type("[name=hardBytes]", "3KiB" + ENTER);
        browser.awaitText("#quota-table", "of 3 KiB");
        assertThat(limits("/limited")).isEqualTo(new QuotaLimits(5L, null, 7L, 3072L));

        awaitElement("#set-quota:invalid button:not([aria-busy=true])");
        press("Edit the quota of /limited");
        client.admin()
                .setQuota("/limited", new QuotaLimits(5L, null, 9L, 3072L))
                .block(SOON);
        browser.type("[name=softCount]", ENTER);
        awaitElement("#set-quota:invalid button:not([aria-busy=true])");
        assertThat(limits("/limited")).isEqualTo(new QuotaLimits(null, null, 9L, 3072L));
    }

    private void aSoftLimitMustNotExceedTheHardOne() throws Exception {
        set("/inverted", "");
        view("quotas");
        browser.type("[name=path]", "/inverted");
        browser.type("[name=hardCount]", "10");
        browser.type("[name=softCount]", "11" + ENTER);
        browser.awaitText("#set-quota-error", "must not exceed the hard limit");
        browser.run("document.getElementById('set-quota').reset()");
    }

    private static void askForToken(String user, String program) throws IOException, InterruptedException {
        view("users");
        press("New token for " + user);
        browser.press(program + ENTER);
    }

    private void everyNewTokenStaysOnTheScreen() throws Exception {
        command("users", "add", "--no-password", "dora");
        askForToken("dora", "first");
        browser.awaitText("#issued pre", "dora:");
        String first = browser.text("#issued pre");
        askForToken("dora", "second");
        browser.awaitText("#user-table", "second");
        await().untilAsserted(() -> assertThat(browser.text("#issued").lines())
                .filteredOn(line -> line.startsWith("dora:"))
                .hasSize(2)
                .contains(first));
        browser.click("#hide-token");
        assertThat(wholePage()).doesNotContain(first);
    }

    private void aTokenIsReplacedOnlyOnRequest() throws Exception {
        command("users", "add", "--no-password", "emil");
        String token = command("users", "token", "emil", "backup").strip();
        askForToken("emil", "backup");
        browser.awaitText("#question-text", "emil already has a token for backup");
        browser.click("#cancel");
        clientOfShownPeer()
                .authenticate("user", "emil:" + token)
                .connect()
                .flatMap(FluxkeeperClient::close)
                .block(SOON);

        press("Revoke backup of emil");
        command("users", "token", "--remove", "emil", "backup");
        confirm("Revoke the token backup");
        browser.awaitText("#users-error", "nothing was revoked");
    }

    private void unsavedEditsAreDiscardedOnlyOnRequest() throws Exception {
        String warning = "Your unsaved edits are discarded.";
        set("/drafted", "first");
        set("/drafted", "second");
        open("/drafted");
        edit("#value", "draft");
        browser.upload("#file", Files.writeString(directory.resolve("drafted"), "uploaded"));
        browser.awaitText("#question-text", warning);
        browser.click("#cancel");
        browser.click("#remove");
        browser.awaitText("#question-text", warning);
        browser.click("#cancel");
        tab("history");
        browser.awaitText("#revisions li:nth-child(2)", "first");
        browser.click("#revisions li:nth-child(2) button");
        confirm(warning);
        awaitTyped("first");
    }

    @Test
    void aLostResponseIsNotTakenForAnotherEvent() throws Exception {
        anUnreadableZnodeIsNotShownAsDeleted();
        aSaveWithoutAReplyIsRecognized();
        anAclSaveWithoutAReplyIsRecognized();
    }

    private void anUnreadableZnodeIsNotShownAsDeleted() throws Exception {
        set("/unreadable", "still here");
        loseResponses("GET", "znode?");
        try {
            browser.run("location.hash = '#/znodes/unreadable'");
            browser.awaitText("#news", "cannot be reached");
            assertThat(browser.text("#gone")).isEmpty();
        } finally {
            releaseResponses();
        }
        awaitTyped("still here");
    }

    private void aSaveWithoutAReplyIsRecognized() throws Exception {
        set("/unanswered", "old");
        open("/unanswered");
        loseResponses("PUT", "znode");
        save("mine", 2);
        releaseResponses();
        assertThat(browser.text("#news") + browser.text("#error")).isEmpty();

        edit("#value", "mine again");
        loseResponses("", "znode?");
        browser.click("#save");
        browser.awaitText("#error", "may or may not have been applied");
        await().until(() -> value("/unanswered").equals("mine again"));
        edit("#value", "and more");
        releaseResponses();
        browser.awaitText("#version", "version 3");
        assertThat(browser.text("#news") + browser.text("#error")).isEmpty();
        browser.click("#save");
        browser.awaitText("#version", "version 4");
        assertThat(typed()).isEqualTo("and more");
    }

    private void anAclSaveWithoutAReplyIsRecognized() throws Exception {
        set("/unanswered-acl", "");
        open("/unanswered-acl");
        tab("access");
        browser.click("#acl [value=d]");
        loseResponses("PUT", "acl");
        browser.click("#acl-save");
        browser.awaitText("#acl-error", "The peer");
        releaseResponses();
        browser.awaitText("#acl-summary", "world:anyone:crwa");
        browser.click("#acl-save");
        browser.awaitText("#acl-save:disabled", "Save");
    }

    @Test
    void theViewsOfferWhatWorksAndNameWhoActs() throws Exception {
        aNewChildGetsItsParents();
        aSubtreeIsMovedWholeOrNotAtAll();
        builtInZnodesOfferNoDelete();
        aRefusalDoesNotNameTheInternalOperation();
        aHoldersUserIsNamed();
    }

    private void aNewChildGetsItsParents() throws Exception {
        set("/nest", "");
        open("/nest");
        browser.click("#new");
        edit("#child-value", "egg");
        browser.type("#child", "a/b/c" + ENTER);
        browser.awaitText("#path", "/nest/a/b/c");
        assertThat(value("/nest/a/b/c")).isEqualTo("egg");

        browser.click("#new");
        client.raw().delete("/nest/a/b/c").block(SOON);
        browser.awaitText("#news", "has been deleted");
        browser.type("#child", "d/e" + ENTER);
        browser.awaitText("#create-error", "/nest/a/b/c does not exist");
        browser.click("#create-cancel");
    }

    private static void moveTo(String path) throws IOException, InterruptedException {
        browser.click("#move");
        browser.type("#field input", path + ENTER);
    }

    private void aSubtreeIsMovedWholeOrNotAtAll() throws Exception {
        List<Acl> acl = AclFormat.parse("world:anyone:r");
        createChildren("/moving", 2);
        set("/moving/item-1", "cargo");
        client.raw().setAcl("/moving/item-1", acl, -1).block(SOON);
        open("/moving");
        moveTo("/settings");
        browser.awaitText("#error", "/settings exists already");
        moveTo("/moved");
        browser.awaitText("#done-text", "Moved /moving to /moved (3 znodes).");
        browser.awaitText("#path", "/moved");
        assertThat(childCount("/moved")).isEqualTo(2);
        assertThat(value("/moved/item-1")).isEqualTo("cargo");
        assertThat(client.raw().acl("/moved/item-1").block(SOON).acl()).isEqualTo(acl);

        browser.click("#undo-change");
        browser.awaitText("#znode:not([inert]) #path", "/moving");
        createChildren("/moving/many", SubtreeMove.ZNODES_MAX);
        open("/moving");
        moveTo("/moved");
        browser.awaitText("#error", "does not fit into one transaction");
        assertThat(childCount("/moving")).isEqualTo(3);
        assertThat(client.raw().exists("/moved").blockOptional(SOON)).isEmpty();
    }

    private void builtInZnodesOfferNoDelete() throws Exception {
        for (String path : List.of("/", "/zookeeper", "/zookeeper/quota")) {
            open(path);
            assertThat(browser.text("#remove") + browser.text("#move")).as(path).isEmpty();
        }
    }

    private void aRefusalDoesNotNameTheInternalOperation() throws Exception {
        set("/refused", "");
        open("/refused");
        browser.click("#remove");
        browser.awaitText("#question-text", "Delete /refused?");
        set("/refused/late", "");
        browser.click("#agree");
        browser.awaitText("#error", "cannot be deleted");
        assertThat(browser.text("#error")).startsWith("/refused");
    }

    private void aHoldersUserIsNamed() throws Exception {
        FluxkeeperClient holder = clientOfShownPeer()
                .authenticate("user", "anna:" + annasToken)
                .connect()
                .block(SOON);
        try {
            DistributedLock.of(LockSpec.exclusive("/owned/lock"))
                    .acquire(holder)
                    .block(SOON);
            browser.run("location.hash = '#/recipes/owned'");
            browser.awaitText("[data-kind=lock]", "user:anna");
        } finally {
            holder.close().block(SOON);
        }
    }

    @Test
    @Order(Integer.MAX_VALUE - 2)
    void undoViewSaysThatARevertWasNotAnsweredAndRecoversWithThePeer() throws Exception {
        String admin = "127.0.0.1:" + TestPorts.take(1).get(0); // the page must find the peer again after its restart
        EmbeddedEnsemble single = EmbeddedEnsemble.start(1, peer -> peer.set(ConfigKey.ADMIN, admin))
                .block(SOON);
        try {
            single.ready().block(SOON);
            PeerId peer = single.peers().iterator().next();
            FluxkeeperClient writer = FluxkeeperClient.builder()
                    .addresses(single.addresses().get(0).toString())
                    .connect()
                    .block(SOON);
            String good = writer.at("/outage").put("good").block(SOON).mzxid().toString();
            writer.at("/outage").put("bad").block(SOON);
            writer.close().block(SOON);
            signInAsOperator(single, peer);
            browser.awaitText("#link", "Live");
            view("past");
            browser.type("#past-path", "outage/" + ENTER);
            browser.awaitText("#past-reach", "The past of /outage reaches back to");
            browser.click("#choose-point");
            browser.type("#past-zxid", good + ENTER);
            browser.awaitText("#plan", "update 1 znode");
            browser.click("#revert");

            single.kill(peer).block(SOON);
            confirm("Revert /outage");
            browser.awaitText("#revert-error", "may or may not have been applied");
            browser.awaitText("#plan-error", "cannot be reached");
            single.restart(peer).block(SOON);

            browser.awaitText("#plan", "update 1 znode");
        } finally {
            single.close().block(SOON);
            signInAtFollower();
        }
    }

    private static void signInAsOperator(EmbeddedEnsemble other, PeerId peer) throws IOException, InterruptedException {
        openSignedOut(other, peer);
        browser.type(
                "#token",
                Files.readString(other.dataDirectory(peer).resolve("operator.token"))
                        .strip());
        browser.press(ENTER);
    }

    @Test
    @Order(Integer.MAX_VALUE - 1)
    void peersThatRequireAuthenticationAreNotReportedAsDown() throws Exception {
        EmbeddedEnsemble closed = EmbeddedEnsemble.start(
                        3, peer -> peer.set(ConfigKey.ADMIN, "127.0.0.1:0").set(ConfigKey.REQUIRED, "user"))
                .block(SOON);
        try {
            closed.ready().block(SOON);
            signInAsOperator(closed, closed.peers().iterator().next());

            browser.awaitText("#verdict", "3 of 3 peers serving");
        } finally {
            closed.close().block(SOON);
            signInAtFollower();
        }
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void consoleSurvivesLeaderFailure() throws Exception {
        signInAtFollower();
        PeerId leader = ensemble.leader().orElseThrow();
        ensemble.kill(leader).block(SOON);
        view("peers");
        browser.awaitText("#peer-table", "unreachable");
        browser.awaitText("#peer-table", "leading");
        assertThat(browser.text("#peer-table").lines())
                .anyMatch(row -> row.startsWith(leader.value() + "\t") && row.contains("unreachable"));
        browser.photograph(PICTURES.resolve("peers.png"));
        view("overview");
        browser.awaitText("#members", "Peer " + leader.value());
        browser.awaitText("#verdict", "2 of 3 peers serving");
        browser.awaitText("#verdict", "Needs attention");
        browser.photograph(PICTURES.resolve("overview-degraded.png"));
        view("znodes");

        set("/after", "the leader");
        browser.awaitText("#tree", "after"); // can only come from the change stream
        browser.awaitText("#link", "Live");
        choose("/after");
        awaitTyped("the leader");
        edit("#value", "its successor");
        browser.click("#save");
        await().until(() -> value("/after").equals("its successor"));

        ensemble.remove(leader).block(SOON);
        view("overview");
        browser.awaitText("#verdict", "2 of 2 peers serving");
    }
}
