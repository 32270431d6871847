package io.fluxkeeper.client.cli;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fluxkeeper.client.SubscriberStalledException;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ChangePosition;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.protocol.ListedChild;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.OperationResult;
import io.fluxkeeper.core.protocol.Previous;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.protocol.WatchScope;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.CreateOption;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import reactor.core.publisher.Flux;

/** Tests each command's requests, output and exit code against a stub peer. */
class CommandsIT {
    private static final Zxid AT = Zxid.of(4, 17);
    private static final Stat STAT = new Stat(
            Zxid.of(1, 2), AT, 0, 1_000, 3, 4, 5, new SessionId(Zxid.of(1, 1).value()), 6, 7, Zxid.of(2, 9));

    private StubPeer peer;

    @BeforeEach
    void start() {
        peer = new StubPeer();
    }

    @AfterEach
    void stop() {
        peer.close();
    }

    private CliResult run(String... args) {
        return CliResult.of(atPeer(args));
    }

    private String[] atPeer(String... args) {
        Stream<String> surroundings = Stream.of("--timeout", "5s", "-c", peer.address());
        return Stream.concat(surroundings, Stream.of(args)).toArray(String[]::new);
    }

    private static JsonNode json(String line) throws Exception {
        return new ObjectMapper().readTree(line);
    }

    private void createAnswers(String path) {
        peer.on(ClientRequest.Create.class, request -> new ServerReply.Created(AT, ZnodePath.of(path), STAT));
    }

    private void getAnswers(byte[] data) {
        peer.on(ClientRequest.GetData.class, request -> new ServerReply.Data(AT, data, STAT));
    }

    private Thread shellThread;

    @Test
    void createPrintsTheCreatedPath() {
        createAnswers("/jobs/j-0000000007");

        CliResult run = run("create", "-s", "/jobs/j-", "grün");

        assertThat(run).isEqualTo(new CliResult(0, "/jobs/j-0000000007\n", ""));
        ClientRequest.Create sent = peer.received(ClientRequest.Create.class).get(0);
        assertThat(sent.path()).isEqualTo("/jobs/j-");
        assertThat(sent.mode()).isEqualTo(CreateMode.PERSISTENT_SEQUENTIAL);
        assertThat(sent.data()).isEqualTo("grün".getBytes(StandardCharsets.UTF_8));
        assertThat(sent.stamp()).as("exactly once, hence in a session").isNotNull();
    }

    @Test
    void createMakesAContainerWhichIsNeitherEphemeralNorSequential() {
        createAnswers("/locks");

        assertThat(run("create", "--container", "/locks").code()).isZero();
        CliResult refused = run("create", "--container", "-s", "/locks/l-");

        assertThat(peer.received(ClientRequest.Create.class))
                .extracting(ClientRequest.Create::mode)
                .containsExactly(CreateMode.CONTAINER);
        assertThat(refused.code()).isEqualTo(2);
        assertThat(refused.err()).contains("--container cannot be combined with --sequential");
    }

    @Test
    void createSendsAllOptionsInOneRequest() {
        createAnswers("/a/b");

        assertThat(run("create", "-p", "--or-get", "/a/b").out()).isEqualTo("/a/b\n");
        assertThat(run("create", "-s", "--long", "/a/b").code()).isZero();
        CliResult refused = run("create", "-s", "--or-get", "/a/b-");

        assertThat(peer.received(ClientRequest.Create.class))
                .extracting(ClientRequest.Create::options)
                .containsExactly(Set.of(CreateOption.PARENTS, CreateOption.OR_GET), Set.of(CreateOption.LONG_SEQUENCE));
        assertThat(refused.code()).isEqualTo(2);
        assertThat(refused.err()).contains("the option OR_GET cannot be used with the mode");
    }

    @Test
    void createWithoutAParentNamesTheOption() {
        peer.on(
                ClientRequest.Create.class,
                request -> ServerReply.Refused.at(
                        AT, ErrorCode.NO_NODE, request.path(), request.path() + " cannot be created"));

        assertThat(run("create", "/a/b/c", "x"))
                .isEqualTo(new CliResult(
                        1,
                        "",
                        "fluxkeeper: NO_NODE: /a/b/c cannot be created; use --parents to create missing parents\n"));
    }

    @Test
    void multiRunsOperationsFromAFileAndPrintsOneLineEach(@TempDir Path directory) throws Exception {
        List<OperationResult> results = List.of(
                new OperationResult.Created(ZnodePath.of("/a"), STAT),
                new OperationResult.DataSet(STAT),
                new OperationResult.Deleted(),
                new OperationResult.Checked(),
                new OperationResult.SubtreeDeleted(5, true));
        peer.on(ClientRequest.Multi.class, request -> new ServerReply.MultiDone(AT, results));
        Path file = Files.writeString(directory.resolve("change.json"), """
                {"operations": [
                  {"op": "create", "path": "/a", "data": "aGk="},
                  {"op": "set", "path": "/b", "version": 2}
                ]}
                """);

        assertThat(run("multi", "--file", file.toString()))
                .isEqualTo(new CliResult(0, "/a\nversion 3\ndeleted\nchecked\n5 deleted, more remain\n", ""));
        JsonNode first =
                json(run("--json", "multi", "--file", file.toString()).lines().get(0));

        assertThat(first.get("op").asText()).isEqualTo("create");
        assertThat(first.get("zxid").asText()).isEqualTo("4:17");
        List<Operation> sent = peer.received(ClientRequest.Multi.class).get(0).operations();
        assertThat(((Operation.Create) sent.get(0)).data()).isEqualTo("hi".getBytes(StandardCharsets.UTF_8));
        assertThat(sent.get(1)).isInstanceOf(Operation.SetData.class);
    }

    @Test
    void setAndDeletePrintThePreviousValue() {
        Previous previous = new Previous("old".getBytes(StandardCharsets.UTF_8), STAT);
        peer.on(
                ClientRequest.SetData.class,
                request -> new ServerReply.DataSet(AT, STAT, request.previous() == null ? null : previous));
        peer.on(
                ClientRequest.Delete.class,
                request -> new ServerReply.Deleted(AT, request.previous() == null ? null : previous));

        assertThat(run("set", "--previous", "/a", "new")).isEqualTo(new CliResult(0, "old\n", ""));
        assertThat(run("set", "/a", "new")).isEqualTo(new CliResult(0, "version 3\n", ""));
        assertThat(run("delete", "--previous", "-v", "3", "/a")).isEqualTo(new CliResult(0, "old\n", ""));
        assertThat(run("delete", "/a")).isEqualTo(new CliResult(0, "", ""));
        assertThat(run("--json", "delete", "--previous", "/a").out())
                .startsWith("{\"path\":\"/a\",\"zxid\":\"4:17\",\"previous\":{\"data\":\"old\",\"stat\":{\"czxid\"");
        assertThat(run("delete", "-r", "--previous", "/a").code()).isEqualTo(Cli.USAGE);
    }

    @Test
    void multiPrintsACountersNewValue() {
        peer.on(
                ClientRequest.Multi.class,
                request -> new ServerReply.MultiDone(AT, List.of(new OperationResult.Added(12))));
        String add = "{\"operations\":[{\"op\":\"add\",\"path\":\"/n\",\"amount\":5}]}";

        assertThat(run("multi", add)).isEqualTo(new CliResult(0, "12\n", ""));
        assertThat(run("--json", "multi", add).lines())
                .containsExactly("{\"op\":\"add\",\"value\":12,\"zxid\":\"4:17\"}");
    }

    @Test
    void multiWarnsThatALockEndsWithTheCommand() {
        peer.on(
                ClientRequest.Multi.class,
                request -> new ServerReply.MultiDone(
                        AT, List.of(new OperationResult.Created(ZnodePath.of("/l/a"), STAT))));

        CliResult result = run("multi", "{\"operations\":[{\"op\":\"lock\",\"path\":\"/l\",\"kind\":\"EXCLUSIVE\"}]}");

        assertThat(result.code()).isZero();
        assertThat(result.err()).contains("only until this command exits");
    }

    @Test
    void multiNamesTheRejectedOperation() {
        peer.on(
                ClientRequest.Multi.class,
                request ->
                        new ServerReply.Refused(AT, ErrorCode.NO_NODE, "/b", "/b does not exist", 1, null, null, null));

        String two = "{\"operations\":[{\"op\":\"delete\",\"path\":\"/a\"},{\"op\":\"delete\",\"path\":\"/b\"}]}";

        assertThat(CliResult.withInput(two, atPeer("multi", "-")))
                .isEqualTo(new CliResult(1, "", "fluxkeeper: NO_NODE: /b does not exist (operations[1])\n"));
    }

    @Test
    void conditionalMultiPrintsTheBranchTaken() {
        peer.on(
                ClientRequest.When.class,
                request -> new ServerReply.Chosen(AT, false, List.of(new OperationResult.Deleted())));
        String choice =
                "{\"when\":[{\"is\":\"absent\",\"path\":\"/a\"}],\"otherwise\":[{\"op\":\"delete\",\"path\":\"/a\"}]}";

        assertThat(run("multi", choice)).isEqualTo(new CliResult(0, "otherwise\ndeleted\n", ""));
        assertThat(run("--json", "multi", choice).lines())
                .containsExactly("{\"held\":false,\"zxid\":\"4:17\"}", "{\"op\":\"delete\",\"zxid\":\"4:17\"}");
        ClientRequest.When sent = peer.received(ClientRequest.When.class).get(0);
        assertThat(sent.when()).containsExactly(Condition.absent("/a"));
        assertThat(sent.then()).isEmpty();
        assertThat(sent.otherwise()).hasSize(1);
    }

    @Test
    void anInterruptedWriteMayHaveBeenApplied() throws Exception {
        peer.silentTo(ClientRequest.SetData.class);
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        PrintStream told = new PrintStream(err, true, StandardCharsets.UTF_8);
        FutureTask<Integer> command = new FutureTask<>(
                () -> Cli.run(atPeer("set", "/a", "x"), System.in, System.out, told, new AtomicBoolean()));
        Thread thread = new Thread(command, "command");
        thread.start();
        await().until(() -> !peer.received(ClientRequest.SetData.class).isEmpty());

        thread.interrupt();

        assertThat(command.get(SOON.toSeconds(), TimeUnit.SECONDS)).isEqualTo(Cli.INTERRUPTED);
        assertThat(err.toString(StandardCharsets.UTF_8))
                .endsWith("fluxkeeper: interrupted: the write may or may not have been applied\n");
    }

    @Test
    void createWithoutDataSendsNone() {
        createAnswers("/a");

        assertThat(run("create", "/a").code()).isZero();

        assertThat(peer.received(ClientRequest.Create.class).get(0).data()).isNull();
    }

    @Test
    void ephemeralZnodeIsHeldUntilAnInterruptClosesTheSession() throws Exception {
        createAnswers("/me");
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        PrintStream printed = new PrintStream(out, true, StandardCharsets.UTF_8);
        FutureTask<Integer> command = new FutureTask<>(() -> Cli.run(
                atPeer("create", "-e", "/me"),
                System.in,
                printed,
                new PrintStream(err, true, StandardCharsets.UTF_8),
                new AtomicBoolean()));
        Thread thread = new Thread(command, "command");
        thread.start();
        await().until(() -> out.toString(StandardCharsets.UTF_8).equals("/me\n"));
        await().untilAsserted(() -> assertThat(err.toString(StandardCharsets.UTF_8))
                .contains("keeping the ephemeral znode until this command is interrupted"));
        assertThat(command.isDone()).isFalse();
        assertThat(peer.received(ClientRequest.CloseSession.class)).isEmpty();

        thread.interrupt();

        assertThat(command.get(SOON.toSeconds(), TimeUnit.SECONDS)).isEqualTo(Cli.INTERRUPTED);
        assertThat(peer.received(ClientRequest.CloseSession.class)).hasSize(1);
        assertThat(peer.received(ClientRequest.Create.class).get(0).mode()).isEqualTo(CreateMode.EPHEMERAL);
    }

    @Test
    void getPrintsTextVerbatimAndNeedsNoSession() {
        getAnswers("zwei\nZeilen".getBytes(StandardCharsets.UTF_8));

        assertThat(run("get", "/a")).isEqualTo(new CliResult(0, "zwei\nZeilen\n", ""));
        assertThat(peer.received(ClientRequest.OpenSession.class)).isEmpty();
    }

    @Test
    void readsUseTheFreshnessGivenOnTheCommandLine() {
        getAnswers(null);
        peer.on(ClientRequest.Exists.class, request -> new ServerReply.Existence(AT, STAT));
        peer.on(ClientRequest.Children.class, request -> new ServerReply.ChildNames(AT, List.of("a"), false, STAT));

        assertThat(run("get", "--linearizable", "/a").code()).isZero();
        assertThat(run("stat", "--at-least", "4:17", "/a").code()).isZero();
        assertThat(run("ls", "--linearizable", "/a").code()).isZero();

        assertThat(peer.received(ClientRequest.GetData.class).get(0).stamp().linearizable())
                .isTrue();
        assertThat(peer.received(ClientRequest.Exists.class).get(0).stamp().atLeast())
                .isEqualTo(AT);
        assertThat(peer.received(ClientRequest.Children.class).get(0).stamp().linearizable())
                .isTrue();
    }

    @Test
    void conflictingFreshnessOptionsAreAUsageError() {
        assertThat(run("get", "--linearizable", "--at-least", "4:17", "/a").code())
                .isEqualTo(Cli.USAGE);
    }

    @Test
    void getMarksBinaryData() {
        getAnswers(new byte[] {(byte) 0xff, 0, 1});

        assertThat(run("get", "/a").out()).isEqualTo("base64:/wAB\n");
    }

    @Test
    void getDoesNotPrintRawTerminalControlCharacters() {
        getAnswers("\u001b[2J".getBytes(StandardCharsets.UTF_8));

        assertThat(run("get", "/a").out()).isEqualTo("base64:G1sySg==\n");
    }

    @Test
    void getWithStatPrintsTheElevenFieldsBelow() {
        getAnswers("x".getBytes(StandardCharsets.UTF_8));

        assertThat(run("get", "--stat", "/a").lines())
                .containsExactly(
                        "x",
                        "czxid           1:2",
                        "mzxid           4:17",
                        "ctime           1970-01-01T00:00:00Z",
                        "mtime           1970-01-01T00:00:01Z",
                        "version         3",
                        "cversion        4",
                        "aversion        5",
                        "ephemeralOwner  s1:1",
                        "dataLength      6",
                        "numChildren     7",
                        "pzxid           2:9");
    }

    @Test
    void getAsJsonDistinguishesTextBinaryAndNullData() throws Exception {
        getAnswers("a\"b\n".getBytes(StandardCharsets.UTF_8));
        JsonNode text = json(run("--json", "get", "/a").out());
        assertThat(text.get("data").asText()).isEqualTo("a\"b\n");
        assertThat(text.get("zxid").asText()).isEqualTo("4:17");
        assertThat(text.get("version").asInt()).isEqualTo(3);

        getAnswers(new byte[] {(byte) 0xff});
        JsonNode bytes = json(run("--json", "get", "/a").out());
        assertThat(bytes.has("data")).isFalse();
        assertThat(bytes.get("dataBase64").asText()).isEqualTo("/w==");

        getAnswers(null);
        assertThat(json(run("--json", "get", "/a").out()).get("data").isNull()).isTrue();
    }

    @Test
    void rejectionIsPrintedAsOneLineWithCodeAndPath() {
        peer.on(
                ClientRequest.GetData.class,
                request -> ServerReply.Refused.at(AT, ErrorCode.NO_NODE, "/a/b", "there is no such znode"));

        assertThat(run("get", "/a/b"))
                .isEqualTo(new CliResult(1, "", "fluxkeeper: NO_NODE: there is no such znode (/a/b)\n"));
    }

    @Test
    void errorLineDoesNotRepeatAPathAlreadyInTheMessage() {
        peer.on(
                ClientRequest.GetData.class,
                request -> ServerReply.Refused.at(AT, ErrorCode.NO_NODE, "/a/b", "/a/b does not exist"));

        assertThat(run("get", "/a/b").err()).isEqualTo("fluxkeeper: NO_NODE: /a/b does not exist\n");
    }

    @Test
    void setSendsTheExpectedVersionAndPrintsTheNewOne() {
        peer.on(ClientRequest.SetData.class, request -> new ServerReply.DataSet(AT, STAT));

        assertThat(run("set", "--version", "2", "/a", "x")).isEqualTo(new CliResult(0, "version 3\n", ""));

        ClientRequest.SetData sent = peer.received(ClientRequest.SetData.class).get(0);
        assertThat(sent.version()).isEqualTo(2);
        assertThat(sent.data()).isEqualTo(new byte[] {'x'});
    }

    @Test
    void setMatchesAnyVersionByDefault() {
        peer.on(ClientRequest.SetData.class, request -> new ServerReply.DataSet(AT, STAT));

        assertThat(run("set", "--version", "-1", "/a", "x").code()).isZero();
        assertThat(run("set", "/a", "-v").code())
                .as("data that looks like an option")
                .isEqualTo(Cli.USAGE);
        assertThat(run("set", "/a", "--", "-v").code()).isZero();

        assertThat(peer.received(ClientRequest.SetData.class))
                .extracting(ClientRequest.SetData::version)
                .containsExactly(-1, -1);
    }

    @Test
    void deletePrintsNothing() throws Exception {
        peer.on(ClientRequest.Delete.class, request -> new ServerReply.Deleted(AT));

        assertThat(run("delete", "--version", "5", "/a")).isEqualTo(new CliResult(0, "", ""));
        assertThat(peer.received(ClientRequest.Delete.class).get(0).version()).isEqualTo(5);
        assertThat(json(run("--json", "delete", "/a").out()).get("zxid").asText())
                .isEqualTo("4:17");
    }

    @Test
    void lsListsPageByPage() {
        peer.on(
                ClientRequest.Children.class,
                request -> request.after() == null
                        ? new ServerReply.ChildNames(AT, List.of("a", "b"), true, STAT)
                        : new ServerReply.ChildNames(AT, List.of("c"), false, STAT));

        assertThat(run("ls", "/").lines()).containsExactly("a", "b", "c");
        assertThat(peer.received(ClientRequest.Children.class))
                .extracting(ClientRequest.Children::after)
                .containsExactly(null, "b");
    }

    @Test
    void lsWithStatsListsUnreadableZnodesByNameOnly() throws Exception {
        peer.on(
                ClientRequest.ListChildren.class,
                request -> request.after() == null
                        ? new ServerReply.Listed(AT, List.of(new ListedChild("a", null, STAT)), true, STAT)
                        : new ServerReply.Listed(AT, List.of(new ListedChild("b", null, null)), false, STAT));
        assertThat(run("ls", "-l", "/").lines())
                .containsExactly(
                        Instant.ofEpochMilli(STAT.mtime()) + "\t" + STAT.version() + "\t" + STAT.dataLength() + "\t"
                                + STAT.numChildren() + "\ta",
                        "-\t-\t-\t-\tb");
        assertThat(json(run("--json", "ls", "-l", "/").lines().get(1))
                        .get("stat")
                        .isNull())
                .isTrue();
    }

    @Test
    void lsRecursiveListsParentsFirstAndSkipsConcurrentlyDeletedZnodes() throws Exception {
        peer.on(ClientRequest.Children.class, request -> switch (request.path().value()) {
            case "/a" -> new ServerReply.ChildNames(AT, List.of("b", "gone", "z"), false, STAT);
            case "/a/b" -> new ServerReply.ChildNames(AT, List.of("c"), false, STAT);
            case "/a/gone" -> ServerReply.Refused.at(AT, ErrorCode.NO_NODE, "/a/gone", "gone");
            default -> new ServerReply.ChildNames(AT, List.of(), false, STAT);
        });

        assertThat(run("ls", "-R", "/a").lines()).containsExactly("/a", "/a/b", "/a/b/c", "/a/z");
        assertThat(json(run("--json", "ls", "-R", "/a").lines().get(2))
                        .get("path")
                        .asText())
                .isEqualTo("/a/b/c");
        assertThat(run("ls", "-R", "/a/gone").code()).isEqualTo(Cli.REFUSED);
    }

    @Test
    void lsRecursiveContinuesPastUnreadableZnodes() {
        peer.on(ClientRequest.Children.class, request -> switch (request.path().value()) {
            case "/" -> new ServerReply.ChildNames(AT, List.of("mine", "open"), false, STAT);
            case "/mine" -> ServerReply.Refused.at(AT, ErrorCode.NO_AUTH, "/mine", "no READ on /mine");
            default -> new ServerReply.ChildNames(AT, List.of(), false, STAT);
        });

        assertThat(run("ls", "-R", "/"))
                .isEqualTo(new CliResult(Cli.REFUSED, "/\n/mine\n/open\n", "fluxkeeper: NO_AUTH: no READ on /mine\n"));
    }

    @Test
    void getaclOutputIsValidSetaclInput() {
        List<Acl> acl = List.of(
                new Acl(Acl.ALL, new Identity("digest", "anna:hash=")),
                new Acl(Acl.READ | Acl.CREATE, new Identity("ip", "2001:db8::/32")),
                new Acl(0, Identity.ANYONE));
        peer.on(ClientRequest.GetAcl.class, request -> new ServerReply.Access(AT, acl, STAT));
        peer.on(ClientRequest.SetAcl.class, request -> new ServerReply.AclSet(AT, STAT));

        CliResult shown = run("getacl", "/a");
        assertThat(shown.lines()).containsExactly("digest:anna:hash=:cdrwa", "ip:2001:db8::/32:cr", "world:anyone:");
        assertThat(run("setacl", "--only", "/a", String.join(",", shown.lines()))
                        .code())
                .isZero();

        assertThat(peer.received(ClientRequest.SetAcl.class).get(0).acl()).isEqualTo(acl);
    }

    @Test
    void authOptionRequiresAPassword() {
        CliResult refused = run("--auth", "anna", "whoami");

        assertThat(refused.code()).isEqualTo(2);
        assertThat(refused.err()).contains("NAME:PASSWORD");
    }

    @Test
    void whoamiPrintsIdentitiesAndReportsOpenAccess() {
        List<Identity> anna = List.of(new Identity("ip", "127.0.0.1"), new Identity("user", "anna"));
        peer.on(ClientRequest.Authenticate.class, request -> new ServerReply.WhoIs(AT, anna));
        peer.on(ClientRequest.WhoAmI.class, request -> new ServerReply.WhoIs(AT, anna));
        List<Long> enforced = new ArrayList<>(List.of(0L, 1L, 1L));
        peer.on(
                ClientRequest.ListSettings.class,
                request -> new ServerReply.Settings(
                        AT,
                        List.of(new ServerReply.SettingValue("enforceAcls", enforced.remove(0), 0L, 1L)),
                        List.of()));
        List<Acl> closed = List.of(new Acl(Acl.READ, Identity.ANYONE));
        peer.on(
                ClientRequest.GetAcl.class,
                request -> new ServerReply.Access(AT, enforced.isEmpty() ? closed : null, STAT));

        CliResult open = run("--auth", "user:anna:secret", "whoami");
        assertThat(open.lines()).containsExactly("ip:127.0.0.1", "user:anna");
        assertThat(open.err()).contains("does not enforce ACLs");
        assertThat(run("whoami").err()).contains("without an ACL");
        assertThat(run("whoami").err()).isEmpty();
        assertThat(run("--auth", "anna:secret", "--json", "whoami").lines())
                .containsExactly("{\"scheme\":\"ip\",\"id\":\"127.0.0.1\"}", "{\"scheme\":\"user\",\"id\":\"anna\"}");
        assertThat(peer.received(ClientRequest.Authenticate.class))
                .extracting(ClientRequest.Authenticate::scheme)
                .containsExactly("user", "password");
    }

    @Test
    void lsResumesAfterANameAndReportsWhereAPinnedListingEnded() {
        peer.on(
                ClientRequest.Children.class,
                request -> "b".equals(request.after())
                        ? new ServerReply.ChildNames(AT, List.of("c", "d"), true, STAT, 7L)
                        : ServerReply.Refused.at(AT, ErrorCode.PIN_ENDED, "/a", "the pin is over"));

        assertThat(run("ls", "--pinned", "--after", "b", "/a"))
                .isEqualTo(new CliResult(1, "c\nd\n", "fluxkeeper: PIN_ENDED: the pin is over (--after d)\n"));
        assertThat(peer.received(ClientRequest.Children.class))
                .extracting(ClientRequest.Children::pin)
                .containsExactly(ClientRequest.Children.NEW_PIN, 7L);
    }

    @Test
    void statOfAMissingZnodeFails() {
        peer.on(ClientRequest.Exists.class, request -> new ServerReply.Existence(AT, null));

        assertThat(run("stat", "/a")).isEqualTo(new CliResult(1, "", "fluxkeeper: NO_NODE: /a does not exist\n"));
    }

    @Test
    void statPrintsTheFieldsAsTextOrJson() throws Exception {
        peer.on(ClientRequest.Exists.class, request -> new ServerReply.Existence(AT, STAT));

        assertThat(run("stat", "/a").lines()).hasSize(11).contains("version         3");
        JsonNode stat = json(run("stat", "--json", "/a").out()).get("stat");
        assertThat(stat.size()).isEqualTo(11);
        assertThat(stat.get("mzxid").asText()).isEqualTo("4:17");
        assertThat(stat.get("mtime").asLong()).isEqualTo(1_000);
    }

    @Test
    void watchPrintsALineForEachChangeAndEndsAfterItsCount() throws Exception {
        WatchItem[] items = {
            new WatchItem.Started(Zxid.of(4, 1)),
            new WatchItem.Changed(
                    Zxid.of(4, 2), 0, true, EventType.CREATED, ZnodePath.of("/a"), STAT, new byte[] {'x', '\n'}),
            new WatchItem.Changed(Zxid.of(4, 3), 0, true, EventType.DELETED, ZnodePath.of("/a"), null, null)
        };
        peer.events(items);

        assertThat(run("watch", "--data", "--count", "2", "/a"))
                .isEqualTo(new CliResult(0, "4:2 CREATED /a version 3 \"x\\n\"\n4:3 DELETED /a\n", ""));
        List<String> lines =
                run("--json", "watch", "--data", "--count", "2", "/a").lines();
        assertThat(json(lines.get(0)).get("data").asText()).isEqualTo("x\n");
        assertThat(json(lines.get(1)).get("type").asText()).isEqualTo("DELETED");
        assertThat(json(lines.get(1)).get("stat").isNull()).isTrue();
    }

    @Test
    void watchSendsItsScopeAndAcceptsBothZxidFormats() {
        peer.events(
                new WatchItem.Started(Zxid.of(4, 17)),
                new WatchItem.Changed(Zxid.of(4, 18), 0, true, EventType.DELETED, ZnodePath.of("/a/b"), null, null));

        run("watch", "--children", "--from", "4:17", "--count", "1", "/a");
        run("watch", "--subtree", "--from", Long.toString(AT.value()), "--count", "1", "/a");

        List<ClientRequest.Watch> sent = peer.received(ClientRequest.Watch.class);
        assertThat(sent)
                .extracting(ClientRequest.Watch::scope)
                .containsExactly(WatchScope.CHILDREN, WatchScope.SUBTREE);
        assertThat(sent).extracting(ClientRequest.Watch::from).containsOnly(ChangePosition.after(AT));
        assertThat(sent).extracting(ClientRequest.Watch::data).containsOnly(false);
    }

    private static ServerReply.Status status(int peer, String role, Zxid zxid, boolean serving) {
        return new ServerReply.Status(
                zxid, new PeerId(peer), role, zxid.epoch(), new PeerId(1), serving, zxid, 2, 3, 4, 5, "0.1", null);
    }

    @Test
    void statusIsATableOfAllPeersWithTheirLag() throws Exception {
        peer.on(ClientRequest.EnsembleStatus.class, request -> status(1, "LEADING", Zxid.of(4, 17), true));
        try (StubPeer second = new StubPeer()) {
            second.on(ClientRequest.EnsembleStatus.class, request -> status(2, "FOLLOWING", Zxid.of(4, 12), false));

            CliResult run = CliResult.of(
                    "-c", peer.address() + "," + second.address() + "," + RefusingPorts.address(1), "status");

            assertThat(run.code()).isZero();
            assertThat(run.lines()).hasSize(4);
            assertThat(run.lines().get(0)).matches("ADDRESS +PEER +ROLE +EPOCH +ZXID +LAG +ZNODES +SESSIONS +NOTE");
            assertThat(run.lines().get(1)).matches(peer.address() + " +1 +LEADING +4 +4:17 +0 +5 +2");
            assertThat(run.lines().get(2)).matches(second.address() + " +2 +FOLLOWING +4 +4:12 +5 +5 +2 +not serving");
            assertThat(run.lines().get(3))
                    .matches(RefusingPorts.address(1) + " +- +- +- +- +- +- +- +connection refused");
        }
        JsonNode line = json(run("--json", "status").out());
        assertThat(line.get("role").asText()).isEqualTo("LEADING");
        assertThat(line.get("lag").asLong()).isZero();
    }

    @Test
    void settingsAreListedWithTheirAllowedRanges() throws Exception {
        settingsAnswer();

        CliResult run = run("settings");

        assertThat(run.code()).isZero();
        assertThat(run.lines())
                .containsExactly(
                        "NAME              VALUE  CAN BE",
                        "ephemeralsMax     7      0 to 100",
                        "semanticsVersion  1      -",
                        "Not every peer supports the newest semantics version: peer 1 supports 2, peer 2 supports 1, peer 3 is unreachable");
        assertThat(run("--json", "settings").lines())
                .containsExactly(
                        "{\"name\":\"ephemeralsMax\",\"value\":7,\"min\":0,\"max\":100}",
                        "{\"name\":\"semanticsVersion\",\"value\":1,\"min\":null,\"max\":null}");
        assertThat(peer.received(ClientRequest.ChangeSettings.class)).isEmpty();
    }

    @Test
    void aSettingIsChangedAndShown() {
        settingsAnswer();
        peer.on(ClientRequest.ChangeSettings.class, request -> new ServerReply.SettingsChanged(AT));

        CliResult run = run("settings", "ephemeralsMax=7");

        assertThat(run.lines()).containsExactly("NAME           VALUE  CAN BE", "ephemeralsMax  7      0 to 100");
        assertThat(peer.received(ClientRequest.ChangeSettings.class))
                .containsExactly(new ClientRequest.ChangeSettings(Map.of("ephemeralsMax", 7L)));
    }

    @Test
    void nonNumericSettingValueIsAUsageError() {
        CliResult run = run("settings", "ephemeralsMax=many");

        assertThat(run.code()).isEqualTo(Cli.USAGE);
        assertThat(run.err())
                .contains("a setting must be given as NAME=NUMBER, not 'ephemeralsMax=many'")
                .hasLineCount(1);
    }

    private void settingsAnswer() {
        peer.on(
                ClientRequest.ListSettings.class,
                request -> new ServerReply.Settings(
                        AT,
                        List.of(
                                new ServerReply.SettingValue("ephemeralsMax", 7, 0L, 100L),
                                new ServerReply.SettingValue("semanticsVersion", 1, null, null)),
                        List.of(
                                new ServerReply.PeerVersion(new PeerId(1), 2),
                                new ServerReply.PeerVersion(new PeerId(2), 1),
                                new ServerReply.PeerVersion(new PeerId(3), null))));
    }

    @Test
    void shellRunsAllLinesInOneSessionAndExitsWithTheLastCode() {
        createAnswers("/a");
        getAnswers("x y".getBytes(StandardCharsets.UTF_8));
        peer.on(
                ClientRequest.Delete.class,
                request -> ServerReply.Refused.at(AT, ErrorCode.NOT_EMPTY, "/a", "it has children"));

        CliResult run = CliResult.withInput(
                "set +e\ncreate /a \"x y\"\n\nget /a\nget --bad /a\nset \"/a\ndelete /a\n", atPeer("shell"));

        assertThat(run.out()).contains("/a\n").contains("x y\n");
        assertThat(run.err().lines())
                .containsExactly(
                        "fluxkeeper: there is no option --bad (see get --help)",
                        "fluxkeeper: missing closing quote in command: set \"/a",
                        "fluxkeeper: NOT_EMPTY: it has children (/a); use -r to delete its descendants too");
        assertThat(run.code()).isEqualTo(Cli.REFUSED);
        assertThat(peer.received(ClientRequest.OpenSession.class)).hasSize(1);
        assertThat(new String(peer.received(ClientRequest.Create.class).get(0).data(), StandardCharsets.UTF_8))
                .isEqualTo("x y");
    }

    /** Windows editors save scripts this way. */
    @Test
    void aScriptStopsAtItsFirstErrorOrFailsAtItsEnd() {
        createAnswers("/a");
        String script = "get --bad /a\ncreate /a\n";

        assertThat(CliResult.withInput(script, atPeer("shell")).code()).isEqualTo(Cli.USAGE);
        assertThat(peer.received(ClientRequest.Create.class)).isEmpty();

        assertThat(CliResult.withInput(script, atPeer("shell", "--keep-going")).code())
                .isEqualTo(Cli.USAGE);
        assertThat(peer.received(ClientRequest.Create.class)).hasSize(1);
    }

    @Test
    void aScriptMayHaveAByteOrderMarkWindowsLineEndsAndComments() {
        createAnswers("/a");

        CliResult run = CliResult.withInput("\uFEFF# two lines\r\ncreate /a x\r\n", atPeer("shell"));

        assertThat(run).isEqualTo(new CliResult(0, "/a\n", ""));
        assertThat(peer.received(ClientRequest.Create.class).get(0).data()).isEqualTo(new byte[] {'x'});
    }

    @Test
    void shellAcceptsEmptyQuotedDataAndTheHelpCommand() {
        peer.on(ClientRequest.SetData.class, request -> new ServerReply.DataSet(AT, STAT));

        CliResult run = CliResult.withInput("set /a \"\"\nset /a '' \nhelp set\n", atPeer("shell"));

        assertThat(run.err()).isEmpty();
        assertThat(run.out()).contains("version 3", "Usage:");
        assertThat(peer.received(ClientRequest.SetData.class))
                .extracting(ClientRequest.SetData::data)
                .containsExactly(new byte[0], new byte[0]);
    }

    @Test
    void anEphemeralZnodeOfTheShellLivesUntilTheShellEnds() {
        createAnswers("/me");

        assertThat(CliResult.withInput("create -e /me\nexit\n", atPeer("shell")))
                .isEqualTo(new CliResult(0, "/me\n", ""));
        assertThat(peer.received(ClientRequest.CloseSession.class)).hasSize(1);
    }

    @Test
    void shellOpensANewSessionAfterExpiry() {
        Queue<ServerReply> replies = new ConcurrentLinkedQueue<>(
                List.of(ServerReply.Refused.of(AT, ErrorCode.SESSION_EXPIRED, "over"), new ServerReply.Deleted(AT)));
        peer.on(ClientRequest.Delete.class, request -> replies.remove());

        CliResult run = CliResult.withInput("set +e\ndelete /a\ndelete /a\n", atPeer("shell"));

        assertThat(run.code()).as(run.err()).isZero();
        assertThat(run.err()).isEqualTo("fluxkeeper: session s1:1 has expired or was closed\n");
        assertThat(peer.received(ClientRequest.OpenSession.class)).hasSize(2);
    }

    @Test
    void shellWarnsIfItsNextSessionIsInAnotherEnsemble() {
        Queue<ServerReply> replies = new ConcurrentLinkedQueue<>(
                List.of(ServerReply.Refused.of(AT, ErrorCode.SESSION_EXPIRED, "over"), new ServerReply.Deleted(AT)));
        peer.inEnsemble("a1").on(ClientRequest.Delete.class, request -> {
            peer.inEnsemble("b2");
            return replies.remove();
        });

        CliResult run = CliResult.withInput("set +e\ndelete /a\ndelete /a\n", atPeer("shell"));

        assertThat(run.code()).as(run.err()).isZero();
        assertThat(run.err()).contains("warning: continuing with ensemble b2", "no peer of ensemble a1");
    }

    @Test
    void shellReopensItsSessionEvenIfTheNextCommandIsARead() {
        createAnswers("/me");
        getAnswers("x".getBytes(StandardCharsets.UTF_8));
        peer.on(ClientRequest.Delete.class, request -> ServerReply.Refused.of(AT, ErrorCode.SESSION_EXPIRED, "over"));

        CliResult run = CliResult.withInput("set +e\ndelete /a\nget /a\ncreate -e /me\n", atPeer("shell"));

        assertThat(run.err()).isEqualTo("fluxkeeper: session s1:1 has expired or was closed\n");
        assertThat(run.out()).isEqualTo("x\n/me\n");
        assertThat(run.code()).isZero();
        assertThat(peer.received(ClientRequest.OpenSession.class)).hasSize(2);
    }

    /** After a signal has ended a command, the rest of the script must not run. */
    @Test
    void signalAbortsTheWholeScript() throws Exception {
        AtomicBoolean ending = new AtomicBoolean();
        FutureTask<Integer> shell = shell("watch /never\ndelete /a\n", ending);
        await().until(() -> !peer.received(ClientRequest.Watch.class).isEmpty());

        end(shell, ending);

        assertThat(peer.received(ClientRequest.Delete.class)).isEmpty();
        assertThat(peer.received(ClientRequest.CloseSession.class)).hasSize(1);
    }

    @Test
    void aSignalEndsAShellThatWaitsForALine() throws Exception {
        AtomicBoolean ending = new AtomicBoolean();
        try (PipedOutputStream typed = new PipedOutputStream()) {
            FutureTask<Integer> shell = shell(new PipedInputStream(typed), ending);
            typed.write("set +e\nstat /a\n".getBytes(StandardCharsets.UTF_8));
            typed.flush();
            await().until(() -> !peer.received(ClientRequest.Exists.class).isEmpty());

            end(shell, ending);
        }
        assertThat(peer.received(ClientRequest.CloseSession.class)).hasSize(1);
    }

    private FutureTask<Integer> shell(String input, AtomicBoolean ending) {
        return shell(new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)), ending);
    }

    private FutureTask<Integer> shell(InputStream input, AtomicBoolean ending) {
        PrintStream printed = new PrintStream(new ByteArrayOutputStream(), true, StandardCharsets.UTF_8);
        FutureTask<Integer> command = new FutureTask<>(() -> Cli.run(atPeer("shell"), input, printed, printed, ending));
        shellThread = new Thread(command, "shell");
        shellThread.start();
        return command;
    }

    private void end(FutureTask<Integer> shell, AtomicBoolean ending) throws Exception {
        ending.set(true);
        shellThread.interrupt();
        assertThat(shell.get(SOON.toSeconds(), TimeUnit.SECONDS)).isEqualTo(Cli.INTERRUPTED);
    }

    @Test
    void reportsAnEphemeralZnodeLostWithItsSession() {
        createAnswers("/me");
        peer.on(
                ClientRequest.Heartbeat.class,
                request -> ServerReply.Refused.of(AT, ErrorCode.SESSION_EXPIRED, "over"));
        peer.on(
                ClientRequest.OpenSession.class,
                request -> request.session() == null
                        ? new ServerReply.SessionOpened(
                                Zxid.of(1, 1),
                                new SessionId(Zxid.of(1, 1).value()),
                                new byte[ClientRequest.OpenSession.PASSWORD_BYTES],
                                1_000,
                                0,
                                1_000)
                        : ServerReply.Refused.of(AT, ErrorCode.SESSION_EXPIRED, "over"));

        assertThat(run("create", "-e", "/me"))
                .isEqualTo(
                        new CliResult(
                                1,
                                "/me\n",
                                "fluxkeeper: SESSION_EXPIRED: the session has ended (EXPIRED), so the ephemeral znode is deleted\n"));
    }

    @Test
    void watchFromACompactedPositionPrintsTheCurrentState() {
        peer.events(
                new WatchItem.Reset(Zxid.of(4, 5)),
                new WatchItem.Present(Zxid.of(4, 5), ZnodePath.of("/a"), STAT, null),
                new WatchItem.Exact(Zxid.of(4, 5)));

        assertThat(run("watch", "--from", "1:1", "--count", "3", "/a"))
                .isEqualTo(new CliResult(0, "4:5 RESET\n4:5 PRESENT /a version 3\n4:5 EXACT\n", ""));
    }

    @Test
    void observePrintsTheStateAndThenChanges() throws Exception {
        peer.events(
                new WatchItem.Reset(Zxid.of(4, 5)),
                new WatchItem.Present(Zxid.of(4, 5), ZnodePath.of("/a"), STAT, new byte[] {'x'}),
                new WatchItem.Exact(Zxid.of(4, 6)),
                new WatchItem.Changed(Zxid.of(4, 7), 0, true, EventType.DELETED, ZnodePath.of("/a"), null, null));

        assertThat(run("observe", "--data", "--depth", "1", "--count", "4", "/a"))
                .isEqualTo(
                        new CliResult(0, "4:5 RESET\n4:5 PRESENT /a version 3 \"x\"\n4:6 EXACT\n4:7 DELETED /a\n", ""));
        List<String> lines =
                run("--json", "observe", "--data", "--count", "3", "/a").lines();
        assertThat(json(lines.get(1)).get("data").asText()).isEqualTo("x");
        assertThat(json(lines.get(2)).get("type").asText()).isEqualTo("EXACT");
        assertThat(peer.received(ClientRequest.Observe.class))
                .extracting(ClientRequest.Observe::depth)
                .containsExactly(1, null);
    }

    @Test
    void stalledWatchPrintsItsResumePosition() {
        peer.refuseWatches(new ServerReply.Refused(
                AT, ErrorCode.SUBSCRIBER_STALLED, null, "took nothing", null, null, null, ChangePosition.after(AT)));

        assertThat(run("watch", "--from", "4:1", "/a"))
                .isEqualTo(
                        new CliResult(1, "", "fluxkeeper: SUBSCRIBER_STALLED: took nothing; resume with --from 4:1\n"));
    }

    @Test
    void prefetchedEventsArePrintedBeforeTheError() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Console console =
                new Console(System.in, new PrintStream(out), System.err, new AtomicBoolean(), Console.NOTICE_DELAY);
        try (RootCommand root = new RootCommand(console)) {
            TreeEvent last = new TreeEvent.Exact(AT);
            CommandLine cli = Cli.commandLine(root, root.console())
                    .addSubcommand(
                            "told",
                            new Told(Flux.just(new TreeEvent.Reset(AT), last)
                                    .concatWith(Flux.error(new SubscriberStalledException(last.position(), "late")))));

            assertThat(cli.execute("told", "/")).isEqualTo(Cli.REFUSED);
            assertThat(out.toString(StandardCharsets.UTF_8)).isEqualTo("4:17 RESET\n4:17 EXACT\n");
        }
    }

    /** A command that prints events which are all available before printing starts. */
    @CommandLine.Command
    static final class Told extends StreamCommand {
        private final Flux<TreeEvent> events;

        Told(Flux<TreeEvent> events) {
            this.events = events;
        }

        @Override
        int run(BlockingClient service) {
            printEvents(events, false);
            return Cli.OK;
        }
    }

    @Test
    void watchStalledMidTransactionResumesAtThatPosition() {
        peer.events(new WatchItem.Changed(Zxid.of(4, 7), 2, false, EventType.DELETED, ZnodePath.of("/a"), null, null))
                .refuseWatches(new ServerReply.Refused(
                        AT,
                        ErrorCode.SUBSCRIBER_STALLED,
                        null,
                        "took nothing",
                        null,
                        null,
                        null,
                        new ChangePosition(Zxid.of(4, 7), 3)));

        assertThat(run("watch", "--from", "4:1", "/a").err()).endsWith("resume with --from 4:7+3\n");
        run("watch", "--from", "4:7+3", "/a");
        assertThat(peer.received(ClientRequest.Watch.class).get(1).from())
                .isEqualTo(new ChangePosition(Zxid.of(4, 7), 3));
    }

    @ParameterizedTest
    @ValueSource(strings = {"watch", "observe"})
    void unansweredStreamTimesOut(String command) {
        peer.silentTo(ClientRequest.Exists.class);

        CliResult run = CliResult.of("--timeout", "200ms", "-c", peer.address(), command, "/a");

        assertThat(run.code()).isEqualTo(Cli.NOT_REACHABLE);
        assertThat(run.out()).isEmpty();
        assertThat(run.err()).startsWith("fluxkeeper: no peer answered").hasLineCount(1);
    }

    @Test
    void exitEndsTheShell() {
        assertThat(CliResult.withInput("exit\nget /a\n", atPeer("shell")).code())
                .isZero();
        assertThat(peer.received(ClientRequest.GetData.class)).isEmpty();
    }

    @Test
    void pathCompletionUsesExistingZnodes() {
        peer.on(ClientRequest.Exists.class, request -> new ServerReply.Existence(AT, STAT));
        peer.on(
                ClientRequest.Children.class,
                request -> request.path().isRoot()
                        ? new ServerReply.ChildNames(AT, List.of("app", "b"), false, STAT)
                        : new ServerReply.ChildNames(AT, List.of("conf2", "d"), false, STAT));
        Console console = CliResult.console();
        try (RootCommand root = new RootCommand(console)) {
            Cli.commandLine(root, root.console()).parseArgs("-c", peer.address());
            ShellCompleter completer = new ShellCompleter(root);

            assertThat(completer.paths("/")).containsExactly("/app", "/b");
            assertThat(completer.paths("/app/conf")).containsExactly("/app/conf", "/app/conf2");
        }
        assertThat(peer.received(ClientRequest.Children.class).get(1).after()).isEqualTo("conf");
    }
}
